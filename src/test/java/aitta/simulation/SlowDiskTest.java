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
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.strong.table.RaftMessages;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.scenario.Layout;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when three owners route around a disk, in simulated time. */
class SlowDiskTest extends SimulationTestBase {
  private static final Key EVENTUAL = Key.of("plain", "key");
  private static final Key STRONG = StrongScenarios.objects(EVENTUAL).get(0);
  private static final int RANGE = EVENTUAL.range(SimulatedCluster.RANGES);
  private static final long FAULT_MILLIS = 12_000;

  private SimulatedCluster cluster;
  private List<SimulatedNode> owners;
  private SimulatedNode first;
  private int voteRequests;

  @BeforeEach
  void electTheFirstOwner() {
    Plan plan =
        new Plan(4, Set.of(Option.DISK_WATCH), 3, 3, Layout.of(3), List.of(EVENTUAL), List.of());
    BugHooks hooks =
        new BugHooks() {
          @Override
          public void sent(SimulatedNode node, NodeId to, PeerMessage message) {
            if (message instanceof StrongMessage.RaftPayload raft
                && RaftMessages.of(raft).body() instanceof Message.RequestVote) {
              voteRequests++;
            }
          }

          @Override
          public RequestExecutor executor(SimulatedNode node, RequestExecutor recording) {
            return (request, objects, n) -> new ObjectRequestExecutor(objects, n).run(request);
          }
        };
    cluster = start(plan, hooks);
    run(3_000);
    owners = cluster.ownersOf(EVENTUAL);
    first = owners.get(0);
    write(first, STRONG);
    run(2_000);
    assertThat(write(first, STRONG)).isTrue();
  }

  @AfterEach
  void stopCluster() {
    stop(cluster);
  }

  @ParameterizedTest
  @ValueSource(longs = {550, 800, FAULT_MILLIS})
  void ownerWithASlowDiskDelaysNoWriteAndLeadsAgainOnceItRecovers(long fsyncMillis) {
    first.process().slowDownDisk(fsyncMillis, FAULT_MILLIS);
    assertThat(write(first, STRONG)).as("committed by the followers").isTrue();
    run(4_000);
    for (int i = 0; i < 60; i++) {
      assertSlowDisks(Set.of(first.id));
      assertThat(first.process().leads(RANGE)).isFalse();
      assertThat(write(owners.get(i % 3), i % 2 == 0 ? STRONG : EVENTUAL)).isTrue();
    }
    run(FAULT_MILLIS);
    assertSlowDisks(Set.of());
    assertThat(first.process().leads(RANGE)).isTrue();
  }

  @Test
  void oneFollowerCannotCommitWithoutTheLeadersDisk() {
    owners.subList(0, 2).forEach(node -> node.process().slowDownDisk(800, FAULT_MILLIS));
    assertThat(write(first, STRONG)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {150, 400, 800, FAULT_MILLIS})
  void nothingMovesIfAllDisksAreEquallySlow(long fsyncMillis) {
    voteRequests = 0;
    owners.forEach(node -> node.process().slowDownDisk(fsyncMillis, FAULT_MILLIS));
    for (int i = 0; i < 40; i++) {
      write(first, i % 2 == 0 ? STRONG : EVENTUAL);
      run(300);
      assertSlowDisks(Set.of());
      assertThat(first.process().leads(RANGE)).isTrue();
    }
    assertThat(voteRequests).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void pauseDuringAnFsyncIsNotTakenForASlowDisk(int pausedNodes) {
    first.process().slowDownDisk(3_600, 3_600);
    write(first, STRONG);
    run(500);
    owners.subList(0, pausedNodes).forEach(SimulatedNode::freeze);
    run(3_000);
    owners.subList(0, pausedNodes).forEach(SimulatedNode::thaw);
    run(1_000);
    assertSlowDisks(Set.of());
  }

  private void assertSlowDisks(Set<NodeId> expected) {
    owners.forEach(node ->
        assertThat(node.process().peers().phases().notServing().keySet()).isEqualTo(expected));
  }

  /** Returns whether a write has succeeded within 50 ms. */
  private static boolean write(SimulatedNode node, Key key) {
    List<Outcome> outcomes = new ArrayList<>();
    Request.Content content = new Request.Content(new byte[1], "text/plain", "", 0);
    node.process()
        .submit(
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
    run(50);
    return outcomes.stream().anyMatch(Outcome.WriteDone.class::isInstance);
  }
}
