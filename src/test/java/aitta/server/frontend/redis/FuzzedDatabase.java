package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.fuzz.FuzzTest;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.strong.execution.Meters;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** An empty database with a fixed clock, so that a fuzzed input always has the same effect. */
public final class FuzzedDatabase {
  private static final LuaScripts SCRIPTS = new LuaScripts();

  private final DecidedRows rows = new DecidedRows();
  private final RedisCommandExecutor executor = new RedisCommandExecutor(new Random(7), SCRIPTS);

  /** Runs a data command, and returns the reply in RESP, with one character per byte. */
  public String run(String... words) {
    return run(Stream.of(words).map(FuzzTest::bytes).toList());
  }

  String run(List<byte[]> command) {
    byte[] commands = CommandRequests.of(false, List.of(command)).encode();
    Request.RunCommands request =
        new Request.RunCommands(Key.of("redis-0", "any"), commands, false, Duration.ofSeconds(1));
    Outcome outcome =
        rows.decide(
            Meters.running(128 << 20, Duration.ofMillis(100)),
            objects -> {
              objects.meter().begin(Duration.ofSeconds(10));
              return executor.run(request, objects);
            });
    return FuzzTest.text(((Outcome.CommandsDone) outcome).reply());
  }

  /** Returns the payload that {@code DUMP} produces for a key, or null if it produces none. */
  public String dump(String key) {
    String reply = run("DUMP", key);
    return reply.startsWith("-") || reply.startsWith("$-1")
        ? null
        : reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  /** Fails if the object of a key changes when it is dumped and restored. */
  public void assertSurvivesDump(String key) {
    String payload = dump(key);
    if (payload != null) {
      FuzzedDatabase other = new FuzzedDatabase();
      assertThat(other.run("RESTORE", key, "0", payload)).isEqualTo("+OK\r\n");
      assertThat(other.dump(key)).isEqualTo(payload);
    }
  }
}
