package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import aitta.server.support.security.Protection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the port for Redis Cluster clients in a cluster of three nodes. The client is connected to
 * n1, and n3 is unreachable.
 */
class ClusterCommandsTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final List<NodeId> LEADERS = Collections.nCopies(CommandStore.RANGES, N3);
  private static final Map<NodeId, HostPort> OPEN =
      Map.of(N1, new HostPort("::1", 7379), N2, new HostPort("n2.farm", 7380));

  @RegisterExtension
  static final RunningRedis REDIS =
      new RunningRedis(
          Protection.NONE, () -> new ClusterNodes(N1, List.of(N1, N2, N3), OPEN, LEADERS));

  @Test
  void redisClusterCommandsReportReachableNodesWithTheirHashSlots() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("CLUSTER", "SLOTS"))
          .isEqualTo(
              "[[0, 5460, [\"::1\", 7379, \"n1\", []]],"
                  + " [5461, 10921, [\"n2.farm\", 7380, \"n2\", []]],"
                  + " [10922, 13652, [\"::1\", 7379, \"n1\", []]],"
                  + " [13653, 16383, [\"n2.farm\", 7380, \"n2\", []]]]");
      assertThat(client.ask("CLUSTER", "NODES"))
          .isEqualTo(
              "\"n1 ::1:7379@0 myself,master - 0 0 1 connected 0-5460 10922-13652\n"
                  + "n2 n2.farm:7380@0 master - 0 0 1 connected 5461-10921 13653-16383\n\"");
      assertThat(client.ask("CLUSTER", "SHARDS"))
          .startsWith(
              "[[\"slots\", [0, 5460, 10922, 13652], \"nodes\", [[\"id\", \"n1\", \"port\"");
      assertThat(client.ask("CLUSTER", "MYID")).isEqualTo("\"n1\"");
      assertThat(client.ask("CLUSTER", "INFO"))
          .contains("cluster_state:ok", "cluster_known_nodes:2");
      assertThat(client.ask("CLUSTER", "KEYSLOT", "{foo}.a")).isEqualTo("12182");
      assertThat(client.ask("CLUSTER", "FAILOVER")).startsWith("-ERR unknown subcommand");
      assertThat(client.ask("INFO")).contains("cluster_enabled:1", "redis_mode:cluster");
      assertThat(client.ask("HELLO")).contains("\"mode\", \"cluster\"");
      for (String word : List.of("READONLY", "READWRITE", "ASKING")) {
        assertThat(client.ask(word)).isEqualTo("+OK");
      }
    }
  }

  @Test
  void unreadyNodeRepliesWithALoadingError() {
    REDIS.backend.notReady = "no ring yet";
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("CLUSTER", "SLOTS")).isEqualTo("-LOADING no ring yet");
    }
  }

  @Test
  void luaScriptCannotAccessKeysOutsideTheHashSlotOfItsDeclaredKeys() {
    String copy = "return redis.call('SET', KEYS[1], redis.call('GET', ARGV[1]) or 'none')";
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("EVAL", copy, "1", "{a}1", "{a}2")).isEqualTo("+OK");
      assertThat(client.ask("EVAL", copy, "1", "{a}1", "{b}2"))
          .startsWith("-ERR Script attempted to access a key outside of the slot");
      assertThat(client.ask("EVAL", "return redis.call('GET', 'a')", "0"))
          .startsWith("-ERR Script attempted to access a key outside of the slot");
      assertThat(client.ask("EVAL", copy, "2", "{a}1", "{b}2", "x")).startsWith("-CROSSSLOT ");
    }
  }

  @Test
  void onlyDatabaseZeroCanBeSelected() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("SELECT", "0")).isEqualTo("+OK");
      assertThat(client.ask("SELECT", "1")).isEqualTo("-ERR SELECT is not allowed in cluster mode");
    }
  }

  @Test
  void commandsLikeScanAndFlushdbCoverOnlyTheHashSlotsOfTheConnectedNode() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("SET", "foo", "a")).isEqualTo("+OK"); // slot 12182, owned by n1
      assertThat(client.ask("SET", "bar", "b")).isEqualTo("+OK"); // slot 5061, owned by n1
      assertThat(client.ask("SET", "hello", "c")).isEqualTo("+OK"); // slot 866, owned by n1
      assertThat(client.ask("SET", "123456789", "c")).isEqualTo("+OK"); // slot 12739, owned by n1
      assertThat(client.ask("SET", "a", "d")).isEqualTo("+OK"); // slot 15495, owned by n2
      assertThat(client.ask("GET", "a")).isEqualTo("\"d\"");
      assertThat(client.ask("MGET", "a", "foo"))
          .isEqualTo("-CROSSSLOT Keys in request don't hash to the same slot");
      assertThat(client.ask("SORT", "a", "STORE", "foo"))
          .isEqualTo("-CROSSSLOT Keys in request don't hash to the same slot");
      assertThat(client.ask("SORT", "store", "ALPHA")).isEqualTo("[]");
      assertThat(client.ask("MGET", "{a}1", "{a}2")).isEqualTo("[nil, nil]");
      assertThat(client.ask("DBSIZE")).isEqualTo("4");
      assertThat(client.ask("KEYS", "*")).doesNotContain("\"a\"").contains("foo");
      StringBuilder scanned = new StringBuilder();
      String cursor = "0";
      do {
        String reply = client.ask("SCAN", cursor);
        scanned.append(reply);
        cursor = reply.split("\"")[1];
      } while (!cursor.equals("0"));
      assertThat(scanned.toString()).doesNotContain("\"a\"").contains("foo", "bar", "hello");
      assertThat(client.ask("FLUSHDB")).isEqualTo("+OK");
      assertThat(client.ask("RANDOMKEY")).isEqualTo("nil");
      assertThat(client.ask("GET", "a")).isEqualTo("\"d\"");
    }
  }

  @Test
  void scanPatternWithAHashTagFindsKeysInTheHashSlotOfAnotherNode() {
    try (RespClient client = REDIS.connect()) {
      client.ask("SET", "{c}:rye", "1"); // slot 7365, owned by n2
      assertThat(client.ask("SCAN", "0", "MATCH", "{c}:*")).isEqualTo("[\"0\", [\"{c}:rye\"]]");
      assertThat(client.ask("KEYS", "{c}:*")).isEqualTo("[\"{c}:rye\"]");
    }
  }

  @Test
  void rejectedCrossSlotTransactionReleasesItsMemory() {
    try (RespClient client = REDIS.connect()) {
      client.ask("MULTI");
      client.ask("SET", "a", "x".repeat(500_000));
      client.ask("SET", "foo", "x");
      assertThat(client.ask("EXEC")).startsWith("-CROSSSLOT ");
      Awaitility.await().until(() -> REDIS.traffic.heldBytes() < 500_000);
    }
  }
}
