package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.ShellBlock;
import aitta.client.AittaClient;
import aitta.client.Examples;
import aitta.client.Field;
import aitta.client.FieldOptions;
import aitta.client.Value;
import aitta.client.error.AittaException;
import aitta.core.model.Key;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Test;

/**
 * The documented examples of fields and counters, in strong buckets, while a node is killed. Every
 * acknowledged change is present afterwards, and each acknowledged increment has counted once. An
 * increment without a response may or may not have counted.
 */
@AcceptanceTest
class FieldsIT {
  private static final int WORKERS = 4;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Examples examples = new Examples();
  private final String bucket = Paths.fresh("fields");
  private final Key visits = Key.of(bucket, "visits");
  private final Key scores = Key.of(bucket, "scores");
  private final Key settings = Key.of(bucket, "settings");
  private final long firstMinute = Instant.now().getEpochSecond() / 60;
  private final AtomicIntegerArray rounds = new AtomicIntegerArray(WORKERS);
  private final AtomicInteger unclear = new AtomicInteger(); // additions without an answer
  private final AtomicBoolean over = new AtomicBoolean();

  @Test
  @FaultyCluster(nodes = 3)
  void examplesGoOnWhileANodeIsKilled(Faults faults) throws Exception {
    TestCluster cluster = faults.cluster();
    TestNode killed = cluster.node(faults.random().nextInt(3));
    for (String name : List.of(bucket, "limits")) {
      cluster.client(0).putJson(Paths.bucket(name), "{\"consistency\":\"strong\"}").expect(200);
    }
    try (AittaClient client = client(cluster.nodes(), true);
        Work.Running<Integer> working = Work.start(WORKERS, worker -> use(client, worker))) {
      awaitRounds(working, 10);
      killed.kill();
      awaitRounds(working, 10);
      killed.startAndAwaitReady();
      awaitRounds(working, 10);
      over.set(true);
      working.join();
    }
    expectAll(cluster);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void shellExamplesPrintWhatTheDocumentationShows(Faults faults) throws Exception {
    for (ShellBlock block : ShellBlock.of(Path.of("src/site/markdown/examples.md"))) {
      check(block, faults.cluster().nodes(), faults.cluster().home());
    }
  }

  private void check(ShellBlock block, List<TestNode> nodes, Path folder)
      throws IOException, InterruptedException {
    String commands = block.commands().replace("/buckets/", "/buckets/" + bucket + "-");
    for (int i = 0; i < 2; i++) {
      commands = commands.replace("http://127.0.0.1:" + (8080 + i), nodes.get(i).url());
    }
    PastedBlock pasted =
        PastedBlock.start(PastedBlock.Shell.BASH, folder, java.util.Map.of(), commands);
    assertThat(pasted.await()).as("%s", pasted).isZero();
    assertThat(pasted.output()).as("%s", pasted).isEqualTo(block.answer().strip());
  }

  private static AittaClient client(List<TestNode> nodes, boolean followsRing) {
    aitta.client.ClientBuilder builder =
        AittaClient.builder().deadline(PATIENCE).followRing(followsRing);
    nodes.forEach(node -> builder.node(node.url()));
    return builder.build();
  }

  /** Adds until that is acknowledged. */
  private void add(Runnable addition) {
    while (true) {
      try {
        addition.run();
        return;
      } catch (AittaException e) {
        if (!e.mayHaveTakenEffect() || over.get()) {
          throw e;
        }
        unclear.incrementAndGet();
      }
    }
  }

  /** One user of all examples. */
  private int use(AittaClient client, int worker) {
    int number = 0;
    while (!over.get()) {
      Work.think();
      number++;
      add(() -> assertThat(examples.countVisit(client, visits)).isPositive());
      add(() -> assertThat(examples.mayCall(client, user(worker), 1_000_000)).isTrue());
      add(() -> examples.score(client, scores, user(worker), 1));
      examples.change(client, settings, user(worker), "" + number);
      rounds.incrementAndGet(worker);
    }
    return number;
  }

  private String user(int worker) {
    return bucket + "-user-" + worker;
  }

  /** Waits until each worker has done so many rounds more. */
  private void awaitRounds(Work.Running<Integer> working, int more) {
    for (int worker = 0; worker < WORKERS; worker++) {
      int one = worker;
      int target = rounds.get(one) + more;
      await(user(one) + " to go on")
          .atMost(PATIENCE.multipliedBy(2))
          .pollInterval(Duration.ofMillis(20))
          .until(() -> working.isDone() || rounds.get(one) >= target);
      if (working.isDone()) {
        working.join(); // tells why
      }
    }
  }

  private void expectAll(TestCluster cluster) {
    cluster.awaitAllUp();
    for (TestNode node : cluster.nodes()) {
      try (AittaClient client = client(List.of(node), false)) {
        await("all changes at " + node.id())
            .atMost(TestCluster.HEAL_LIMIT)
            .pollInterval(Duration.ofMillis(500))
            .untilAsserted(() -> expectAll(client));
      }
    }
  }

  private void expectAll(AittaClient client) {
    BigDecimal all = BigDecimal.ZERO;
    for (int worker = 0; worker < WORKERS; worker++) {
      BigDecimal mine = BigDecimal.valueOf(rounds.get(worker));
      all = all.add(mine);
      expectSum(number(client, scores.inRanking(user(worker))), mine, "score of a user");
      expectSum(calls(client, user(worker)), mine, "calls of a user");
      assertThat(examples.settings(client, settings)).containsEntry(user(worker), "" + mine);
    }
    expectSum(number(client, visits), all, "visits");
    assertThat(examples.best(client, scores)).hasSize(WORKERS);
    assertThat(client.page(scores, FieldOptions.lowest(WORKERS)).fields())
        .extracting(Field::number)
        .isSorted();
  }

  private void expectSum(BigDecimal found, BigDecimal acknowledged, String what) {
    BigDecimal most = acknowledged.add(BigDecimal.valueOf(unclear.get()));
    assertThat(found).as(what).isBetween(acknowledged, most);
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
