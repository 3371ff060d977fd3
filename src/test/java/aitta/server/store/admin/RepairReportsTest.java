package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.HeldUpBy;
import aitta.api.LossReport;
import aitta.api.RepairReport;
import aitta.core.model.NodeId;
import aitta.core.ring.NeededNodes;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TimeFactor;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RepairReportsTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private static Ring ring(int replicas) {
    return Ring.create(
        "r", Stream.of(N1, N2, N3).map(id -> new RingMember(id, "z", 1)).toList(), 16, replicas);
  }

  private static RepairReport.Range merged(Set<NodeId> away, Set<NodeId> lacking) {
    Ring ring = ring(3);
    Owners owners = new Owners(N1, () -> ring, node -> !away.contains(node));
    return new RepairReports(null, owners, () -> lacking, TimeFactor.ONE)
        .merge(
            List.of(
                new RangeRepair(1, 1_000, 5, 2, false),
                new RangeRepair(1, 2_000, 7, 3, true),
                new RangeRepair(1, 0, 0, 0, false)))
        .get(1);
  }

  @Test
  void repairResultsOfSeveralNodesAreMergedPerRange() {
    assertThat(merged(Set.of(), Set.of()))
        .isEqualTo(new RepairReport.Range(1, "1970-01-01T00:00:02Z", 12, 5, true, List.of()));
  }

  @Test
  void rangeIsNotInSyncWhileAnOwnerIsUnreachableOrStale() {
    assertThat(merged(Set.of(N3), Set.of()))
        .extracting(RepairReport.Range::inSync, RepairReport.Range::waitingFor)
        .containsExactly(false, List.of("n3"));
    assertThat(merged(Set.of(), Set.of(N2)))
        .extracting(RepairReport.Range::inSync, RepairReport.Range::waitingFor)
        .containsExactly(false, List.of("n2"));
  }

  @Test
  void rangeWithOneReplicaIsReportedAsInSyncWithoutRunningAntiEntropy() {
    Ring ring = ring(1);
    Owners owners = new Owners(N1, () -> ring, node -> true);
    assertThat(new RepairReports(null, owners, Set::of, TimeFactor.ONE).merge(List.of()))
        .hasSize(16)
        .allSatisfy(range -> assertThat(range.inSync() && range.lastRun() == null).isTrue());
  }

  /**
   * Node n1 has caught up in no range, n2 has caught up in only one range, and n3 does not respond.
   */
  @Tag("extended")
  @Test
  void acceptLossCommandAffectsOnlyRangesWhoseReplicasAllReportMissingData() {
    Ring ring = ring(2);
    List<Integer> shared =
        ring.rangesOwnedBy(N1).stream().filter(ring.rangesOwnedBy(N2)::contains).toList();
    int whole = shared.get(shared.size() - 1);
    Set<Integer> accepted = new ConcurrentSkipListSet<>();
    Peers[] peers = new Peers[1];
    peers[0] =
        new Peers(
            N1,
            new NodeClock(() -> 0, () -> 0, Duration.ofSeconds(1)),
            (from, request, deadline, reply) -> {
              if (request instanceof RangeMessage.FetchCaughtUp) {
                reply.tell(new RangeMessage.CaughtUp(request.id(), new int[0], new int[0]));
              } else if (request instanceof RangeMessage.AcceptLoss accept) {
                accepted.add(accept.range());
              }
            },
            (to, envelope) -> {
              if (to.equals(N2) && envelope.message() instanceof RangeMessage.FetchCaughtUp fetch) {
                RangeMessage.CaughtUp reply =
                    new RangeMessage.CaughtUp(fetch.id(), new int[] {whole}, new int[0]);
                peers[0].received(new Envelope(N2, 0, 0, 0, reply));
              }
              return true;
            },
            DirectRef::of);
    RepairReports reports =
        new RepairReports(
            peers[0], new Owners(N1, () -> ring, node -> true), Set::of, TimeFactor.ONE);

    LossReport report = reports.acceptLoss(RepairRequestHandler.ALL).toCompletableFuture().join();
    assertThat(report).isEqualTo(new LossReport(shared.size() - 1, List.of("n3")));
    assertThat(accepted).containsExactlyElementsOf(shared.subList(0, shared.size() - 1));
    assertThat(reports.acceptLoss(whole).toCompletableFuture().join())
        .isEqualTo(new LossReport(1, List.of()));
    assertThat(accepted).contains(whole);
  }

  /**
   * The Raft logs of n1 and n2 have lost entries of range 5. Only the log of n3 has lost entries of
   * range 6.
   */
  @Test
  void acceptLossCommandAffectsARangeIfMostOfItsRaftLogsHaveLostEntries() {
    Ring ring = ring(3);
    int[] all = IntStream.range(0, 16).toArray();
    Set<Integer> accepted = new ConcurrentSkipListSet<>();
    Peers[] peers = new Peers[1];
    peers[0] =
        new Peers(
            N1,
            new NodeClock(() -> 0, () -> 0, Duration.ofSeconds(1)),
            (from, request, deadline, reply) -> {
              if (request instanceof RangeMessage.FetchCaughtUp) {
                reply.tell(new RangeMessage.CaughtUp(request.id(), all, new int[] {5}));
              } else if (request instanceof RangeMessage.AcceptLoss accept) {
                accepted.add(accept.range());
              }
            },
            (to, envelope) -> {
              if (envelope.message() instanceof RangeMessage.FetchCaughtUp fetch) {
                int[] recoveringLogs = {to.equals(N2) ? 5 : 6};
                peers[0].received(
                    new Envelope(
                        to, 0, 0, 0, new RangeMessage.CaughtUp(fetch.id(), all, recoveringLogs)));
              }
              return true;
            },
            DirectRef::of);
    RepairReports reports =
        new RepairReports(
            peers[0], new Owners(N1, () -> ring, node -> true), Set::of, TimeFactor.ONE);
    assertThat(reports.acceptLoss(RepairRequestHandler.ALL).toCompletableFuture().join().accepted())
        .isEqualTo(1);
    assertThat(accepted).containsExactly(5);
  }

  @Test
  void reportListsUnreachableOwnersThatBlockAntiEntropy() {
    Ring ring = ring(3);
    Peers peers =
        new Peers(
            N1,
            new NodeClock(() -> 0, () -> 0, Duration.ofSeconds(1)),
            (from, request, deadline, reply) ->
                reply.tell(new RangeMessage.Progress(request.id(), List.of())),
            (to, envelope) -> true,
            DirectRef::of);
    RepairReports alone =
        new RepairReports(peers, new Owners(N1, () -> ring, N1::equals), Set::of, TimeFactor.ONE);
    assertThat(alone.report().toCompletableFuture().join().heldUpBy())
        .containsExactly(
            new HeldUpBy("n2", HeldUpBy.Reason.UNREACHABLE, 16),
            new HeldUpBy("n3", HeldUpBy.Reason.UNREACHABLE, 16));
    assertThat(NeededNodes.ofComparisons(ring.replicaSets(), node -> !node.equals(N3))).isEmpty();
  }
}
