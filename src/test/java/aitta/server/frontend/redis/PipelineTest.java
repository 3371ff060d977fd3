package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftReplicaUnderTest;
import aitta.server.support.security.Protection;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which commands of a connection are batched into one request to the leader, and how each
 * kind of response is handled.
 */
class PipelineTest {
  private static final NodeId SELF = new NodeId("n1");

  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  @RegisterExtension
  static final RunningRedis CLUSTER =
      new RunningRedis(
          Protection.NONE, () -> new ClusterNodes(SELF, List.of(SELF), Map.of(), List.of()));

  /** A request to the leader that stays pending until the test responds. */
  private record Sent(Request.RunCommands request, CompletableFuture<Outcome> outcome) {
    void reply(String... lines) {
      String replies = String.join("\r\n", lines) + "\r\n";
      outcome.complete(new Outcome.CommandsDone(replies.getBytes(StandardCharsets.US_ASCII)));
    }

    List<String> commands() {
      return CommandRequest.decode(request.commands()).commands().stream()
          .map(words ->
              words.stream()
                  .map(word -> new String(word, StandardCharsets.US_ASCII))
                  .collect(Collectors.joining(" ")))
          .toList();
    }
  }

  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();

  @BeforeEach
  void holdRequests() {
    for (RunningRedis server : List.of(REDIS, CLUSTER)) {
      server.backend.script =
          request -> {
            Sent one = new Sent((Request.RunCommands) request, new CompletableFuture<>());
            sent.add(one);
            return one.outcome();
          };
    }
  }

  private Sent expect(String... commands) throws InterruptedException {
    Sent next = sent.poll(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(next.commands()).containsExactly(commands);
    return next;
  }

  /**
   * Asserts that the next request holds these commands, and that no further request has been sent.
   */
  private Sent expectOnly(String... commands) throws InterruptedException {
    Sent next = expect(commands);
    assertThat(sent).isEmpty();
    return next;
  }

  @Test
  void commandsThatTheRaftLeaderLeftUnexecutedAreResentInTheNextBatch() throws Exception {
    try (RespClient client = REDIS.connect()) {
      client.pipeline(List.of("GET a", "INCR b", "EVAL x 0"));
      Sent first = expectOnly("GET a", "INCR b", "EVAL x 0");
      assertThat(first.request().isRead()).isFalse();
      long received = REDIS.traffic.receivedBytes();
      client.send("INCR", "d");
      await().until(() -> REDIS.traffic.receivedBytes() > received);
      first.reply("$-1", "-ERR wrong");
      assertThat(client.read(2)).containsExactly("nil", "-ERR wrong");
      expectOnly("EVAL x 0", "INCR d").reply(":3", ":4");
      assertThat(client.read(2)).containsExactly("3", "4");
    }
  }

  @Test
  void repliesStayInOrderIfAPipelinedCommandFailsValidation() throws Exception {
    try (RespClient client = REDIS.connect()) {
      client.pipeline(List.of("INCR a", "INCR", "INCR b"));
      expectOnly("INCR a", "INCR b").reply(":1", ":2");
      assertThat(client.read(3))
          .containsExactly("1", "-ERR wrong number of arguments for 'incr' command", "2");
    }
  }

  @Test
  void pipelineIsSplitIntoBatchesAtEverySelectMultiOrBlockingCommand() throws Exception {
    try (RespClient client = REDIS.connect()) {
      client.pipeline(
          List.of(
              "INCR a",
              "SELECT 1",
              "INCR b",
              "MULTI",
              "INCR c",
              "EXEC",
              "INCR d",
              "BLPOP e 0",
              "INCR f"));
      Sent first = expectOnly("INCR a");
      first.reply(":1");
      Sent second = expectOnly("INCR b");
      second.reply(":2");
      assertThat(Stream.of(first, second).map(one -> one.request().key().bucket()))
          .containsExactly("redis-0", "redis-1");
      expectOnly("INCR c").reply("*1", ":3");
      expectOnly("INCR d").reply(":4");
      expectOnly("BLPOP e 0").reply("*-1");
      expectOnly("INCR f").reply(":6");
      assertThat(client.read(9))
          .containsExactly("1", "+OK", "2", "+OK", "+QUEUED", "[3]", "4", "no array", "6");
    }
  }

  @Test
  void batchWithAnUnknownOutcomeIsNotRetried() throws Exception {
    try (RespClient client = REDIS.connect()) {
      client.pipeline(List.of("GET a", "INCR a", "INCR b", "PING"));
      expectOnly("GET a", "INCR a", "INCR b")
          .outcome()
          .complete(new Outcome.QuorumNotMet(2, 0, "it may have been done"));
      assertThat(client.read(3)).containsOnly("-ERR it may have been done");
      assertThat(client.read()).isEqualTo("+PONG");
      assertThat(sent).isEmpty();
    }
  }

  @Test
  void onlyTheFirstPipelinedCommandFailsIfTheLeaderRejectsTheBatch() throws Exception {
    try (RespClient client = REDIS.connect()) {
      client.pipeline(List.of("INCR a", "DEL b"));
      expectOnly("INCR a", "DEL b")
          .outcome()
          .complete(Outcome.QuorumNotMet.withoutEffect(2, "full"));
      expectOnly("DEL b").reply(":1");
      assertThat(client.read(2)).containsExactly("-ERR full; nothing was done", "1");
    }
  }

  @Test
  void pipelinedCommandsOnDifferentKeyRangesRunConcurrentlyOnlyIfTheyAreReads() throws Exception {
    try (RespClient client = CLUSTER.connect()) {
      client.pipeline(List.of("GET a", "GET b", "INCR b", "INCR {b}2", "INCR a"));
      Sent first = expect("GET a");
      expectOnly("GET b").reply("$-1");
      first.reply("$1", "x");
      expectOnly("INCR b", "INCR {b}2").reply(":1", ":2");
      expectOnly("INCR a").reply(":3");
      assertThat(client.read(5)).containsExactly("\"x\"", "nil", "1", "2", "3");
    }
  }

  @Test
  void pipelineOfFiveHundredWritesNeedsFewRaftEntries(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir);
        RespClient client = REDIS.connect()) {
      RaftReplicaUnderTest leader =
          new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE));
      leader.run(RaftReplicaUnderTest.command("SET", "a", "0"));
      leader.stopClock(); // The leader never reaches its time limit per entry.
      REDIS.backend.script = request -> CompletableFuture.supplyAsync(() -> leader.run(request));
      long before = leader.statistics.committedCount();
      client.pipeline(Collections.nCopies(500, "INCR a"));
      assertThat(client.read(500))
          .isEqualTo(IntStream.rangeClosed(1, 500).mapToObj(String::valueOf).toList());
      // One Raft entry holds all 500 writes, unless they arrive in several parts.
      assertThat(leader.statistics.committedCount() - before).isBetween(1L, 50L);
    }
  }
}
