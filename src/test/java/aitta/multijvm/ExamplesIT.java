package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.ShellBlock;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.ClientBuilder;
import aitta.client.Examples;
import aitta.client.Field;
import aitta.client.FieldOptions;
import aitta.client.Value;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.PastedBlock;
import aitta.cluster.Paths;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.core.model.Key;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the documentation's examples under faults. All examples keep working while a node is killed,
 * and each increment counts exactly once. The shopping cart also keeps working on both sides of a
 * partition, and loses no article.
 */
@AcceptanceTest
class ExamplesIT {
  private static final int WORKERS = 4;

  private final Examples examples = new Examples();
  private final String bucket = Paths.fresh("examples");
  private final Key visits = Key.of(bucket, "visits");
  private final Key scores = Key.of(bucket, "scores");
  private final Key cart = Key.of(Paths.fresh("carts"), "cart");
  private final Key settings = Key.of(bucket, "settings");
  private final long firstMinute = Instant.now().getEpochSecond() / 60;
  private final AtomicIntegerArray rounds = new AtomicIntegerArray(WORKERS);

  private final AtomicBoolean stopped = new AtomicBoolean();

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void allExamplesContinueWhileANodeIsKilled(Faults faults) throws Exception {
    TestCluster cluster = faults.cluster();
    TestNode killed = cluster.node(faults.random().nextInt(3));
    try (AittaClient client = client(cluster.nodes(), true)) {
      client.buckets().createStrong(bucket);
      client.buckets().createStrong("limits");
      try (Workers.Running<Integer> working =
          Workers.start(
              WORKERS, worker -> repeat(worker, round -> useAll(client, worker, round)))) {
        awaitRounds(working, 10);
        killed.kill();
        awaitRounds(working, 10);
        killed.startAndAwaitReady();
        awaitRounds(working, 10);
        stopped.set(true);
        working.join();
      }
      expectExactCounts(client);
    }
    expectFullCart(cluster);
  }

  @Test
  @Tag("external")
  @FaultyCluster(nodes = 3)
  void shellExamplesPrintTheDocumentedOutputWhileANodeIsDown(Faults faults) throws Exception {
    TestCluster cluster = faults.cluster();
    TestNode killed = cluster.node(faults.random().nextInt(3));
    List<TestNode> others = cluster.nodes().stream().filter(node -> node != killed).toList();
    List<ShellBlock> blocks = ShellBlock.of(Path.of("src/site/markdown/examples.md"));
    createBuckets(blocks.get(0), killed); // Creating the buckets requires all nodes to be up.

    killed.kill();
    others.forEach(node -> TestCluster.awaitUnreachable(node, List.of(killed)));

    for (ShellBlock block : blocks.subList(1, blocks.size())) {
      check(block, others, cluster.home());
    }
  }

  private void createBuckets(ShellBlock block, TestNode node) {
    CommandLineRun aitta = new CommandLineRun(node.url());
    for (String line : block.commands().lines().toList()) {
      String words = line.replace("aitta bucket create ", "bucket create " + bucket + "-");
      assertThat(aitta.run(words)).as("%s: %s", line, aitta.err()).isZero();
    }
  }

  private void check(ShellBlock block, List<TestNode> nodes, Path folder)
      throws IOException, InterruptedException {
    String commands = block.commands().replace("/buckets/", "/buckets/" + bucket + "-");
    for (int i = 0; i < 2; i++) {
      commands = commands.replace("http://127.0.0.1:" + (8080 + i), nodes.get(i).url());
    }
    PastedBlock pasted = PastedBlock.start(PastedBlock.Shell.BASH, folder, Map.of(), commands);
    assertThat(pasted.await()).as("%s", pasted).isZero();
    assertThat(pasted.output()).as("%s", pasted).isEqualTo(block.expectedOutput().strip());
  }

  @Test
  @Tag("external")
  @FaultyCluster(nodes = 4, separate = true)
  void cartAcceptsArticlesOnBothSidesOfAPartition(Faults faults) {
    TestCluster cluster = faults.cluster();
    try (AittaClient left = client(cluster.nodes().subList(0, 2), false);
        AittaClient right = client(cluster.nodes().subList(2, 4), false);
        Workers.Running<Integer> working =
            Workers.start(
                WORKERS,
                worker ->
                    repeat(worker, round -> shop(worker % 2 == 0 ? left : right, worker, round)))) {
      awaitRounds(working, 5);
      cluster.network().cut(Set.of(0, 1), Set.of(2, 3));
      awaitRounds(working, 5);
      TestCluster.awaitUnreachable(cluster.node(0), cluster.nodes().subList(2, 4));
      awaitRounds(working, 10);
      cluster.network().heal();
      awaitRounds(working, 5);
      stopped.set(true);
      working.join();
    }
    expectFullCart(cluster);
  }

  private static AittaClient client(List<TestNode> nodes, boolean followsRing) {
    // The client keeps its short attempts, so that it soon repeats one that a fault has swallowed.
    ClientBuilder builder = AittaClient.builder().deadline(TestLimits.WAIT).followRing(followsRing);
    nodes.forEach(node -> builder.node(node.url()));
    return builder.build();
  }

  /** Runs the rounds of one worker, numbered from 1, until the test is over. */
  private int repeat(int worker, IntConsumer round) {
    while (!stopped.get()) {
      Workers.think();
      round.accept(rounds.get(worker) + 1);
      rounds.incrementAndGet(worker);
    }
    return rounds.get(worker);
  }

  private void useAll(AittaClient client, int worker, int round) {
    assertThat(examples.countVisit(client, visits)).isPositive();
    assertThat(examples.mayCall(client, user(worker), 1_000_000)).isTrue();
    examples.score(client, scores, user(worker), 1);
    examples.change(client, settings, user(worker), "" + round);
    shop(client, worker, round);
  }

  private void shop(AittaClient client, int worker, int round) {
    examples.addToCart(client, cart, article(worker, round));
  }

  private static String article(int worker, int round) {
    return worker + "-" + round;
  }

  private String user(int worker) {
    return bucket + "-user-" + worker;
  }

  /** Waits until each worker has completed {@code more} further rounds. */
  private void awaitRounds(Workers.Running<Integer> working, int more) {
    for (int worker = 0; worker < WORKERS; worker++) {
      int one = worker;
      int target = rounds.get(one) + more;
      await(user(one) + " to continue")
          .pollInterval(Duration.ofMillis(20))
          .until(() -> working.isDone() || rounds.get(one) >= target);
      if (working.isDone()) {
        working.join(); // rethrows the worker's failure
      }
    }
  }

  private void expectFullCart(TestCluster cluster) {
    Set<String> added = new HashSet<>();
    for (int worker = 0; worker < WORKERS; worker++) {
      for (int round = 1; round <= rounds.get(worker); round++) {
        added.add(article(worker, round));
      }
    }
    cluster.awaitAllUp();
    for (TestNode node : cluster.nodes()) {
      try (AittaClient client = client(List.of(node), false)) {
        await("all articles at " + node.id())
            .pollInterval(Duration.ofMillis(500))
            .untilAsserted(() -> assertThat(examples.articles(client, cart)).isEqualTo(added));
      }
    }
  }

  private void expectExactCounts(AittaClient client) {
    BigDecimal all = BigDecimal.ZERO;
    for (int worker = 0; worker < WORKERS; worker++) {
      BigDecimal mine = BigDecimal.valueOf(rounds.get(worker));
      all = all.add(mine);
      assertThat(number(client, scores.inRanking(user(worker)))).as("score").isEqualTo(mine);
      assertThat(calls(client, user(worker))).as("calls").isEqualTo(mine);
      assertThat(examples.settings(client, settings)).containsEntry(user(worker), "" + mine);
    }
    assertThat(number(client, visits)).as("visits").isEqualTo(all);
    assertThat(examples.best(client, scores)).hasSize(WORKERS);
    assertThat(client.page(scores, FieldOptions.lowest(WORKERS)).fields())
        .extracting(Field::number)
        .isSorted();
  }

  private static BigDecimal number(AittaClient client, Key key) {
    return client.get(key).single().map(Value::asText).map(BigDecimal::new).orElse(BigDecimal.ZERO);
  }

  private BigDecimal calls(AittaClient client, String user) {
    BigDecimal sum = BigDecimal.ZERO;
    for (long minute = firstMinute; minute <= Instant.now().getEpochSecond() / 60; minute++) {
      sum = sum.add(number(client, Key.of("limits", user + "-" + minute)));
    }
    return sum;
  }
}
