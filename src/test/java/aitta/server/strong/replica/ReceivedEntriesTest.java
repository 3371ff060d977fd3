package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.RANGE;
import static aitta.server.strong.replica.RaftReplicaUnderTest.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Position;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftFormat;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.testing.DirectRef;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceivedEntriesTest {
  private static final NodeId LEADER = new NodeId("leader");
  private static final Message.Body PROBE = new Message.Append(Position.START, List.of(), 0, 0);

  private final Account storing = new Account("storing", 1_000);
  private final ReceivedEntries received = new ReceivedEntries(storing);

  private static Message.Body append(long index, int bytes) {
    Position before = index == 1 ? Position.START : new Position(1, 1, index - 1);
    Entry entry = new Entry(new Position(1, 1, index), new Change(Rope.of(new byte[bytes])));
    return new Message.Append(before, List.of(entry), 0, 0);
  }

  private boolean admit(int range, Message.Body body) {
    return received.admit(range, new Message(1, 1, body));
  }

  @Test
  void onlyAppendsWithEntriesAreDroppedWhileReceivedEntriesFillTheAccount() {
    Permit first = received.open(0);
    received.open(1);
    assertThat(admit(0, append(1, 1_000))).isTrue();
    assertThat(admit(1, append(1, 1))).isFalse();
    assertThat(admit(1, PROBE)).isTrue();

    first.release();

    assertThat(admit(1, append(1, 1))).isTrue();
    assertThat(storing.used()).isEqualTo(1);
  }

  @Test
  void entryLargerThanTheAccountIsAdmittedWhileOtherWorkFillsIt() {
    received.open(0);
    storing.newPermit().adjust(storing.capacity());
    assertThat(admit(0, append(1, 499))).isTrue();
    assertThat(admit(0, append(2, 5_000))).isTrue();
    assertThat(admit(0, append(3, 1))).isFalse();
  }

  @Test
  void entriesYieldToWorkThatWaitsOnceTheyHoldHalfOfTheAccount() {
    received.open(0);
    assertThat(admit(0, append(1, 500))).isTrue();
    storing.newPermit().acquireOrWait(600, () -> {});
    assertThat(admit(0, append(2, 1))).isFalse();
  }

  @Test
  void followerCountsEachEntryOnceUntilItIsWrittenOrTheReplicaStops(@TempDir Path dir) {
    TestJournal journal = new TestJournal();
    try (TestSystem system = TestSystem.onVirtualTime(journal, dir)) {
      RaftReplicaUnderTest follower = startFollower(system);
      journal.hold();
      deliver(follower, append(1, 700));
      deliver(follower, append(1, 700));
      system.awaitUntil(() -> follower.storing.used() == 700);

      journal.release();
      system.awaitUntil(() -> sentBy(follower).contains(new Message.Appended(1)));
      system.awaitUntil(() -> follower.storing.used() == 0);

      journal.hold();
      deliver(follower, append(2, 800));
      system.awaitUntil(() -> follower.storing.used() == 800);
      system.stop(follower.actor);
      assertThat(follower.storing.used()).isZero();
      journal.release();
    }
  }

  private static RaftReplicaUnderTest startFollower(TestSystem system) {
    RaftReplicaUnderTest follower =
        new RaftReplicaUnderTest(
            system,
            system.store(),
            TableId.log(RANGE),
            Losses.none(),
            new Members(1, List.of(LEADER, SELF), List.of()));
    follower.reach(Set.of(LEADER, SELF));
    system.awaitUntil(() -> !sentBy(follower).isEmpty());
    long id = ((Message.RecoveryRequest) sentBy(follower).get(0)).id();
    deliver(
        follower,
        new Message.RecoveryResponse(
            id, Position.START, Holdings.of(Position.START), false, Loss.NONE));
    system.awaitUntil(() -> sentBy(follower).contains(Message.Signal.FIND_LEADER));
    return follower;
  }

  private static void deliver(RaftReplicaUnderTest follower, Message.Body body) {
    Rope message = RaftFormat.encode(new Message(1, 1, body));
    follower.router.answer(
        LEADER, new StrongMessage.RaftPayload(0, RANGE, message), 0, DirectRef.of(reply -> {}));
  }

  private static List<Message.Body> sentBy(RaftReplicaUnderTest follower) {
    return follower.sent.stream()
        .map(sent -> RaftFormat.decodeMessage(((StrongMessage.RaftPayload) sent).message()).body())
        .toList();
  }
}
