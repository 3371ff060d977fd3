package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.eventual.hint.HintStore.Command;
import aitta.server.eventual.hint.HintStore.Delete;
import aitta.server.eventual.hint.HintStore.Event;
import aitta.server.eventual.hint.HintStore.Flush;
import aitta.server.eventual.hint.HintStore.HintsDeleted;
import aitta.server.eventual.hint.HintStore.HintsStored;
import aitta.server.eventual.hint.HintStore.Put;
import aitta.server.eventual.hint.HintStore.Ready;
import aitta.server.eventual.hint.HintStore.Report;
import aitta.server.eventual.hint.HintStore.State;
import aitta.server.eventual.hint.HintStore.StoredHint;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.eventual.replica.Writes;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which events the hint store persists for its commands, on the in-memory journal of Pekko's
 * test kit.
 */
class HintStoreEventsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final Key KEY = Key.of("bucket", "key");
  private static final HintId FOR_A = new HintId(A, KEY);
  private static final Siblings ONE = Writes.set(1L << 20, 1, "one");
  private static final Siblings TWO = Writes.set(2L << 20, 1, "two");

  @TempDir Path dir;
  private volatile long nowMillis = 10;
  private final NodeClock clock = new NodeClock(() -> nowMillis, () -> 0, Duration.ofDays(1));
  private final HintStatistics statistics = new HintStatistics();
  private TestSystem system;
  private TestProbe<Report> parent;
  private TestProbe<PeerResponse> responses;
  private EventSourcedBehaviorTestKit<Command, Event, State> store;

  @BeforeEach
  void start() {
    system = TestSystem.withTestKitJournal(dir);
    parent = system.kit().createTestProbe();
    responses = system.kit().createTestProbe();
    HintSetup setup =
        new HintSetup(
            new LocalDisk(
                system.store(),
                new Account("storing", 1 << 20).newPermit(),
                () -> false,
                table -> {}),
            clock,
            // The store needs no peers and no throttling, because only its parent actor delivers
            // hints.
            null,
            new SecureRandom(),
            new HintSetup.Limits(Writes.NO_LIMITS, 1 << 20, Duration.ofDays(1)),
            new HintSetup.Outdated(false, () -> 0),
            null,
            new FakeTargets(),
            statistics);
    store =
        EventSourcedBehaviorTestKit.create(
            system.kit().system(),
            HintStore.create(HintStore.TABLE, setup, parent.ref()),
            EventSourcedBehaviorTestKit.disabledSerializationSettings()
                .withVerifyEvents(true)
                .withVerifyEquality(true));
    parent.expectMessage(Ready.INSTANCE);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  private void put(Siblings siblings, NodeId... targets) {
    EventualMessage.StoreHint request =
        new EventualMessage.StoreHint(1, KEY, Set.of(targets), siblings);
    store.runCommand(new Put(request, 1, responses.ref()));
  }

  private void delivered(Siblings siblings) {
    store.runCommand(new Delete(FOR_A, siblings.digest(), false));
  }

  private List<Event> flush() {
    List<Event> events = store.runCommand(Flush.INSTANCE).events();
    parent.expectMessage(Ready.INSTANCE);
    return events;
  }

  @Test
  void siblingsForTheSameKeyAndNodeAreMergedIntoOneHint() {
    put(ONE, A);
    nowMillis = 20;
    put(TWO, A);
    responses.expectNoMessage(Duration.ZERO);

    Hint hint = new Hint(20, ONE.join(TWO));
    assertThat(flush()).containsExactly(new HintsStored(List.of(new StoredHint(FOR_A, hint))));

    assertThat(responses.receiveSeveralMessages(2))
        .hasOnlyElementsOfType(EventualMessage.HintStored.class);
    assertThat(store.getState().bytes()).isEqualTo(hint.sizeBound());
    assertThat(statistics.counts()).isEqualTo(Map.of(A, 1L));
  }

  @Test
  void noEventIsPersistedForAHintWithoutNewVersions() {
    put(ONE, A);
    flush();

    put(ONE, A);
    put(Siblings.EMPTY, B);

    assertThat(flush()).isEmpty();
    assertThat(statistics.counts()).isEqualTo(Map.of(A, 1L));
  }

  @Test
  void duplicateDeliveryDeletesAHintOnlyOnce() {
    put(ONE, A, B);
    flush();

    delivered(ONE);
    delivered(ONE);

    assertThat(flush()).containsExactly(new HintsDeleted(List.of(FOR_A)));
    assertThat(store.getState().bytes()).isEqualTo(new Hint(10, ONE).sizeBound());
    assertThat(statistics.counts()).isEqualTo(Map.of(B, 1L));
  }

  @Test
  void hintIsKeptIfItGainedVersionsAfterBeingSent() {
    put(ONE, A);
    put(TWO, A);
    flush();

    delivered(ONE);

    assertThat(flush()).isEmpty();
    assertThat(statistics.counts()).isEqualTo(Map.of(A, 1L));
  }

  @Test
  void writeAfterDeliveryCreatesNewHint() {
    put(ONE, A);
    flush();
    delivered(ONE);
    nowMillis = 30;

    put(ONE, A);

    Hint hint = new Hint(30, ONE);
    assertThat(flush()).containsExactly(new HintsStored(List.of(new StoredHint(FOR_A, hint))));
    assertThat(store.getState().bytes()).isEqualTo(hint.sizeBound());
    assertThat(statistics.counts()).isEqualTo(Map.of(A, 1L));
  }

  @Test
  void hintStoreRecoversItsStateAfterARestart() {
    put(ONE, A, B);
    flush();
    State before = store.getState();

    assertThat(store.restart().state()).isEqualTo(before).isNotEqualTo(State.EMPTY);
  }
}
