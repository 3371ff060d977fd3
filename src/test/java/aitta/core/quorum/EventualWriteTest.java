package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.WriteRound.SendHint;
import aitta.core.quorum.WriteRound.SendStore;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * In these tests, owner a coordinates the writes. Nodes b and c are the other owners, and d is a
 * fallback node.
 */
class EventualWriteTest {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long DEADLINE = 10_000_000_000L;
  private static final long FALLBACK_AFTER = 250_000_000;
  private static final AssignedVersion A1 = version(1, 1);
  private static final AssignedVersion A2 = version(2, 2);

  /**
   * A version that another owner created in an earlier attempt at the same write. It forces an
   * overwrite to read the context first.
   */
  private static final ClientContext EARLIER_ATTEMPT =
      ClientContext.of(Context.ofDot(new Dot(2, 1)));

  /**
   * The expected request for a follow-up version. That version supersedes A1 and the version of the
   * earlier attempt, and its timestamp must exceed 7.
   */
  private static final WriteStep NEWER_ATTEMPT =
      new WriteStep.Assign(new ClientContext(EARLIER_ATTEMPT.context().with(A1.dot()), 7));

  private final EventualWrite overwrite = write(false, false);

  private static AssignedVersion version(long counter, long timestamp) {
    return new AssignedVersion(Siblings.EMPTY, new Dot(1, counter), Context.EMPTY, timestamp);
  }

  private static Route route(int epoch, String... owners) {
    List<NodeId> fallbacks = List.of(owners).contains("d") ? List.of() : nodes("d");
    return new Route(
        0, nodes(owners), epoch, Set.copyOf(nodes("a", "b", "c", "d")), fallbacks, Set.of());
  }

  private static EventualWrite write(boolean strict, boolean latest) {
    Request.Write write =
        new Request.Write(
            KEY,
            new Request.Content(new byte[1], "text/plain", "", 0),
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            strict,
            latest,
            Duration.ofSeconds(10));
    return begin(write);
  }

  private static EventualWrite begin(Request.Write write) {
    return begin(write, ClientContext.NOTHING, route(1, "a", "b", "c"), true);
  }

  private static EventualWrite begin(
      Request.Write write, ClientContext made, Route route, boolean isCaughtUp) {
    EventualWrite.Times times = new EventualWrite.Times(DEADLINE, DEADLINE, FALLBACK_AFTER);
    EventualWrite.OwnReplica own =
        isCaughtUp ? EventualWrite.OwnReplica.CAUGHT_UP : EventualWrite.OwnReplica.NOT_CAUGHT_UP;
    return new EventualWrite(node("a"), write, made, times, route, own, 0);
  }

  private static Request.Write strictDelete(boolean latest) {
    return new Request.Write(
        KEY,
        null,
        Request.Supersedes.AllKnown.INSTANCE,
        null,
        ConsistencyLevel.QUORUM,
        true,
        latest,
        Duration.ofSeconds(10));
  }

  /**
   * Returns a strict delete that has sent its first version. No owner responded when the delete
   * read the causal context.
   */
  private static EventualWrite deleteWithoutQuorum(boolean latest) {
    EventualWrite delete =
        begin(strictDelete(latest), EARLIER_ATTEMPT, route(1, "a", "b", "c"), true);
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(delete.steps()).containsExactly(new WriteStep.Assign(EARLIER_ATTEMPT));
    delete.at(0).assigned(A1, true);
    delete.steps();
    return delete;
  }

  /**
   * Stores the second version on a and c, lets c report a sibling, and returns the resulting steps.
   */
  private static List<WriteStep> reportLateSibling(EventualWrite write) {
    write.at(0).assigned(A2, true);
    write.steps();
    write.at(0).replied(stored("a", false));
    write.at(0).replied(stored("c", true));
    return write.steps();
  }

  private static WriteRound.Stored stored(String owner, boolean concurrent) {
    return new WriteRound.Stored(node(owner), true, concurrent, 0);
  }

  /** Assigns the first version, and checks that it is sent to b and c. */
  private static void send(EventualWrite write, AssignedVersion version) {
    assertThat(write.steps()).containsExactly(new WriteStep.Assign(ClientContext.NOTHING));
    write.at(0).assigned(version, true);
    assertThat(write.steps())
        .containsExactly(
            new WriteStep.Replicate(version, true),
            new SendStore(node("b")),
            new SendStore(node("c")));
  }

  @Test
  void overwriteSucceedsOnceAQuorumAcknowledgesAndReportsNoSiblings() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    assertThat(overwrite.steps()).isEmpty();
    overwrite.at(0).replied(stored("b", false));
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Succeed(2));
    overwrite.at(0).replied(stored("c", false));
    assertThat(overwrite.steps()).containsExactly(WriteStep.End.INSTANCE);
  }

  /**
   * Owner a has missed version b1, which owners b and c hold. The first version that a assigns
   * therefore does not supersede b1.
   */
  @Test
  void overwriteIsRepeatedWithAWiderCausalContextWhenReplicasReportSiblings() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(stored("b", true));
    assertThat(overwrite.steps()).isEmpty();
    overwrite.at(0).replied(stored("c", true));
    assertThat(overwrite.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    Context b1 = Context.ofDot(new Dot(2, 1));
    overwrite.at(0).contextRead(ClientContext.of(b1), true);
    assertThat(overwrite.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(b1.with(A1.dot()), 0)));
    overwrite.at(0).assigned(A2, true);
    overwrite.steps();
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(stored("b", true)); // a concurrent write, which may remain a sibling
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Succeed(2));
  }

  @Test
  void deleteRereadsCausalContextIfASiblingAppearsAfterATimestampRetry() {
    EventualWrite delete = deleteWithoutQuorum(true);
    delete.at(0).replied(new WriteRound.Stored(node("a"), true, false, 7));
    assertThat(delete.steps()).containsExactly(NEWER_ATTEMPT);
    assertThat(reportLateSibling(delete)).containsExactly(WriteStep.ReadContext.INSTANCE);
  }

  @Test
  void strictQuorumOverwriteRereadsCausalContextABoundedNumberOfTimes() {
    EventualWrite delete = deleteWithoutQuorum(false);
    delete.at(0).replied(stored("b", true));
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(reportLateSibling(delete)).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(reportLateSibling(delete)).containsExactly(new WriteStep.Succeed(2));
  }

  @Test
  void lastWriteWinsRetriesWithAHigherTimestampIfAReplicaHasANewerOne() {
    EventualWrite latest = write(false, true);
    send(latest, A1);
    latest.at(0).replied(new WriteRound.Stored(node("b"), true, false, 7));
    assertThat(latest.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 7)));
  }

  /**
   * Owner b has a version that was written before the bucket switched to last-write-wins. A higher
   * timestamp does not replace such a version; only a causal context does.
   */
  @Test
  void lastWriteWinsFetchesCausalContextOnlyIfAReplicaReportsASibling() {
    EventualWrite latest = write(false, true);
    send(latest, A1);
    latest.at(0).replied(stored("a", false));
    latest.at(0).replied(stored("b", true));
    assertThat(latest.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    ClientContext b1 = new ClientContext(Context.ofDot(new Dot(2, 1)), 9);
    latest.at(0).contextRead(b1, true);
    assertThat(latest.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(b1.context().with(A1.dot()), 9)));
  }

  /** Of five owners, b reports a newer timestamp and a sibling, so the context is read first. */
  @Test
  void retryUsesTheNewerTimestampThatAReplicaReportedBeforeTheContextWasRead() {
    Route five =
        new Route(
            0, nodes("a", "b", "c", "d", "e"), 1, Set.copyOf(nodes("b", "c")), List.of(), Set.of());
    EventualWrite delete = begin(strictDelete(true), ClientContext.NOTHING, five, true);
    delete.at(0).assigned(A1, true);
    delete.steps();
    delete.at(0).replied(stored("a", false));
    delete.at(0).replied(new WriteRound.Stored(node("b"), true, true, 7));
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).replied(stored("c", false));
    assertThat(delete.steps()).isEmpty();
    delete.at(0).contextRead(ClientContext.NOTHING, true);
    assertThat(delete.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 7)));
  }

  /**
   * The first attempt ran on owner b and may have superseded versions that owner a never saw. Owner
   * b no longer reports those as siblings, so owner a must read the causal context before it
   * writes.
   */
  @Test
  void overwriteFetchesCausalContextFirstWhenRetriedOnAnotherCoordinator() {
    assertThat(begin(strictDelete(false), EARLIER_ATTEMPT, route(1, "a", "b", "c"), true).steps())
        .containsExactly(WriteStep.ReadContext.INSTANCE);
  }

  @Test
  void storesAHintForAnUnresponsiveOwnerAfterRespondingToTheClient() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(stored("b", false));
    overwrite.steps();
    assertThat(overwrite.wakeAt()).isEqualTo(FALLBACK_AFTER);
    overwrite.at(FALLBACK_AFTER).wake(route(1, "a", "b", "c"));
    assertThat(overwrite.steps())
        .containsExactly(new SendHint(node("d"), Set.<NodeId>of(node("c"))));
    overwrite.at(FALLBACK_AFTER).replied(new WriteRound.HintStored(node("d"), Set.of(node("c"))));
    assertThat(overwrite.steps()).containsExactly(WriteStep.End.INSTANCE);
  }

  /** Acknowledgements from two epochs do not add up to a quorum of either epoch. */
  @Test
  void writeIsResentToAllOwnersAfterTheReplicaSetChanges() {
    EventualWrite write = write(true, true);
    send(write, A1);
    write.at(0).replied(stored("a", false));
    assertThat(write.at(0).waitsForOwners()).isTrue();
    write.at(write.wakeAt()).wake(route(2, "a", "b", "d"));
    assertThat(write.steps())
        .containsExactly(
            new WriteStep.Replicate(A1, false),
            new SendStore(node("b")),
            new SendStore(node("d")),
            new SendStore(node("a")));
    write.at(0).replied(stored("b", false));
    assertThat(write.steps()).isEmpty();
  }

  @Test
  void failsAtTheDeadline() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(DEADLINE).wake(route(1, "a", "b", "c"));
    assertThat(overwrite.steps()).isEqualTo(List.of(new WriteStep.Fail(1, Set.of())));
  }

  @Test
  void overwriteFetchesCausalContextFirstIfTheCoordinatorIsCatchingUp() {
    EventualWrite delete =
        begin(strictDelete(false), ClientContext.NOTHING, route(1, "a", "b", "c"), false);
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
  }

  private static WriteRound.Busy busy(String owner) {
    return new WriteRound.Busy(node(owner));
  }

  /** Fires the timer, and returns the steps since the last call. */
  private static List<WriteStep> wake(EventualWrite write) {
    write.at(write.wakeAt()).wake(write.route());
    return write.steps();
  }

  /** Lets the owners refuse each attempt, and returns all other steps before the given time. */
  private static List<WriteStep> stayBusyUntil(EventualWrite write, long end, String... owners) {
    List<WriteStep> others = new ArrayList<>();
    List.of(owners).forEach(owner -> write.at(0).replied(busy(owner)));
    while (write.wakeAt() < end) {
      long now = write.wakeAt();
      for (WriteStep step : wake(write)) {
        if (step instanceof SendStore again) {
          write.at(now).replied(new WriteRound.Busy(again.to()));
        } else {
          others.add(step);
        }
      }
    }
    return others;
  }

  private static EventualWrite sentWithoutFallbackNodes() {
    Route three =
        new Route(
            0, nodes("a", "b", "c"), 1, Set.copyOf(nodes("a", "b", "c")), List.of(), Set.of());
    EventualWrite write = begin(write(false, false).request, ClientContext.NOTHING, three, true);
    send(write, A1);
    write.at(0).replied(stored("a", false));
    return write;
  }

  @Test
  void writeOutlastsAStallWithoutHintsOrASecondVersion() {
    EventualWrite write = sentWithoutFallbackNodes();
    assertThat(stayBusyUntil(write, DEADLINE / 2, "b", "c")).isEmpty();
    write.at(DEADLINE / 2).replied(stored("b", false));
    assertThat(write.steps()).containsExactly(new WriteStep.Succeed(2));
  }

  @Test
  void writeFailsOnlyAtItsDeadlineIfTheOwnersStayBusy() {
    EventualWrite write = sentWithoutFallbackNodes();
    assertThat(stayBusyUntil(write, DEADLINE, "b", "c")).isEmpty();
    assertThat(wake(write)).containsExactly(new WriteStep.Fail(1, Set.of()));
  }

  @Test
  void onlyTheBusyOwnerGetsTheVersionAgain() {
    EventualWrite write = sentWithoutFallbackNodes();
    write.at(0).replied(busy("b"));
    assertThat(write.wakeAt()).isLessThan(FALLBACK_AFTER);
    assertThat(wake(write)).containsExactly(new SendStore(node("b")));
  }

  @Test
  void busyOwnerThatIsNotNeededDelaysNothingAndGetsAHintOnlyAfterTheDeadline() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(busy("c"));
    overwrite.at(0).replied(stored("b", false));
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Succeed(2));
    assertThat(stayBusyUntil(overwrite, DEADLINE, "c")).isEmpty();
    assertThat(wake(overwrite)).containsExactly(new SendHint(node("d"), Set.of(node("c"))));
  }

  @Test
  void overwriteCheckDoesNotWaitForABusyOwnerOnceTheQuorumIsMet() {
    EventualWrite write = sentWithoutFallbackNodes();
    write.at(0).replied(busy("c"));
    write.at(0).replied(stored("b", true));
    assertThat(write.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
  }

  @Test
  void fallbackNodeReplacesBusyOwnersThatASloppyWriteNeeds() {
    EventualWrite write = write(false, true);
    send(write, A1);
    write.at(0).replied(stored("a", false));
    assertThat(stayBusyUntil(write, FALLBACK_AFTER + 1, "b", "c"))
        .containsExactly(new SendHint(node("d"), Set.of(node("b"))));
    write.at(FALLBACK_AFTER).replied(new WriteRound.HintStored(node("d"), Set.of(node("b"))));
    assertThat(write.steps()).containsExactly(new WriteStep.Succeed(2));
  }
}
