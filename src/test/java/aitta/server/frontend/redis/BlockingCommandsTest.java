package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.request.Outcome;
import aitta.server.support.security.Protection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests blocking commands such as {@code BLPOP} from the client's point of view. */
class BlockingCommandsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  /** Sends a blocking command, and returns once the server reports the client as blocked. */
  private static void wait(RespClient client, String... words) {
    long before = REDIS.traffic.waiting();
    client.send(words);
    await().until(() -> REDIS.traffic.waiting() == before + 1);
  }

  @Test
  void blockedClientsAreServedInArrivalOrder() {
    try (RespClient first = REDIS.connect();
        RespClient second = REDIS.connect();
        RespClient third = REDIS.connect();
        RespClient pusher = REDIS.connect()) {
      wait(first, "BLPOP", "other", "jobs", "0");
      wait(second, "BRPOP", "jobs", "60");
      wait(third, "BLMOVE", "jobs", "done", "LEFT", "RIGHT", "0.5e2");
      assertThat(pusher.ask("CLIENT", "LIST")).contains("flags=b");
      assertThat(pusher.ask("INFO", "clients")).contains("blocked_clients:3");
      assertThat(pusher.ask("RPUSH", "jobs", "a", "b", "c", "d")).isEqualTo("4");
      assertThat(first.read()).isEqualTo("[\"jobs\", \"a\"]");
      assertThat(second.read()).isEqualTo("[\"jobs\", \"d\"]");
      assertThat(third.read()).isEqualTo("\"b\"");
      assertThat(pusher.ask("LRANGE", "done", "0", "-1")).isEqualTo("[\"b\"]");
      assertThat(pusher.ask("BLMPOP", "1", "2", "x", "jobs", "LEFT", "COUNT", "5"))
          .isEqualTo("[\"jobs\", [\"c\"]]");
    }
  }

  @Test
  void blockingCommandsDoNotBlockInTransactionsOrScripts() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      client.ask("MULTI");
      client.ask("BLPOP", "jobs", "0");
      client.ask("BRPOPLPUSH", "jobs", "done", "0");
      client.ask("BZPOPMIN", "ranks", "0");
      assertThat(client.ask("EXEC")).isEqualTo("[no array, nil, no array]");
      assertThat(client.ask("EVAL", "return redis.call('BLPOP', 'jobs', 0)", "0")).isEqualTo("nil");
      wait(other, "BLPOP", "jobs", "0");
      client.ask("MULTI");
      client.ask("RPUSH", "jobs", "a", "b");
      client.ask("LPOP", "jobs");
      assertThat(client.ask("EXEC")).isEqualTo("[2, \"a\"]");
      assertThat(other.read()).isEqualTo("[\"jobs\", \"b\"]");
    }
  }

  @Test
  void clientStaysBlockedWhenTheAwaitedKeyGetsAValueOfTheWrongType() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      other.ask("SET", "jobs", "x");
      assertThat(client.ask("BZPOPMAX", "jobs", "0")).startsWith("-WRONGTYPE");
      other.ask("DEL", "jobs");
      wait(client, "BZPOPMAX", "jobs", "0");
      other.ask("SET", "jobs", "x");
      other.ask("DEL", "jobs");
      other.ask("ZADD", "jobs", "1.5", "low", "2", "high");
      assertThat(client.read()).isEqualTo("[\"jobs\", \"high\", \"2\"]");
      assertThat(client.ask("BZMPOP", "0", "1", "jobs", "MIN"))
          .isEqualTo("[\"jobs\", [[\"low\", \"1.5\"]]]");
    }
  }

  @Test
  void clientUnblockCommandWakesABlockedClient() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      String id = client.ask("CLIENT", "ID");
      assertThat(other.ask("CLIENT", "UNBLOCK", id)).isEqualTo("0");
      wait(client, "BLPOP", "jobs", "0");
      assertThat(other.ask("CLIENT", "UNBLOCK", id)).isEqualTo("1");
      assertThat(client.read()).isEqualTo("no array");
      wait(client, "BLPOP", "jobs", "0");
      assertThat(other.ask("CLIENT", "UNBLOCK", id, "ERROR")).isEqualTo("1");
      assertThat(client.read()).isEqualTo("-UNBLOCKED client unblocked via CLIENT UNBLOCK");
      assertThat(REDIS.traffic.waiting()).isZero();
    }
  }

  @Test
  void blpopOfADisconnectedClientDoesNotConsumeAListElement() {
    try (RespClient other = REDIS.connect()) {
      try (RespClient client = REDIS.connect()) {
        wait(client, "BLPOP", "jobs", "0");
      }
      await().until(() -> REDIS.traffic.waiting() == 0);
      assertThat(other.ask("RPUSH", "jobs", "a")).isEqualTo("1");
      assertThat(other.ask("LLEN", "jobs")).isEqualTo("1");
    }
  }

  @Test
  void pipelinedBlpopsOfADisconnectedClientDoNotConsumeAListElement() {
    try (RespClient other = REDIS.connect()) {
      try (RespClient client = REDIS.connect()) {
        client.send("BLPOP jobs 0\r\nPING\r\nBLPOP jobs 0\r\n".getBytes(StandardCharsets.US_ASCII));
        await().until(() -> REDIS.traffic.waiting() == 1);
      }
      assertThat(other.ask("PING")).isEqualTo("+PONG");
      await().until(() -> REDIS.traffic.sessions().size() == 1);
      assertThat(other.ask("RPUSH", "jobs", "a")).isEqualTo("1");
      assertThat(other.ask("LLEN", "jobs")).isEqualTo("1");
    }
  }

  @Test
  void blockedClientThatClosesItsSendingSideIsDisconnectedWithoutAReply() {
    try (RespClient client = REDIS.connect()) {
      client.pipeline(List.of("SET before 1", "BLPOP a 0", "SET after 1")).finish();
      assertThat(client.read(2)).containsExactly("+OK", "end");
    }
    assertThat(REDIS.store.has("redis-0", "after")).isFalse();
  }

  /**
   * The fake store completes the blocked command with {@code NotReady}, as a real node does when a
   * blocked client disconnects. The client must not receive that error.
   */
  @Test
  void clientThatHalfClosesWhileBlockedReceivesNoErrorReply() {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    REDIS.backend.script = request -> outcome;
    REDIS.backend.releases = id -> outcome.complete(new Outcome.NotReady("the client has gone"));
    try (RespClient client = REDIS.connect()) {
      wait(client, "BRPOPLPUSH", "jobs", "active", "0");
      client.finish();
      assertThat(client.read()).isEqualTo("end");
    }
  }

  @Test
  void closeBehindALongPipelineCancelsTheBlockedCommand() {
    try (RespClient client = REDIS.connect()) {
      wait(client, "BLPOP", "jobs", "0");
      for (int i = 0; i < 100; i++) {
        client.send("SET", "after", "x".repeat(10_000));
      }
      client.finish();
      assertThat(client.read()).isEqualTo("end");
    }
    assertThat(REDIS.store.has("redis-0", "after")).isFalse();
  }

  @Test
  void xreadBlocksUntilAnEntryIsAppended() {
    try (RespClient first = REDIS.connect();
        RespClient second = REDIS.connect();
        RespClient other = REDIS.connect()) {
      other.ask("XADD", "log", "1-1", "a", "1");
      wait(first, "XREAD", "BLOCK", "0", "STREAMS", "log", "$");
      wait(second, "XREAD", "BLOCK", "60000", "STREAMS", "log", "1-1");
      other.ask("XADD", "log", "1-2", "a", "2");
      assertThat(first.read()).isEqualTo("[[\"log\", [[\"1-2\", [\"a\", \"2\"]]]]]");
      assertThat(second.read()).isEqualTo("[[\"log\", [[\"1-2\", [\"a\", \"2\"]]]]]");
    }
  }

  @Test
  void blockedConsumersOfAGroupGetDifferentEntries() {
    try (RespClient first = REDIS.connect();
        RespClient second = REDIS.connect();
        RespClient other = REDIS.connect()) {
      other.ask("XGROUP", "CREATE", "log", "g", "$", "MKSTREAM");
      wait(first, "XREADGROUP GROUP g anna BLOCK 0 STREAMS log >".split(" "));
      wait(second, "XREADGROUP GROUP g ben BLOCK 0 STREAMS log >".split(" "));
      other.ask("XADD", "log", "1", "a", "1");
      other.ask("XADD", "log", "2", "a", "2");
      assertThat(first.read()).isEqualTo("[[\"log\", [[\"1-0\", [\"a\", \"1\"]]]]]");
      assertThat(second.read()).isEqualTo("[[\"log\", [[\"2-0\", [\"a\", \"2\"]]]]]");
    }
  }

  @Test
  void invalidTimeoutsAreRejected() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("BLPOP", "jobs", "-1")).isEqualTo("-ERR timeout is negative");
      assertThat(client.ask("BLPOP", "jobs", "soon"))
          .isEqualTo("-ERR timeout is not a float or out of range");
      assertThat(client.ask("BLMPOP", "1e30", "1", "jobs", "LEFT"))
          .isEqualTo("-ERR timeout is out of range");
    }
  }

  @Test
  void pipelinedBlockingReadStartsOnlyAfterThePreviousReadCompletes() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      wait(client, "XREAD", "BLOCK", "0", "STREAMS", "a", "$");
      client.send("XREAD", "BLOCK", "0", "STREAMS", "b", "0");
      client.send("XLEN", "b");
      other.ask("XADD", "a", "1-1", "f", "1");
      assertThat(client.read()).startsWith("[[\"a\"");
      other.ask("XADD", "b", "1-1", "f", "2");
      assertThat(client.read()).startsWith("[[\"b\"");
      assertThat(client.read()).isEqualTo("1");
    }
  }
}
