package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a replica actor with RocksDB and the production event journal. */
class RangeReplicaTest extends ReplicaFixture {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long PEER = 1L << 20;

  @Test
  void acknowledgedWritesAreReadable() {
    Siblings siblings = Writes.set(PEER, 1, "value");
    PeerMessage.PeerResponse reply = get(replica.store(KEY, siblings));
    assertThat(reply).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(KEY)).isEqualTo(siblings);
    assertThat(replica.statistics.total()).isEqualTo(new RangeStatistics(1, 5));
  }

  /** During a partition, each of three owners may have filled the key up to the size limit. */
  @Test
  void mergedSiblingsAreCappedAtThreeTimesTheSizeLimit() {
    // This is the highest limit that the settings allow for this journal's segment size.
    int limit = 56 << 10;
    system.stop(replica.actor);
    replica = ReplicaUnderTest.limited(system, limit);
    Siblings all = Siblings.EMPTY;
    for (int owner = 1; owner <= 3; owner++) {
      Siblings full = Siblings.EMPTY;
      for (int i = 1; i <= 7; i++) {
        full = Writes.plus(full, PEER + owner, i, "v".repeat(limit / 7));
      }
      all = all.join(full);
      assertThat(get(replica.store(KEY, full))).isInstanceOf(EventualMessage.Stored.class);
    }
    assertThat(get(replica.store(KEY, Writes.set(PEER, 1, "too much"))))
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE));
    assertThat(get(replica.store(Key.of("bucket", "other"), Writes.set(PEER, 1, "v"))))
        .isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(KEY)).isEqualTo(all);
  }

  @ParameterizedTest
  @MethodSource("aitta.server.eventual.replica.PoisonedRows#bugs")
  void requestThatThrowsIsRefusedAndTheReplicaKeepsServing(Throwable bug) {
    Key poison = Key.of("bucket", "poison");
    Siblings siblings = Writes.set(PEER, 1, "value");
    replica.rows.inner = PoisonedRows.of(system.store(), bug);
    CompletableFuture<PeerMessage.PeerResponse> before = replica.store(KEY, siblings);
    requireRefused(get(replica.store(poison, siblings)), Reason.INTERNAL_ERROR);
    requireRefused(
        get(replica.ask(new EventualMessage.Fetch(9, poison, true))), Reason.INTERNAL_ERROR);
    assertThat(get(before)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(KEY)).isEqualTo(siblings);
  }

  @Test
  void replicaThatWouldIssueADotTwiceRestartsFromItsDiskInstead() {
    NewVersion first = replica.assign(Writes.add(KEY, "first"));
    get(first.stored());
    // Only a bug can make a peer send a dot that this replica has yet to issue.
    Key other = Key.of("bucket", "other");
    Siblings impossible = Writes.set(first.writer(), 2, "impossible");
    get(replica.store(other, impossible));

    assertThat(get(replica.assign(Writes.add(other, "second")).assigned()))
        .isInstanceOfSatisfying(
            VersionRequester.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.INTERNAL_ERROR));
    await("the restarted replica to assign versions with a fresh writer id")
        .until(() ->
            get(replica.assign(Writes.add(KEY, "third")).assigned())
                    instanceof VersionRequester.Assigned assigned
                && ((AssignedVersion) assigned.outcome()).dot().writer() != first.writer());
    assertThat(replica.fetch(other)).isEqualTo(impossible);
  }

  @Test
  void readOfAnUnknownKeyReturnsNoSiblings() {
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
    assertThat(get(replica.ask(new EventualMessage.Fetch(9, KEY, false))))
        .isEqualTo(new EventualMessage.DigestReply(9, Siblings.EMPTY.digest(), true));
  }

  @Test
  void digestReadReturnsVersionMetadataWithoutValues() {
    Siblings siblings = Writes.set(PEER, 1, "value");
    get(replica.store(KEY, siblings));
    assertThat(get(replica.ask(new EventualMessage.Fetch(9, KEY, false))))
        .isEqualTo(new EventualMessage.DigestReply(9, siblings.digest(), true));
  }

  @Test
  void replicaStoresTheVersionThatItCreatesForAWrite() {
    NewVersion assign = replica.assign(Writes.put(KEY, "value"));
    Siblings sent = assign.outcome().siblings();
    assertThat(get(assign.stored())).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.fetch(KEY)).isEqualTo(sent);
  }

  @Test
  void acknowledgedWritesSurviveARestart() {
    List<CompletableFuture<PeerMessage.PeerResponse>> replies = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      replies.add(replica.store(key(i), Writes.set(PEER, i + 1, "value " + i)));
    }
    NewVersion assign = replica.assign(Writes.put(KEY, "assigned"));
    long writer = assign.writer();
    get(assign.stored());
    replies.forEach(ReplicaUnderTest::get);
    RangeStatistics before = replica.statistics.total();
    restart();
    requireAllThere(before);
    assertThat(replica.assign(Writes.add(KEY, "again")).writer()).isNotEqualTo(writer);
  }

  @Test
  void unflushedWritesAreReplayedFromTheJournal() {
    for (int i = 0; i < 50; i++) {
      get(replica.store(key(i), Writes.set(PEER, i + 1, "value " + i)));
    }
    get(replica.assign(Writes.put(KEY, "assigned")).stored());
    RangeStatistics before = replica.statistics.total();
    system.close();
    TestSystem.loseUnflushedRows(dir);
    startReplica();
    requireAllThere(before);
  }

  @Test
  void journalCanBeReplayedOfflineWithoutStartingTheReplica() throws InterruptedException {
    Siblings first = Writes.set(PEER, 1, "first");
    Siblings both = Writes.plus(first, PEER, 2, "second");
    get(replica.store(KEY, first));
    get(replica.store(KEY, both));
    TableMark mark = system.store().mark(ReplicaUnderTest.TABLE).orElseThrow();
    system.close();
    TestSystem.loseUnflushedRows(dir);
    system = TestSystem.with(new TestJournal(), dir);

    OfflineJournal journal =
        OfflineJournal.open(dir.resolve("journal"), system.kit().system(), Assertions::fail);
    RangeReplica.replay(journal, ReplicaUnderTest.TABLE, system.store());

    byte[] row = system.store().get(ReplicaUnderTest.TABLE, RowNames.of(KEY));
    assertThat(SiblingsFormat.decode(row)).isEqualTo(both);
    assertThat(system.store().mark(ReplicaUnderTest.TABLE).map(TableMark::seqNr))
        .contains(mark.seqNr());
  }

  @Test
  void journalReplayRebuildsTheSameRowsAndState() {
    Siblings old = Writes.set(PEER, 1, "old");
    get(replica.store(KEY, old));
    get(replica.store(key(1), Writes.set(PEER, 2, "x".repeat(5000))));
    get(replica.store(key(1), Writes.set(PEER + 1, 1, "sibling")));
    get(replica.assign(Writes.delete(key(2))).stored());
    List<RangeMessage.DeadKey> dead = List.of(new RangeMessage.DeadKey(KEY, old.digest()));
    get(
        replica.ask(
            new RangeMessage.ApplyCollection(1, ReplicaUnderTest.TABLE.range(), 1, 5, dead)));
    TableMark mark = system.store().mark(ReplicaUnderTest.TABLE).orElseThrow();
    Map<String, String> rows = rows();

    system.close();
    TestSystem.loseUnflushedRows(dir);
    startReplica();

    assertThat(system.store().mark(ReplicaUnderTest.TABLE)).contains(mark);
    assertThat(rows()).isNotEmpty().isEqualTo(rows);
  }

  private Map<String, String> rows() {
    Map<String, String> rows = new HashMap<>();
    try (RowScan scan = system.store().scan(ReplicaUnderTest.TABLE, new byte[0], null)) {
      while (scan.next()) {
        rows.put(HexFormat.of().formatHex(scan.row()), HexFormat.of().formatHex(scan.value()));
      }
    }
    return rows;
  }

  private void requireAllThere(RangeStatistics before) {
    for (int i = 0; i < 50; i++) {
      assertThat(Writes.values(replica.fetch(key(i)))).containsExactly("value " + i);
    }
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("assigned");
    assertThat(replica.statistics.total()).isEqualTo(before);
  }

  @Test
  void replicaUsesANewVersionVectorIdAfterARestart() {
    NewVersion assign = replica.assign(Writes.put(KEY, "first"));
    long writer = assign.writer();
    get(assign.stored());
    system.stop(replica.actor);
    replica = ReplicaUnderTest.ready(system);
    NewVersion second = replica.assign(Writes.add(KEY, "second"));
    assertThat(second.writer()).isNotEqualTo(writer);
    assertThat(Writes.values(second.outcome().siblings()))
        .containsExactlyInAnyOrder("first", "second");
  }

  @Test
  void recoveryIsRetriedAfterDiskError() {
    get(replica.store(KEY, Writes.set(PEER, 1, "value")));
    system.stop(replica.actor);
    StateStore closed = StateStore.open(dir.resolve("closed"), StateSettings.defaults());
    closed.close();
    replica = ReplicaUnderTest.onceUnreadable(system, closed);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly("value");
  }

  @Test
  void noVersionIsAssignedAfterTheDeadline() {
    assertThat(
            get(
                replica
                    .assign(
                        EventualMessage.ReplicaRequest.ANY_EPOCH,
                        Writes.put(KEY, "late"),
                        replica.clock.nanos())
                    .assigned()))
        .isInstanceOf(VersionRequester.Refused.class);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void requestsPastTheirDeadlineAreRefused() {
    long past = replica.clock.nanos() - 1;
    EventualMessage.Store store = new EventualMessage.Store(9, KEY, Writes.set(PEER, 1, "late"));
    requireRefused(get(replica.ask(store, past)), Reason.LATE);
    requireRefused(get(replica.ask(new EventualMessage.Fetch(9, KEY, true), past)), Reason.LATE);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void replicaIsReadOnlyWhileTheDiskIsFull() {
    Siblings siblings = Writes.set(PEER, 1, "value");
    get(replica.store(KEY, siblings));
    replica.diskFull.set(true);
    Siblings more = Writes.plus(siblings, PEER, 2, "more");
    requireRefused(get(replica.store(KEY, more)), Reason.DISK);
    VersionRequester.Assignment assigned = get(replica.assign(Writes.put(KEY, "more")).assigned());
    assertThat(((VersionRequester.Refused) assigned).reason()).isEqualTo(Reason.DISK);
    assertThat(replica.fetch(KEY)).isEqualTo(siblings);
  }

  private static Key key(int index) {
    return Key.of("bucket", "key-" + index);
  }

  @Test
  void writesToARebuiltReplicaSurviveARestart() {

    get(replica.store(KEY, Writes.set(PEER, 1, "outdated")));
    replica.actor.tell(new TombstoneProtocol.Rebuild(replica.replica().status().incarnation(), 5));
    await()
        .ignoreExceptions()
        .until(() -> replica.replica().recovery() == RecoveryState.CATCHING_UP);
    Siblings later = Writes.set(PEER + 1, 1, "acknowledged");
    await().until(() -> get(replica.store(KEY, later)) instanceof EventualMessage.Stored);

    system.stop(replica.actor);

    replica.startAgain(system);
    replica.awaitReady();
    assertThat(replica.fetch(KEY)).isEqualTo(later);
  }
}
