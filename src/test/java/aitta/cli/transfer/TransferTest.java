package aitta.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.ListOptions;
import aitta.client.MemoryCluster;
import aitta.client.ReadResult;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.error.AittaException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.testing.TestClients;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class TransferTest {
  private static final InputStream NOTHING = InputStream.nullInputStream();

  @TempDir Path folder;
  private final MemoryCluster cluster = new MemoryCluster(3);
  private final AittaClient client =
      TestClients.builder().node(cluster.node(0).url()).followRing(false).build();
  private final ProgressBar bar =
      new ProgressBar(
          new PrintStream(new ByteArrayOutputStream()),
          ProgressBar.Style.NONE,
          "test",
          "keys",
          System::nanoTime);

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  /**
   * Writes random values plus edge cases: unusual keys, an empty value, siblings and a time to
   * live.
   */
  private void fill(String bucket, int keys) {
    Random random = new Random(3);
    List<BatchOperation> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      byte[] value = new byte[random.nextInt(300)];
      random.nextBytes(value);
      Key key = Key.of(bucket, "key-%04d".formatted(i));
      puts.add(BatchOperation.put(key, Value.of(value, "image/png")));
    }
    for (int i = 0; i < keys; i += 500) {
      client.batch(puts.subList(i, Math.min(keys, i + 500)));
    }
    client.put(Key.of(bucket, ".."), new Value(new byte[0], "text/plain", "gzip"));
    client.put(new Key(bucket, new byte[] {0, '/', (byte) 0xff}), Value.text("odd"));
    client.put(new Key(bucket, new byte[1024]), Value.text("long"));
    client.put(Key.of(bucket, "two"), Value.text("1"), WriteOptions.DEFAULT.beside());
    client.put(Key.of(bucket, "two"), Value.text("2"), WriteOptions.DEFAULT.beside());
    WriteOptions year = WriteOptions.DEFAULT.ttl(Duration.ofDays(3650));
    client.put(Key.of(bucket, "brief"), Value.text("gone"), year);
  }

  private Export export(String bucket, Format format) {
    return new Export(client, bucket, format, null, false, bar);
  }

  private Import importing(String bucket, Format format, boolean verifies) {
    return new Import(
        client, bucket, format, verifies, new SkippedRecords(null), bar, Duration.ZERO);
  }

  @Test
  void importCountsTheRecordsWhoseTtlItShortens() throws IOException {
    String record = "{\"key\":\"%s\",\"value\":\"cnll\",\"expires\":\"%s\"}\n";
    String input =
        record.formatted("near", Instant.now().plus(Duration.ofDays(3649)))
            + record.formatted("far", Instant.now().plus(Duration.ofDays(3651)));
    Import work = importing("attic", Format.NDJSON, false);
    work.from(null, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), null, false);
    assertThat(work.items()).isEqualTo(2);
    assertThat(work.shortened()).isEqualTo(1);
  }

  private List<String> contents(String bucket) {
    List<String> contents = new ArrayList<>();
    client
        .buckets()
        .keys(bucket, ListOptions.DEFAULT.include(ListOptions.Include.VALUES))
        .forEach(listed -> {
          List<String> values =
              listed.versions().stream()
                  .map(held ->
                      held.contentType() + held.contentEncoding() + Arrays.toString(held.value()))
                  .sorted()
                  .toList();
          contents.add(listed.key().encodedName() + values);
        });
    return contents;
  }

  @ParameterizedTest
  @EnumSource(names = {"NDJSON", "TAR"})
  void bucketIsIdenticalAfterExportAndImport(Format format) throws IOException {
    fill("from", 1500);
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    Export export = export("from", format);
    assertThat(export.to(file, checkpointFile, false)).isNull();
    assertThat(export.items()).isEqualTo(1505);
    assertThat(checkpointFile).doesNotExist();
    Import importRun = importing("to", format, true);
    assertThat(importRun.from(file, NOTHING, checkpointFile, false)).isNull();
    assertThat(importRun.items()).isEqualTo(1505);
    assertThat(importRun.different()).isZero();
    assertThat(checkpointFile).doesNotExist();
    assertThat(contents("to")).isEqualTo(contents("from"));
    assertThat(cluster.requests("POST /v1/batch").size()).isLessThan(50);

    client.put(Key.of("to", "key-0007"), Value.text("changed"));
    client.delete(Key.of("to", "key-0008"));
    Import comparing = importing("to", format, false);
    comparing.compare(file, NOTHING);
    assertThat(comparing.different()).isEqualTo(2);
    assertThat(comparing.shown()).containsExactlyInAnyOrder("key-0007", "key-0008");
  }

  /**
   * Writes a map, a set and a sorted set, with binary field names and more fields than fit into one
   * batch.
   */
  private void fillFields(String bucket) {
    cluster.createStrong(bucket, "to");
    Key cart = Key.of(bucket, "cart");
    List<BatchOperation> puts = new ArrayList<>();
    puts.add(BatchOperation.put(cart.inMap(""), Value.text("")));
    puts.add(BatchOperation.put(cart.inMap(".."), Value.of(new byte[] {0, -1}, "image/png")));
    puts.add(
        BatchOperation.put(
            cart.part(PartKind.MAP, new byte[] {0, '/', (byte) 0xff}),
            Value.of("-0.25".getBytes(StandardCharsets.US_ASCII), "text/plain")));
    puts.add(BatchOperation.put(Key.of(bucket, "tags").inSet("red"), Value.of(new byte[0])));
    for (int i = 0; i < 500; i++) {
      byte[] number = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
      Key member = Key.of(bucket, "scores").inRanking("member-%03d".formatted(i));
      puts.add(BatchOperation.put(member, Value.of(number, "text/plain")));
    }
    client.batch(puts);
    client.put(cart.inMap("two"), Value.text("2"));
  }

  private List<String> fields(String bucket) {
    return client
        .buckets()
        .keys(bucket, ListOptions.DEFAULT)
        .flatMap(listed -> client.fields(listed.key()))
        .map(field ->
            field.key().toString().substring(bucket.length())
                + field.value()
                + Arrays.toString(field.value().bytes()))
        .toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"NDJSON", "TAR"})
  void importedMapsAndSetsReplaceTheExistingContentsOfTheirKeys(Format format) throws IOException {
    fillFields("from");
    Path file = folder.resolve("file");
    export("from", format).to(file, Transfers.checkpointPath(file), false);
    client.put(Key.of("to", "cart").inMap("old"), Value.text("gone"));
    client.put(Key.of("to", "tags"), Value.text("no set"));
    Import importRun = importing("to", format, true);
    assertThat(importRun.from(file, NOTHING, null, false)).isNull();
    assertThat(importRun.items()).isEqualTo(505);
    assertThat(importRun.different()).isZero();
    assertThat(fields("to")).hasSize(505).isEqualTo(fields("from"));

    client.put(Key.of("to", "cart").inMap("two"), Value.text("1"));
    client.put(Key.of("to", "tags"), Value.text("no set"));
    Import comparing = importing("to", format, false);
    comparing.compare(file, NOTHING);
    assertThat(comparing.shown()).containsExactlyInAnyOrder("cart/map/two", "tags/set/red");
  }

  @ParameterizedTest
  @EnumSource(names = {"NDJSON", "TAR"})
  void resumedImportKeepsTheCollectionElementsWrittenBeforeTheInterruption(Format format)
      throws IOException {
    fillFields("from");
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    export("from", format).to(file, checkpointFile, false);
    cluster.intercept(request ->
        request.text().contains("member-450")
            ? ScriptedResponse.problem(400, "invalid-request")
            : null);
    assertThatThrownBy(
            () -> importing("to", format, false).from(file, NOTHING, checkpointFile, false))
        .hasMessageContaining("T: D");
    assertThat(Checkpoint.read(checkpointFile).last()).isEqualTo("scores");
    cluster.intercept(request -> null);
    assertThat(importing("to", format, false).from(file, NOTHING, checkpointFile, false)).isNull();
    assertThat(fields("to")).isEqualTo(fields("from"));
  }

  @Test
  void importingAMapIntoAnEventuallyConsistentBucketFailsEvenIfBadRecordsAreSkipped()
      throws IOException {
    client.put(Key.of("to", "cart"), Value.text("kept"));
    Path file =
        Files.writeString(
            folder.resolve("file"),
            """
            {"key":"a","value":"MQ=="}
            {"key":"b","siblings":[{"value":"MQ=="},{"value":"Mg=="}]}
            {"key":"bygone","value":"","expires":"2001-01-01T00:00:00Z"}
            {"key":"cart","map":"apples","number":"2"}
            {"key":"later","value":"MQ=="}
            """);
    Path bad = folder.resolve("bad");
    Import importing = new Import(client, "to", Format.NDJSON, false, new SkippedRecords(bad), bar);
    assertThatThrownBy(() -> importing.from(file, NOTHING, null, false))
        .hasCauseInstanceOf(StrongBucketRequiredException.class)
        .hasMessage("key cart/map/apples: T: D (the import stopped here; records written: 2)");
    assertThat(client.buckets().keys("to").map(listed -> listed.key().encodedName()))
        .containsExactly("a", "b", "cart");
    assertThat(client.get(Key.of("to", "cart")).single()).contains(Value.text("kept"));
    assertThat(bad).doesNotExist();
  }

  @Test
  void exportProgressIsEstimatedFromTheBucketSize() throws IOException {
    fill("from", 15);
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(shown, true, StandardCharsets.UTF_8);
    long[] now = {0};
    ProgressBar all =
        new ProgressBar(out, ProgressBar.Style.PLAIN, "export", "keys", () -> now[0] += 1L << 36);
    String sizes = "{\"buckets\":[{\"bucket\":\"from\",\"keys\":40,\"bytes\":9}]}";
    cluster.intercept(request ->
        request.target().contains("include=size") ? ScriptedResponse.of(200).body(sizes) : null);
    new Export(client, "from", Format.NDJSON, null, false, all).to(new ByteArrayOutputStream());
    assertThat(shown.toString()).startsWith("export: 50%, 20 keys");
  }

  @ParameterizedTest
  @EnumSource(names = {"NDJSON", "TAR"})
  void interruptedExportResumesAndProducesTheSameFile(Format format) throws IOException {
    fill("from", 1500);
    Path whole = folder.resolve("whole");
    export("from", format).to(whole, Transfers.checkpointPath(whole), false);
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    cluster.intercept(request ->
        request.path().equals("/v1/batch") && request.text().contains("key-1100")
            ? ScriptedResponse.problem(400, "invalid-request")
            : null);
    assertThatThrownBy(() -> export("from", format).to(file, checkpointFile, false))
        .hasMessageContaining("T: D");
    assertThat(checkpointFile).exists();
    Checkpoint checkpoint = Checkpoint.read(checkpointFile);
    assertThat(checkpoint.items()).isBetween(200L, 1200L);
    Files.write(file, "torn".getBytes(StandardCharsets.UTF_8), StandardOpenOption.APPEND);
    cluster.intercept(request -> null);
    int before = cluster.requests("POST").size();
    assertThat(export("from", format).to(file, checkpointFile, false)).isNull();
    assertThat(file).hasSameBinaryContentAs(whole);
    assertThat(checkpointFile).doesNotExist();
    assertThat(cluster.requests("POST").size() - before).isLessThan(8);
  }

  @ParameterizedTest
  @EnumSource(names = {"NDJSON", "TAR"})
  void interruptedImportResumesFromItsCheckpoint(Format format) throws IOException {
    fill("from", 1500);
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    export("from", format).to(file, checkpointFile, false);
    // The next three batches outlive the failure, so they must not include the key with siblings.
    cluster.intercept(request ->
        request.method().equals("PUT") && request.target().contains("key-0900")
            ? ScriptedResponse.problem(413, "value-too-large")
            : null);
    assertThatThrownBy(
            () -> importing("to", format, false).from(file, NOTHING, checkpointFile, false))
        .isInstanceOf(TransferException.class)
        .hasMessageContaining("key key-0900");
    long done = Checkpoint.read(checkpointFile).items();
    assertThat(done).isBetween(200L, 900L);
    cluster.intercept(request -> null);
    int before = cluster.requests("POST").size();
    Import again = importing("to", format, false);
    assertThat(again.from(file, NOTHING, checkpointFile, false)).isNull();
    assertThat(again.items()).isEqualTo(1505);
    assertThat(cluster.requests("POST").size() - before).isLessThan(8);
    assertThat(contents("to")).isEqualTo(contents("from"));
  }

  @Test
  void resumedImportReportsAnIncompleteKeyAgain() throws IOException {
    StringBuilder lines =
        new StringBuilder(
            "{\"key\":\"a\",\"siblings\":[{\"value\":\"MQ==\"},{\"value\":\"Mg==\"}]}\n");
    for (int i = 0; i < 1500; i++) {
      lines.append("{\"key\":\"k").append(i).append("\",\"value\":\"\"}\n");
    }
    Path file = Files.writeString(folder.resolve("file"), lines + "cut off");
    Path checkpointFile = Transfers.checkpointPath(file);
    cluster.intercept(request ->
        request.text().equals("2") ? ScriptedResponse.problem(409, "too-many-siblings") : null);
    assertThatThrownBy(
            () -> importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
        .hasMessageContaining("can't be read");
    Files.writeString(file, lines);
    SkippedRecords skipped = new SkippedRecords(null);
    new Import(client, "to", Format.NDJSON, false, skipped, bar)
        .from(file, NOTHING, checkpointFile, false);
    assertThat(skipped.incomplete()).isEqualTo(1);
  }

  @Test
  void checkpointFileOfADifferentImportOrExportIsRejected() throws IOException {
    fill("from", 3);
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    export("from", Format.NDJSON).to(file, checkpointFile, false);
    assertThat(export("from", Format.NDJSON).to(file, checkpointFile, false))
        .contains("exists already");
    String ring = client.cluster().ring().id();
    for (List<String> other : List.of(List.of(ring, "other"), List.of("other", "to"))) {
      new Checkpoint("import", other.get(0), other.get(1), Format.NDJSON, null, 1, 1, "a")
          .write(checkpointFile);
      assertThat(importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
          .contains("another import");
    }
    client.put(Key.of("to", "a"), Value.text("from another file"));
    new Checkpoint("import", ring, "to", Format.NDJSON, null, 1, 1, "a").write(checkpointFile);
    assertThat(importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
        .contains("has changed");
    client.delete(Key.of("to", "a"));
    assertThat(export("from", Format.NDJSON).to(file, checkpointFile, false))
        .contains("another export");
    assertThat(importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, true))
        .isNull();
    assertThat(contents("to")).isEqualTo(contents("from"));
    Files.writeString(checkpointFile, "nonsense");
    assertThatThrownBy(() -> export("from", Format.NDJSON).to(file, checkpointFile, false))
        .hasMessageContaining("--restart");
    assertThat(export("from", Format.NDJSON).to(file, checkpointFile, true)).isNull();
  }

  @Test
  void resumedImportDetectsKeysDeletedSinceTheInterruption() throws IOException {
    fill("from", 1500);
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    export("from", Format.NDJSON).to(file, checkpointFile, false);
    String good = Files.readString(file);
    Files.writeString(file, good.replace("\"key\":\"key-1100\"", "\"kez\":\"key-1100\""));
    assertThatThrownBy(
            () -> importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
        .hasMessageContaining("can't be read");
    Checkpoint noted = Checkpoint.read(checkpointFile);
    Files.writeString(file, good);

    client.delete(Key.of("to", "key-0007"));
    Import verifying = importing("to", Format.NDJSON, true);
    assertThat(verifying.from(file, NOTHING, checkpointFile, false)).isNull();
    assertThat(verifying.shown()).containsExactly("key-0007");

    noted.write(checkpointFile);
    client.buckets().keys("to", ListOptions.DEFAULT).toList().forEach(k -> client.delete(k.key()));
    assertThat(importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
        .isNull();
    assertThat(contents("to")).isEqualTo(contents("from"));
  }

  private void importLines(int lines, IntFunction<String> key) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < lines; i++) {
      byte[] value = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
      text.append("{\"key\":\"%s\",\"value\":\"".formatted(key.apply(i)))
          .append(Base64.getEncoder().encodeToString(value))
          .append("\"}\n\n");
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    importing("to", Format.NDJSON, false).from(null, new ByteArrayInputStream(bytes), null, false);
  }

  /**
   * The input lists the first field of every map before the second field of any map. The import is
   * interrupted while it writes the second fields, and is then resumed.
   */
  @Test
  void importAcceptsInputInWhichTheFieldsOfDifferentMapsAreInterleaved() throws IOException {
    cluster.createStrong("to");
    StringBuilder lines = new StringBuilder();
    for (String field : List.of("first", "second")) {
      for (int i = 0; i < 300; i++) {
        lines.append("{\"key\":\"k%d\",\"map\":\"%s-%d\",\"value\":\"\"}\n".formatted(i, field, i));
      }
    }
    Path file = Files.writeString(folder.resolve("file"), lines);
    Path checkpointFile = Transfers.checkpointPath(file);
    client.put(Key.of("to", "k7").inMap("old"), Value.text("gone"));
    cluster.intercept(request ->
        request.text().contains("second-250")
            ? ScriptedResponse.problem(400, "invalid-request")
            : null);
    assertThatThrownBy(
            () -> importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
        .hasMessageContaining("T: D");
    assertThat(Checkpoint.read(checkpointFile).items()).isGreaterThan(300);
    cluster.intercept(request -> null);
    assertThat(importing("to", Format.NDJSON, false).from(file, NOTHING, checkpointFile, false))
        .isNull();
    assertThat(fields("to")).hasSize(600).noneMatch(field -> field.contains("old"));
  }

  @Test
  void cacheOfAlreadyImportedKeysEvictsTheSmallestKeyWhenFull() throws IOException {
    SeenObjects begun = new SeenObjects(2, false);
    for (String key : List.of("a", "b", "c")) {
      assertThat(begun.isFirstField(Key.of("b", key).inMap("1"))).isTrue();
      assertThat(begun.isFirstField(Key.of("b", key).inMap("2"))).isFalse();
    }
    assertThat(begun.isFirstField(Key.of("b", "b").inMap("3"))).isFalse();
    assertThat(begun.isFirstField(Key.of("b", "b"))).isFalse();
    // The key now holds a plain value, so the next field is the first of a new object.
    assertThat(begun.isFirstField(Key.of("b", "b").inMap("4"))).isTrue();
    assertThatThrownBy(() -> begun.isFirstField(Key.of("b", "a").inMap("3")))
        .hasMessageContaining("key a is out of order");
    SeenObjects rows = new SeenObjects(2, true);
    for (String key : List.of("c", "b", "d", "a")) {
      assertThat(rows.isFirstField(Key.of("b", key).inMap("1"))).isTrue();
      assertThat(rows.isFirstField(Key.of("b", key).inMap("2"))).isFalse();
    }
  }

  @Test
  void largeValueIsImportedInItsOwnRequest() throws IOException {
    client.put(Key.of("from", "large"), Value.of(new byte[3 << 20]));
    client.put(Key.of("from", "small"), Value.text("x"));
    Path file = folder.resolve("file");
    export("from", Format.NDJSON).to(file, Transfers.checkpointPath(file), false);
    assertThat(importing("to", Format.NDJSON, true).from(file, NOTHING, null, false)).isNull();
    assertThat(contents("to")).isEqualTo(contents("from"));
    assertThat(cluster.requests("PUT /v1/buckets/to/")).hasSize(1);
  }

  @Test
  void importKeepsTheLastValueIfAKeyOccursSeveralTimesInTheInput() throws IOException {
    importLines(1000, i -> "k" + i % 10);
    for (int i = 0; i < 10; i++) {
      assertThat(client.get(Key.of("to", "k" + i)).single().map(Value::asText)).contains("99" + i);
    }
  }

  /**
   * The fake node delays each batch, so that batches sent concurrently overlap and a race on a key
   * is detected.
   */
  @Test
  void importNeverWritesTheSameKeyInTwoConcurrentBatches() throws IOException {
    Set<String> inFlight = ConcurrentHashMap.newKeySet();
    Set<String> raced = ConcurrentHashMap.newKeySet();
    cluster.intercept(request -> {
      if (request.path().equals("/v1/batch")) {
        List<String> keys = new ArrayList<>();
        Matcher matcher = Pattern.compile("\"key\":\"(\\w+)\"").matcher(request.text());
        while (matcher.find()) {
          keys.add(matcher.group(1));
        }
        keys.stream().filter(key -> !inFlight.add(key)).forEach(raced::add);
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        keys.forEach(inFlight::remove);
      }
      return null;
    });
    importLines(1800, i -> "k" + (i < 1000 ? i : i - 200));
    assertThat(raced).isEmpty();
    assertThat(client.get(Key.of("to", "k801")).single().map(Value::asText)).contains("1001");
  }

  @Test
  void importHonorsTheExpiryTimeOfEachItem() throws IOException {
    String soon = Instant.now().plusSeconds(100_000).toString();
    String lines =
        "{\"key\":\"a\",\"value\":\"\",\"expires\":\"2001-01-01T00:00:00Z\"}\n"
            + "{\"key\":\"b\",\"value\":\"\",\"expires\":\""
            + soon
            + "\"}";
    Import importRun = importing("to", Format.NDJSON, true);
    importRun.from(
        null, new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), null, false);
    assertThat(importRun.expired()).isEqualTo(1);
    assertThat(importRun.items()).isEqualTo(2);
    assertThat(importRun.different()).isZero();
    assertThat(client.get(Key.of("to", "a"))).isInstanceOf(ReadResult.Missing.class);
    assertThat(cluster.requests("POST /v1/batch").get(0).text())
        .containsPattern("\"ttl\":\"(99|100)");
  }

  @Test
  void tarEntryNamesCannotEscapeTheExtractionDirectory() throws IOException {
    fill("from", 1);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    export("from", Format.TAR).to(bytes);
    List<String> names = new ArrayList<>();
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        names.add(entry.getName());
      }
    }
    assertThat(names)
        .contains("%2E%2E", "%00%2F%FF", "two#1", "two#2", "key-0000")
        .allMatch(name -> !name.contains("/"));
  }

  @Test
  void exportFetchesKeysIndividuallyIfTheBatchIsTooLarge() throws IOException {
    fill("from", 20);
    cluster.intercept(request ->
        request.path().equals("/v1/batch")
            ? ScriptedResponse.problem(413, "value-too-large")
            : null);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Export export = export("from", Format.NDJSON);
    export.to(bytes);
    assertThat(export.items()).isEqualTo(25);
  }

  /**
   * The fake node rejects ten operations of a batch as too large, as a real node does once the
   * response is full.
   */
  @Test
  void exportRefetchesTheKeysThatDidNotFitIntoABatchResponse() throws IOException {
    fill("from", 20);
    AtomicInteger refused = new AtomicInteger();
    cluster.intercept(request -> {
      boolean isOfBatch = request.target().contains("/\"key-001");
      if (isOfBatch) {
        refused.incrementAndGet();
      }
      return isOfBatch ? ScriptedResponse.problem(413, "value-too-large") : null;
    });
    Export export = export("from", Format.NDJSON);
    export.to(new ByteArrayOutputStream());
    assertThat(refused).hasValue(10);
    assertThat(export.items()).isEqualTo(25);
  }

  @Test
  void importRewritesAllSiblingsAfterAWriteWithUnknownOutcome() throws IOException {
    fill("from", 0);
    Path file = folder.resolve("file");
    export("from", Format.NDJSON).to(file, Transfers.checkpointPath(file), false);
    AtomicInteger cuts = new AtomicInteger();
    cluster.intercept(request -> {
      boolean addsSibling = "none".equals(request.header("Aitta-Context"));
      return addsSibling && cuts.incrementAndGet() == 1 ? ScriptedResponse.DISCONNECT : null;
    });
    importing("to", Format.NDJSON, true).from(file, NOTHING, null, false);
    assertThat(contents("to")).isEqualTo(contents("from"));
    assertThat(cuts).hasValue(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void exportAndItsVerificationUseStrictQuorums(int keys) throws IOException {
    for (int i = 0; i < keys; i++) {
      client.put(Key.of("from", "k" + i), Value.text("v"));
    }
    Path file = folder.resolve("file");
    export("from", Format.NDJSON).to(file, Transfers.checkpointPath(file), false);
    importing("from", Format.NDJSON, false).compare(file, NOTHING);
    assertThat(cluster.requests("GET /v1/buckets/from/keys?"))
        .singleElement()
        .satisfies(listing -> assertThat(listing.line()).contains("strict=true"));
    assertThat(cluster.requests(keys == 1 ? "GET /v1/buckets/from/keys/" : "POST /v1/batch"))
        .hasSize(2)
        .allSatisfy(read -> assertThat(read.line()).contains("strict=true", "r=quorum"));
  }

  @Test
  void partialExportResumesAStrictOneButNotTheReverse() throws IOException {
    fill("from", 1);
    Path file = folder.resolve("file");
    Path checkpointFile = Transfers.checkpointPath(file);
    Export strict = export("from", Format.NDJSON);
    Export partial = new Export(client, "from", Format.NDJSON, null, true, bar);
    cluster.intercept(
        request -> request.line().contains("strict=true") ? ScriptedResponse.of(400) : null);
    assertThatThrownBy(() -> strict.to(file, checkpointFile, false))
        .isInstanceOf(AittaException.class);
    assertThat(partial.to(file, checkpointFile, false)).isNull();
    assertThat(partial.items()).isEqualTo(6);

    cluster.intercept(
        request -> request.line().contains("/keys") ? ScriptedResponse.of(400) : null);
    assertThatThrownBy(() -> partial.to(file, checkpointFile, true))
        .isInstanceOf(AittaException.class);
    assertThat(strict.to(file, checkpointFile, false)).contains("--restart");
  }
}
