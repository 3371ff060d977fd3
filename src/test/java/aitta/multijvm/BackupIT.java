package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.BucketProperty;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.BucketChange;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.testing.Background;
import aitta.testing.TestClients;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Backs up a cluster while clients write to it, and restores the backup into empty clusters of
 * other sizes. Each restored cluster must contain every write that was acknowledged before the
 * backup began, and must accept new writes.
 *
 * <p>Each test needs a new cluster, because it counts the buckets and keys of the whole backup.
 */
@AcceptanceTest
class BackupIT {
  private static final int KEYS = 600;
  private static final Key QUEUE = Key.of("redis-0", "queue");
  private static final Key VISITS = Key.of("sums", "visits");
  private static final Key TODAY = Key.of("sums", "today");
  private static final Key ANN = Key.of("sums", "scores").inRanking("ann");

  private static final BigDecimal LARGE = new BigDecimal("9".repeat(40));
  private static final int WRITERS = 3;

  private Path folder;
  private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);
  private String contextOfSiblings;
  private ReadResult.Found seatBefore;
  private final int[] before = new int[WRITERS];

  private static AittaClient clientOf(TestCluster cluster) {
    return TestClients.of(urls(cluster));
  }

  private static String[] urls(TestCluster cluster) {
    return cluster.nodes().stream()
        .filter(TestNode::isRunning)
        .map(TestNode::url)
        .toArray(String[]::new);
  }

  private static Key numbered(int number) {
    return Key.of("many", "key-" + number);
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void restoredClusterContainsEveryWriteAcknowledgedBeforeTheBackup(Faults faults)
      throws IOException {
    writeAndBackUp(faults.cluster());
    // With one replica per range, a listing of keys is complete only while all nodes are up.
    TestCluster other =
        TestCluster.of("restored", 2).with("AITTA_REPLICAS", "1").with("AITTA_RANGES", "32");
    try (TestCluster restored = other.start()) {
      restoreInto(restored);
      ScatterGatherListingCheck.expect(restored);
    }
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void backupOfThreeNodesRestoresIntoOneNodeAndIntoFour(Faults faults) throws IOException {
    writeAndBackUp(faults.cluster());
    try (TestCluster one = TestCluster.of("restore-1", 1).with("AITTA_RANGES", "32").start()) {
      restoreInto(one);
    }
    TestCluster four = TestCluster.of("restore-4", 4).heap("256m").with("AITTA_REPLICAS", "2");
    try (TestCluster cluster = four.start()) {
      restoreInto(cluster);
    }
  }

  private void writeAndBackUp(TestCluster cluster) throws IOException {
    folder = cluster.home().resolve("backups");
    try (AittaClient client = clientOf(cluster)) {
      writeEdgeCases(client);
      fillNumbers(client);
      AtomicBoolean stop = new AtomicBoolean();
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        writers.add(Background.run(() -> write(client, writer, stop)));
      }
      await()
          .until(() ->
              acknowledged.get(0) > KEYS / WRITERS
                  || writers.stream().anyMatch(CompletableFuture::isDone));
      Arrays.setAll(before, acknowledged::get);
      CommandLineRun aitta = new CommandLineRun(urls(cluster));
      assertThat(aitta.run("backup monday --progress plain --wait 3m")).as(aitta.err()).isZero();
      stop.set(true);
      writers.forEach(CompletableFuture::join);
      assertThat(aitta.err()).contains("backup monday: 3 nodes").contains("done");
      assertThat(aitta.out().lines()).hasSize(4);
      assertThat(aitta.run("backup monday")).isEqualTo(1);
      assertThat(aitta.err()).contains("already");
      CommandLineRun noon = new CommandLineRun(urls(cluster));
      assertThat(noon.run("backup noon --no-wait")).isZero();
      await().until(() -> noon.run("backup noon --status") == 0 && !noon.out().contains("running"));
      for (String options : List.of("--stop", "--every 1m --keep 1d")) {
        assertThat(aitta.run("backup noon " + options)).isOne();
        assertThat(aitta.err()).contains("is a one-time backup");
      }
      assertThat(aitta.run("backup never --stop")).isOne();
      assertThat(aitta.err()).contains("nothing was stopped");
      assertThat(aitta.run("backup .x")).isEqualTo(2);
      assertThat(aitta.run("backup never --status")).isEqualTo(3);
      assertThat(aitta.run("restore " + folder.resolve("monday"))).isEqualTo(1);
      assertThat(aitta.err()).contains("not empty", "it has a bucket");

      assertThat(aitta.run("restore --verify-only " + folder.resolve("monday"))).isZero();
      client.delete(Key.of("odd", "two"), WriteOptions.DEFAULT.w("all"));
      assertThat(
              aitta.run(
                  "restore " + folder.resolve("monday") + " --no-verify --bucket odd --prefix two"))
          .as(aitta.err())
          .isZero();
      assertThat(text(client, Key.of("odd", "two"))).containsExactly("1", "2");

      cluster.node(2).kill();
      TestCluster.awaitUnreachable(cluster.node(0), List.of(cluster.node(2)));
      TestCluster.awaitUnreachable(cluster.node(1), List.of(cluster.node(2)));
      aitta = new CommandLineRun(urls(cluster));
      assertThat(aitta.run("backup tuesday -o json --wait 3m")).isEqualTo(1);
      assertThat(aitta.out()).contains("\"state\" : \"partial\"", "\"state\" : \"unreachable\"");
    }
  }

  private void write(AittaClient client, int writer, AtomicBoolean stop) {
    for (int i = writer; !stop.get(); i += WRITERS) {
      client.put(numbered(i), Value.text("value " + i));
      acknowledged.incrementAndGet(writer);
    }
  }

  private static void fillNumbers(AittaClient client) {
    makeStrong(client, "sums");
    WriteOptions days = WriteOptions.DEFAULT.ttl(Duration.ofDays(9));
    for (int i = 0; i < 3; i++) {
      add(client, VISITS, 2);
      client.add(TODAY, new BigDecimal("0.5"), days);
      client.add(ANN, LARGE, days);
    }
  }

  private static void makeStrong(AittaClient client, String bucket) {
    client.buckets().change(bucket, BucketChange.nothing().with("consistency", "strong"));
  }

  private static BigDecimal add(AittaClient client, Key key, int number) {
    return client.add(key, BigDecimal.valueOf(number), WriteOptions.DEFAULT);
  }

  private void writeEdgeCases(AittaClient client) {
    client.buckets().change("clock", BucketChange.nothing().latestWins().w("all"));
    client.buckets().change("reset", BucketChange.nothing().strict(true));
    client.buckets().reset("reset");
    client.put(Key.of("odd", "two"), Value.text("1"), WriteOptions.DEFAULT.beside());
    client.put(Key.of("odd", "two"), Value.text("2"), WriteOptions.DEFAULT.beside());
    contextOfSiblings = client.get(Key.of("odd", "two")).context();
    byte[] large = new byte[300_000];
    large[7] = 7;
    client.put(
        new Key("odd", new byte[] {0, '/', -1}),
        new Value(large, "image/png", "br"),
        WriteOptions.DEFAULT.ttl(Duration.ofDays(9)));
    makeStrong(client, "seats");
    client.put(Key.of("seats", "1a"), Value.text("anna"));
    seatBefore = (ReadResult.Found) client.get(Key.of("seats", "1a"));
    append(client, 0, "ben");
    client.buckets().change("redis-1", BucketChange.nothing().ttl(Duration.ofDays(1)));
    client.put(Key.of("odd", "gone"), Value.text("x"));
    client.delete(Key.of("odd", "gone"));
    for (int i = 0; i < 5; i++) {
      client.put(Key.of("clock", "time"), Value.text("tick " + i));
    }
  }

  private void restoreInto(TestCluster cluster) throws IOException {
    cluster.awaitAllUp(); // A restore is refused until the node that it asks sees all nodes up.
    CommandLineRun aitta = new CommandLineRun(urls(cluster));
    String monday = folder.resolve("monday").toString();
    String two = monday + "/n1 " + monday + "/n2";
    assertThat(aitta.run("restore " + two)).isEqualTo(1);
    assertThat(aitta.err()).contains("n3", "--partial");
    assertThat(aitta.run("restore " + folder.resolve("tuesday"))).isEqualTo(1);
    assertThat(aitta.run("restore " + folder.resolve("none") + " --partial")).isEqualTo(1);
    assertThat(aitta.run("restore " + monday + " --progress plain")).as(aitta.err()).isZero();
    assertThat(aitta.err()).contains("verify monday: 3 shares", "restore monday: ", " keys");
    try (AittaClient client = clientOf(cluster)) {
      String summary = aitta.out().lines().toList().get(1).strip();
      await("the list of buckets, which may lag behind writes")
          .untilAsserted(() ->
              assertThat(summary)
                  .endsWith(
                      " " + client.buckets().sizes(null).filter(one -> one.keys() > 0).count()));
      check(client);
      checkNewWrites(client);
      exportAndImportNumbers(aitta, client, cluster.home().resolve("sums.ndjson"));
      assertThat(aitta.run("restore " + monday + " --merge --no-verify --from-range 3 -o json"))
          .isZero();
      // The restore merged the old versions in, and the newer write supersedes them.
      assertThat(text(client, Key.of("odd", "two"))).containsExactly("both");
      append(client, 1, "carl");
      assertThat(aitta.run("restore " + monday + " --merge --no-verify --bucket redis-0")).isZero();
      assertThat(aitta.run("restore " + monday + " --no-verify --bucket redis-0 --as queues"))
          .as(aitta.err())
          .isZero();
      assertThat(((ReadResult.Fields) client.get(QUEUE)).fields()).hasSize(1);
      restorePart(aitta, monday, client);
      restoreStrongIntoEventual(aitta, monday, client);
    }
  }

  /** Checks that importing an export overwrites the increments made since the export. */
  private void exportAndImportNumbers(CommandLineRun aitta, AittaClient client, Path file) {
    assertThat(aitta.run("export sums " + file)).as(aitta.err()).isZero();
    List.of(VISITS, TODAY, ANN).forEach(key -> add(client, key, 100));
    assertThat(aitta.run("import sums " + file + " --verify")).as(aitta.err()).isZero();
    assertThat(add(client, VISITS, 1)).isEqualByComparingTo("7");
    assertThat(add(client, TODAY, 1)).isEqualByComparingTo("2.5");
    assertThat(add(client, ANN, 3)).isEqualByComparingTo("3e40");
    assertThat(((ReadResult.Found) client.get(VISITS)).version().expires()).isNull();
    Instant end = Instant.now().plus(Duration.ofDays(9));
    for (Key key : List.of(TODAY, ANN)) {
      assertThat(((ReadResult.Found) client.get(key)).version().expires())
          .isBetween(end.minus(Duration.ofHours(1)), end);
    }
  }

  private static void append(AittaClient client, long place, String name) {
    Key element = QUEUE.part(PartKind.LIST, Key.utf8(Long.toString(place)));
    assertThat(
            client.batch(List.of(BatchOperation.put(element, Value.text(name))), TestClients.BATCH))
        .hasOnlyElementsOfType(BatchResult.Done.class);
  }

  private static void restorePart(CommandLineRun aitta, String backup, AittaClient client) {
    assertThat(aitta.run("restore " + backup + " --bucket odd")).isEqualTo(1);
    assertThat(aitta.err()).contains("bucket 'odd' is not empty");
    String part = "restore " + backup + " --bucket odd --prefix t%77 --encoded --as odd-monday";
    assertThat(aitta.run(part)).as(aitta.err()).isZero();
    assertThat(text(client, Key.of("odd-monday", "two"))).containsExactly("1", "2");
    assertThat(client.buckets().keys("odd-monday").toList()).hasSize(1);
  }

  private static void restoreStrongIntoEventual(
      CommandLineRun aitta, String backup, AittaClient client) {
    Key seat = Key.of("plain", "1a");
    Key queue = Key.of("plain", "queue");
    client.put(seat, Value.text("dora"));
    client.put(queue, Value.text("kept"));
    String merge = "restore " + backup + " --no-verify --merge --as plain --bucket ";
    assertThat(aitta.run(merge + "seats")).as(aitta.err()).isZero();
    assertThat(text(client, seat)).containsExactly("anna", "dora");
    client.put(seat, Value.text("eve"));
    assertThat(aitta.run(merge + "seats")).as(aitta.err()).isZero();
    assertThat(text(client, seat)).containsExactly("eve");
    assertThat(aitta.run(merge + "redis-0")).isOne();
    assertThat(aitta.err()).contains("needs a strong bucket", "0 keys were written");
    assertThat(text(client, queue)).containsExactly("kept");
  }

  private static List<String> text(AittaClient client, Key key) {
    return client.get(key).values().stream().map(Value::asText).sorted().toList();
  }

  private void check(AittaClient client) {
    for (int writer = 0; writer < WRITERS; writer++) {
      for (int i = 0; i < before[writer]; i++) {
        int number = i * WRITERS + writer;
        assertThat(text(client, numbered(number)))
            .as("key %d, of writer %d with %d", number, writer, before[writer])
            .containsExactly("value " + number);
      }
    }
    assertThat(text(client, Key.of("odd", "two"))).containsExactly("1", "2");
    ReadResult.Found odd = (ReadResult.Found) client.get(new Key("odd", new byte[] {0, '/', -1}));
    StoredVersion version = odd.version();
    assertThat(version.value().contentType()).isEqualTo("image/png");
    assertThat(version.value().contentEncoding()).isEqualTo("br");
    assertThat(version.value().bytes()).hasSize(300_000);
    assertThat(version.value().bytes()[7]).isEqualTo((byte) 7);
    assertThat(version.expires()).isAfter(Instant.now().plus(Duration.ofDays(8)));
    assertThat(client.get(Key.of("odd", "gone"))).isInstanceOf(ReadResult.Missing.class);
    assertThat(text(client, Key.of("clock", "time"))).containsExactly("tick 4");
    assertThat(text(client, Key.of("seats", "1a"))).containsExactly("anna");
    assertThat(client.buckets().properties("clock").get(BucketProperty.CONFLICTS))
        .isEqualTo("latest");
    assertThat(client.buckets().properties("clock").get(BucketProperty.W)).isEqualTo("all");
    assertThat(client.buckets().properties("reset").get(BucketProperty.STRICT)).isEqualTo(false);
    assertThat(new TreeSet<>(client.buckets().list(null).toList()))
        .contains("clock", "many", "odd", "seats", "sums");
  }

  /**
   * Writes to the restored cluster, both with and without a causal context that was read before the
   * backup. Each write must supersede exactly the versions that its context covers.
   */
  private void checkNewWrites(AittaClient client) {
    Key two = Key.of("odd", "two");
    client.put(two, Value.text("both"), WriteOptions.DEFAULT.after(contextOfSiblings));
    assertThat(text(client, two)).containsExactly("both");
    Key seat = Key.of("seats", "1a");
    StoredVersion restored = ((ReadResult.Found) client.get(seat)).version();
    assertThat(restored.lastModified()).isEqualTo(seatBefore.version().lastModified());
    client.put(seat, Value.text("ben"), WriteOptions.DEFAULT.ifMatch(seatBefore.version().etag()));
    assertThat(text(client, seat)).containsExactly("ben");
    client.put(Key.of("clock", "time"), Value.text("tock"));
    assertThat(text(client, Key.of("clock", "time"))).containsExactly("tock");
    client.put(numbered(0), Value.text("plain"));
    assertThat(text(client, numbered(0))).containsExactly("plain");
    client.put(numbered(1), Value.text("beside"), WriteOptions.DEFAULT.beside());
    assertThat(text(client, numbered(1))).containsExactly("beside", "value 1");
    client.delete(numbered(2));
    assertThat(client.get(numbered(2))).isInstanceOf(ReadResult.Missing.class);
  }
}
