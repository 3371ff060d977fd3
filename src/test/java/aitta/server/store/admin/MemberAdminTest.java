package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.VirtualTime;
import aitta.api.ClusterReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.control.EncodedRequests;
import aitta.server.cluster.handoff.Decommission;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.support.config.TimeLimits;
import aitta.testing.TestLimits;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests leaves and removals, from the operator's request until the departing node exits. */
class MemberAdminTest {
  private static final NodeId N1 = new NodeId("n1");

  private static ActorTestKit kit;
  private static VirtualTime time;

  private final TestProbe<RingKeeper.Command> keeper = kit.createTestProbe();
  private final TestProbe<Membership.Command> membership = kit.createTestProbe();
  private volatile boolean alone;
  private volatile boolean together;
  private volatile boolean
      isNonRingMemberUnreachable; // a cluster member outside the ring is unreachable
  private volatile Ring ring =
      Ring.create(
          "r",
          IntStream.rangeClosed(1, 4)
              .mapToObj(i -> new RingMember(new NodeId("n" + i), "z", 1))
              .toList(),
          16,
          3);
  private volatile FeatureLevel level = FeatureLevel.NEWEST;
  private final NodeReports reports = new NodeReports(() -> 0);
  private final MemberAdmin admin =
      new MemberAdmin(this::view, reports, keeper.ref(), new OnlyN1Responds(), kit.system());

  private final class OnlyN1Responds implements EncodedRequests {
    @Override
    public Set<NodeId> members() {
      return ring.members().keySet();
    }

    @Override
    public boolean isReachable(NodeId node) {
      return node.equals(N1);
    }

    @Override
    public TimeLimits timeLimits() {
      return TestLimits.NODE;
    }

    @Override
    public CompletionStage<String> send(NodeId node, String topic, String document, int millis) {
      return isReachable(node)
          ? MemberAdmin.CANCEL_TOPIC.serve(document, admin::cancelOwnLeave)
          : CompletableFuture.completedFuture(null);
    }
  }

  @BeforeAll
  static void start() {
    kit = ActorTestKit.create(VirtualTime.config().withFallback(ConfigFactory.load()));
    time = VirtualTime.of(kit.system());
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  /**
   * Returns n1's view of the cluster. By default, n1 can reach all members except n4. If {@code
   * together} is set, it can reach all members; if {@code alone} is set, it can reach none.
   */
  private ClusterView view() {
    Map<NodeId, Peer> peers = new TreeMap<>();
    for (NodeId node : ring.members().keySet()) {
      boolean up = !alone && (together || !node.value().equals("n4"));
      peers.put(node, new Peer(node, null, null, ClusterReport.Status.UP, 1, up));
    }
    if (isNonRingMemberUnreachable) {
      NodeId stranger = new NodeId("n9");
      peers.put(stranger, new Peer(stranger, null, null, ClusterReport.Status.UP, 1, false));
    }
    return new ClusterView(
        new NodeId("n1"), 1, Optional.of(ring), List.of(), peers, level, MemberDirectory.EMPTY);
  }

  private NodeContext context() {
    return new NodeContext(
        null,
        null,
        null,
        this::view,
        () -> Readiness.READY,
        null,
        null,
        null,
        membership.ref(),
        keeper.ref());
  }

  /** Applies the next ring change and responds to it, as a {@link RingKeeper} would. */
  private void keep() {
    applyWithConcurrentChange(now -> now);
  }

  /**
   * Applies the next ring change together with a concurrent one, and responds to it.
   *
   * @param others the change that other nodes make at the same time
   */
  private void applyWithConcurrentChange(UnaryOperator<Ring> others) {
    RingKeeper.Change change = keeper.expectMessageClass(RingKeeper.Change.class);
    Ring before = ring;
    ring = others.apply(change.change().applyTo(before));
    change.replyTo().tell(new RingKeeper.ChangeResult(before, ring, ""));
  }

  private static MemberOutcome of(CompletionStage<MemberOutcome> outcome) throws Exception {
    return outcome.toCompletableFuture().get(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Test
  void upgradeIsFinalizedOnlyIfNoNodeIsBehindAndTheLevelIsStored() {
    int newest = FeatureLevel.NEWEST.number();
    ClusterReport.Upgrade blocked = new ClusterReport.Upgrade(2, newest, List.of("n4"));
    assertThat(admin.finalizeUpgrade(blocked)).isCompletedWithValue(blocked);

    ClusterReport.Upgrade possible = new ClusterReport.Upgrade(2, newest, List.of());
    CompletionStage<ClusterReport.Upgrade> result = admin.finalizeUpgrade(possible);
    keeper
        .expectMessageClass(RingKeeper.RaiseFeatureLevel.class)
        .replyTo()
        .tell(FeatureLevel.SECOND);
    assertThatThrownBy(result.toCompletableFuture()::join).hasMessageContaining("check the disk");

    result = admin.finalizeUpgrade(possible);
    keeper
        .expectMessageClass(RingKeeper.RaiseFeatureLevel.class)
        .replyTo()
        .tell(FeatureLevel.NEWEST);
    assertThat(result.toCompletableFuture().join().level()).isEqualTo(newest);
  }

  @Test
  void leaveRequestIsPersistedBeforeItIsConfirmed() throws Exception {
    CompletionStage<MemberOutcome> outcome = admin.leave("n2", false, false);
    assertThat(outcome.toCompletableFuture()).isNotDone();
    keep();
    assertThat(of(outcome)).isInstanceOf(MemberOutcome.Started.class);
    assertThat(ring.isLeaving(new NodeId("n2"))).isTrue();
  }

  @Test
  void aDryRunChangesNothing() throws Exception {
    assertThat(of(admin.leave("n2", false, true))).isInstanceOf(MemberOutcome.Planned.class);
    assertThat(of(admin.remove("n4", false, true))).isInstanceOf(MemberOutcome.Planned.class);
    time.settle();
    keeper.expectNoMessage(Duration.ZERO);
  }

  @Test
  void invalidRequestIsRefusedWithoutChangingTheRing() throws Exception {
    assertThat(of(admin.leave("unknown-node", false, false)))
        .isInstanceOf(MemberOutcome.Unknown.class);
    assertThat(of(admin.leave("no/id", false, false))).isInstanceOf(MemberOutcome.Unknown.class);
    assertThat(of(admin.remove("no/id", true, false))).isInstanceOf(MemberOutcome.Unknown.class);
    assertThat(of(admin.remove("n2", false, false)))
        .isInstanceOfSatisfying(
            MemberOutcome.Conflict.class,
            conflict -> assertThat(conflict.detail()).contains("is alive"));
    time.settle();
    keeper.expectNoMessage(Duration.ZERO);
  }

  @Test
  void nodeCannotLeaveIfTooFewNodesWouldRemainAfterAnEarlierDeparture() throws Exception {
    CompletionStage<MemberOutcome> outcome = admin.leave("n2", false, false);
    ring = ring.withLeaving(new NodeId("n3"));
    keep();
    assertThat(of(outcome))
        .isInstanceOfSatisfying(
            MemberOutcome.Conflict.class,
            conflict -> assertThat(conflict.detail()).contains("2 nodes left"));
    assertThat(ring.isLeaving(new NodeId("n2"))).isFalse();
  }

  @Test
  void departureIsRevertedIfAConcurrentDepartureLeavesTooFewNodes() throws Exception {
    NodeId n2 = new NodeId("n2");
    CompletionStage<MemberOutcome> leave = admin.leave("n2", false, false);
    applyWithConcurrentChange(now -> now.withLeaving(new NodeId("n3")));
    assertThat(leave.toCompletableFuture()).isNotDone();
    keep();
    assertReverted(leave);
    assertThat(ring.entryOf(n2).orElseThrow().isPresent()).isTrue();

    ring = ring.withMember(new RingMember(new NodeId("n5"), "z", 1));
    CompletionStage<MemberOutcome> removal = admin.remove("n4", false, false);
    applyWithConcurrentChange(now -> now.withoutMember(new NodeId("n5")));
    keep();
    assertReverted(removal);
    assertThat(ring.isRemoved(new NodeId("n4"))).isFalse();
    assertThat(ring.isRemoved(new NodeId("n5"))).isTrue();

    CompletionStage<MemberOutcome> forced = admin.leave("n2", true, false);
    applyWithConcurrentChange(now -> now.withoutMember(new NodeId("n4")));
    assertThat(of(forced)).isInstanceOf(MemberOutcome.Started.class);
    assertThat(ring.isHeldBack(n2)).isFalse();
  }

  private static void assertReverted(CompletionStage<MemberOutcome> outcome) throws Exception {
    assertThat(of(outcome))
        .isInstanceOfSatisfying(
            MemberOutcome.Conflict.class,
            conflict -> assertThat(conflict.detail()).contains("at the same time"));
  }

  @Test
  void removingANodeRequiresForceIfARangeWouldLoseItsMajority() throws Exception {
    ring = ring.withReplicaSets(new ReplicaSet(5, 2, List.of(new NodeId("n4"))));
    assertThat(of(admin.remove("n4", false, false)))
        .isInstanceOfSatisfying(
            MemberOutcome.Conflict.class,
            conflict -> assertThat(conflict.detail()).contains("1 of 16 ranges"));
    CompletionStage<MemberOutcome> outcome = admin.remove("n4", true, false);
    keep();
    assertThat(of(outcome)).isInstanceOf(MemberOutcome.Started.class);
    assertThat(ring.forced()).containsExactly(5);
    assertThat(ring.replicaSetOf(5).epoch())
        // The lost owners may have agreed on an epoch that no other node has seen, so the new epoch
        // must skip it.
        .isGreaterThan(3);
    assertThat(ring.replicaSetOf(5).owners()).isEqualTo(ring.target().get(5));
  }

  @Test
  void leavingNodeExitsOnceItHasHandedOffAllRangesAndHints() {
    AtomicBoolean emptied = new AtomicBoolean();
    Decommission decommission = new Decommission(context(), kit.system(), emptied::get);
    NodeId self = new NodeId("n1");
    emptied.set(true);
    runChecks(decommission, 10);
    ring = ring.withLeaving(self);
    runChecks(decommission, 10); // the node still owns ranges
    ring =
        ring.withReplicaSets(
            ring.target().stream()
                .map(List::copyOf)
                .map(owners -> new ReplicaSet(0, 2, owners))
                .limit(1)
                .toList());
    runChecks(decommission, 10); // the node still owns some ranges
    List<ReplicaSet> moved = new ArrayList<>();
    for (int range = 0; range < 16; range++) {
      moved.add(new ReplicaSet(range, 3, ring.target().get(range)));
    }
    ring = ring.withReplicaSets(moved);
    emptied.set(false);
    runChecks(decommission, 10); // the node still holds hints
    emptied.set(true);
    alone = true;
    runChecks(decommission, 10); // no other node can be reached
    time.settle();
    keeper.expectNoMessage(Duration.ZERO);
    alone = false;

    runChecks(decommission, 4);
    respondToSpread(decommission, RingKeeper.SpreadResult.NONE, false);
    together = true;
    respondToSpread(
        // the node that did not acknowledge may have just crashed
        decommission, RingKeeper.SpreadResult.SOME, false);
    respondToSpread(
        decommission,
        RingKeeper.SpreadResult.SOME,
        true); // the node that did not acknowledge is known to be unreachable
    keep();
    assertThat(ring.isRemoved(self)).isTrue();
    assertThat(awaitExit()).isEqualTo(ExitReason.left());
  }

  @Test
  void leaveThatDoesNotFitNeedsForceButARemovalDoesNot() throws Exception {
    Ring initial = ring;
    ring.members()
        .keySet()
        .forEach(
            id -> reports.put(id, ForecastTest.report(ring.rangesOwnedBy(id), range -> 36, 1, 30)));
    assertThat(admin.leave("n2", false, false))
        .isCompletedWithValueMatching(MemberOutcome.Conflict.class::isInstance);
    assertThat(((MemberOutcome.Planned) of(admin.leave("n2", false, true))).plan().warnings())
        .hasSize(3);
    CompletionStage<MemberOutcome> forced = admin.leave("n2", true, false);
    keep();
    assertThat(of(forced)).isInstanceOf(MemberOutcome.Started.class);

    ring = initial;
    CompletionStage<MemberOutcome> removal = admin.remove("n4", false, false);
    keep();
    assertThat(((MemberOutcome.Started) of(removal)).plan().warnings()).hasSize(3);
  }

  private MemberOutcome cancel(String id, int changes) throws Exception {
    CompletionStage<MemberOutcome> outcome = admin.cancelLeave(id);
    IntStream.range(0, changes).forEach(change -> keep());
    return of(outcome);
  }

  @Test
  void cancellationNeedsAFinalizedUpgradeAndTheConfirmationOfTheLeavingNode() throws Exception {
    ring = ring.withLeaving(N1).withLeaving(new NodeId("n4"));
    level = FeatureLevel.SECOND;
    assertThat(cancel("n1", 0)).asString().contains("aitta finalize");
    level = FeatureLevel.FOURTH;
    assertThat(cancel("n9", 1)).isInstanceOf(MemberOutcome.Unknown.class);
    assertThat(cancel("n2", 1)).asString().contains("is not leaving");
    assertThat(cancel("n4", 1)).asString().contains("has not confirmed");
    assertThat(cancel("n1", 3)).isInstanceOf(MemberOutcome.Started.class);
    assertThat(ring.members().keySet())
        .filteredOn(ring::isLeaving)
        .containsExactly(new NodeId("n4"));
  }

  @Test
  void cancellationFailsIfTheNodeFinishesFirst() throws Exception {
    ring = ring.withLeaving(N1);
    CompletionStage<MemberOutcome> outcome = admin.cancelLeave("n1");
    keep();
    ring = ring.withoutMember(N1);
    keep();
    assertThat(of(outcome)).isInstanceOf(MemberOutcome.Conflict.class);
    assertThat(cancel("n1", 1)).asString().contains("has already left");
  }

  /** The node may have accepted hints between the two leaves. */
  @Test
  void checksOfACancelledLeaveDoNotFinishTheNextOne() {
    ring = ring.withLeaving(N1);
    ring =
        ring.withReplicaSets(
            IntStream.range(0, 16)
                .mapToObj(range -> new ReplicaSet(range, 2, ring.target().get(range)))
                .toList());
    Decommission decommission = new Decommission(context(), kit.system(), () -> true);
    runChecks(decommission, 3);
    ring = ring.withLeaveCancelled(N1, 2).withLeaving(N1);
    runChecks(decommission, 3);
    time.settle();
    keeper.expectNoMessage(Duration.ZERO);

    respondToSpread(decommission, RingKeeper.SpreadResult.ALL, false);
    ring = ring.withLeaveCancelled(N1, 4).withLeaving(N1);
    keep();
    assertThat(ring.isLeaving(N1)).isTrue();
  }

  /** The node must notice its own removal, because no other node notifies it. */
  @Test
  void nodeThatForcedItsOwnRemovalExits() {
    ring = ring.withoutMember(new NodeId("n1"));
    Decommission decommission = new Decommission(context(), kit.system(), () -> false);
    alone = true;
    runChecks(
        decommission, 3); // the node must stay, or the others would never learn of its removal
    alone = false;
    time.advance(Duration.ofSeconds(2));
    membership.expectNoMessage(Duration.ZERO);
    runChecks(decommission, 3);
    assertThat(awaitExit()).isInstanceOf(ExitReason.Departed.class);
    membership.expectNoMessage(Duration.ZERO);
  }

  /** Responds to the node's request to propagate the ring to the other nodes. */
  private void respondToSpread(
      Decommission decommission, RingKeeper.SpreadResult heard, boolean isOneAway) {
    await()
        .untilAsserted(() -> {
          decommission.check();
          RingKeeper.Command asked = keeper.receiveMessage(Duration.ofMillis(50));
          assertThat(asked).isInstanceOf(RingKeeper.Spread.class);
          // Set this only now, because the node may still be evaluating the previous reply.
          isNonRingMemberUnreachable = isOneAway;
          ((RingKeeper.Spread) asked).replyTo().tell(heard);
        });
  }

  private ExitReason awaitExit() {
    // Another thread may start the exit timer, so one advance of the time might come too early.
    AtomicReference<Membership.Command> received = new AtomicReference<>();
    await()
        .untilAsserted(() -> {
          time.advance(Duration.ofSeconds(1));
          received.set(membership.receiveMessage(Duration.ofMillis(1)));
        });
    return ((Membership.Terminate) received.get()).reason();
  }

  private static void runChecks(Decommission decommission, int times) {
    for (int i = 0; i < times; i++) {
      decommission.check();
    }
  }
}
