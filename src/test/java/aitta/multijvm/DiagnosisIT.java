package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.LeaderReport;
import aitta.api.SlowReport;
import aitta.api.TopReport;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.server.frontend.redis.RespClient;
import aitta.testing.TestClients;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the reports with which an operator finds out what a cluster is doing. */
@AcceptanceTest
class DiagnosisIT {

  private final String fresh = Paths.fresh("diagnosis");

  @Test
  @ExtendWith(SharedCluster.class)
  void leadersNameTheLeaderOfARedisDatabase(TestCluster cluster) {
    try (RespClient redis = cluster.node(0).redis();
        AittaClient client = TestClients.builder().node(cluster.node(1).url()).build()) {
      assertThat(redis.ask("SET", fresh, "x")).isEqualTo("+OK");
      await()
          .untilAsserted(() -> {
            LeaderReport report = client.cluster().leaders();
            LeaderReport.Database first = report.databases().get(0);
            assertThat(first.database()).isZero();
            assertThat(first.leader()).isNotNull();
            assertThat(report.ranges())
                .filteredOn(range -> range.range() == first.range())
                .flatMap(LeaderReport.Range::followers)
                .extracting("lag")
                .containsExactly(0L, 0L);
          });
      await().until(() -> client.cluster().okToStop("n2").ok());
      try {
        await().until(() -> client.cluster().reserveStop("n3").ok());
        assertThat(client.cluster().reserveStop("n2").ok()).isFalse();
      } finally {
        client.cluster().cancelStop("n3");
      }
    }
    CommandLineRun aitta = new CommandLineRun(cluster.node(2).url());
    assertThat(aitta.run("leaders")).isZero();
    assertThat(aitta.out()).contains("REDIS-DATABASE");
    assertThat(cluster.client(0).get("/v1/cluster/leaders").expect(200).json().has("missing"))
        .isTrue();
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void topNamesTheKeyAndTheClientWithTheMostBytes(TestCluster cluster) {
    byte[] large = new byte[900_000];
    CommandLineRun aitta = new CommandLineRun(cluster.node(2).url());
    await()
        .untilAsserted(() -> {
          cluster.client(0).put(Paths.key("barn", fresh), large, "User-Agent", "bulk/1.0");
          assertThat(aitta.run("top --by bytes --limit 100 --once")).isZero();
          assertThat(aitta.out()).contains("barn/" + fresh, "name=bulk/1.0");
        });
    cluster.client(0).get("/v1/cluster/top?by=size&limit=1").expectProblem(400, "invalid-request");
    assertThat(aitta.run("top --limit 0")).isEqualTo(2);
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void topSeesEveryKeyOfABatch(TestCluster cluster) {
    String batch =
        "{'operations':[{'op':'get','bucket':'barn','key':'K-1'},{'op':'get','bucket':'barn','key':'K-2'}]}"
            .replace('\'', '"')
            .replace("K", fresh);
    try (AittaClient client = TestClients.builder().node(cluster.node(1).url()).build()) {
      await()
          .pollInterval(Duration.ofMillis(10))
          .untilAsserted(() -> {
            cluster
                .client(0)
                .post("/v1/batch", batch, "Content-Type", "application/json")
                .expect(200);
            assertThat(client.cluster().top(TopReport.Order.REQUESTS, 100).keys())
                .extracting(TopReport.Entry::key)
                .contains(fresh + "-1", fresh + "-2");
          });
    }
  }

  /** Only one of the three nodes leads, so the leader's times must also cross the network. */
  @Test
  @ExtendWith(SharedCluster.class)
  void slowScriptIsListedWithItsClientAndKeyButWithoutValues(TestCluster cluster) {
    // The loop keeps even the fastest machine above the cluster's threshold of 1 ms.
    String script = "for i = 1, 500000 do end return redis.call('SET', KEYS[1], ARGV[1])";
    for (TestNode node : cluster.nodes()) {
      try (RespClient redis = node.redis()) {
        assertThat(redis.ask("CLIENT", "SETNAME", "reporter")).isEqualTo("+OK");
        assertThat(redis.ask("EVAL", script, "1", fresh, "confidential")).isEqualTo("+OK");
      }
    }
    try (AittaClient client = TestClients.builder().node(cluster.node(1).url()).build()) {
      assertThat(client.cluster().slowRequests().requests())
          .filteredOn(request -> fresh.equals(request.key()))
          .allMatch(request -> request.executingMicros() > 0 && request.replicatingMicros() > 0)
          .extracting(SlowReport.Request::node)
          .containsExactlyInAnyOrder("n1", "n2", "n3");
    }
    assertThat(cluster.client(0).get("/v1/cluster/slow").text()).doesNotContain("confidential");
    CommandLineRun aitta = new CommandLineRun(cluster.node(2).url());
    assertThat(aitta.run("slow --limit 100")).isZero();
    assertThat(aitta.out()).contains("EVAL ", "redis-0/" + fresh, "name=reporter");
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void unknownNodeIsNeverOkToStop(TestCluster cluster) {
    cluster.client(0).get("/v1/cluster/nodes/n9/ok-to-stop").expectProblem(404, "not-found");
    cluster.client(0).post("/v1/cluster/nodes/n9/ok-to-stop", "").expectProblem(404, "not-found");
    cluster.client(0).delete("/v1/cluster/nodes/n9/ok-to-stop").expectProblem(404, "not-found");
    assertThat(new CommandLineRun(cluster.node(0).url()).run("ok-to-stop n9 --wait 1h"))
        .isEqualTo(3);
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void nodeMayStopOnlyAfterAnotherOwnerHasReturnedAndCaughtUp(Faults faults) {
    CommandLineRun aitta = new CommandLineRun(faults.node(0).url());
    try (RespClient redis = faults.node(0).redis()) {
      await().until(() -> redis.ask("SET", fresh, "x").equals("+OK"));
    }
    assertThat(aitta.run("ok-to-stop n1 --wait 2m")).as(aitta.out()).isZero();

    assertThat(aitta.run("ok-to-stop n2 --reserve --wait 2m")).as(aitta.out()).isZero();
    assertThat(aitta.run("ok-to-stop n3")).isEqualTo(1);
    assertThat(aitta.run("ok-to-stop n2 --cancel")).as(aitta.err()).isZero();
    assertThat(aitta.run("ok-to-stop n3 --reserve --wait 2m")).as(aitta.out()).isZero();

    faults.node(2).kill();
    assertThat(aitta.run("ok-to-stop n1")).isEqualTo(1);
    assertThat(aitta.out()).contains("not safe to stop n1", "In ranges 0-", "n3 ");
    assertThat(aitta.run("leaders")).isZero();
    assertThat(aitta.err()).contains("incomplete: node n3");

    assertThat(aitta.run("ok-to-stop n3 --reserve --wait 2m")).as(aitta.out()).isZero();
    assertThat(aitta.err()).contains("not reserved, because n3 is unreachable");

    faults.node(2).start();
    assertThat(aitta.run("ok-to-stop n1 --wait 2m")).as(aitta.out()).isZero();
    faults.node(0).kill();
    try (RespClient redis = faults.node(2).redis()) {
      await().until(() -> redis.ask("GET", fresh).equals("\"x\""));
    }
  }
}
