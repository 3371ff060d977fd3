package aitta.server.strong.execution;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.ShareStatistics;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftReplica;
import aitta.server.strong.replica.RaftReplicaUnderTest;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests blocking commands and deduplication on a Raft leader, from the viewpoint of the nodes that
 * forward their clients' requests.
 */
class BlockedClientQueueTest {
  private static final NodeId SELF = new NodeId("self");
  private static final NodeId OTHER = new NodeId("other");

  private TestSystem system;
  private RaftReplicaUnderTest replica;
  private final BlockingQueue<PeerMessage.PeerResponse> replies = new LinkedBlockingQueue<>();

  @BeforeEach
  void start(@TempDir Path dir) {
    system = TestSystem.onVirtualTime(new TestJournal(), dir);
    replica = new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE));
  }

  @AfterEach
  void stop() {
    system.close();
  }

  private static Request.RunCommands command(Request.Waiter waiter, String... words) {
    List<byte[]> command =
        Arrays.stream(words).map(word -> word.getBytes(StandardCharsets.US_ASCII)).toList();
    byte[] commands = CommandRequests.of(false, List.of(command)).encode();
    Key key = Key.of("redis-0", "jobs");
    return new Request.RunCommands(key, commands, false, Duration.ofSeconds(9), waiter);
  }

  private void ask(long id, NodeId from, Request request) {
    ask(id, from, request, Long.MAX_VALUE / 2);
  }

  private void ask(long id, NodeId from, Request request, long deadlineNanos) {
    replica.tell(
        new RaftReplica.Execute(
            new LeaderRequest(id, from, request, deadlineNanos, DirectRef.of(replies::add))));
  }

  /** Blocks a client, lets the deadline of its request pass, and then pushes an element. */
  private void pushAfterTheDeadlineOf(Request pop) {
    replica.run(command(null, "DEL", "jobs")); // waits until the replica is the leader
    ask(1, SELF, pop, system.clock().nanos() + TimeUnit.MINUTES.toNanos(1));
    assertThat(next()).isEqualTo("1 nothing yet");
    replica.aheadNanos.set(TimeUnit.MINUTES.toNanos(2));
    replica.run(command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("11 ask again");
  }

  /** The client has left, but the message that cancels its wait was lost. Its node is alive. */
  @Test
  void nothingIsPoppedForARequestAfterItsDeadline() {
    pushAfterTheDeadlineOf(command(waiter(5, 11), "BLPOP", "jobs", "0"));
    assertThat(text(replica.run(command(null, "LLEN", "jobs")))).isEqualTo(":1\r\n");
    assertThat(text(replica.run(command(waiter(6, 12), "BLPOP", "jobs", "0")))).endsWith("\na\r\n");
  }

  @Test
  void clientThatStillWaitsIsServedOnceItsNodeHasResentTheRequest() {
    Request pop = command(waiter(5, 11), "BLPOP", "jobs", "0");
    pushAfterTheDeadlineOf(pop);
    assertThat(text(replica.run(pop))).endsWith("\na\r\n");
    assertThat(text(replica.run(command(null, "LLEN", "jobs")))).isEqualTo(":0\r\n");
  }

  @Test
  void cancellationIsNotMistakenForASignThatTheClientStillWaits() {
    replica.run(command(null, "DEL", "jobs")); // waits until the replica is the leader
    Request.RunCommands pop = command(waiter(5, 11), "BLPOP", "jobs", "0");
    ask(1, OTHER, pop);
    assertThat(next()).isEqualTo("1 nothing yet");
    replica.aheadNanos.set(TimeUnit.SECONDS.toNanos(1));
    replica.run(command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("11 ask again");
    ask(0, OTHER, pop.with(new byte[0]));
    assertThat(text(replica.run(command(null, "LLEN", "jobs")))).isEqualTo(":1\r\n");
  }

  /** Waits for the next response and formats it as its id followed by its content. */
  private String next() {
    system.awaitUntil(() -> !replies.isEmpty());
    PeerMessage.PeerResponse reply = replies.remove();
    if (!(reply instanceof PeerMessage.Forwarded forwarded)) {
      return reply.id() + " ask again";
    }
    return forwarded.outcome() instanceof Outcome.CommandsDone done
        ? reply.id()
            + " "
            + new String(done.reply(), StandardCharsets.US_ASCII).replace("\r\n", " ")
        : reply.id() + " nothing yet";
  }

  private static Request.Waiter waiter(long client, long replyId) {
    return new Request.Waiter(client, 1, Request.Waiter.FOR_EVER, 0, replyId);
  }

  @Test
  void delayedLockRequestHasNoEffectAfterItsRetryWasDenied() {
    Request.DedupId dedupId = new Request.DedupId(7, 20, 3);
    Request.RunCommands lock = command(null, "SETNX", "jobs", "late");
    replica.run(command(null, "SET", "jobs", "other"));
    assertThat(text(replica.run(lock.at(dedupId.repeated())))).isEqualTo(":0\r\n");
    replica.run(command(null, "DEL", "jobs"));
    replica.run(lock.at(dedupId));
    assertThat(text(replica.run(command(null, "EXISTS", "jobs")))).isEqualTo(":0\r\n");
  }

  private static String text(Outcome outcome) {
    return new String(((Outcome.CommandsDone) outcome).reply(), StandardCharsets.US_ASCII);
  }

  @Test
  void blockingCommandMayPopButNotAddDataWhenTheDiskIsFull() {
    replica.run(command(null, "RPUSH", "jobs", "a", "b"));
    replica.isDiskFull.set(true);
    assertThat(replica.run(command(waiter(5, 11), "BLMOVE", "jobs", "begun", "LEFT", "LEFT", "0")))
        .isInstanceOf(Outcome.QuorumNotMet.class);
    Outcome taken = replica.run(command(waiter(6, 12), "BLPOP", "jobs", "0"));
    assertThat(text(taken)).endsWith("\r\na\r\n");
  }

  @Test
  void retriedBlockingPopReturnsTheSameElementWithoutPoppingAgain() {
    replica.run(command(null, "DEL", "jobs")); // waits until the replica is the leader
    ask(1, SELF, command(waiter(5, 11), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 nothing yet");
    ask(2, SELF, command(waiter(6, 12), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("2 nothing yet");
    ask(3, SELF, command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("3 :1 ");
    assertThat(next()).isEqualTo("11 *2 $4 jobs $1 a ");
    ask(4, SELF, command(waiter(5, 0), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("4 *2 $4 jobs $1 a ");
    ask(5, SELF, command(waiter(6, 0), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("5 *-1 ");
    ask(6, SELF, command(null, "RPUSH", "jobs", "b"));
    assertThat(next()).isEqualTo("6 :1 "); // no client is blocked any more
    ask(7, SELF, command(null, "LLEN", "jobs"));
    assertThat(next()).isEqualTo("7 :1 ");
  }

  @Test
  void blockedClientIsServedBetweenTheCommandsOfAPipeline() {
    replica.run(command(null, "DEL", "jobs")); // waits until the replica is the leader
    ask(1, SELF, command(waiter(5, 11), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 nothing yet");
    ask(2, SELF, AtMostOnceTest.pipeline(List.of("RPUSH jobs a", "LPOP jobs")));
    assertThat(next()).isEqualTo("11 *2 $4 jobs $1 a ");
    assertThat(next()).isEqualTo("2 :1 $-1 ");
  }

  @ParameterizedTest
  @CsvSource({
    "DEL jobs, -UNBLOCKED the stream key no longer exists",
    "SET jobs x, -UNBLOCKED the stream key no longer exists",
    "XGROUP DESTROY jobs g, -NOGROUP the consumer group this client was blocked on no longer exists",
    "XGROUP SETID jobs g 0, *1 *2 $4 jobs *1 *2 $3 1-0 *2 $1 n $1 1"
  })
  void blockedStreamConsumerWakesUpWhenItsConsumerGroupIsChangedOrDeleted(
      String change, String reply) {
    replica.run(command(null, "XADD", "jobs", "1", "n", "1"));
    replica.run(command(null, "XGROUP", "CREATE", "jobs", "g", "$"));
    ask(1, SELF, command(waiter(5, 11), "XREADGROUP GROUP g c BLOCK 0 STREAMS jobs >".split(" ")));
    assertThat(next()).isEqualTo("1 nothing yet");
    replica.run(command(null, change.split(" ")));
    assertThat(next()).isEqualTo("11 " + reply + " ");
  }

  /**
   * The client's node retries because it cannot know whether a crashed leader has executed the
   * write.
   */
  @Test
  void retriedWriteIsExecutedOnlyOnce() {
    replica.run(command(null, "DEL", "n"));
    Request.DedupId dedupId = new Request.DedupId(7, 20, 3);
    Request.RunCommands add = command(null, "INCR", "n");
    Request.RunCommands set = command(null, "SET", "n", "5");
    ask(1, SELF, add.at(dedupId));
    assertThat(next()).isEqualTo("1 :1 ");
    ask(2, SELF, add.at(dedupId));
    assertThat(next()).isEqualTo("2 :1 ");
    ask(3, SELF, set.at(new Request.DedupId(7, 17, 9)));
    assertThat(next()).isEqualTo("3 +OK ");
    ask(4, SELF, add.at(dedupId.next()));
    assertThat(next()).isEqualTo("4 :6 ");
    ask(5, SELF, set.at(new Request.DedupId(7, 17, 9)));
    assertThat(next()).isEqualTo("5 +OK ");
    ask(6, SELF, add.at(dedupId)); // a stale duplicate, superseded by request 4
    assertThat(next()).isEqualTo("6 nothing yet");
    ask(7, SELF, command(null, "GET", "n"));
    assertThat(next()).isEqualTo("7 $1 6 ");
  }

  @Test
  void delayedBlockingCommandIsIgnoredIfTheClientHasSentANewerOne() {
    replica.run(command(null, "DEL", "jobs"));
    Request late = command(waiter(5, 11), "BLPOP", "jobs", "0");
    Request.Waiter next = new Request.Waiter(5, 2, Request.Waiter.FOR_EVER, 0, 12);
    ask(1, SELF, command(next, "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 nothing yet");
    ask(2, SELF, late);
    assertThat(next()).isEqualTo("2 nothing yet");
    ask(3, SELF, command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("3 :1 ");
    assertThat(next()).isEqualTo("12 *2 $4 jobs $1 a ");
    ask(4, SELF, late);
    assertThat(next()).isEqualTo("4 nothing yet");
    ask(5, SELF, command(null, "RPUSH", "jobs", "b"));
    assertThat(next()).isEqualTo("5 :1 ");
    ask(6, SELF, command(null, "LLEN", "jobs"));
    assertThat(next()).isEqualTo("6 :1 ");
  }

  @Test
  void delayedDuplicateOfABlockingPopRemovesNothingAfterThePopHasTimedOut() {
    replica.run(command(null, "DEL", "jobs"));
    ask(1, SELF, command(waiter(5, 0), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 *-1 ");
    ask(2, SELF, command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("2 :1 ");
    ask(3, SELF, command(waiter(5, 11), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("3 *-1 ");
    ask(4, SELF, command(null, "LLEN", "jobs"));
    assertThat(next()).isEqualTo("4 :1 ");
  }

  @Test
  void nothingIsPoppedForAClientWhoseNodeFailsTheLivenessCheck() {
    replica.run(command(null, "DEL", "jobs"));
    ask(1, OTHER, command(waiter(5, 11), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 nothing yet");
    replica.aheadNanos.addAndGet(
        TimeUnit.MILLISECONDS.toNanos(100)); // OTHER sends nothing for 100 ms
    ask(2, SELF, command(null, "RPUSH", "jobs", "a"));
    assertThat(List.of(next(), next())).contains("11 ask again", "2 :1 ");
    ask(3, SELF, command(waiter(6, 12), "BLPOP", "jobs", "0"));
    // the liveness check timed out, so the client is dropped
    assertThat(next()).isEqualTo("11 ask again");
    assertThat(next()).isEqualTo("3 *2 $4 jobs $1 a ");
  }

  @Test
  void clientOnAnUnreachableNodeIsSkippedWithoutALivenessCheck() {
    replica.reach(Set.of(SELF, OTHER));
    replica.run(command(null, "DEL", "jobs"));
    ask(1, OTHER, command(waiter(5, 11), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 nothing yet");
    ask(2, SELF, command(waiter(6, 12), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("2 nothing yet");
    replica.reach(Set.of(SELF));
    ask(3, SELF, command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("11 ask again");
    assertThat(next()).isEqualTo("3 :1 ");
    assertThat(next()).isEqualTo("12 *2 $4 jobs $1 a ");
  }

  /**
   * The request reached this leader late, and another leader has already responded to the timed-out
   * client.
   */
  @Test
  void nothingIsPoppedForAClientWhoseTimeoutHasExpired() {
    replica.run(command(null, "DEL", "jobs"));
    ask(1, SELF, command(new Request.Waiter(5, 1, 50, 0, 11), "BLPOP", "jobs", "0"));
    assertThat(next()).isEqualTo("1 nothing yet");
    replica.aheadNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
    ask(2, SELF, command(null, "RPUSH", "jobs", "a"));
    assertThat(next()).isEqualTo("11 ask again");
    assertThat(next()).isEqualTo("2 :1 ");
    ask(3, SELF, command(null, "LLEN", "jobs"));
    assertThat(next()).isEqualTo("3 :1 ");
  }

  @Test
  void responseToALivenessCheckStillCountsAfterItHasWaitedForASlowCommit() {
    AtomicLong nanos = new AtomicLong();
    DecidedRows rows = new DecidedRows();
    RedisCommandExecutor commands = new RedisCommandExecutor(new Random(1), new LuaScripts());
    BlockedClientQueue queue =
        new BlockedClientQueue(
            SELF,
            (request, objects) -> commands.run((Request.RunCommands) request, objects),
            new AllOrNothing(() -> 1, () -> false),
            new NodeClock(() -> rows.millis, nanos::get, Duration.ofDays(1)),
            timeout -> {},
            new ShareStatistics());
    Request.RunCommands pop = command(waiter(5, 11), "BLPOP", "jobs", "0");
    LeaderRequest request =
        new LeaderRequest(1, OTHER, pop, Long.MAX_VALUE / 2, DirectRef.of(replies::add));
    rows.run(objects -> {
      queue.run(request, pop, objects);
      commands.run(command(null, "RPUSH", "jobs", "a"), objects);
      queue.serve(objects, LeaderRequest::respond);
    });
    assertThat(next()).isEqualTo("11 ask again");

    queue.heard(request);
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(150));
    rows.run(objects -> queue.serve(objects, LeaderRequest::respond));

    assertThat(next()).isEqualTo("11 *2 $4 jobs $1 a ");
  }

  @Test
  void bucketThatFillsTheQueueHasToResendACommandToMakeRoomForAnother() {
    DecidedRows rows = new DecidedRows();
    BlockedClientQueue queue =
        new BlockedClientQueue(
            SELF,
            (request, objects) ->
                new Outcome.Blocked(
                    List.of(request.key()), ((Request.RunCommands) request).commands()),
            new AllOrNothing(() -> 1, () -> false),
            new NodeClock(() -> rows.millis, () -> 0, Duration.ofDays(1)),
            timeout -> {},
            new ShareStatistics());
    byte[] sixteenth = new byte[4 << 20];
    List<Outcome> outcomes = new ArrayList<>();
    for (int client = 1; client <= 18; client++) {
      Key key = Key.of(client == 17 ? "redis-1" : "redis-0", "jobs");
      var pop =
          new Request.RunCommands(
              key, sixteenth, false, Duration.ofSeconds(9), waiter(client, 100 + client));
      var request =
          new LeaderRequest(1, OTHER, pop, Long.MAX_VALUE / 2, DirectRef.of(replies::add));
      rows.run(objects -> outcomes.add(queue.run(request, pop, objects)));
    }
    assertThat(outcomes.subList(0, 17)).allMatch(Outcome.Blocked.class::isInstance);
    assertThat(outcomes.get(17)).isInstanceOf(Outcome.Overloaded.class);
    assertThat(next()).isEqualTo("101 ask again");
    assertThat(replies).isEmpty();
  }
}
