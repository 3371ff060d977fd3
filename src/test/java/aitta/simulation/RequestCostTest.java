package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.runtime.Timeline;
import aitta.simulation.scenario.Layout;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Limits the overhead of a request: the messages between nodes, and the actor wake-ups on all
 * nodes. A change that raises these limits needs a good reason.
 */
class RequestCostTest extends SimulationTestBase {
  private static final Key KEY = Key.of("plain", "key");

  private static final Key STRONG_KEY = StrongScenarios.objects(KEY).get(0);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long MILLI = 1_000_000;

  /** The time over which costs are counted. It is longer than a request takes. */
  private static final long WINDOW = 30 * MILLI;

  private static final int ATTEMPTS = 20;

  /**
   * The overhead of one request.
   *
   * @param wakeUps the number of mailbox runs and timer events
   */
  private record Cost(long messages, long wakeUps) {
    void isAtMost(long mostMessages, long mostWakeUps) {
      assertThat(messages).as("messages").isLessThanOrEqualTo(mostMessages);
      assertThat(wakeUps).as("wake-ups").isLessThanOrEqualTo(mostWakeUps);
    }
  }

  @Test
  void overwriteNeedsAtMostFourMessagesIfTheCoordinatorIsAReplica() {
    // Each of the three owners needs three of these wake-ups for messages between its
    // ReplicaGuardian and its persistent actor.
    costOf(write(), 0).isAtMost(4, 39);
  }

  @Test
  void quorumReadNeedsAtMostTwoMessages() {
    costOf(read(ConsistencyLevel.QUORUM), 0).isAtMost(2, 8);
  }

  @Test
  void readFromOneReplicaNeedsNoMessagesIfTheCoordinatorIsAReplica() {
    costOf(read(ConsistencyLevel.ONE), 0).isAtMost(0, 3);
  }

  @Test
  void strongReadAtTheLeaderNeedsOneRoundTripThatDoesNotWakeTheFollowersReplica() {
    costOf(strongRead(), 0).isAtMost(2, 10);
  }

  @Test
  void strongReadAtAFollowerNeedsOnlyTheRoundTripToTheLeader() {
    costOf(strongRead(), 1).isAtMost(2, 9);
  }

  private static Request strongRead() {
    return new Request.Read(STRONG_KEY, ConsistencyLevel.QUORUM, false, TIMEOUT);
  }

  private static Request write() {
    return new Request.Write(
        KEY,
        new Request.Content(new byte[1024], "text/plain", "", 0),
        Request.Supersedes.AllKnown.INSTANCE,
        null,
        ConsistencyLevel.QUORUM,
        false,
        false,
        TIMEOUT);
  }

  private static Request read(ConsistencyLevel r) {
    return new Request.Read(KEY, r, false, TIMEOUT);
  }

  /**
   * Returns the lowest cost of several attempts, since some attempts coincide with the nodes'
   * background work.
   *
   * @param owner the index of the owner that receives the request; owner 0 is the Raft leader
   */
  private static Cost costOf(Request request, int owner) {
    Plan plan = new Plan(4, Set.of(), 3, 3, Layout.of(3), List.of(KEY), List.of());
    SimulatedCluster cluster = start(plan, new BugHooks());
    Timeline timeline = world.timeline();
    try {
      timeline.runUntil(10_000 * MILLI);
      // The first request stores the key, or makes the range elect its Raft leader.
      Request first = request.key().equals(STRONG_KEY) ? request : write();
      cluster.ownersOf(KEY).get(owner).process().submit(first, outcome -> {});
      timeline.runUntil(timeline.now() + TIMEOUT.toNanos());
      List<Cost> costs = new ArrayList<>();
      for (int i = 0; i < ATTEMPTS; i++) {
        costs.add(run(cluster, request, owner));
      }
      return new Cost(
          costs.stream().mapToLong(Cost::messages).min().getAsLong(),
          costs.stream().mapToLong(Cost::wakeUps).min().getAsLong());
    } finally {
      stop(cluster);
    }
  }

  private static Cost run(SimulatedCluster cluster, Request request, int owner) {
    Timeline timeline = world.timeline();
    long sent = cluster.network().sent;
    long steps = timeline.steps();
    List<Outcome> outcomes = new ArrayList<>();
    cluster.ownersOf(KEY).get(owner).process().submit(request, outcomes::add);
    timeline.runUntil(timeline.now() + WINDOW);
    assertThat(outcomes).hasSize(1).noneMatch(Outcome.QuorumNotMet.class::isInstance);
    return new Cost(cluster.network().sent - sent, timeline.steps() - steps);
  }
}
