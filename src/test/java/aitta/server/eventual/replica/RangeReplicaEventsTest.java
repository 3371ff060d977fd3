package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.engine.Retention;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.OwnershipProtocol.ReplicaSetAccepted;
import aitta.server.eventual.replica.OwnershipProtocol.ReplicaSetPromised;
import aitta.server.eventual.replica.OwnershipProtocol.Vote;
import aitta.server.eventual.replica.RangeReplica.Command;
import aitta.server.eventual.replica.RangeReplica.Event;
import aitta.server.eventual.replica.RangeReplica.Flush;
import aitta.server.eventual.replica.RangeReplica.Put;
import aitta.server.eventual.replica.RangeReplica.RangeRequest;
import aitta.server.eventual.replica.RangeReplica.Ready;
import aitta.server.eventual.replica.RangeReplica.Report;
import aitta.server.eventual.replica.RangeReplica.State;
import aitta.server.eventual.replica.RangeReplica.VersionsStored;
import aitta.server.eventual.replica.TombstoneProtocol.TombstonesCollected;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.testing.TestLimits;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which events a range replica persists for its commands. The replica runs without its
 * parent, on the in-memory journal of Pekko's test kit.
 */
class RangeReplicaEventsTest {
  private static final NodeId SELF = ReplicaUnderTest.SELF;
  private static final NodeId PEER = ReplicaUnderTest.PEER;
  private static final TableId TABLE = ReplicaUnderTest.TABLE;
  private static final int RANGE = TABLE.range();
  private static final Key RYE = Key.of("barn", "rye");
  private static final Key OATS = Key.of("barn", "oats");
  private static final long WRITER = 1L << 20;

  @TempDir Path dir;
  private final NodeClock clock = NodeClock.system(Duration.ofMinutes(1));
  private final Permit budget = new Account("storing", 1 << 30).newPermit();
  private TestSystem system;
  private TestProbe<Report> parent;
  private TestProbe<PeerResponse> responses;
  private EventSourcedBehaviorTestKit<Command, Event, State> replica;

  @BeforeEach
  void start() {
    system = TestSystem.withTestKitJournal(dir);
    parent = system.kit().createTestProbe();
    responses = system.kit().createTestProbe();
    replica = startReplica();
  }

  private EventSourcedBehaviorTestKit<Command, Event, State> startReplica() {
    RowCache cache = new RowCache(1 << 20);
    ReplicaSetup setup =
        new ReplicaSetup(
            new LocalDisk(system.store(), budget, () -> false, table -> {}),
            new ReplicaSetup.Directory("directory", () -> false),
            clock,
            new SecureRandom(),
            Writes.NO_LIMITS,
            new Retention(Duration.ZERO, Optional::empty, range -> Long.MAX_VALUE),
            new ReplicaSetup.Ownership(
                SELF,
                128,
                range -> new ReplicaSet(range, 1, List.of(SELF, PEER)),
                replicaSet -> false,
                range -> true,
                range -> {}),
            new ReplicaSetup.Published(
                new ReplicaStatistics(), new PeerPositions(), cache, new ChangeSignals()),
            new LogStarts(SELF, 1));
    ReplicaGuardian.Origin fresh = new ReplicaGuardian.Origin(true, 0, List.of());
    EventSourcedBehaviorTestKit<Command, Event, State> started =
        EventSourcedBehaviorTestKit.create(
            system.kit().system(),
            RangeReplica.create(TABLE, fresh, cache.ofReplica(RANGE), setup, parent.ref()),
            EventSourcedBehaviorTestKit.disabledSerializationSettings()
                .withVerifyEvents(true)
                .withVerifyEquality(true));
    parent.expectMessageClass(Ready.class);
    return started;
  }

  @AfterEach
  void stop() {
    system.close();
  }

  private long deadline() {
    return clock.nanos() + TestLimits.WAIT.toNanos();
  }

  private void put(Key key, Siblings siblings) {
    EventualMessage.Store store = new EventualMessage.Store(1, key, siblings);
    assertThat(replica.runCommand(new Put(PEER, store, deadline(), responses.ref())).hasNoEvents())
        .isTrue();
  }

  private void collect(Key key, Siblings siblings) {
    List<DeadKey> dead = List.of(new DeadKey(key, siblings.digest()));
    RangeMessage.ApplyCollection apply = new RangeMessage.ApplyCollection(2, RANGE, 1, 5, dead);
    replica.runCommand(new RangeRequest(PEER, apply, deadline(), responses.ref()));
  }

  /** Flushes the pending batch, and returns all events that the flush persisted. */
  private List<Event> flush() {
    int before = persisted().size();
    replica.runCommand(Flush.INSTANCE);
    parent.expectMessageClass(Ready.class);
    List<Event> all = persisted();
    return all.subList(before, all.size());
  }

  private List<Event> persisted() {
    return replica.persistenceTestKit().persistedInStorage(TABLE.persistenceId()).stream()
        .map(Event.class::cast)
        .toList();
  }

  @Test
  void flushPersistsAllPendingWritesAsOneEvent() {
    Siblings rye = Writes.set(WRITER, 1, "one");
    Siblings more = Writes.set(WRITER + 1, 1, "two");
    Siblings oats = Writes.set(WRITER, 2, "three");
    put(RYE, rye);
    put(OATS, oats);
    put(RYE, more);
    responses.expectNoMessage(Duration.ZERO);
    assertThat(system.store().get(TABLE, RowNames.of(RYE))).isNull();

    List<KeySiblings> keys =
        List.of(new KeySiblings(RYE, rye.join(more)), new KeySiblings(OATS, oats));
    assertThat(flush()).containsExactly(new VersionsStored(keys, Map.of()));

    assertThat(responses.receiveSeveralMessages(3))
        .hasOnlyElementsOfType(EventualMessage.Stored.class);
    assertThat(replica.getState().statistics()).isEqualTo(new RangeStatistics(2, 11));
    assertThat(budget.bytes()).isZero();
  }

  @Test
  void duplicateWriteIsAcknowledgedWithoutPersistingAnEvent() {
    put(RYE, Writes.set(WRITER, 1, "one"));
    flush();

    put(RYE, Writes.set(WRITER, 1, "one"));

    assertThat(flush()).isEmpty();
    assertThat(responses.receiveSeveralMessages(2))
        .hasOnlyElementsOfType(EventualMessage.Stored.class);
  }

  @Test
  void acceptedPaxosProposalIsPersistedAfterAllPendingWrites() {
    String large = "x".repeat((int) PendingBatch.MAX_EVENT_BYTES * 2 / 3);
    put(RYE, Writes.set(WRITER, 1, large));
    put(OATS, Writes.set(WRITER, 2, large));
    ProposalNumber proposal = new ProposalNumber(5, PEER);
    OwnerMessage.Accept accept =
        new OwnerMessage.Accept(3, proposal, new ReplicaSet(RANGE, 2, List.of(PEER)));
    replica.runCommand(new Vote(accept, deadline(), responses.ref()));

    assertThat(flush().stream().<Class<?>>map(Event::getClass))
        .containsExactly(VersionsStored.class, VersionsStored.class, ReplicaSetAccepted.class);
    assertThat(replica.getState().statistics().keys()).isEqualTo(2);
  }

  @Test
  void paxosPromiseIsPersisted() {
    ProposalNumber proposal = new ProposalNumber(5, PEER);
    OwnerMessage.Prepare prepare = new OwnerMessage.Prepare(3, RANGE, 1, proposal);
    replica.runCommand(new Vote(prepare, deadline(), responses.ref()));

    Acceptor promised = new Acceptor(new ReplicaSet(RANGE, 1, List.of(SELF, PEER)), proposal, null);
    assertThat(flush()).containsExactly(new ReplicaSetPromised(promised));
  }

  @Test
  void writeRecreatesAKeyThatWasGarbageCollectedInTheSameBatch() {
    Siblings old = Writes.set(WRITER, 1, "old");
    put(RYE, old);
    collect(RYE, old);
    put(RYE, Writes.set(WRITER + 1, 1, "newer"));

    assertThat(flush().stream().<Class<?>>map(Event::getClass))
        .containsExactly(
            TombstoneProtocol.CollectionsKept.class,
            VersionsStored.class,
            TombstonesCollected.class,
            VersionsStored.class);
    assertThat(replica.getState().statistics()).isEqualTo(new RangeStatistics(1, 5));
    assertThat(replica.getState().collections()).isEqualTo(1);
  }
}
