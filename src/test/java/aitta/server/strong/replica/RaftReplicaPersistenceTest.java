package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.RANGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Members;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.replica.RaftReplica.Command;
import aitta.server.strong.replica.RaftReplica.EntriesAppended;
import aitta.server.strong.replica.RaftReplica.EntriesApplied;
import aitta.server.strong.replica.RaftReplica.Event;
import aitta.server.strong.replica.RaftReplica.EventBatch;
import aitta.server.strong.replica.RaftReplica.Execute;
import aitta.server.strong.replica.RaftReplica.OwnersChanged;
import aitta.server.strong.replica.RaftReplica.TermAndVoteRecorded;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Raft replica as a persistent actor, using journal plugins other than Aitta's own. */
class RaftReplicaPersistenceTest {
  private static final TableId TABLE = TableId.log(RANGE);
  private static final Key KEY = Key.of("barn", "rye");
  private static final Request READ =
      new Request.Read(KEY, ConsistencyLevel.QUORUM, true, TestLimits.REQUEST);
  private static final Request DELETE = RaftReplicaUnderTest.write(KEY, null);

  @TempDir Path dir;

  private static List<Event> events(PersistenceTestKit journal) {
    return journal.persistedInStorage(TABLE.persistenceId()).stream()
        .flatMap(batch -> ((EventBatch) batch).events().stream())
        .toList();
  }

  private static String valueAt(RaftReplicaUnderTest replica) {
    byte[] value = ((Outcome.ReadDone) replica.run(READ)).siblings().versions().get(0).value();
    return new String(value, StandardCharsets.UTF_8);
  }

  @Test
  void replicaPersistsItsVoteFirstAndThenEachLogEntryOnce() {
    try (TestSystem system = TestSystem.withTestKitJournal(dir)) {
      PersistenceTestKit journal = PersistenceTestKit.create(system.kit().system());
      new RaftReplicaUnderTest(system, TABLE).write(KEY, "12", 0);
      await().until(() -> events(journal).contains(new EntriesApplied(2)));

      assertThat(events(journal)).first().isInstanceOf(TermAndVoteRecorded.class);
      assertThat(events(journal))
          .filteredOn(EntriesAppended.class::isInstance)
          .flatMap(event -> ((EntriesAppended) event).entries())
          .map(entry -> entry.at().index())
          .containsExactly(1L, 2L); // the no-op that starts the term, and the write
    }
  }

  @Test
  void everyRequestGetsAResponseAfterAJournalWriteFails() {
    try (TestSystem system = TestSystem.withTestKitJournal(dir)) {
      PersistenceTestKit journal = PersistenceTestKit.create(system.kit().system());
      RaftReplicaUnderTest replica = new RaftReplicaUnderTest(system, TABLE);
      replica.write(KEY, "12", 0);
      await().until(() -> events(journal).contains(new EntriesApplied(2)));
      ActorRef<Command> failed = replica.router.running().get(RANGE).orElseThrow();

      journal.failNextPersisted(TABLE.persistenceId());
      assertThat(replica.run(DELETE)).isInstanceOf(Outcome.QuorumNotMet.class);

      CompletableFuture<PeerMessage.PeerResponse> late = new CompletableFuture<>();
      failed.tell(
          new Execute(
              new LeaderRequest(7, null, READ, Long.MAX_VALUE / 2, DirectRef.of(late::complete))));
      assertThat(late)
          .succeedsWithin(TestLimits.WAIT)
          .isEqualTo(new StrongMessage.LeaderHint(7, List.of()));
      assertThat(valueAt(replica)).isEqualTo("12");
    }
  }

  @Test
  void leaderCanStepDownEvenWhileAJournalWriteHangs() {
    TestJournal journal = new TestJournal();
    try (TestSystem system = TestSystem.with(journal, dir)) {
      RaftReplicaUnderTest replica = new RaftReplicaUnderTest(system, TABLE);
      replica.write(KEY, "12", 0);
      await().until(() -> !replica.rows().isEmpty());
      journal.hold();
      CompletableFuture<PeerMessage.PeerResponse> response =
          replica.send(DELETE, TestLimits.REQUEST);
      await().until(() -> journal.held() == 1);

      List<NodeId> others = List.of(new NodeId("other"));
      replica.tell(new OwnersChanged(new Members(3, others, others)));

      assertThat(((PeerMessage.Forwarded) response.join()).outcome())
          .isInstanceOf(Outcome.QuorumNotMet.class);
    }
  }

  @Test
  void replicaRebuildsItsDataFromTheEventJournalAfterACrash() {
    TestJournal journal = new TestJournal();
    try (TestSystem system = TestSystem.with(journal, dir)) {
      RaftReplicaUnderTest replica = new RaftReplicaUnderTest(system, TABLE);
      replica.write(KEY, "12", 0);
      replica.write(KEY, "13", 0);
    }
    TestSystem.loseUnflushedRows(dir);
    try (TestSystem system = TestSystem.with(journal, dir)) {
      assertThat(valueAt(new RaftReplicaUnderTest(system, TABLE))).isEqualTo("13");
    }
  }

  @Test
  void gapInTheJournalIsReportedAsDamage() {
    TestJournal journal = new TestJournal();
    try (TestSystem system = TestSystem.with(journal, dir)) {
      new RaftReplicaUnderTest(system, TABLE).write(KEY, "12", 0);
    }
    TestSystem.loseUnflushedRows(dir);
    journal.lose(TABLE.persistenceId(), 2);
    try (TestSystem system = TestSystem.with(journal, dir)) {
      RaftReplicaUnderTest replica = new RaftReplicaUnderTest(system, TABLE);
      assertThat(replica.run(READ))
          .isInstanceOfSatisfying(
              Outcome.QuorumNotMet.class,
              refused -> assertThat(refused.detail()).contains("damaged"));
    }
  }
}
