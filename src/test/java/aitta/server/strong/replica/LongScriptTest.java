package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Members;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What goes on at a leader while a script takes long there. Such a script has 3 s here. */
class LongScriptTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Key KEY = Key.of("redis-0", "rye");

  @TempDir Path dir;
  private TestSystem system;
  private RaftReplicaUnderTest log;

  @BeforeEach
  void open() {
    system = TestSystem.real(dir);
    log = new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE));
    log.write(KEY, "1", 0); // waits until the log leads
  }

  @AfterEach
  void close() {
    system.close();
  }

  /** Begins a script that does not end by itself, and waits until it holds others up. */
  private CompletableFuture<PeerMessage.Reply> loop(String first) {
    CompletableFuture<PeerMessage.Reply> reply =
        log.send(command("EVAL", first + " while true do end", "0"), PATIENCE);
    await()
        .atMost(PATIENCE)
        .until(() -> busy(log.send(command("GET", "rye"), Duration.ofMillis(1))));
    return reply;
  }

  private static boolean busy(CompletableFuture<PeerMessage.Reply> reply) {
    return outcome(reply) instanceof Outcome.Busy;
  }

  private static Outcome outcome(CompletableFuture<PeerMessage.Reply> reply) {
    return ((PeerMessage.Forwarded) reply.join()).outcome();
  }

  private static String text(Outcome outcome) {
    return new String(((Outcome.CommandsDone) outcome).reply(), StandardCharsets.UTF_8);
  }

  private String run(String... words) {
    return text(log.run(command(words)));
  }

  @Test
  void allButItsOwnLogGoesOnUntilItIsKilled() {
    CompletableFuture<PeerMessage.Reply> script = loop("redis.call('GET', 'rye')");
    RaftReplicaUnderTest other =
        new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE + 1));
    assertThat(other.write(KEY, "2", 0)).isInstanceOf(Outcome.WriteDone.class);
    CompletableFuture<PeerMessage.Reply> behind = log.send(command("GET", "rye"), PATIENCE);
    assertThat(script).isNotDone();

    assertThat(run("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
    assertThat(text(outcome(script))).startsWith("-ERR Script killed by user with SCRIPT KILL");
    assertThat(text(outcome(behind))).isEqualTo("$1\r\n1\r\n");
    assertThat(run("SCRIPT", "KILL")).startsWith("-NOTBUSY ");
  }

  /** As they come from a node whose last leader had them decided, and never answered. */
  @Test
  void changesThatWereDoneBeforeAreNotToldThatNothingWasDone() {
    Request.RunCommands add = command("INCR", "rye").at(new Request.Place(7, 0, 1));
    Request.RunCommands take = command("BLPOP", "jobs", "1").with(new Request.Waiter(5, 1, 1_000));
    run("RPUSH", "jobs", "plough");
    String sum = text(log.run(add));
    String job = text(outcome(log.send(take, PATIENCE)));
    loop("");
    CompletableFuture<PeerMessage.Reply> added = log.send(add, Duration.ofMillis(1));
    CompletableFuture<PeerMessage.Reply> taken = log.send(take, Duration.ofMillis(1));
    assertThat(text(outcome(added))).isEqualTo(sum).isEqualTo(":2\r\n");
    assertThat(text(outcome(taken))).isEqualTo(job).contains("plough");
  }

  @Test
  void oneThatHasNoThreadYetIsKilled() {
    for (int i = 0; i < 10; i++) {
      CompletableFuture<PeerMessage.Reply> script =
          log.send(command("EVAL", "while true do end", "0"), PATIENCE);
      assertThat(run("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
      assertThat(text(outcome(script))).startsWith("-ERR Script killed by user");
    }
  }

  @Test
  void oneThatHasWrittenIsStoppedByItsTimeAlone() {
    CompletableFuture<PeerMessage.Reply> script = loop("redis.call('SET', 'rye', 5)");
    assertThat(run("SCRIPT", "KILL")).startsWith("-UNKILLABLE ");
    assertThat(text(outcome(script)))
        .startsWith("-ERR the script has run for more than 3000 ms; nothing was done");
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void changesOfALongOneAreKept() {
    assertThat(run("EVAL", "for i = 1, 1e7 do end return redis.call('INCR', KEYS[1])", "1", "rye"))
        .isEqualTo(":2\r\n");
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void aLongOneAddsNothingToAFullDiskButMayDelete() {
    log.isDiskFull.set(true);
    String slowly = "for i = 1, 1e7 do end return ";
    assertThat(log.run(command("EVAL", slowly + "redis.call('APPEND', KEYS[1], 2)", "1", "rye")))
        .isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n1\r\n");
    assertThat(run("EVAL", slowly + "redis.call('DEL', KEYS[1])", "1", "rye")).isEqualTo(":1\r\n");
  }

  @Test
  void itsClientIsSentToTheNextLeader() {
    CompletableFuture<PeerMessage.Reply> script = loop("redis.call('SET', 'rye', 5)");
    List<NodeId> others = List.of(new NodeId("other"));
    log.tell(new RaftReplica.OwnersChanged(new Members(3, others, others)));
    assertThat(script.join()).isInstanceOf(PeerMessage.LeaderIs.class);
  }

  @Test
  void itsClientIsAnsweredWhenTheNodeStops() {
    CompletableFuture<PeerMessage.Reply> script = loop("redis.call('SET', 'rye', 5)");
    system.stop(log.actor);
    assertThat(script.join()).isInstanceOf(PeerMessage.LeaderIs.class);
    log = new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE));
    assertThat(run("GET", "rye")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aLockThatHasWaitedForOneHasAllItsTime() {
    CompletableFuture<PeerMessage.Reply> script = loop("redis.call('GET', 'rye')");
    log.aheadMillis.set(3_600_000);
    CompletableFuture<PeerMessage.Reply> lock =
        log.send(command("SET", "lock", "a", "NX", "EX", "600"), PATIENCE);
    run("SCRIPT", "KILL");
    script.join();
    assertThat(text(outcome(lock))).isEqualTo("+OK\r\n");
    assertThat(run("SET", "lock", "b", "NX")).isEqualTo("$-1\r\n");
  }
}
