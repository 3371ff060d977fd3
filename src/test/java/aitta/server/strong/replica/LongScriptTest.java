package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Members;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a Raft leader while it runs a long Lua script. */
class LongScriptTest extends WithSoleReplica {
  private static final Key KEY = Key.of("redis-0", "rye");

  @BeforeEach
  void awaitLeadership() {
    replica.write(KEY, "1", 0); // waits until the replica is the leader
  }

  /** Starts a script with an infinite loop, and waits until it blocks other requests. */
  private CompletableFuture<PeerMessage.PeerResponse> loop(String first) {
    CompletableFuture<PeerMessage.PeerResponse> reply =
        replica.send(command("EVAL", first + " while true do end", "0"), TestLimits.REQUEST);
    await().until(() -> busy(replica.send(command("GET", "rye"), Duration.ofMillis(1))));
    replica.awaitExecutionProgress(); // The worker thread has reached the loop.
    return reply;
  }

  /** A request that expires before the script blocks the range is redirected instead. */
  private static boolean busy(CompletableFuture<PeerMessage.PeerResponse> reply) {
    return reply.join() instanceof PeerMessage.Forwarded answer
        && answer.outcome() instanceof Outcome.Busy;
  }

  private static Outcome outcome(CompletableFuture<PeerMessage.PeerResponse> reply) {
    return ((PeerMessage.Forwarded) reply.join()).outcome();
  }

  private static String text(Outcome outcome) {
    return new String(((Outcome.CommandsDone) outcome).reply(), StandardCharsets.UTF_8);
  }

  private String run(String... words) {
    return text(replica.run(command(words)));
  }

  @Test
  void runningScriptBlocksRequestsOnlyForItsOwnKeyRange() {
    CompletableFuture<PeerMessage.PeerResponse> script = loop("redis.call('GET', 'rye')");
    RaftReplicaUnderTest other =
        new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE + 1));
    assertThat(other.write(KEY, "2", 0)).isInstanceOf(Outcome.WriteDone.class);
    CompletableFuture<PeerMessage.PeerResponse> behind =
        replica.send(command("GET", "rye"), TestLimits.REQUEST);
    assertThat(script).isNotDone();

    assertThat(run("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
    assertThat(text(outcome(script))).startsWith("-ERR Script killed by user with SCRIPT KILL");
    assertThat(text(outcome(behind))).isEqualTo("$1\r\n1\r\n");
    assertThat(run("SCRIPT", "KILL")).startsWith("-NOTBUSY ");
  }

  private static Request.RunCommands commandOf(String tenant, String... words) {
    Request.RunCommands request = command(words);
    CommandRequest all = CommandRequest.decode(request.commands());
    return request.with(
        new CommandRequest(
                2,
                0,
                all.maxValueBytes(),
                all.maxBytes(),
                false,
                List.of(),
                all.commands(),
                false,
                0,
                tenant,
                null)
            .encode());
  }

  /** An empty tenant is a cluster administrator, or any client of a node of release 2.1.0. */
  @ParameterizedTest
  @CsvSource({"shop, shopping, shop", "shop, shopping, ''", "'', shop, ''"})
  void scriptIsKilledOnlyByItsTenantOrAnAdministrator(String owner, String other, String killer) {
    CompletableFuture<PeerMessage.PeerResponse> script =
        replica.send(commandOf(owner, "EVAL", "while true do end", "0"), TestLimits.REQUEST);
    assertThat(text(replica.run(commandOf(other, "SCRIPT", "KILL")))).startsWith("-NOPERM ");
    assertThat(script).isNotDone();
    assertThat(text(replica.run(commandOf(killer, "SCRIPT", "KILL")))).isEqualTo("+OK\r\n");
    assertThat(text(outcome(script))).startsWith("-ERR Script killed by user");
  }

  /** Simulates retries of writes that the previous leader committed but never responded to. */
  @Test
  void retriedWriteGetsItsOriginalReplyEvenWhileAScriptIsRunning() {
    Request.RunCommands add = command("INCR", "rye").at(new Request.DedupId(7, 0, 1));
    Request.RunCommands take = command("BLPOP", "jobs", "1").with(new Request.Waiter(5, 1, 1_000));
    run("RPUSH", "jobs", "plough");
    String sum = text(replica.run(add));
    String job = text(outcome(replica.send(take, TestLimits.REQUEST)));
    loop("");
    // The requests are sent serially, because a new request may make the leader drop expired ones.
    Outcome added = outcome(replica.send(add, Duration.ofMillis(1)));
    Outcome taken = outcome(replica.send(take, Duration.ofMillis(1)));
    assertThat(text(added)).isEqualTo(sum).isEqualTo(":2\r\n");
    assertThat(text(taken)).isEqualTo(job).contains("plough");
  }

  @Test
  void scriptCanBeKilledBeforeItsThreadStarts() {
    for (int i = 0; i < 10; i++) {
      CompletableFuture<PeerMessage.PeerResponse> script =
          replica.send(command("EVAL", "while true do end", "0"), TestLimits.REQUEST);
      assertThat(run("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
      assertThat(text(outcome(script))).startsWith("-ERR Script killed by user");
    }
  }

  @Tag("extended")
  @Test
  void scriptThatHasWrittenCanBeStoppedOnlyByItsTimeout() {
    CompletableFuture<PeerMessage.PeerResponse> script = loop("redis.call('SET', 'rye', 5)");
    assertThat(run("SCRIPT", "KILL")).startsWith("-UNKILLABLE ");
    replica.speedUpExecutionClock();
    assertThat(text(outcome(script)))
        .startsWith(
            "-ERR the script has run for more than %d ms; nothing was done"
                .formatted(RaftReplicaUnderTest.MAX_RUN_TIME.toMillis()));
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void writesOfALongScriptAreCommitted() {
    assertThat(run("EVAL", "for i = 1, 1e7 do end return redis.call('INCR', KEYS[1])", "1", "rye"))
        .isEqualTo(":2\r\n");
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n2\r\n");
  }

  @Tag("extended")
  @Test
  void longScriptMayDeleteButNotAddDataWhenTheDiskIsFull() {
    replica.isDiskFull.set(true);
    String slowly = "for i = 1, 1e7 do end return ";
    assertThat(
            replica.run(command("EVAL", slowly + "redis.call('APPEND', KEYS[1], 2)", "1", "rye")))
        .isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n1\r\n");
    assertThat(run("EVAL", slowly + "redis.call('DEL', KEYS[1])", "1", "rye")).isEqualTo(":1\r\n");
  }

  @Test
  void callerOfARunningScriptIsRedirectedWhenTheReplicaLosesLeadership() {
    CompletableFuture<PeerMessage.PeerResponse> script = loop("redis.call('SET', 'rye', 5)");
    List<NodeId> others = List.of(new NodeId("other"));
    replica.tell(new RaftReplica.OwnersChanged(new Members(3, others, others)));
    assertThat(script.join()).isInstanceOf(StrongMessage.LeaderHint.class);
  }

  @Test
  void runningScriptIsRolledBackWhenTheReplicaStops() {
    CompletableFuture<PeerMessage.PeerResponse> script = loop("redis.call('SET', 'rye', 5)");
    system.stop(replica.actor);
    assertThat(script.join()).isInstanceOf(StrongMessage.LeaderHint.class);
    replica = new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE));
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void timeSpentWaitingForAScriptDoesNotShortenTheTtlOfALock() {
    CompletableFuture<PeerMessage.PeerResponse> script = loop("redis.call('GET', 'rye')");
    replica.aheadMillis.set(3_600_000);
    CompletableFuture<PeerMessage.PeerResponse> lock =
        replica.send(command("SET", "lock", "a", "NX", "EX", "600"), TestLimits.REQUEST);
    run("SCRIPT", "KILL");
    script.join();
    assertThat(text(outcome(lock))).isEqualTo("+OK\r\n");
    assertThat(run("SET", "lock", "b", "NX")).isEqualTo("$-1\r\n");
  }
}
