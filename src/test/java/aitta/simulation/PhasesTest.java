package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Message;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.server.cluster.peer.message.ControlMessage.ControlRequest;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.strong.table.RaftMessages;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.fault.Availability;
import aitta.simulation.fault.DecisionTrigger;
import aitta.simulation.fault.SimulatedFaults;
import aitta.simulation.scenario.Layout;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests how phases spread among three owners and where they put the leaders, in simulated time. The
 * failure detectors notice nothing unless a test says so.
 */
class PhasesTest extends SimulationTestBase {
  private static final List<Key> KEYS =
      IntStream.range(0, 8).mapToObj(i -> Key.of("plain", "k" + i)).toList();

  private final Set<Integer> elections = new HashSet<>();
  private BugHooks.RequestRewriter delivery = (node, request, reply) -> request;
  private SimulatedCluster cluster;
  private SimulatedNode a;
  private SimulatedNode b;
  private SimulatedNode c;
  private List<Key> keysOfA; // one strong key in each range that prefers A as its leader
  private int phaseRequests;

  private final class Hooks extends BugHooks {
    @Override
    public void sent(SimulatedNode node, NodeId to, PeerMessage message) {
      if (message instanceof ControlRequest) {
        phaseRequests++;
      } else if (message instanceof StrongMessage.RaftPayload raft
          && RaftMessages.of(raft).body() instanceof Message.RequestVote vote
          && !vote.isPreVote()) {
        elections.add(raft.range());
      }
    }

    @Override
    public PeerMessage.PeerRequest rewriteRequest(
        SimulatedNode node,
        NodeId from,
        PeerMessage.PeerRequest request,
        ActorRef<PeerMessage.PeerResponse> reply) {
      return delivery.instead(node, request, reply);
    }

    @Override
    public RequestExecutor executor(SimulatedNode node, RequestExecutor recording) {
      return (request, objects, n) -> new ObjectRequestExecutor(objects, n).run(request);
    }
  }

  @BeforeEach
  void electA() {
    Plan plan = new Plan(4, Set.of(Option.PHASES), 3, 3, Layout.of(3), KEYS, List.of());
    cluster = new SimulatedCluster(world, plan, new Hooks());
    cluster.setTrigger(new DecisionTrigger(cluster, new SimulatedFaults(cluster), action -> {}));
    cluster.nodes().forEach(SimulatedNode::start);
    run(1_000);
    List<SimulatedNode> nodes =
        cluster.nodes().stream()
            .sorted(Comparator.comparing(node -> -keysOf(node).size()))
            .toList();
    a = nodes.get(0);
    b = nodes.get(1);
    c = nodes.get(2);
    keysOfA = keysOf(a);
    assertThat(keysOfA).hasSizeGreaterThan(2);
    assertWritable(2_000, a, b, c);
    assertThat(ledBy(a)).isEqualTo(keysOfA);
    elections.clear();
  }

  @AfterEach
  void stopCluster() {
    stop(cluster);
    assertThat(cluster.audit().findings()).isEmpty();
  }

  @Test
  void oneUnansweredRequestMovesAllRangesOfAFrozenLeader() {
    a.freeze();
    write(b, keysOfA.get(0), 0);
    run(1_500);
    assertThat(keysOfA).allMatch(key -> ledBy(b).contains(key) || ledBy(c).contains(key));
  }

  @Test
  void writesThatBeginAfterTheFirstSuspicionOfAFrozenLeaderSucceed() {
    a.freeze();
    write(b, keysOfA.get(0), 0);
    run(600);
    assertWritable(1_000, b, c);
  }

  @Test
  void leaderThatStillSendsMessagesKeepsItsOtherRanges() {
    int busy = rangeOf(keysOfA.get(1));
    delivery =
        (node, request, reply) ->
            node == a
                    && (request instanceof StrongMessage.ForwardToLeader forward
                            && forward.range() != busy
                        || request instanceof StrongMessage.RaftPayload raft
                            && raft.range() != busy)
                ? null
                : request;
    write(b, keysOfA.get(0), 0);
    for (int i = 0; i < 10; i++) {
      write(a, keysOfA.get(1), 0);
      run(300);
    }
    assertThat(elections).containsExactly(rangeOf(keysOfA.get(0)));
  }

  @Test
  void restartedLeaderLeadsAgainOnlyAfterItsWarmUp() {
    restart(a);
    assertWritable(3_000, a, b, c);
    assertThat(ledBy(a)).isEmpty();
    phasesOf(a).setOwn(Phase.WARMING_UP, false);
    run(100);
    assertThat(ledBy(a)).isEqualTo(keysOfA);
  }

  @Test
  void restartedFollowerCausesNoElection() {
    restart(b);
    assertWritable(2_000, a, b, c);
    phasesOf(b).setOwn(Phase.WARMING_UP, false);
    run(2_000);
    assertThat(keysOfA).noneMatch(key -> elections.contains(rangeOf(key)));
  }

  @Test
  void drainingLeaderHandsOverToTheServingOwner() {
    phasesOf(b).setOwn(Phase.WARMING_UP, true);
    run(50);
    a.process().drain().begin();
    run(100);
    assertThat(ledBy(c)).isEqualTo(keysOfA);
    assertThat(a.process().drain().isOver()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"WARMING_UP", "DRAINING"})
  void leadersAreElectedAlthoughNoNodeServes(Phase phase) {
    cluster.nodes().forEach(this::restart);
    cluster.nodes().forEach(node -> phasesOf(node).setOwn(phase, true));
    assertWritable(2_000, a, b, c);
  }

  @Test
  void drainingNodeIsElectedIfOnlyItHasAllEntriesAndThenHandsOver() {
    b.process().drain().begin();
    c.losesEntriesUntil = Long.MAX_VALUE;
    assertWritable(100, a);
    a.crash();
    c.losesEntriesUntil = 0;
    List.of(b, c).forEach(node -> node.setReachable(a.id, false));
    assertWritable(2_000, c);
    assertThat(ledBy(c)).isEqualTo(keysOfA);
  }

  @Test
  void drainingOwnerWithASlowDiskStillForwardsEventualWrites() {
    List<PeerMessage> received = new ArrayList<>();
    delivery =
        (node, request, reply) -> {
          received.add(request);
          return request;
        };
    phasesOf(a).setOwn(Phase.SLOW_DISK, true);
    a.process().drain().begin();
    List<Outcome> outcomes = write(a, KEYS.get(0), 0);
    run(100);
    assertThat(outcomes).anyMatch(Availability::isServed);
    assertThat(received).hasAtLeastOneElementOfType(EventualMessage.Forward.class);
  }

  @Test
  void idleRangesLeaveTheirDrainingPreferredLeaderAndDoNotReturn() {
    run(60_000);
    a.process().drain().begin();
    run(100);
    assertThat(ledBy(a)).isEmpty();
    elections.clear();
    assertWritable(20_000, a, b, c);
    assertThat(elections).isEmpty();
  }

  @Test
  void twoDrainingOwnersHandOverToTheThird() {
    List.of(a, b).forEach(node -> node.process().drain().begin());
    assertWritable(2_500, a, b, c);
    assertThat(ledBy(c)).isEqualTo(keysOfA);
  }

  @Test
  void drainingLeaderHandsOverAlthoughItsFollowersAreBehind() {
    keysOfA.forEach(key -> write(a, key, 0));
    List.of(b, c).forEach(node -> node.losesEntriesUntil = Long.MAX_VALUE);
    run(50);
    a.process().drain().begin();
    run(50);
    List.of(b, c).forEach(node -> node.losesEntriesUntil = 0);
    assertWritable(2_500, a, b, c);
    assertThat(ledBy(a)).isEmpty();
  }

  @Test
  void nodeDrainsRangesThatWereNotUsedSinceAllNodesRestarted() {
    cluster.nodes().forEach(this::restart);
    cluster.nodes().forEach(node -> phasesOf(node).setOwn(Phase.WARMING_UP, false));
    run(5_000);
    a.process().drain().begin();
    run(100);
    assertThat(ledBy(a)).isEmpty();
    assertWritable(1_000, a, b, c);
    assertThat(ledBy(a)).isEmpty();
  }

  @Test
  void lateNewsOfADrainDoesNotStickToTheRestartedNode() {
    a.process().drain().begin();
    run(100);
    restart(a);
    phasesOf(a).setOwn(Phase.WARMING_UP, false);
    run(2_000);
    phasesOf(b).set(a.id, Phase.DRAINING);
    run(600);
    assertThat(phasesOf(b).notServing()).isEmpty();
    assertThat(ledBy(a)).isEqualTo(keysOfA);
  }

  @Test
  void nodeThatAwaitsSnapshotsServesThroughTheOtherOwners() {
    List<PeerMessage> fetches = new ArrayList<>();
    delivery =
        (node, request, reply) ->
            request instanceof StrongMessage.FetchObjects && fetches.add(request) ? null : request;
    a.loseDisk();
    a.start();
    run(100);
    assertWritable(2_000, a);
    assertThat(fetches).isNotEmpty();
    assertWritable(100, a, b, c);
  }

  @Test
  void thawedLeaderDoesNotExpireAKeyThatWasRenewedMeanwhile() {
    Key key = keysOfA.get(0);
    write(a, key, a.clock.millis() + 3_000);
    run(100);
    a.freeze();
    List.of(b, c).forEach(node -> node.setReachable(a.id, false));
    write(b, key, b.clock.millis() + 60_000);
    run(6_000);
    a.thaw();
    List.of(b, c).forEach(node -> node.setReachable(a.id, true));
    List<Outcome> reads = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      a.submit(
          new Request.Read(key, ConsistencyLevel.QUORUM, true, Duration.ofSeconds(2)), reads::add);
      run(2_000);
    }
    assertThat(reads)
        .hasSize(3)
        .allMatch(
            read -> read instanceof Outcome.ReadDone done && !done.siblings().versions().isEmpty());
  }

  @Test
  void restartedNodeKnowsThatAPeerStillTakesItForDown() {
    c.setReachable(a.id, false);
    restart(a);
    run(2_000);
    assertThat(a.process().isNoticedByAll()).isFalse();
    c.setReachable(a.id, true);
    run(50);
    assertThat(a.process().isNoticedByAll()).isTrue();
  }

  @Test
  void lostAnnouncementsAreRepeated() {
    for (boolean isDraining : List.of(true, false)) {
      cluster.network().disturb(1, 0, 0, 1);
      phasesOf(b).setOwn(Phase.DRAINING, isDraining);
      run(1_000);
      assertThat(phasesOf(a).isServing(b.id)).isEqualTo(isDraining);
      cluster.network().disturb(0, 0, 0, 1);
      run(600);
      assertThat(phasesOf(a).isServing(b.id)).isEqualTo(!isDraining);
    }
  }

  @Test
  void healthyClusterExchangesNoPhases() {
    phaseRequests = 0;
    assertWritable(5_000, a, b, c);
    assertThat(phaseRequests).isZero();
  }

  @Test
  void peerOfAReleaseWithoutPhasesCountsAsServing() {
    delivery =
        (node, request, reply) ->
            node != a && request instanceof ControlRequest ask
                ? new ControlRequest(ask.id(), "unknown", ask.document())
                : request;
    restart(a);
    assertThat(phasesOf(a).notServing()).containsOnlyKeys(a.id);
    assertThat(a.process().isNoticedByAll()).isTrue();
  }

  private List<Key> keysOf(SimulatedNode node) {
    Set<Integer> ranges = new HashSet<>();
    return KEYS.stream()
        .filter(key ->
            cluster.ownersOf(key).get(0) == node && ranges.add(key.range(SimulatedCluster.RANGES)))
        .map(key -> StrongScenarios.objects(key).get(0))
        .toList();
  }

  private List<Key> ledBy(SimulatedNode node) {
    return keysOfA.stream().filter(key -> node.process().leads(rangeOf(key))).toList();
  }

  private static int rangeOf(Key strong) {
    return KEYS.stream()
        .filter(key -> StrongScenarios.objects(key).contains(strong))
        .findFirst()
        .orElseThrow()
        .range(SimulatedCluster.RANGES);
  }

  private static Phases phasesOf(SimulatedNode node) {
    return node.process().peers().phases();
  }

  private void restart(SimulatedNode node) {
    node.crash();
    node.startsWithWarmUp = true;
    node.start();
    run(50);
  }

  /** Writes all keys through each of the nodes, and lets the given time pass. */
  private void assertWritable(long millis, SimulatedNode... nodes) {
    List<List<Outcome>> writes = new ArrayList<>();
    for (SimulatedNode node : nodes) {
      keysOfA.forEach(key -> writes.add(write(node, key, 0)));
    }
    run(millis);
    assertThat(writes).allMatch(outcomes -> outcomes.stream().anyMatch(Availability::isServed));
  }

  /** Begins a write that cannot be resent, and returns the list that will get its outcome. */
  private static List<Outcome> write(SimulatedNode node, Key key, long expiresAtMillis) {
    List<Outcome> outcomes = new ArrayList<>();
    Request.Content content = new Request.Content(new byte[1], "text/plain", "", expiresAtMillis);
    node.submit(
        new Request.Write(
            key,
            content,
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            false,
            false,
            Duration.ofSeconds(2)),
        outcomes::add);
    return outcomes;
  }
}
