package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.LeaderReport;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.server.frontend.redis.RespClient;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the reports with which an operator finds out what a cluster is doing. */
@AcceptanceTest
class DiagnosisIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final String fresh = Paths.fresh("diagnosis");

  @Test
  @ExtendWith(SharedCluster.class)
  void leadersNameTheLeaderOfARedisDatabase(TestCluster cluster) {
    try (RespClient redis = cluster.node(0).redis();
        AittaClient client = AittaClient.builder().node(cluster.node(1).url()).build()) {
      assertThat(redis.ask("SET", fresh, "x")).isEqualTo("+OK");
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () -> {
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
      await().atMost(LIMIT).until(() -> client.cluster().okToStop("n2").ok());
    }
    CommandLineRun aitta = new CommandLineRun(cluster.node(2).url());
    assertThat(aitta.run("leaders")).isZero();
    assertThat(aitta.out()).contains("REDIS-DATABASE");
    assertThat(cluster.client(0).get("/v1/cluster/leaders").expect(200).json().has("missing"))
        .isTrue();
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void unknownNodeIsNeverOkToStop(TestCluster cluster) {
    cluster.client(0).get("/v1/cluster/nodes/n9/ok-to-stop").expectProblem(404, "not-found");
    assertThat(new CommandLineRun(cluster.node(0).url()).run("ok-to-stop n9 --wait 1h"))
        .isEqualTo(3);
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void nodeMayStopOnlyAfterAnotherOwnerHasReturnedAndCaughtUp(Faults faults) {
    CommandLineRun aitta = new CommandLineRun(faults.node(0).url());
    try (RespClient redis = faults.node(0).redis()) {
      await().atMost(LIMIT).until(() -> redis.ask("SET", fresh, "x").equals("+OK"));
    }
    assertThat(aitta.run("ok-to-stop n1 --wait 2m")).as(aitta.out()).isZero();

    faults.node(2).kill();
    assertThat(aitta.run("ok-to-stop n1")).isEqualTo(1);
    assertThat(aitta.out()).contains("not safe to stop n1", "In ranges 0-", "n3 ");
    assertThat(aitta.run("leaders")).isZero();
    assertThat(aitta.err()).contains("incomplete: node n3");

    faults.node(2).start();
    assertThat(aitta.run("ok-to-stop n1 --wait 2m")).as(aitta.out()).isZero();
    faults.node(0).kill();
    try (RespClient redis = faults.node(2).redis()) {
      await().atMost(LIMIT).until(() -> redis.ask("GET", fresh).equals("\"x\""));
    }
  }
}
