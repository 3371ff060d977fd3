package aitta.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import aitta.client.ReadOptions;
import aitta.core.model.Key;
import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.GroupRecord;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamId;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.row.RangePages;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.TestHttpServer;
import aitta.testing.TestClients;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that lists, streams and sorted sets written through the Redis protocol survive export and
 * import.
 */
class RedisObjectsTest {
  @RegisterExtension static final TestHttpServer edge = TestHttpServer.start();

  private static final Key JOBS = Key.of("old", "jobs");
  private static final Key EVENTS = Key.of("old", "events");

  private static final Key RANKS = Key.of("old", "ranks");

  private final DecidedRows rows = new DecidedRows();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void fill(ObjectStore objects) {
    for (int i = 0; i < 2_500; i++) {
      objects.list(JOBS).addLast(bytes("job " + i));
    }
    objects.expireAt(JOBS, objects.millis() + 3_600_000);
    StreamEntries events = objects.stream(EVENTS);
    for (int i = 1; i < 1_200; i++) {
      events.add(new StreamId(1_700_000_000_000L, i), List.of(bytes("a=b"), bytes("\u00e4&" + i)));
    }
    events.remove(new StreamId(1_700_000_000_000L, 1_199));
    for (String name : List.of("", "a:1/%&=\u00e4", "\u00e4".repeat(250))) {
      ConsumerGroup group =
          events.groups().create(bytes(name), new StreamId(5, 1), name.length() - 1);
      group.markSeen(bytes(name), 7);
      group.markSeen(bytes("idle"), 8);
      for (int i = 1; i < 400; i++) {
        group.assign(new StreamId(1_700_000_000_000L, i), bytes(name), 1_000 + i, i);
      }
    }
    objects.sortedSet(RANKS).put(bytes("last"), Double.POSITIVE_INFINITY);
    objects.sortedSet(RANKS).put(bytes("tiny"), 1e-50);
    objects.expireAt(RANKS, objects.millis() + 1000L * Integer.MAX_VALUE);
    objects.stream(Key.of("old", "none")).set(new StreamId(7, 0), StreamId.ZERO, 3);
  }

  @BeforeEach
  void fillOldBucket() {
    rows.passTo(System.currentTimeMillis());
    for (String bucket : new String[] {"old", "new"}) {
      edge.backend.properties.put(bucket, BucketProperties.of(Map.of("consistency", "strong")));
    }
    edge.backend.script =
        request ->
            CompletableFuture.completedFuture(
                decide(objects -> new ObjectRequestExecutor(objects, 3).run(request)));
    edge.backend.listScript =
        request -> CompletableFuture.completedFuture(decide(one -> RangePages.page(one, request)));
    decide(objects -> {
      fill(objects);
      return null;
    });
  }

  /** Exports the old bucket and imports it into the new one; returns the export. */
  private static String copy() throws IOException {
    String url = "http://127.0.0.1:" + edge.server.address().getPort();
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    try (AittaClient client = TestClients.builder().node(url).followRing(false).build()) {
      export(client, Format.NDJSON, lines);
      new Importer(client, "new", Format.NDJSON, null, new SkippedRecords(null), done -> {})
          .run(new NdjsonReader(new ByteArrayInputStream(lines.toByteArray())));
      Comparison comparison = new Comparison(client, "new");
      comparison.run(
          new NdjsonReader(new ByteArrayInputStream(lines.toByteArray())),
          ReadOptions.DEFAULT,
          done -> {});
      assertThat(comparison.shown()).as("items that --verify finds different").isEmpty();
    }
    return lines.toString(StandardCharsets.UTF_8);
  }

  @Tag("extended")
  @Test
  void importedListKeepsItsExpiryDespiteALongerBucketTtl() throws IOException {
    edge.backend.properties.put(
        "new", BucketProperties.of(Map.of("consistency", "strong", "ttl", "30d")));

    copy();

    long left = decide(all -> all.find(Key.of("new", "jobs")).expiresAtMillis() - all.millis());
    assertThat(Duration.ofMillis(left)).isPositive().isLessThan(Duration.ofDays(1));
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void veryLongSortedSetMembersAndHashFieldsSurviveExportAndImport(boolean isTar)
      throws IOException {
    List<String> names =
        List.of(
            "{".repeat(2_000) + "a",
            "{".repeat(2_000) + "b",
            "}".repeat(TestHttpServer.MAX_VALUE),
            "~");
    rows.run(objects -> objects.bucket("old").delete(new byte[0], Integer.MAX_VALUE));
    for (String name : names) {
      rows.run(objects -> objects.sortedSet(RANKS).put(bytes(name), 1));
      rows.run(objects -> objects.fields(JOBS, ObjectType.MAP).put(bytes(name), bytes(name)));
    }
    String url = "http://127.0.0.1:" + edge.server.address().getPort();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (AittaClient client = TestClients.builder().node(url).followRing(false).build()) {
      export(client, isTar ? Format.TAR : Format.NDJSON, out);
      InputStream in = new ByteArrayInputStream(out.toByteArray());
      Comparison comparison = new Comparison(client, "new");
      new Importer(
              client,
              "new",
              isTar ? Format.TAR : Format.NDJSON,
              comparison,
              new SkippedRecords(null),
              done -> {})
          .run(isTar ? new TarReader(in, new SkippedRecords(null)) : new NdjsonReader(in));
      assertThat(comparison.different()).isZero();
    }
    decide(objects -> {
      assertThat(objects.sortedSet(Key.of("new", "ranks")).byScore(false))
          .extracting(member -> names.indexOf(new String(member.name(), StandardCharsets.UTF_8)))
          .containsExactly(0, 1, 2, 3);
      return assertThat(objects.find(Key.of("new", "jobs")).bytes())
          .isEqualTo(objects.find(JOBS).bytes());
    });
  }

  @Test
  void listsAndStreamsAreTheSameAfterExportAndImport() throws IOException {
    assertThat(copy())
        .contains("{\"key\":\"jobs\",\"list\":\"7\",")
        .contains("{\"key\":\"events\",\"stream\":\"1700000000000-1\",");

    decide(objects -> {
      Key jobs = Key.of("new", "jobs");
      assertThat(objects.list(jobs).count()).isEqualTo(2_500);
      for (int i = 0; i < 2_500; i++) {
        assertThat(objects.list(jobs).get(i)).isEqualTo(bytes("job " + i));
      }
      assertThat(objects.find(jobs).expiresAtMillis()).isGreaterThan(objects.millis());
      assertThat(objects.sortedSet(Key.of("new", "ranks")).byScore(false))
          .extracting(member -> new String(member.value().bytes(), StandardCharsets.UTF_8))
          .containsExactly("1.0E-50", "inf");
      assertThat(objects.find(Key.of("new", "ranks")).expiresAtMillis()).isPositive();
      for (String name : new String[] {"events", "none"}) {
        StreamEntries copy = objects.stream(Key.of("new", name));
        StreamEntries events = objects.stream(Key.of("old", name));
        assertThat(copy.head()).isEqualTo(events.head());
        assertThat(shown(copy)).isEqualTo(shown(events));
      }
      return null;
    });
  }

  @Test
  void largestEntriesAndCountersAndEncodedNumbersSurviveExportAndImport() throws IOException {
    rows.run(objects -> objects.bucket("old").delete(new byte[0], Integer.MAX_VALUE));
    rows.run(objects -> {
      objects.fields(JOBS, ObjectType.MAP).put(bytes("a"), bytes("7"), "text/plain", "gzip");
      StreamEntries events = objects.stream(EVENTS);
      events.add(new StreamId(1, 1), List.of(bytes("a"), new byte[TestHttpServer.MAX_VALUE - 17]));
      events.set(StreamId.MAX, StreamId.ZERO, Long.MAX_VALUE);
      events.groups().create(bytes("overflowed"), StreamId.ZERO, Long.MIN_VALUE);
    });

    assertThat(copy()).contains("\"contentEncoding\":\"gzip\"");
  }

  private static List<String> shown(StreamEntries stream) {
    List<String> entries = new ArrayList<>();
    for (Entry entry : stream.range(StreamId.ZERO, StreamId.MAX, false)) {
      entries.add(entry.id() + " " + entry.fields().stream().map(Key::encoded).toList());
    }
    for (ConsumerGroup group : stream.groups().all()) {
      List<GroupRecord> rows = new ArrayList<>(List.of(group.state()));
      group.consumers().forEach(rows::add);
      group.pending(StreamId.ZERO, StreamId.MAX).forEach(rows::add);
      rows.forEach(row -> entries.add(Key.encoded(row.fieldName()) + Key.encoded(row.encode())));
    }
    return entries;
  }

  private synchronized <T> T decide(Function<ObjectStore, T> work) {
    return rows.decide(work);
  }

  private static void export(AittaClient client, Format format, OutputStream out)
      throws IOException {
    ProgressBar bar =
        new ProgressBar(System.err, ProgressBar.Style.NONE, "export", "keys", () -> 0);
    new Export(client, "old", format, null, false, bar).to(out);
  }
}
