package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.peer.DroppedResponse;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.Scenario;
import aitta.simulation.scenario.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs fixed seeds of every scenario and expects all checks to pass. {@link LongRun} searches new
 * seeds.
 */
class SimulationTest extends SimulationTestBase {
  private static final int FEW_SEEDS = 4;
  private static final int MANY_SEEDS = Integer.getInteger("aitta.simulation.seeds", 200);

  @ParameterizedTest
  @EnumSource
  void scenarioPassesAllChecksWithItsFirstSeed(Scenario scenario) {
    assertSeedsAreClean(scenario, 0, 1);
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void scenarioPassesAllChecksWithAFewMoreSeeds(Scenario scenario) {
    assertSeedsAreClean(scenario, 1, FEW_SEEDS);
  }

  @Tag("endurance")
  @ParameterizedTest
  @EnumSource
  void scenarioPassesAllChecksWithManySeeds(Scenario scenario) {
    assertSeedsAreClean(scenario, 0, MANY_SEEDS);
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "strong:1",
        "strong:795",
        "jobs:1",
        "raft-storage-faults:1",
        "raft-storage-faults:8000000155",
        "strong-lost-disks:795"
      })
  void raftReplicasMakeProgressWhileTheyWaitForMemory(String schedule) {
    assertClean(Schedule.parse(schedule + ",+scarce-memory"));
  }

  private static void assertSeedsAreClean(Scenario scenario, int from, int until) {
    for (int i = from; i < until; i++) {
      assertClean(scenario.inSeries(1, i));
    }
  }

  @Test
  void sameSeedProducesTheSameTraceRegardlessOfEarlierRuns() {
    List<Plan> plans =
        List.of(
            Scenario.RANDOM_FAULTS.plan(1),
            Scenario.MEMBERSHIP.plan(1),
            Scenario.STALE_OWNER.plan(1),
            Scenario.STRONG.plan(1),
            Scenario.FIRST_START.plan(1192),
            Scenario.PIPELINED_JOBS.plan(15_007_546));
    List<Simulation.Result> first =
        plans.stream().map(plan -> Simulation.run(world, plan, BugHooks.NONE)).toList();
    try (World other = new World()) {
      for (int i = plans.size() - 1; i >= 0; i--) {
        Simulation.Result again = Simulation.run(other, plans.get(i), BugHooks.NONE);
        assertThat(again.trace()).isEqualTo(first.get(i).trace());
        assertThat(again.statistics()).isEqualTo(first.get(i).statistics());
      }
    }
  }

  @Test
  void transfersFinishOnTheSlowestLink() {
    assertClean(Schedule.parse("slow-links:795"));
  }

  @Test
  void replicaThatLostItsDiskCopiesItsRangeInSeveralPieces() {
    List<RangeMessage.Piece> followedByMore = new ArrayList<>();
    Supplier<BugHooks> observer =
        () ->
            BugHooks.rewritingResponses((node, request, reply) -> {
              if (reply instanceof RangeMessage.Piece piece
                  && !piece.siblings().isEmpty()
                  && piece.nextBytes() > 0) {
                followedByMore.add(piece);
              }
              return reply;
            });
    assertThat(Simulation.run(world, Scenario.REFILL.plan(1), observer).findings()).isEmpty();
    assertThat(followedByMore).hasSizeGreaterThan(1);
  }

  @Test
  void repeatableRequestsSucceedAlthoughMostLargeResponsesFindNoRoom() {
    AtomicInteger responses = new AtomicInteger();
    Supplier<BugHooks> congestion =
        () ->
            BugHooks.rewritingResponses((node, request, reply) -> {
              boolean isRepeatable =
                  !(request instanceof StrongMessage.ForwardToLeader forward)
                      || forward.request().mayRepeat();
              boolean mayBeLarge =
                  reply instanceof EventualMessage.DataReply
                      || reply instanceof PeerMessage.Forwarded;
              return isRepeatable && mayBeLarge && responses.getAndIncrement() % 10 < 6
                  ? DroppedResponse.noticeFor(reply)
                  : reply;
            });
    assertThat(Simulation.run(world, Scenario.FAILED_LINKS.plan(1), congestion).findings())
        .isEmpty();
    assertThat(responses).hasValueGreaterThan(10);
  }

  @Test
  void scheduleNameRoundTripsThroughParseAndToString() {
    String name = "stale-replica:4711/23/5,+backup,-clock-jumps";
    assertThat(Schedule.parse(name)).hasToString(name);
    assertThat(Schedule.parse(name).plan().options())
        .contains(Option.BACKUP)
        .doesNotContain(Option.CLOCK_JUMPS);
  }
}
