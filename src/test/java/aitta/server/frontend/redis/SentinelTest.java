package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.frontend.redis.sentinel.Sentinel.Endpoint;
import aitta.server.support.config.HostPort;
import aitta.server.support.security.Protection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how clients discover the master through Sentinel commands. The cluster has the nodes A, B
 * and C. A is the oldest member, and the client is connected to B.
 */
class SentinelTest {
  private static final Endpoint A = new Endpoint(new NodeId("a"), new HostPort("10.0.0.1", 6379));
  private static final Endpoint B = new Endpoint(new NodeId("b"), new HostPort("10.0.0.2", 6380));
  private static final Endpoint C = new Endpoint(new NodeId("c"), new HostPort("10.0.0.3", 6381));

  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  private static void reach(Endpoint... endpoints) {
    REDIS.sentinelView = new Sentinel.View(B.node(), List.of(endpoints), endpoints.length, 3);
    REDIS.sentinel.refresh();
  }

  private static String ask(String... command) {
    try (RespClient client = REDIS.connect()) {
      return client.ask(command);
    }
  }

  @BeforeEach
  void reachAll() {
    reach(A, B, C);
  }

  @Test
  void errorForAnUnknownSubcommandPointsToAHelpThatExists() {
    assertThat(ask("SENTINEL", "FAILOVER", "mymaster")).contains("Try SENTINEL HELP");
    assertThat(ask("SENTINEL", "HELP")).contains("GET-MASTER-ADDR-BY-NAME");
  }

  @Test
  void reportsTheOldestReachableNodeAsTheMaster() {
    assertThat(ask("SENTINEL", "get-master-addr-by-name", "mymaster"))
        .isEqualTo("[\"10.0.0.1\", \"6379\"]");
    assertThat(ask("SENTINEL", "MASTERS"))
        .isEqualTo("[" + ask("SENTINEL", "MASTER", "mymaster") + "]")
        .contains(
            "\"ip\", \"10.0.0.1\"", "\"flags\", \"master\"", "\"num-other-sentinels\", \"2\"");
    assertThat(ask("SENTINEL", "SENTINELS", "mymaster"))
        .contains("10.0.0.1", "10.0.0.3")
        .doesNotContain("10.0.0.2");
    assertThat(ask("SENTINEL", "REPLICAS", "mymaster")).isEqualTo("[]");
  }

  @Test
  void announcesTheNewMasterToSubscribers() {
    ask("SENTINEL", "MASTERS");
    try (RespClient subscriber = REDIS.connect()) {
      subscriber.ask("SUBSCRIBE", "+switch-master");
      REDIS.sentinelView = new Sentinel.View(B.node(), List.of(B, C), 2, 3);
      assertThat(subscriber.read())
          .isEqualTo("[\"message\", \"+switch-master\", \"mymaster 10.0.0.1 6379 10.0.0.2 6380\"]");
    }
  }

  @Test
  void reportsNoMasterWhenAMajorityIsUnreachable() {
    reach(B);
    assertThat(ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")).isEqualTo("no array");
    assertThat(ask("SENTINEL", "MASTERS")).isEqualTo("[]");
    assertThat(ask("SENTINEL", "MASTER", "mymaster")).startsWith("-NOQUORUM");
  }

  @Test
  void rejectsAnUnknownMasterName() {
    assertThat(ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "other")).isEqualTo("no array");
    assertThat(ask("SENTINEL", "MASTER", "other")).isEqualTo("-ERR No such master with that name");
  }

  @Test
  void clientsCannotPublishOnTheSwitchMasterChannel() {
    assertThat(ask("PUBLISH", "+switch-master", "x")).startsWith("-NOPERM");
    assertThat(ask("EVAL", "return redis.call('PUBLISH', '+switch-master', 'x')", "0"))
        .startsWith("-NOPERM");
  }

  @Test
  void masterThatIsCutOffReportsThatItIsAReplicaUntilItReachesAMajorityAgain() {
    reach(B, C);
    try (RespClient idle = REDIS.connect()) {
      assertThat(idle.ask("ROLE")).startsWith("[\"master\"");
      reach(B);
      assertThat(idle.read()).isEqualTo("end");
    }
    try (RespClient operator = REDIS.connect()) {
      assertThat(operator.ask("ROLE")).startsWith("[\"slave\"");
      assertThat(operator.ask("INFO", "replication")).contains("role:slave");
      assertThat(operator.ask("HELLO")).contains("\"replica\"");
      reach(A, B, C);
      assertThat(operator.ask("ROLE")).startsWith("[\"master\"");
    }
  }

  /**
   * The other Sentinels may name the old master for a moment after it has closed its connections.
   */
  @Test
  void clientThatReturnsToACutOffMasterIsDisconnectedAfterItsFirstFailure() {
    reach(B, C);
    try (RespClient idle = REDIS.connect()) {
      idle.ask("PING");
      reach(B);
      assertThat(idle.read()).isEqualTo("end");
    }
    REDIS.backend.script =
        request -> CompletableFuture.completedFuture(new Outcome.QuorumNotMet(2, 0, "no leader"));
    try (RespClient writer = REDIS.connect();
        RespClient subscriber = REDIS.connect()) {
      assertThat(writer.ask("SET", "k", "v")).isEqualTo("-ERR no leader");
      assertThat(writer.read()).isEqualTo("end");
      subscriber.ask("SUBSCRIBE", "news");
      assertThat(subscriber.read()).isEqualTo("end");
    }
  }

  @Test
  void nodeThatWasNeverTheMasterKeepsItsClientsWhenItIsCutOff() {
    AtomicReference<Sentinel.View> view =
        new AtomicReference<>(new Sentinel.View(B.node(), List.of(A, B, C), 3, 3));
    Sentinel sentinel = new Sentinel("mymaster", view::get, message -> {});
    sentinel.refresh();
    view.set(new Sentinel.View(B.node(), List.of(B), 1, 3));
    sentinel.refresh();
    assertThat(sentinel.isDeposed()).isFalse();
  }

  @Test
  void withRegionsTheMasterIsWhereTheOwnersAreAndNotWhereMostNodesAre() {
    Ring ring =
        Ring.create("r", List.of(new RingMember(B.node(), "eu", 1)), 16, 1)
            .withPlan(ReplicationPlan.parse("us=0,eu=1"))
            .withMember(new RingMember(A.node(), "us", 1))
            .withMember(new RingMember(C.node(), "us", 1));
    assertThat(Sentinel.View.ofRegions(A.node(), List.of(A, B, C), ring, node -> true).master())
        .contains(B);
    assertThat(Sentinel.View.ofRegions(B.node(), List.of(B), ring, B.node()::equals).master())
        .contains(B);
    assertThat(
            Sentinel.View.ofRegions(A.node(), List.of(A, C), ring, node -> !node.equals(B.node()))
                .master())
        .isEmpty();
  }
}
