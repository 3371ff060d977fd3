package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.security.Protection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code INFO} and {@code CLIENT}, which monitoring tools and operators use. */
class MonitoringTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  /** The {@code INFO} fields that exporters, dashboards and frameworks read. */
  private static final List<String> READ =
      List.of(
          "redis_version redis_mode os process_id run_id tcp_port uptime_in_seconds uptime_in_days",
          "connected_clients maxclients blocked_clients",
          "used_memory used_memory_human used_memory_peak used_memory_peak_human maxmemory",
          "maxmemory_policy loading aof_enabled rdb_bgsave_in_progress",
          "total_connections_received total_commands_processed instantaneous_ops_per_sec",
          "total_net_input_bytes total_net_output_bytes rejected_connections evicted_keys",
          "pubsub_channels pubsub_patterns total_error_replies",
          "role connected_slaves cluster_enabled db0");

  private static Map<String, String> info(RespClient client, String... sections) {
    String[] words = new String[1 + sections.length];
    words[0] = "INFO";
    System.arraycopy(sections, 0, words, 1, sections.length);
    Map<String, String> fields = new TreeMap<>();
    for (String line : client.ask(words).replace("\"", "").split("\r\n")) {
      if (line.contains(":")) {
        fields.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
      }
    }
    return fields;
  }

  private static long number(Map<String, String> fields, String name) {
    return Long.parseLong(fields.get(name));
  }

  /** Sending a request to an empty database would needlessly start that database's Raft group. */
  @Test
  void redisInfoCommandDoesNotQueryTheStoreAboutEmptyDatabases() {
    try (RespClient client = REDIS.connect()) {
      REDIS.backend.requests.clear();
      assertThat(info(client)).doesNotContainKey("db0");
      assertThat(REDIS.backend.requests).isEmpty();
      client.ask("SELECT", "3");
      client.ask("SET", "a", "1");
      REDIS.backend.requests.clear();
      assertThat(info(client, "keyspace")).containsOnlyKeys("db3");
      assertThat(REDIS.backend.requests).hasSize(1);
    }
  }

  @Test
  void redisInfoCommandReturnsTheFieldsThatMonitoringToolsRead() {
    try (RespClient client = REDIS.connect()) {
      client.ask("SADD", "tags", "a", "b", "c");
      client.ask("SET", "a", "1", "EX", "3600");
      Map<String, String> before = info(client);
      for (String names : READ) {
        assertThat(before).containsKeys(names.split(" "));
      }
      client.ask("GET", "a");
      client.ask("HGET", "none", "a");
      client.ask("GET", "tags");
      Map<String, String> after = info(client);
      assertThat(number(after, "total_commands_processed"))
          .isEqualTo(number(before, "total_commands_processed") + 4);
      assertThat(number(after, "total_error_replies"))
          .isEqualTo(number(before, "total_error_replies") + 1);
      assertThat(after)
          .containsEntry("maxmemory_policy", "noeviction")
          .containsEntry("tcp_port", "" + REDIS.port())
          .containsEntry("db0", "keys=2,expires=1");
    }
  }

  @Test
  void redisInfoCommandReturnsOnlyTheRequestedSections() {
    try (RespClient client = REDIS.connect()) {
      assertThat(info(client, "replication", "Cluster"))
          .containsOnlyKeys("role", "connected_slaves", "cluster_enabled");
      assertThat(info(client, "none")).isEmpty();
      assertThat(info(client, "everything")).hasSizeGreaterThan(30);
    }
  }

  @Test
  void clientsCanBeListedAndKilled() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect();
        RespClient third = REDIS.connect()) {
      other.ask("HELLO", "3", "SETNAME", "worker");
      other.ask("CLIENT", "SETINFO", "LIB-NAME", "lib");
      other.ask("SELECT", "2");
      String id = other.ask("CLIENT", "ID");
      assertThat(client.ask("CLIENT", "LIST", "ID", id))
          .startsWith("\"id=" + id + " addr=127.0.0.1:")
          .contains(" name=worker ", " db=2 ", " cmd=client ", " resp=3 ", " lib-name=lib ");
      Awaitility.await().until(() -> REDIS.traffic.sessions().size() == 3);
      assertThat(client.ask("CLIENT", "LIST").lines().count()).isGreaterThan(3);
      assertThat(client.ask("CLIENT", "INFO")).startsWith("\"id=").contains(" user=default ");
      assertThat(client.ask("CLIENT", "KILL", "ID", id)).isEqualTo("1");
      assertThat(other.read()).isEqualTo("end");
      Awaitility.await().until(() -> client.ask("CLIENT", "LIST", "ID", id).equals("\"\""));
      String address = third.ask("CLIENT", "INFO").replaceAll(".* addr=([^ ]+) .*\n\"", "$1");
      assertThat(client.ask("CLIENT", "KILL", address)).isEqualTo("+OK");
      assertThat(third.read()).isEqualTo("end");
      Awaitility.await().until(() -> REDIS.traffic.sessions().size() == 1);
      assertThat(client.ask("CLIENT", "KILL", "SKIPME", "no", "TYPE", "normal")).isEqualTo("1");
      assertThat(client.read()).isEqualTo("end");
    }
  }
}
