package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import aitta.server.frontend.redis.RespClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that third-party Redis clients that discover a node through Sentinel keep working when that
 * node is killed.
 */
@AcceptanceTest
@Tag("external")
class SentinelIT {
  private static final Path SCRIPTS = Path.of("src/external-test/resources/aitta/multijvm");

  private final String key = Paths.fresh("sentinel");

  @Test
  @FaultyCluster(nodes = 3)
  void ioredisRedisPyAndLettuceFailOverWhenTheMasterIsKilled(Faults faults) throws Exception {
    Installed.requireNpmPackage("ioredis");
    Installed.requireFile(Path.of("/usr/lib/python3/dist-packages/redis"), "python3-redis");
    List<TestNode> nodes = faults.cluster().nodes();
    String sentinels =
        nodes.stream()
            .map(node -> node.host() + ":" + node.redisPort())
            .collect(Collectors.joining(","));
    TestNode master = agreedMaster(nodes);
    RedisClient lettuce = RedisClient.create("redis-sentinel://" + sentinels + "#mymaster");
    try (LineProcess ioredis = start("node", "sentinel.mjs", sentinels, key + "-ioredis");
        LineProcess python = start("/usr/bin/python3", "sentinel.py", sentinels, key + "-python")) {
      RedisCommands<String, String> redis = lettuce.connect().sync();
      awaitProgress(redis, ioredis, python);
      master.kill();
      awaitProgress(redis, ioredis, python);
      TestNode successor = agreedMaster(nodes.stream().filter(node -> node != master).toList());
      await("Sentinel to announce the new master")
          .until(() ->
              ioredis.lines("switch mymaster").stream()
                  .anyMatch(line -> line.endsWith(" " + successor.redisPort())));

      master.startAndAwaitReady();
      faults.cluster().awaitHealthy();
      assertThat(agreedMaster(nodes)).as("the master after the restart").isSameAs(successor);
      for (var client : Map.of("-ioredis", ioredis, "-python", python).entrySet()) {
        List<String> acknowledged =
            client.getValue().lines("added ").stream().map(line -> line.substring(6)).toList();
        assertThat(redis.smembers(key + client.getKey())).containsAll(acknowledged);
      }
    } finally {
      lettuce.shutdown();
    }
  }

  private static LineProcess start(String language, String script, String sentinels, String key)
      throws Exception {
    return new LineProcess(
        Map.of(), List.of(language, SCRIPTS.resolve(script).toString(), sentinels, key));
  }

  /**
   * Waits until all given nodes report the same node as the Sentinel master, and returns that node.
   */
  private static TestNode agreedMaster(List<TestNode> nodes) {
    return await("agreement on a master")
        .until(
            () ->
                nodes.stream()
                    .filter(candidate -> nodes.stream().allMatch(node -> names(node, candidate)))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static boolean names(TestNode sentinel, TestNode master) {
    try (RespClient client = new RespClient(sentinel.host(), sentinel.redisPort())) {
      return client
          .ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
          .equals("[\"" + master.host() + "\", \"" + master.redisPort() + "\"]");
    }
  }

  private void awaitProgress(RedisCommands<String, String> lettuce, LineProcess... programs) {
    for (LineProcess program : programs) {
      int target = program.lines("added").size() + 20;
      await("further writes")
          .failFast("the client has exited", () -> !program.isAlive())
          .until(() -> program.lines("added").size() >= target);
    }
    await("a write through Lettuce")
        .ignoreExceptions()
        .until(() -> lettuce.set(key, "x").equals("OK"));
  }
}
