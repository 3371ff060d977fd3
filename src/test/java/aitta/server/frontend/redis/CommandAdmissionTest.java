package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ConnectionServer;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.support.security.Protection;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests Redis commands that wait in the admission queue of an overloaded node. The test decides
 * when a queued command is admitted.
 */
class CommandAdmissionTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AdmissionQueue queue =
      new AdmissionQueue(tasks::add, System::nanoTime, HOUR.toNanos(), Integer.MAX_VALUE);
  private final AdmissionQueue.Slot running = queue.enter();
  private ConnectionServer server;

  private RespClient connect(Duration timeout) throws IOException {
    AdmissionQueue.Slot last = running;
    while (last.isDone()) {
      last = queue.enter();
    }
    last.leave();
    CommandRunner runner =
        new CommandRunner(
            CommandTable.all(),
            REDIS.backend,
            () -> REDIS.channels.of(0),
            queue,
            timeout,
            1000,
            null,
            REDIS.sentinel,
            Runnable::run);
    server =
        ConnectionServer.bind(
            new InetSocketAddress("127.0.0.1", 0),
            new ConnectionServer.Limits(
                9, HOUR, HOUR, TestLimits.FACTOR, new AdmissionQueue(Runnable::run, () -> 0, 1, 1)),
            client -> {
              client.disableTimeouts();
              RedisServer.serve(
                  TestHttpServer.SYSTEM.classicSystem(),
                  new RedisConnection.Port(
                      runner,
                      new OpenCommands(),
                      REDIS.traffic,
                      Protection.NONE,
                      TestLimits.FACTOR),
                  client);
            });
    return new RespClient("127.0.0.1", server.address().getPort());
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void redisCommandThatTimesOutInTheAdmissionQueueGetsATryAgainError() throws IOException {
    try (RespClient client = connect(Duration.ofMillis(10))) {
      assertThat(client.ask("GET", "a")).startsWith("-TRYAGAIN ");
    }
  }

  @Test
  void transactionWaitsForAdmissionAndEndsIfItIsRefused() throws IOException {
    try (RespClient client = connect(Duration.ofMillis(10))) {
      assertThat(client.ask("MULTI")).isEqualTo("+OK");
      assertThat(client.ask("SET", "a", "1")).isEqualTo("+QUEUED");
      assertThat(client.ask("EXEC")).startsWith("-TRYAGAIN ");
      assertThat(client.ask("EXEC")).isEqualTo("-ERR EXEC without MULTI");
    }
    assertThat(REDIS.backend.requests).isEmpty();
  }

  @Test
  void blpopDoesNotBlockIfItsClientDisconnectedWhileItWasInTheAdmissionQueue() throws IOException {
    try (RespClient client = connect(HOUR)) {
      assertThat(client.ask("PING")).isEqualTo("+PONG");
      client.send("BLPOP", "jobs", "0");
    }
    // This usually lets the server see the close before the command is admitted.
    await().pollDelay(Duration.ofMillis(200)).until(() -> true);
    running.leave();
    await()
        .until(
            () -> {
              for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
              }
              return REDIS.traffic.sessions().isEmpty();
            });
    assertThat(REDIS.traffic.waiting()).isZero();
  }

  @Test
  void queuedCommandsOfAClientThatGaveUpNeverReachTheStore() throws IOException {
    try (RespClient client = connect(HOUR)) {
      client.pipeline(List.of("GET a", "DBSIZE"));
      await().until(() -> queue.queued() == 1);
      // An immediate close would not count as giving up.
      await().pollDelay(Duration.ofMillis(100)).until(() -> true);
    }
    await().until(() -> REDIS.traffic.sessions().isEmpty());
    assertThat(queue.queued()).isZero();
    running.leave();
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
    assertThat(REDIS.backend.requests).isEmpty();
  }
}
