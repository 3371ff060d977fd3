package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.frontend.redis.sentinel.Sentinel.Endpoint;
import aitta.server.support.config.HostPort;
import aitta.server.support.security.Protection;
import java.util.List;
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
      reach(B, C);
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
}
