package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.security.Protection;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Pub/Sub commands in RESP2 and RESP3. */
class PubSubTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  @Test
  void resp2SubscriberCannotRunDataCommandsUntilItUnsubscribes() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      assertThat(client.ask("SUBSCRIBE", "a", "b")).isEqualTo("[\"subscribe\", \"a\", 1]");
      assertThat(client.read()).isEqualTo("[\"subscribe\", \"b\", 2]");
      assertThat(client.ask("PSUBSCRIBE", "[ab]")).isEqualTo("[\"psubscribe\", \"[ab]\", 3]");
      assertThat(client.ask("SSUBSCRIBE", "a")).isEqualTo("[\"ssubscribe\", \"a\", 1]");
      assertThat(client.ask("GET", "a"))
          .isEqualTo(
              "-ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT /"
                  + " RESET are allowed in this context");
      assertThat(client.ask("PING")).isEqualTo("[\"pong\", \"\"]");
      assertThat(client.ask("PING", "x")).isEqualTo("[\"pong\", \"x\"]");
      assertThat(other.ask("PUBLISH", "a", "1")).isEqualTo("2");
      assertThat(client.read()).isEqualTo("[\"message\", \"a\", \"1\"]");
      assertThat(client.read()).isEqualTo("[\"pmessage\", \"[ab]\", \"a\", \"1\"]");
      assertThat(other.ask("SPUBLISH", "a", "2")).isEqualTo("1");
      assertThat(client.read()).isEqualTo("[\"smessage\", \"a\", \"2\"]");
      assertThat(client.ask("UNSUBSCRIBE", "a")).isEqualTo("[\"unsubscribe\", \"a\", 2]");
      assertThat(client.ask("UNSUBSCRIBE", "a")).isEqualTo("[\"unsubscribe\", \"a\", 2]");
      assertThat(client.ask("PUNSUBSCRIBE")).isEqualTo("[\"punsubscribe\", \"[ab]\", 1]");
      assertThat(client.ask("SUNSUBSCRIBE")).isEqualTo("[\"sunsubscribe\", \"a\", 0]");
      assertThat(client.ask("UNSUBSCRIBE")).isEqualTo("[\"unsubscribe\", \"b\", 0]");
      assertThat(client.ask("UNSUBSCRIBE")).isEqualTo("[\"unsubscribe\", nil, 0]");
      assertThat(client.ask("GET", "a")).isEqualTo("nil");
      assertThat(other.ask("PUBLISH", "a", "1")).isEqualTo("0");
      client.ask("SUBSCRIBE", "a");
      assertThat(client.ask("RESET")).isEqualTo("+RESET");
      assertThat(client.ask("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void resp3SubscriberCanRunOtherCommands() {
    try (RespClient client = REDIS.connect()) {
      client.ask("HELLO", "3");
      assertThat(client.ask("SUBSCRIBE", "a")).isEqualTo(">[\"subscribe\", \"a\", 1]");
      assertThat(client.ask("SET", "k", "v")).isEqualTo("+OK");
      client.send("PUBLISH", "a", "1").send("GET", "k");
      assertThat(client.read()).isEqualTo(">[\"message\", \"a\", \"1\"]");
      assertThat(client.read()).isEqualTo("1");
      assertThat(client.read()).isEqualTo("\"v\"");
      assertThat(client.ask("CLIENT", "LIST", "TYPE", "PUBSUB")).contains(" flags=P ", " sub=1 ");
      assertThat(client.ask("UNSUBSCRIBE")).isEqualTo(">[\"unsubscribe\", \"a\", 0]");
      assertThat(client.ask("CLIENT", "LIST", "TYPE", "PUBSUB")).isEqualTo("=\"txt:\"");
    }
  }

  @Test
  void transactionsAndScriptsPublishOnlyAfterTheyCommit() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      client.ask("SUBSCRIBE", "a");
      other.ask("MULTI");
      other.ask("PUBLISH", "a", "1");
      other.ask("PUBLISH", "a", "2");
      client.ask("PING");
      assertThat(other.ask("EXEC")).isEqualTo("[0, 0]");
      other.ask("EVAL", "return redis.call('PUBLISH', KEYS[1], ARGV[1])", "1", "a", "3");
      REDIS.limitScripts();
      // This script times out, so its message must not be published.
      other.ask("EVAL", "redis.call('PUBLISH', 'a', 'no') while true do end", "0");
      other.ask("PUBLISH", "a", "4");
      for (int i = 1; i <= 4; i++) {
        assertThat(client.read()).isEqualTo("[\"message\", \"a\", \"" + i + "\"]");
      }
    }
  }

  @Test
  void pubsubCommandCountsChannelsAndSubscribers() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      client.ask("SUBSCRIBE", "a.1");
      client.ask("SSUBSCRIBE", "s");
      client.ask("PSUBSCRIBE", "a*");
      assertThat(other.ask("PUBSUB", "CHANNELS")).isEqualTo("[\"a.1\"]");
      assertThat(other.ask("PUBSUB", "CHANNELS", "b*")).isEqualTo("[]");
      assertThat(other.ask("PUBSUB", "NUMSUB", "x", "a.1")).isEqualTo("[\"x\", 0, \"a.1\", 1]");
      assertThat(other.ask("PUBSUB", "NUMSUB")).isEqualTo("[]");
      assertThat(other.ask("PUBSUB", "NUMPAT")).isEqualTo("1");
      assertThat(other.ask("PUBSUB", "SHARDCHANNELS")).isEqualTo("[\"s\"]");
      assertThat(other.ask("PUBSUB", "SHARDNUMSUB", "s")).isEqualTo("[\"s\", 1]");
      assertThat(other.ask("INFO", "stats"))
          .contains("pubsub_channels:1", "pubsub_patterns:1", "pubsubshard_channels:1");
    }
    Awaitility.await()
        .untilAsserted(() -> {
          try (RespClient other = REDIS.connect()) {
            assertThat(other.ask("PUBSUB", "CHANNELS")).isEqualTo("[]");
          }
        });
  }

  @Test
  void slowSubscriberIsDisconnectedWhileOthersReceiveEveryMessage() {
    String large = "x".repeat(1 << 20);
    List<String> received = new ArrayList<>();
    try (RespClient slow = REDIS.connect();
        RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      slow.ask("SUBSCRIBE", "a");
      client.ask("SUBSCRIBE", "a");
      int count = 0;
      while (!other.ask("PUBLISH", "a", count + large.substring(1000)).equals("1")) {
        received.add(client.read().substring(0, 24));
        count++;
        assertThat(count).isLessThan(200);
      }
      assertThat(count).isGreaterThan(20);
      assertThat(received).doesNotHaveDuplicates().hasSize(count);
      assertThat(other.ask("CLIENT", "LIST", "TYPE", "PUBSUB")).containsOnlyOnce(" sub=1 ");
    }
  }

  @Test
  void expiryOfAKeyPublishesAKeyspaceNotification() {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect()) {
      assertThat(other.ask("CONFIG", "SET", "notify-keyspace-events", "Q")).startsWith("-ERR CONF");
      assertThat(other.ask("CONFIG", "SET", "notify-keyspace-events", "Exg")).isEqualTo("+OK");
      assertThat(other.ask("CONFIG", "GET", "notify-keyspace-events"))
          .isEqualTo("[\"notify-keyspace-events\", \"gxE\"]");
      client.ask("SUBSCRIBE", "__keyevent@0__:expired");
      other.ask("SET", "a", "1", "PX", "1");
      while (!other.ask("GET", "a").equals("nil")) {
        Thread.onSpinWait();
      }
      assertThat(client.read()).isEqualTo("[\"message\", \"__keyevent@0__:expired\", \"a\"]");
      other.ask("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }
}
