package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.Json;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.BucketChange;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.error.AittaException;
import aitta.core.model.Key;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A cluster saves what changes every two seconds while it is written to, and a node is killed and
 * comes back, or a new one joins: any moment can be had back, as a ledger of the writes has it.
 */
@AcceptanceTest
class ContinuousBackupIT {
  private static final int KEYS = 40;
  private static final int MOMENTS = 10;

  /**
   * Write of a key.
   *
   * @param value null for a delete
   * @param acknowledged null if that is not known
   */
  private record Written(String value, Instant begun, Instant acknowledged) {}

  private List<List<Written>> ledger;
  private String turn = ""; // ends the names of the buckets
  private Instant surely; // everything acknowledged before is in the last restore

  @Test
  @FaultyCluster(nodes = 3)
  void anyMomentIsHadBack(Faults faults) throws IOException {
    TestCluster cluster = faults.cluster();
    Path saved = cluster.home().resolve("backups").resolve("always");
    String[] urls = {cluster.node(0).url(), cluster.node(1).url()};
    CommandLineRun aitta = new CommandLineRun(urls);
    assertThat(aitta.run("backup always --every 2s --keep 1h --progress none"))
        .as(aitta.err())
        .isZero();
    Instant begun = Instant.now();
    try (AittaClient client = AittaClient.of(urls)) {
      Runnable stop = beginWriting(client, WriteOptions.DEFAULT);
      awaitSaves(aitta, 3);
      cluster.node(2).kill();
      awaitSaves(aitta, 3);
      cluster.node(2).startAndAwaitReady(); // it goes on without being told
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> aitta.run("backup") == 0 && !aitta.out().contains("unreachable"));
      awaitSaves(aitta, 3);
      Instant end = Instant.now();
      awaitSaves(aitta, 1);
      stop.run();
      Random random = faults.random();
      for (int i = 0; i < MOMENTS; i++) {
        long span = Duration.between(begun, end).toMillis();
        Instant at = begun.plusMillis((long) (span * random.nextDouble()));
        String bucket = bucketOf(i);
        restore(aitta, saved, at, " --bucket " + bucket + " --as at-" + i);
        check(client, i, "at-" + i, at);
      }
      assertThat(client.cluster().backupSchedule()).hasToString("always every 2s keep 1h");
      assertThat(aitta.run("backup always --stop")).as(aitta.err()).isZero();
      assertThat(client.cluster().stopBackup("always").name()).isEqualTo("always"); // once more
      await().atMost(Duration.ofSeconds(30)).until(() -> aitta.run("backup") == 1);
      TestCluster empty = TestCluster.of("restored-at", 1).with("AITTA_REPLICAS", "2");
      try (TestCluster other = empty.start();
          AittaClient restored = AittaClient.of(other.node(0).url())) {
        restore(new CommandLineRun(other.node(0).url()), saved, end, "");
        check(restored, 0, "ledger", end);
        check(restored, 1, "decided", end);
        aNodeJoins(other, random);
      }
    }
  }

  /** It takes part by itself, and what it has saved is all that there is. */
  private void aNodeJoins(TestCluster cluster, Random random) throws IOException {
    Path saved = cluster.home().resolve("backups").resolve("grows");
    CommandLineRun aitta = new CommandLineRun(cluster.node(0).url());
    assertThat(aitta.run("backup grows --every 2s --progress none")).as(aitta.err()).isZero();
    turn = "-2";
    try (AittaClient client = AittaClient.of(cluster.node(0).url())) {
      // The newcomer is a fallback node at first; what it alone has is saved once an owner has it.
      Runnable stop = beginWriting(client, WriteOptions.DEFAULT.strictly());
      awaitSaves(aitta, 1);
      Instant before = Instant.now();
      TestNode second = cluster.addNode("n2");
      second.startAndAwaitReady();
      RingChecks.awaitAtTarget(second, Set.of("n1", "n2")); // it has a replica of every range
      cluster.awaitWhole();
      Instant joined = Instant.now();
      awaitSaves(aitta, 2);
      Instant after = Instant.now();
      awaitSaves(aitta, 1);
      stop.run();
      long span = Duration.between(before, joined).toMillis();
      List<Instant> moments = new ArrayList<>(List.of(before, after));
      for (int i = 0; i < 2; i++) {
        moments.add(before.plusMillis((long) (span * random.nextDouble())));
      }
      for (int i = 0; i < 2 * moments.size(); i++) {
        Instant at = moments.get(i / 2);
        restore(aitta, saved, at, " --bucket " + bucketOf(i) + " --as joining-" + i);
        check(client, i, "joining-" + i, at);
      }
      for (int i = 0; i < 2; i++) {
        String part = " --partial --bucket " + bucketOf(i) + " --as joined-" + i;
        restore(aitta, saved.resolve("n2"), after, part);
        check(client, i, "joined-" + i, after);
      }
    }
  }

  /** Has clients write into an eventual and a strong bucket until the result is run. */
  private Runnable beginWriting(AittaClient client, WriteOptions options) {
    client.buckets().change(bucketOf(1), BucketChange.nothing().with("consistency", "strong"));
    ledger = Stream.generate(() -> (List<Written>) new ArrayList<Written>()).limit(KEYS).toList();
    AtomicBoolean stop = new AtomicBoolean();
    List<CompletableFuture<Void>> writers =
        Stream.of(0, 1)
            .map(first -> CompletableFuture.runAsync(() -> write(client, options, first, stop)))
            .toList();
    return () -> {
      stop.set(true);
      writers.forEach(CompletableFuture::join);
    };
  }

  /** Waits until every node that can be reached has saved so many times. */
  private static void awaitSaves(CommandLineRun aitta, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      Instant now = Instant.now();
      await()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> {
                aitta.run("backup -o json");
                for (JsonNode node : Json.MAPPER.readTree(aitta.out()).path("nodes")) {
                  boolean isAway = node.path("state").asText().equals("unreachable");
                  String saved = node.path("saved").asText(); // empty just after a start
                  if (!isAway && (saved.isEmpty() || !Instant.parse(saved).isAfter(now))) {
                    return false;
                  }
                }
                return true;
              });
    }
  }

  private String bucketOf(int number) {
    return (number % 2 == 0 ? "ledger" : "decided") + turn; // the second is strong
  }

  private void write(AittaClient client, WriteOptions options, int first, AtomicBoolean stop) {
    Random random = new Random(first);
    for (int n = 0; !stop.get(); n++) {
      int number = first + 2 * random.nextInt(KEYS / 2);
      Key key = Key.of(bucketOf(number), "key-" + number);
      String value = random.nextInt(4) == 0 ? null : "value " + n;
      Instant begun = Instant.now();
      Instant acknowledged = null;
      try {
        if (value == null) {
          client.delete(key, options);
        } else {
          client.put(key, Value.text(value), options);
        }
        acknowledged = Instant.now();
      } catch (AittaException e) {
        // it may have happened
      }
      ledger.get(number).add(new Written(value, begun, acknowledged));
    }
  }

  private void restore(CommandLineRun aitta, Path saved, Instant at, String part)
      throws IOException {
    String command = "restore " + saved + " -o json --progress none --at " + at;
    int code = aitta.run(command + part);
    if (aitta.err().contains("has no live keys")) { // the ledger must then allow an empty bucket
      code =
          aitta.run(command + " --verify-only" + (part.contains("--partial") ? " --partial" : ""));
    }
    assertThat(code).as(aitta.err()).isZero();
    JsonNode until = Json.MAPPER.readTree(aitta.out()).path("savedUntil");
    surely = at;
    for (String node : List.of("n1", "n2")) { // each write is on one of them
      Instant one = until.has(node) ? Instant.parse(until.path(node).asText()) : at;
      surely = one.isBefore(surely) ? one : surely;
    }
    assertThat(surely).isAfter(at.minusSeconds(30));
  }

  /**
   * @param first number of a key in the bucket that was restored
   */
  private void check(AittaClient client, int first, String restored, Instant at) {
    // What a leader has decided last, others decide once more when it dies.
    Instant until = first % 2 == 1 ? surely.minusSeconds(10) : surely;
    for (int i = first % 2; i < KEYS; i += 2) {
      List<String> found =
          client.get(Key.of(restored, "key-" + i)).values().stream().map(Value::asText).toList();
      assertThat(found).hasSizeLessThan(2);
      assertThat(possible(i, until, at))
          .as("key-%d at %s, saved until %s", i, at, until)
          .contains(found.isEmpty() ? null : found.get(0));
    }
  }

  /** Values of a key that a restore may bring: none that was replaced before, or written later. */
  private List<String> possible(int key, Instant until, Instant at) {
    List<String> possible = new ArrayList<>();
    possible.add(null);
    for (Written write : ledger.get(key)) {
      if (write.begun().isAfter(at)) {
        break;
      }
      if (write.acknowledged() != null && !write.acknowledged().isAfter(until)) {
        possible.clear();
      }
      possible.add(write.value());
    }
    return possible;
  }
}
