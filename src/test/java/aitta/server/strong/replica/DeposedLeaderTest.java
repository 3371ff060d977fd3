package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Position;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftFormat;
import aitta.testing.TestLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader that is replaced by node B while one of its entries is in flight. */
class DeposedLeaderTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Position NO_OP = new Position(1, 1, 1);
  private static final Position PROPOSED = new Position(1, 1, 2);
  private static final Request WRITE =
      RaftReplicaUnderTest.write(
          Key.of("barn", "rye"), new Request.Content(new byte[1], "text/plain", "", 0));

  private TestSystem system;
  private RaftReplicaUnderTest replica;
  private CompletableFuture<PeerMessage.PeerResponse> write;

  private void startAsLeader(Path dir) {
    system = TestSystem.onVirtualTime(new TestJournal(), dir);
    LostRaftLogs none = Losses.none();
    replica = new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE), none, B, C);
    replica.reach(Set.of(RaftReplicaUnderTest.SELF, B));
    long id = awaitSent(Message.RecoveryRequest.class).id();
    receive(
        0,
        new Message.RecoveryResponse(
            id, Position.START, Holdings.of(Position.START), false, Loss.NONE));
    awaitSent(Message.RequestVote.class);
    receive(0, new Message.Vote(true));
    awaitSent(Message.RequestVote.class);
    receive(1, new Message.Vote(false));
    awaitSent(Message.Append.class);
  }

  @BeforeEach
  void proposeAndLoseTheLeadership(@TempDir Path dir) {
    startAsLeader(dir);
    write = replica.send(WRITE, TestLimits.REQUEST);
    CompletableFuture<PeerMessage.PeerResponse> redis =
        replica.send(
            RaftReplicaUnderTest.command("INCR", "any").at(new Request.DedupId(1, 0, 1)),
            TestLimits.REQUEST);
    receive(1, new Message.Appended(NO_OP.index()));
    assertThat(awaitSent(Message.Append.class).entries())
        .extracting(Entry::at)
        .containsExactly(PROPOSED);

    receive(2, new Message.Append(NO_OP, List.of(), NO_OP.index(), 0));
    // The new leader deduplicates a Redis command, which therefore need not wait.
    assertThat(system.get(redis)).isEqualTo(new StrongMessage.LeaderHint(1, List.of(B)));
    assertThat(write).isNotDone();
  }

  @AfterEach
  void close() {
    system.close();
  }

  @Test
  void leaderWithoutAMajorityIsNotCountedAlthoughItHasNoSuccessor(@TempDir Path fresh) {
    system.close();
    startAsLeader(fresh);
    system.awaitUntil(() -> replica.statistics.ledCount() == 1);
    replica.reach(Set.of(RaftReplicaUnderTest.SELF));

    system.awaitUntil(() -> replica.statistics.ledCount() == 0);
  }

  @Test
  void writeSucceedsOnceTheNextLeaderCommitsItsEntry() {
    receive(2, new Message.Committed(appendAfter(PROPOSED), 0));

    assertThat(outcome()).isInstanceOf(Outcome.WriteDone.class);
  }

  /** Until the replacement is committed, C could still be elected with the original entry. */
  @Test
  void writeIsRedirectedOnceAnotherEntryIsCommittedInItsPlace() {
    receive(2, new Message.Committed(appendAfter(NO_OP), 0));

    assertThat(system.get(write)).isEqualTo(new StrongMessage.LeaderHint(1, List.of(B)));
  }

  @Test
  void outcomeIsUnknownIfASnapshotHidesTheEntry() {
    receive(2, new Message.SnapshotRequired(new Position(1, 2, 9)));
    awaitSent(Message.Signal.class);

    assertThat(write).isDone();
    assertThat(((Outcome.QuorumNotMet) outcome()).leavesEffectUnknown()).isTrue();
  }

  @Test
  void outcomeIsUnknownIfNothingIsCommittedBeforeTheDeadline() {
    replica.aheadNanos.set(TestLimits.REQUEST.minusSeconds(1).toNanos());

    assertThat(((Outcome.QuorumNotMet) outcome()).leavesEffectUnknown()).isTrue();
    assertThat(replica.memory.used()).isZero();
  }

  @Test
  void formerOwnerLearnsTheOutcomeFromAMessageThatPrecedesTheNewEpoch() {
    Entry first = new Entry(new Position(2, 3, 3), Entry.Content.NONE);
    Message.Append begun = new Message.Append(PROPOSED, List.of(first), 3, 0);
    replica.tell(new RaftReplica.RaftMessage(B, new Message(2, 3, begun)));
    replica.tell(
        new RaftReplica.OwnersChanged(
            new Members(2, List.of(B, C), List.of(RaftReplicaUnderTest.SELF, B, C))));

    assertThat(outcome()).isInstanceOf(Outcome.WriteDone.class);
  }

  /** Appends the first entry of B's term without committing it, and returns its position. */
  private Position appendAfter(Position before) {
    Entry first = new Entry(new Position(1, 2, before.index() + 1), Entry.Content.NONE);
    receive(2, new Message.Append(before, List.of(first), NO_OP.index(), 0));
    awaitSent(Message.Appended.class);
    assertThat(write).isNotDone();
    return first.at();
  }

  private Outcome outcome() {
    return ((PeerMessage.Forwarded) system.get(write)).outcome();
  }

  private void receive(long term, Message.Body body) {
    replica.sent.clear();
    replica.tell(new RaftReplica.RaftMessage(B, new Message(1, term, body)));
  }

  private <T extends Message.Body> T awaitSent(Class<T> type) {
    system.awaitUntil(() -> sent(type).findAny().isPresent());
    return sent(type).findFirst().orElseThrow();
  }

  private <T extends Message.Body> Stream<T> sent(Class<T> type) {
    return replica.sent.stream()
        .filter(StrongMessage.RaftPayload.class::isInstance)
        .map(sent -> RaftFormat.decodeMessage(((StrongMessage.RaftPayload) sent).message()).body())
        .filter(type::isInstance)
        .map(type::cast);
  }
}
