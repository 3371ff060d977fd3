package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.ChildProcesses;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.TestNode;
import aitta.multijvm.RedisVisits.Client;
import aitta.testing.TestLimits;
import io.lettuce.core.api.sync.RedisStringCommands;
import java.io.IOException;
import java.net.CookieManager;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import redis.clients.jedis.UnifiedJedis;

/** Adapters for unmodified third-party Redis clients. */
final class RedisClients {
  private RedisClients() {}

  /** The Jedis client, in standalone or cluster mode. */
  record OfJedis(UnifiedJedis redis) implements Client {
    @Override
    public long increment(String key) {
      return redis.incr(key);
    }

    @Override
    public void set(String key, String value) {
      redis.set(key, value);
    }

    @Override
    public String get(String key) {
      return redis.get(key);
    }

    @Override
    public void close() {
      redis.close();
    }
  }

  /** The Lettuce client, in standalone or cluster mode. */
  record OfLettuce(RedisStringCommands<String, String> redis, Runnable end) implements Client {
    @Override
    public long increment(String key) {
      return redis.incr(key);
    }

    @Override
    public void set(String key, String value) {
      redis.set(key, value);
    }

    @Override
    public String get(String key) {
      return redis.get(key);
    }

    @Override
    public void close() {
      end.run();
    }
  }

  /** A client that starts {@code redis-cli} for each command. */
  record OfShell(TestNode node) implements Client {
    private String run(String... words) throws IOException {
      List<String> command = new ArrayList<>(List.of("redis-cli", "-e"));
      command.addAll(List.of("-h", node.host(), "-p", "" + node.redisPort()));
      command.addAll(List.of(words));
      return ChildProcesses.run(command).strip();
    }

    @Override
    public long increment(String key) throws IOException {
      return Long.parseLong(run("INCR", key));
    }

    @Override
    public void set(String key, String value) throws IOException {
      assertThat(run("SET", key, value)).isEqualTo("OK");
    }

    @Override
    public String get(String key) throws IOException {
      return run("GET", key);
    }
  }

  /** Runs {@code redis-benchmark}, with a different one of its tests in each round. */
  record Benchmark(TestNode node) implements RedisProgram {
    private static final List<String> TESTS =
        List.of("SET", "GET", "INCR", "LPUSH", "RPOP", "HSET", "SPOP", "ZADD", "ZPOPMIN", "MSET");

    @Override
    public void use(int round) throws IOException {
      String test = TESTS.get(round % TESTS.size());
      String options = " -q -n 20 -c 4 -P 2 -t " + test.toLowerCase(Locale.ROOT);
      String address = "redis-benchmark -h " + node.host() + " -p " + node.redisPort();
      assertThat(ChildProcesses.run(List.of((address + options).split(" "))))
          .contains(test, "requests per second")
          .doesNotContain("rror");
    }

    @Override
    public void check() {}
  }

  /** An Express web application that stores sessions in Redis, and one browser that visits it. */
  static final class Express implements RedisProgram {
    static final Path SCRIPT = Path.of("src/external-test/resources/aitta/multijvm/sessions.mjs");

    private final Process server;
    private final HttpRequest request;
    private final HttpClient browser =
        HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private int counted;
    private int uncertain;

    Express(TestNode node) throws IOException {
      int port = FreeTestPorts.free();
      ProcessBuilder builder = new ProcessBuilder("node", SCRIPT.toString()).inheritIO();
      builder.environment().put("PORT", "" + port);
      builder.environment().put("REDIS_URL", "redis://" + node.host() + ":" + node.redisPort());
      server = ChildProcesses.start(builder);
      request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
              .timeout(TestLimits.WAIT)
              .build();
      await("the application to listen").until(() -> !server.isAlive() || listens(port));
      assertThat(server.isAlive()).as("%s runs", SCRIPT).isTrue();
    }

    private static boolean listens(int port) {
      try (Socket socket = new Socket("127.0.0.1", port)) {
        return socket.isConnected();
      } catch (IOException e) {
        return false;
      }
    }

    @Override
    public void use(int round) throws Exception {
      uncertain++;
      views();
      uncertain--;
      counted++;
    }

    private int views() throws Exception {
      HttpResponse<String> response = browser.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).isEqualTo(200);
      return Integer.parseInt(response.body());
    }

    @Override
    public void check() throws Exception {
      assertThat(views() - 1).isBetween(counted, counted + uncertain);
    }

    @Override
    public void close() {
      server.destroy();
    }
  }
}
