package aitta.multijvm;

import static aitta.testing.FileDamage.FLIPPED_BIT;
import static aitta.testing.FileDamage.TRUNCATED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.server.frontend.redis.RespClient;
import aitta.server.persistence.state.StoppedStore;
import aitta.testing.BadSectors;
import aitta.testing.FileDamage;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages each kind of file in the data directories of real nodes, such that every key keeps an
 * intact copy. Reads may fail, but never return a wrong value or report a key as absent, and the
 * cluster heals without an operator, unless the journals of all owners have gaps in the same range.
 */
@AcceptanceTest
class DamageCampaignIT {
  private static final String BLOB = ".blob";
  private static final String SST = ".sst";
  private static final String HEADS = "the SST files of the copy of the heads";
  private static final String SEGMENT = ".segment";

  /** A stored key. Its value is random, so it appears in the files despite their compression. */
  private record Item(boolean isStrong, String key, String value) {
    String path() {
      return Paths.key(isStrong ? "redis-0" : "campaign", key);
    }

    @Override
    public String toString() {
      return path();
    }

    int offsetIn(String file, int from) {
      return file.indexOf(value.substring(500, 516), from);
    }
  }

  private final Random random = new Random(1);
  private final List<Item> items = new ArrayList<>();
  private final List<Item> victims = new ArrayList<>();
  private TestCluster cluster;
  private int rounds;

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void flippedBitsOnAllNodesHealAndTheScrubFindsColdDamage(Faults faults) throws IOException {
    cluster = faults.cluster();
    List<List<Item>> large = List.of(write(true, 400, 8000), write(false, 12, 8000));
    stop(cluster.nodes());
    for (TestNode node : cluster.nodes()) {
      damageValues(node, BLOB, FLIPPED_BIT, large);
      damageOtherFiles(node, FLIPPED_BIT);
    }
    startAndReadVictims();
    cluster.awaitHealthy();

    // These values are cold: no client reads them before the scrub and the backup.
    TestNode node = cluster.node(1);
    Item journalled = write(false, 1, 1000).get(0);
    node.pause(); // The node must not replace a file while the test changes it.
    damageValue(node, BLOB, FLIPPED_BIT, large.get(0).get(0));
    damageValue(node, BLOB, FLIPPED_BIT, large.get(1).get(0));
    damageValue(node, SEGMENT, FLIPPED_BIT, journalled);
    node.resume();
    scrubUntilRepaired();
    assertThat(NodeContents.metric(node, "aitta_scrub_findings")).isPositive();
    await("the alert")
        .until(() -> node.client().get("/v1/cluster").text().contains("The latest scrub of n2"));
    assertThat(TestCluster.self(node).hasNonNull("lastScrub")).isTrue();
    node.run("backup after-the-scrub");
    awaitHealed();
    node.run("scrub --status");
    assertThat(NodeContents.metric(node, "aitta_scrub_findings")).isZero();
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void everyKindOfFileSurvivesEveryKindOfDamage(Faults faults) throws Throwable {
    cluster = faults.cluster();
    for (FileDamage damage : FileDamage.values()) {
      List<List<Item>> large = writeForBothEngines(BLOB);
      List<List<Item>> small = writeForBothEngines(SST);
      if (damage == TRUNCATED) {
        for (String kind : List.of(BLOB, SST)) {
          round(
              "TRUNCATED " + kind + " and other files on all nodes",
              () -> truncateOnAllNodes(kind));
        }
      } else {
        round(
            damage + " in all files of all nodes",
            () -> {
              stop(cluster.nodes());
              for (TestNode node : cluster.nodes()) {
                damageValues(node, BLOB, damage, large);
                damageValues(node, SST, damage, small);
                damageOtherFiles(node, damage);
              }
            });
      }
      round(
          damage + " in all files of one killed node",
          () -> {
            TestNode node = cluster.node(damage.ordinal());
            List<List<Item>> recent = writeForBothEngines(SEGMENT);
            node.kill();
            damageValues(node, SEGMENT, damage, recent);
            damageOtherFiles(node, damage);
            for (Path file : newest(node, BLOB, SST, HEADS)) {
              damage.apply(file, 21);
            }
          });
    }
    round(
        "deleted files on one node",
        () -> {
          stop(List.of(cluster.node(0)));
          for (Path file : newest(cluster.node(0), BLOB, SST, SEGMENT, "CURRENT")) {
            Files.delete(file);
          }
        });
    round(
        "a different range in the journals of all killed nodes",
        () -> {
          List<Item> recent = writeForBothEngines(SEGMENT).stream().flatMap(List::stream).toList();
          Map<String, Item> byRange = new LinkedHashMap<>();
          for (Item item : recent) {
            byRange.putIfAbsent(
                cluster.client(0).get(item.path() + "?explain=true").json().path("range").asText(),
                item);
          }
          cluster.killAll();
          for (int i = 0; i < 3; i++) {
            damageValue(
                cluster.node(i), SEGMENT, FLIPPED_BIT, List.copyOf(byRange.values()).get(i));
          }
        });
    for (FileDamage damage : FileDamage.values()) {
      round(
          damage + " in the same ranges in the journals of all killed nodes",
          () -> damageAllJournals(damage));
    }
    round(
        "each kind of damage in the copy of the heads of one node",
        () -> {
          stop(cluster.nodes());
          for (FileDamage damage : FileDamage.values()) {
            damage.apply(newest(cluster.node(damage.ordinal()), HEADS).get(0), 21);
          }
        });
    round("the Raft log in an SST file of one node", () -> damageRaftLog(cluster.node(1)));
  }

  /** No client reads the damaged values, so the transfers to the new node find them. */
  @Test
  @Tag("endurance")
  void deadNodeIsReplacedAlthoughBothSurvivorsHaveBadSectors(@TempDir Path dir) throws Exception {
    try (TestCluster nodes =
        TestCluster.of("bad-sectors", 3).with("LD_PRELOAD", BadSectors.library(dir)).start()) {
      cluster = nodes;
      List<List<Item>> lists = new ArrayList<>();
      for (int bytes : List.of(3000, 8000)) {
        lists.add(write(true, 40, bytes));
        lists.add(write(false, 24, bytes, this::keyInFirstRange));
      }
      stop(cluster.nodes());
      List<TestNode> survivors = List.of(cluster.node(0), cluster.node(1));
      for (TestNode node : survivors) {
        StoppedStore.compact(node.dataDir().resolve("state"));
        for (List<Item> list : lists) {
          addBadSector(node, list.get(6 + 12 * survivors.indexOf(node)));
        }
      }
      survivors.forEach(TestNode::start);
      TestNode.awaitAllReady(survivors);
      TestNode successor = cluster.addNode("n4");
      successor.startAndAwaitReady();
      TestCluster.awaitUnreachable(successor, List.of(cluster.node(2)));

      successor.run("remove n3 --force --wait 2m");

      awaitReadable(successor, items);
      scrubUntilRepaired();
      items.forEach(this::awaitThreeCopies);
      successor.run("backup after-the-removal");
    }
  }

  private static void addBadSector(TestNode node, Item item) throws IOException {
    int found = 0;
    for (Path file : files(node, item.value().length() < 4096 ? SST : BLOB)) {
      int at = item.offsetIn(Files.readString(file, ISO_8859_1), 0);
      if (at >= 0) {
        BadSectors.add(file, at);
        found++;
      }
    }
    assertThat(found).as("files with %s", item).isPositive();
  }

  /** No node can tell what its gap held, so an operator must accept a loss, which costs no key. */
  private void damageAllJournals(FileDamage damage) throws IOException {
    List<Item> strong = new ArrayList<>();
    List<Item> eventual = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      strong.addAll(write(true, 1, 8000));
      eventual.addAll(write(false, 1, 8000, this::keyInFirstRange));
    }
    cluster.killAll();
    for (TestNode node : cluster.nodes()) {
      damageValues(node, SEGMENT, damage, List.of(strong, eventual));
    }
    if (damage == TRUNCATED) { // The writes from the last cut on have no copy.
      items.subList(items.indexOf(strong.get(5)), items.size()).clear();
      victims.retainAll(items);
    }
    cluster.nodes().forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());
    cluster.awaitAllUp();
    await("all ranges to resume")
        .pollInterval(Duration.ofSeconds(5))
        .until(() -> {
          boolean areReadable =
              victims.stream().allMatch(item -> isReadable(cluster.node(0), item));
          cluster.client(0).post("/v1/cluster/repair?accept-loss=true", "").expect(202);
          return areReadable
              && cluster.nodes().stream()
                  .allMatch(node -> TestCluster.self(node).path("catchingUp").asLong(1) == 0);
        });
  }

  /** Extends a key until its token is so small that it is in the first range of the ring. */
  private String keyInFirstRange(String prefix) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> prefix + "-" + i)
        .filter(key -> Key.of("campaign", key).range(1024) == 0)
        .findFirst()
        .orElseThrow();
  }

  private void truncateOnAllNodes(String kind) throws IOException {
    stop(cluster.nodes());
    for (TestNode node : cluster.nodes()) {
      StoppedStore.compact(node.dataDir().resolve("state"));
      truncateFileOfOtherKeys(node, kind);
      damageOtherFiles(node, TRUNCATED);
    }
  }

  /** Runs a round. {@code -Daitta.rounds=3,7} selects rounds by number, to reproduce a failure. */
  private void round(String name, Executable fault) throws Throwable {
    String number = String.valueOf(++rounds);
    if (!List.of(System.getProperty("aitta.rounds", number).split(",")).contains(number)) {
      return;
    }
    System.out.printf("Round %s: %s%n", number, name);
    long start = System.nanoTime();
    victims.clear();
    fault.execute();
    startAndReadVictims();
    awaitReadable(cluster.node(0), items);
    awaitHealed();
    System.out.printf(
        "Round %s: %d keys are intact after %.0f s%n",
        number, items.size(), (System.nanoTime() - start) / 1e9);
  }

  private List<List<Item>> writeForBothEngines(String kind) {
    int bytes = kind.equals(SST) ? 3000 : 8000;
    int count = kind.equals(SST) ? 18 : 6;
    return List.of(write(true, count, bytes), write(false, count, bytes));
  }

  /** Writes new keys, and waits until all three nodes have them. */
  private List<Item> write(boolean isStrong, int count, int bytes) {
    return write(isStrong, count, bytes, key -> key);
  }

  private List<Item> write(boolean isStrong, int count, int bytes, UnaryOperator<String> rename) {
    int first = items.size();
    int unanswered = 0; // Many writes are pipelined in groups.
    try (RespClient redis = cluster.node(0).redis()) {
      for (int i = first; i < first + count; i++) {
        byte[] noise = new byte[bytes * 3 / 4];
        random.nextBytes(noise);
        Item item =
            new Item(
                isStrong,
                rename.apply("k" + (1000 + i)),
                Base64.getEncoder().encodeToString(noise));
        if (isStrong) {
          redis.send("SET", item.key(), item.value());
        } else {
          cluster.client(0).put(item.path() + "?w=all&strict=true", item.value()).expect(204);
        }
        items.add(item);
        if (isStrong && (++unanswered == count / 20 + 1 || items.size() == first + count)) {
          assertThat(redis.read(unanswered)).containsOnly("+OK");
          unanswered = 0;
        }
      }
    }
    awaitThreeCopies(items.get(items.size() - 1));
    return List.copyOf(items.subList(first, items.size()));
  }

  /** A clean shutdown flushes all values to RocksDB's files. */
  private static void stop(List<TestNode> nodes) {
    nodes.stream()
        .map(node -> CompletableFuture.supplyAsync(node::term, task -> new Thread(task).start()))
        .toList()
        .forEach(exit -> assertThat(exit.join()).isZero());
  }

  /** Damages one value of each list, which is a different one for each node. */
  private void damageValues(TestNode node, String kind, FileDamage damage, List<List<Item>> lists)
      throws IOException {
    for (List<Item> list : lists) {
      damageValue(
          node, kind, damage, list.get(list.size() * (2 * cluster.nodes().indexOf(node) + 1) / 6));
    }
  }

  /**
   * Damages every copy of a value, but only the first one in an SST file. A second one there is in
   * the Raft log, which follows the objects and starts at a different entry on each node. Its first
   * block also holds the last objects, so all nodes could lose the same rows.
   */
  private void damageValue(TestNode node, String kind, FileDamage damage, Item item)
      throws IOException {
    for (Path file : files(node, kind)) {
      String content = Files.readString(file, ISO_8859_1);
      int at = item.offsetIn(content, 0);
      while (at >= 0) {
        damage.apply(file, at);
        victims.add(item);
        at = kind.equals(SST) ? -1 : item.offsetIn(content, at + 1);
      }
    }
    // A checkpoint can remove a value from the journal at any time.
    assertThat(victims.contains(item) || kind.equals(SEGMENT))
        .as("%s is in a %s file of %s", item.key(), kind, node)
        .isTrue();
  }

  /** Damages the second copy of each new strong value that has two in the newest SST file. */
  private void damageRaftLog(TestNode node) throws IOException {
    List<Item> recent = write(true, 18, 3000);
    stop(List.of(node));
    Path file = newest(node, SST).getFirst();
    String content = Files.readString(file, ISO_8859_1);
    for (Item item : recent) {
      int inLog = item.offsetIn(content, item.offsetIn(content, 0) + 1);
      if (inLog >= 0) {
        FLIPPED_BIT.apply(file, inLog);
        victims.add(item);
      }
    }
    assertThat(victims).as("values in the Raft log of %s", file).isNotEmpty();
  }

  /** Truncates the file that has the fewest values in common with those that other nodes lost. */
  private void truncateFileOfOtherKeys(TestNode node, String kind) throws IOException {
    Map<Path, List<Item>> held = new LinkedHashMap<>();
    for (Path file : files(node, kind)) {
      String content = Files.readString(file, ISO_8859_1);
      held.put(file, items.stream().filter(item -> item.offsetIn(content, 0) >= 0).toList());
    }
    held.values().removeIf(List::isEmpty);
    Path file =
        Collections.min(
            held.keySet(),
            Comparator.comparing(one -> held.get(one).stream().filter(victims::contains).count()));
    TRUNCATED.apply(file, Files.size(file) / 2);
    victims.addAll(held.get(file));
    assertThat(victims)
        .as("each key keeps a copy")
        .allMatch(item -> Collections.frequency(victims, item) < 3);
  }

  /**
   * Damages the used part of every file except the tables, and the files that only repeat others.
   */
  private void damageOtherFiles(TestNode node, FileDamage damage) throws IOException {
    for (Path file : files(node, "")) {
      if (!file.getFileName().toString().matches(".*\\.(sst|blob)|COPY-OF-.*")) {
        long half = Math.min(Files.size(file) / 2, 4096);
        damage.apply(file, damage == TRUNCATED ? half : Math.min(half, 20));
      }
    }
  }

  /** Returns the newest file of each kind. Here, {@link #SST} stands only for files with rows. */
  private static List<Path> newest(TestNode node, String... kinds) {
    Map<Boolean, List<Path>> sorted =
        files(node, SST).stream().collect(Collectors.partitioningBy(StoppedStore::holdsHeads));
    Map<String, List<Path>> byKind = Map.of(HEADS, sorted.get(true), SST, sorted.get(false));
    return Stream.of(kinds)
        .map(kind -> byKind.getOrDefault(kind, files(node, kind)).get(0))
        .toList();
  }

  /** Returns the non-empty files whose names end in {@code kind}, newest first. */
  private static List<Path> files(TestNode node, String kind) {
    return Stream.of("", "state", "journal")
        .flatMap(folder -> Stream.of(node.dataDir().resolve(folder).toFile().listFiles()))
        .filter(file -> file.isFile() && file.length() > 0 && file.getName().endsWith(kind))
        .map(File::toPath)
        .sorted(Collections.reverseOrder())
        .toList();
  }

  private void startAndReadVictims() {
    cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());
    cluster.nodes().forEach(node -> awaitReadable(node, victims));
  }

  private void awaitHealed() {
    scrubUntilRepaired();
    cluster.awaitHealthy();
    victims.forEach(this::awaitThreeCopies);
    awaitReadable(cluster.node(2), items);
  }

  private static void awaitReadable(TestNode node, List<Item> wanted) {
    List<Item> left = new ArrayList<>(wanted);
    try {
      poll(
          "all keys to be readable on " + node,
          () -> {
            while (!left.isEmpty() && isReadable(node, left.get(0))) {
              left.remove(0);
            }
            return left.isEmpty();
          });
    } catch (ConditionTimeoutException e) {
      String read = left.get(0).path() + "?" + Faults.SHORT_TIMEOUT;
      String state =
          Stream.of(read, read + "&explain=true", "/v1/cluster", "/v1/cluster/scrub")
              .map(path -> path + ": " + node.client().get(path).text())
              .collect(Collectors.joining("\n"));
      throw new AssertionError("A key stays unreadable on " + node + ".\n" + state, e);
    }
  }

  private static boolean isReadable(TestNode node, Item item) {
    Reply reply = node.client().get(item.path() + "?" + Faults.SHORT_TIMEOUT);
    assertThat(reply.status()).as("%s", reply).isIn(200, 429, 503);
    assertThat(reply.status() != 200 || reply.text().equals(item.value()))
        .as("%s has its value", item.key())
        .isTrue();
    return reply.status() == 200;
  }

  private void scrubUntilRepaired() {
    poll(
        "the scrub to start",
        () -> cluster.client(0).post("/v1/cluster/scrub", "").json().path("nodes").size() == 3);
    await("the scrub to end with nothing unreadable")
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() ->
            assertThat(cluster.client(0).get("/v1/cluster/scrub").json().path("nodes"))
                .hasSize(3)
                .allMatch(node ->
                    !node.path("running").asBoolean() && node.path("unreadable").isEmpty()));
  }

  private void awaitThreeCopies(Item item) {
    await("three copies of " + item.key())
        .pollDelay(Duration.ZERO)
        .untilAsserted(() ->
            assertThat(NodeContents.of(cluster.node(0), item.path()))
                .hasSize(3)
                .allMatch(copy -> copy.versions().size() == 1));
  }

  /** A node closes its ports while it reopens a damaged store. */
  private static void poll(String what, Callable<Boolean> condition) {
    await(what)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(condition);
  }
}
