package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.Json;
import aitta.cli.CommandLineRun;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a node that accepts writes while it is isolated, is removed from the cluster, crashes and
 * then rejoins. The node's writes must be re-imported into the cluster. Keys that the cluster
 * deleted meanwhile must stay deleted, even though their tombstones have been garbage-collected.
 */
@AcceptanceTest
class ReimportIT {
  private static final int KEYS = 40;
  private static final int DELETED = 4;

  private static final String BUCKET = Paths.fresh("comeback");

  @Test
  @Tag("external")
  @FaultyCluster(nodes = 4, separate = true)
  void removedNodeReimportsItsWritesOnRejoinWithoutResurrectingDeletedKeys(Faults faults)
      throws IOException {
    TestCluster cluster = faults.cluster();
    TestNode observer = cluster.node(0);
    TestNode alone = cluster.node(3);
    // Maps each key's path to its causal context from before the first write.
    Map<String, String> deleted = new TreeMap<>();
    for (int i = 0; i < DELETED; i++) {
      String path = Paths.key(BUCKET, "deleted-" + i);
      deleted.put(path, observer.client().get(path).expect(404).context());
    }
    deleted.keySet().forEach(path -> write(observer, path, "old", "all"));
    for (int i = 0; i < KEYS; i += 2) { // Half of the keys exist before the partition.
      write(observer, path(i), "before", "all");
    }
    String given = // Pick a key that n4 owns, so that n4 knows the version that it will delete.
        IntStream.range(0, 100)
            .mapToObj(i -> Paths.key(BUCKET, "deleted-alone-" + i))
            .filter(path -> locate(observer, path).path("owners").toString().contains("\"n4\""))
            .findFirst()
            .orElseThrow();
    write(observer, given, "before", "all");

    cluster.network().cutOff(3);
    TestCluster.awaitUnreachable(alone, cluster.nodes().subList(0, 3));
    TestCluster.awaitUnreachable(observer, List.of(alone));
    for (int i = 0; i < KEYS; i++) {
      write(alone, path(i), "alone-" + i, "one");
    }
    alone.client().delete(given + "?w=one").expect(204);
    observer.client().post("/v1/cluster/nodes/n4/remove", "").expect(202);
    RingChecks.awaitAtTarget(observer, Set.of("n1", "n2", "n3"));
    deleted.keySet().forEach(path -> observer.client().delete(path).expect(204));
    deleted.forEach((path, untouched) -> awaitTombstoneCollected(observer, path, untouched));

    alone.kill(); // The writes that the isolated node accepted exist only in its own journal.
    cluster.network().heal();
    alone.startAndAwaitReady();
    RingChecks.awaitAtTarget(observer, Set.of("n1", "n2", "n3", "n4"));
    Path folder = awaitOffered(alone);

    Set<String> listed = listed(folder);
    Set<Integer> collectedRanges = new TreeSet<>();
    deleted.keySet().forEach(path -> collectedRanges.add(range(observer, path)));
    List<String> missing = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      Reply reply = RingChecks.getWhenAvailable(observer, path(i) + "?r=all&strict=true");
      // If n4 did not own a key, it never saw the key's earlier value, so the old and the new value
      // are kept as siblings.
      boolean isBack = SetWorkload.elements(reply).contains("alone-" + i);
      if (!isBack && collectedRanges.add(range(observer, path(i)))) {
        missing.add(path(i) + ": " + reply);
      }
      assertThat(isBack || listed.contains("b/alone-" + i)).as("%s", reply).isTrue();
    }
    // A range is not re-imported if any of its tombstones were garbage-collected meanwhile.
    // Tombstones left by earlier tests may cause this for a few more ranges.
    assertThat(missing).as("keys that were not re-imported, one per range").hasSizeLessThan(8);
    if (!collectedRanges.contains(range(observer, given))) {
      assertThat(RingChecks.getWhenAvailable(observer, given + "?r=all").status()).isEqualTo(404);
    }
    for (String path : deleted.keySet()) {
      for (TestNode node : cluster.nodes()) {
        assertThat(RingChecks.getWhenAvailable(node, path + "?r=all").status())
            .as(path)
            .isEqualTo(404);
      }
    }
    expectLeftoversReportedAndImportable(alone, folder, listed);
  }

  private static String path(int key) {
    return Paths.key(BUCKET, "alone-" + key);
  }

  private static void write(TestNode node, String path, String value, String w) {
    node.client().put(path + "?w=" + w, value).expect(204);
  }

  /**
   * Waits until the key's tombstone is garbage-collected. A read then returns 404 with the same
   * causal context as before the key was first written.
   */
  private static void awaitTombstoneCollected(TestNode node, String path, String untouched) {
    await("the tombstone of " + path + " to be collected")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> node.client().get(path + "?r=one").context().equals(untouched));
  }

  private static Path awaitOffered(TestNode node) throws IOException {
    await("the re-import of the orphaned data")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> node.logSinceStart().contains(" keys compared"));
    try (Stream<Path> inside = Files.list(node.dataDir())) {
      return inside
          .filter(path -> path.getFileName().toString().startsWith("set-aside-"))
          .findFirst()
          .orElseThrow();
    }
  }

  private static Set<String> listed(Path folder) throws IOException {
    Path file = folder.resolve("not-offered").resolve(BUCKET + ".ndjson");
    Set<String> listed = new TreeSet<>();
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        listed.add("b/" + Json.MAPPER.readTree(line).path("key").asText());
      }
    }
    return listed;
  }

  /**
   * Checks that metrics and {@code aitta status} report the data that was not re-imported, and that
   * an operator can import it by hand. A manual import also restores deleted keys, which is why it
   * is the operator's decision.
   */
  private static void expectLeftoversReportedAndImportable(
      TestNode node, Path folder, Set<String> listed) {
    // The folder may also hold keys of other tests.
    boolean isLeft = Files.exists(folder.resolve("not-offered"));
    String state = isLeft ? "left" : "done";
    assertThat(node.client().get("/metrics").expect(200).text())
        .contains("aitta_orphaned_data_folders{state=\"" + state + "\"} 1.0")
        .contains("aitta_orphaned_data_folders{state=\"waiting\"} 0.0");
    CommandLineRun aitta = new CommandLineRun(node.url());
    await("the cluster status to show the orphaned data")
        .until(
            () ->
                aitta.run("status") == 0
                    && aitta.out().contains("Node " + node.id() + " keeps 1 folder set-aside-*")
                        == isLeft);
    if (!listed.isEmpty()) {
      String file = folder.resolve("not-offered").resolve(BUCKET + ".ndjson").toString();
      assertThat(aitta.run("import", BUCKET, file)).as(aitta.err()).isZero();
      for (String key : listed) {
        String path = Paths.key(BUCKET, key.substring(2));
        Reply reply = RingChecks.getWhenAvailable(node, path + "?r=all&strict=true");
        assertThat(reply.text()).isEqualTo(key.startsWith("b/alone") ? key.substring(2) : "old");
      }
    }
  }

  private static int range(TestNode node, String path) {
    return locate(node, path).path("range").asInt(-1);
  }

  private static JsonNode locate(TestNode node, String path) {
    // The path has the form /v1/buckets/<bucket>/keys/<key>, so parts[3] is the bucket and parts[5]
    // is the key.
    String[] parts = path.split("/");
    String query = "/v1/cluster/locate?bucket=" + parts[3] + "&key=" + parts[5];
    return node.client().get(query).expect(200).json();
  }
}
