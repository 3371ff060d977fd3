package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.support.security.Protection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Redis transactions: {@code MULTI}, {@code EXEC}, {@code DISCARD} and {@code WATCH}. */
class TransactionsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);
  @RegisterExtension static final RunningRedis BRIEF_RETRIES = RunningRedis.withBriefRetries();

  @Test
  void commandsAreQueuedUntilExec() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      assertThat(client.ask("MULTI")).isEqualTo("+OK");
      assertThat(client.ask("MULTI")).isEqualTo("-ERR MULTI calls can not be nested");
      assertThat(client.ask("SET", "a", "1")).isEqualTo("+QUEUED");
      assertThat(client.ask("SADD", "a", "1")).isEqualTo("+QUEUED");
      assertThat(client.ask("INCR", "a")).isEqualTo("+QUEUED");
      assertThat(client.ask("WATCH", "a")).isEqualTo("-ERR WATCH inside MULTI is not allowed");
      assertThat(other.ask("GET", "a")).isEqualTo("nil");
      assertThat(client.ask("EXEC")).startsWith("[+OK, -WRONGTYPE").endsWith(", 2]");
      assertThat(client.ask("EXEC")).isEqualTo("-ERR EXEC without MULTI");
      assertThat(client.ask("GET", "a")).isEqualTo("\"2\"");
    }
  }

  @Test
  void execAbortsIfAQueuedCommandWasRejected() {
    try (RespClient client = REDIS.connect()) {
      for (String refused : new String[] {"GET", "FOO a", "FLUSHALL", "GEOPOS a b"}) {
        client.ask("MULTI");
        assertThat(client.ask("SET", "a", "1")).isEqualTo("+QUEUED");
        assertThat(client.ask(refused.split(" "))).startsWith("-ERR ");
        assertThat(client.ask("EXEC"))
            .isEqualTo("-EXECABORT Transaction discarded because of previous errors.");
      }
      client.ask("MULTI");
      client.ask("SET", "a", "1");
      assertThat(client.ask("DISCARD")).isEqualTo("+OK");
      assertThat(client.ask("DISCARD")).isEqualTo("-ERR DISCARD without MULTI");
      assertThat(client.ask("EXISTS", "a")).isEqualTo("0");
    }
  }

  @Test
  void execAbortsIfAWatchedKeyHasChanged() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      for (String[] change :
          new String[][] {{"SET", "a", "1"}, {"EXPIRE", "a", "3600"}, {"DEL", "a"}}) {
        assertThat(client.ask("WATCH", "b", "a")).isEqualTo("+OK");
        other.ask(change);
        client.ask("MULTI");
        client.ask("SET", "c", "1");
        assertThat(client.ask("EXEC")).isEqualTo("no array");
      }
      client.ask("WATCH", "a");
      other.ask("SET", "a", "2");
      client.ask("UNWATCH");
      client.ask("MULTI");
      client.ask("GET", "a");
      assertThat(client.ask("EXEC")).isEqualTo("[\"2\"]");
      client.ask("WATCH", "a");
      client.ask("MULTI");
      client.ask("GET", "c");
      assertThat(client.ask("EXEC")).isEqualTo("[nil]");
    }
  }

  @Test
  void transactionMustUseTheSameRedisDatabaseAsItsWatchedKeys() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      client.ask("WATCH", "a");
      assertThat(client.ask("SELECT", "1")).isEqualTo("+OK");
      assertThat(client.ask("WATCH", "b")).startsWith("-ERR keys of another database are watched");
      client.ask("MULTI");
      assertThat(client.ask("SET", "a", "1")).startsWith("-ERR a transaction can use only one");
      assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
      assertThat(client.ask("SET", "a", "1")).isEqualTo("+OK");

      client.ask("SELECT", "0");
      client.ask("WATCH", "a");
      client.ask("SELECT", "1");
      other.ask("SET", "a", "2");
      client.ask("MULTI");
      client.ask("SELECT", "0");
      assertThat(client.ask("GET", "a")).isEqualTo("+QUEUED");
      assertThat(client.ask("EXEC")).isEqualTo("no array");
      // The aborted transaction's SELECT had no effect.
      assertThat(client.ask("GET", "a")).isEqualTo("\"1\"");
    }
  }

  @Test
  void queuedCommandsHoldMemoryUntilExec() {
    try (RespClient client = REDIS.connect()) {
      client.ask("MULTI");
      client.ask("SET", "a", "x".repeat(1 << 20));
      assertThat(REDIS.traffic.heldBytes()).isGreaterThan(1 << 20);
      assertThat(client.ask("EXEC")).isEqualTo("[+OK]");
      assertThat(client.ask("PING")).isEqualTo("+PONG");
      assertThat(REDIS.traffic.heldBytes()).isLessThan(1 << 20);
    }
  }

  @Test
  void execReturnsRepliesInOrderWhenPingEchoAndSelectAreMixedWithDataCommands() {
    try (RespClient client = REDIS.connect()) {
      client.ask("SET", "a", "0");
      for (String[] command :
          new String[][] {
            {"MULTI"}, {"PING"}, {"SELECT", "9"}, {"SET", "a", "9"}, {"ECHO", "oats"}, {"GET", "a"}
          }) {
        assertThat(client.ask(command)).isIn("+OK", "+QUEUED");
      }
      assertThat(client.ask("EXEC")).isEqualTo("[+PONG, +OK, +OK, \"oats\", \"9\"]");
      assertThat(client.ask("GET", "a")).isEqualTo("\"9\"");
      client.ask("MULTI");
      client.ask("CLIENT", "GETNAME");
      assertThat(client.ask("EXEC")).isEqualTo("[nil]");
      client.ask("MULTI");
      client.ask("GET", "a");
      client.ask("SELECT", "0");
      assertThat(client.ask("GET", "a")).startsWith("-ERR a transaction can use only one");
      assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
      // The aborted transaction's SELECT had no effect.
      assertThat(client.ask("GET", "a")).isEqualTo("\"9\"");
    }
  }

  @Test
  void transactionIsRetriedIfAnOverloadedStoreRejectedItWithoutApplyingIt() {
    try (RespClient client = REDIS.connect()) {
      client.ask("MULTI");
      client.ask("INCR", "a");
      Function<Request, CompletionStage<Outcome>> leader = REDIS.backend.script;
      REDIS.backend.script =
          request -> {
            REDIS.backend.script = leader;
            return CompletableFuture.completedFuture(new Outcome.Overloaded("busy"));
          };
      assertThat(client.ask("EXEC")).isEqualTo("[1]");
    }
  }

  @Test
  void refusedTransactionUndoesItsSelect() {
    try (RespClient client = BRIEF_RETRIES.connect()) {
      client.ask("SET", "a", "in database 0");
      client.ask("MULTI");
      client.ask("SELECT", "1");
      client.ask("INCR", "a");
      Function<Request, CompletionStage<Outcome>> leader = BRIEF_RETRIES.backend.script;
      BRIEF_RETRIES.backend.script =
          request -> CompletableFuture.completedFuture(new Outcome.Overloaded("busy"));
      assertThat(client.ask("EXEC")).startsWith("-TRYAGAIN ");
      BRIEF_RETRIES.backend.script = leader;
      assertThat(client.ask("GET", "a")).isEqualTo("\"in database 0\"");
    }
  }

  @Test
  void watchedKeyThatWasCreatedAndDeletedCountsAsChanged() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      for (int i = 0; i < 2; i++) {
        client.ask("WATCH", "lock");
        other.ask("SET", "lock", "1");
        other.ask("DEL", "lock");
        // A second WATCH must not hide the changes since the first WATCH.
        client.ask("WATCH", "lock");
        client.ask("MULTI");
        client.ask("SET", "lock", "2");
        assertThat(client.ask("EXEC")).isEqualTo("no array");
      }
      client.ask("WATCH", "lock");
      client.ask("MULTI");
      client.ask("SET", "lock", "2");
      assertThat(client.ask("EXEC")).isEqualTo("[+OK]");
    }
  }

  @Test
  void execAbortsAfterAnOversizedCommand() {
    try (RespClient client = REDIS.connect()) {
      client.ask("MULTI");
      client.ask("SET", "a", "1");
      assertThat(client.ask("SET", "b", "x".repeat(18 << 20))).startsWith("-ERR string exceeds");
      assertThat(client.ask("EXEC")).startsWith("-EXECABORT ");
    }
  }
}
