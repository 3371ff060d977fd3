package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.ReplicationReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.message.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ForecastTest {
  private static final long MIB = 1 << 20;
  private static final long RESERVE = 512 * MIB;
  private static final long JOURNAL = 100 * MIB;

  private final NodeReports reports = new NodeReports(() -> 0);
  private Ring ring =
      Ring.create(
          "r",
          IntStream.rangeClosed(1, 4).mapToObj(i -> new RingMember(id(i), "z", 1)).toList(),
          16,
          3);
  private IntToLongFunction rangeMib = range -> 10;
  private double diskPerByte = 1;

  private static NodeId id(int number) {
    return new NodeId("n" + number);
  }

  /**
   * Returns the report of a node that holds these ranges and has this much space for further
   * ranges.
   */
  static NodeReport report(
      List<Integer> ranges, IntToLongFunction rangeMib, double diskPerByte, long roomMib) {
    Map<Integer, Long> sizes = new TreeMap<>();
    ranges.forEach(range -> sizes.put(range, rangeMib.applyAsLong(range) * MIB));
    long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
    long state = Math.round(bytes * diskPerByte);
    return new NodeReport(
        0,
        0,
        bytes,
        Map.of(),
        Map.of(),
        0,
        false,
        0,
        List.of(),
        0,
        "",
        "",
        0,
        JOURNAL + state,
        2 * RESERVE + roomMib * MIB,
        List.of(),
        0,
        state,
        RESERVE,
        sizes);
  }

  private void room(long... mib) {
    for (int i = 1; i <= mib.length; i++) {
      reports.put(id(i), report(ring.rangesOwnedBy(id(i)), rangeMib, diskPerByte, mib[i - 1]));
    }
  }

  private ClusterView view() {
    Map<NodeId, Peer> peers = new TreeMap<>();
    ring.members()
        .keySet()
        .forEach(id -> peers.put(id, new Peer(id, null, null, ClusterReport.Status.UP, 1, true)));
    return new ClusterView(
        id(1), 1, Optional.of(ring), List.of(), peers, FeatureLevel.NEWEST, MemberDirectory.EMPTY);
  }

  private Forecast leave() {
    return new Forecast(view(), reports, ring.withLeaving(id(4)));
  }

  private List<String> alerts() {
    return Reports.cluster(view(), reports, Map.of()).alerts().stream()
        .map(one -> one.kind() + " " + one.node())
        .toList();
  }

  @Test
  void oneSmallDiskAmongLargeOnesPreventsALeave() {
    room(50, 9_000, 9_000, 9_000);
    assertThat(leave().refusal()).isEmpty();
    room(49, 9_000, 9_000, 9_000);
    assertThat(leave().refusal().orElseThrow())
        .contains("n1", "50 MiB", "49 MiB")
        .doesNotContain("n2");
    assertThat(leave().nodes().get(0))
        .isEqualTo(
            new ReplicationReport.Node(
                "n1", "z", "*", 12, 4, 0, 16, 120 * MIB, 160 * MIB, 1.0, 220 * MIB, 260 * MIB,
                269 * MIB));
  }

  @Test
  void largeRangeCountsWhereItGoesEvenIfTheReportsCannotListAllRanges() {
    ring = Ring.create("r", ring.members().values(), 256, 3);
    int large =
        IntStream.range(0, 256)
            .filter(range -> !ring.replicaSetOf(range).isOwner(id(2)))
            .max()
            .orElseThrow();
    rangeMib = range -> range == large ? 1_000 : 1;
    room(900, 900, 900, 900);
    assertThat(reports.of(id(1)).rangeBytes()).hasSize(128);
    assertThat(leave().alerts()).extracting(Alert::node).containsExactly("n2");
    assertThat(leave().bytesToCopy()).isEqualTo(reports.of(id(4)).bytes());
  }

  @Test
  void estimateCountsCompressionAndOverheadButNotTheGarbageOfOneOwner() {
    diskPerByte = 2;
    room(79, 80, 80, 80);
    assertThat(leave().alerts()).extracting(Alert::node).containsExactly("n1");
    diskPerByte = 0.5;
    room(35, 35, 35);
    assertThat(leave().refusal()).isEmpty();
  }

  @Test
  void dataThatHasAlreadyArrivedNeedsNoFurtherSpace() {
    room(50, 50, 50, 50);
    reports.put(id(1), report(IntStream.range(0, 16).boxed().toList(), rangeMib, 1, 0));
    assertThat(leave().alerts()).isEmpty();
    assertThat(leave().bytesToCopy()).isEqualTo(80 * MIB);
  }

  @Test
  void fullDisksPreventOnlyChangesThatAddToThem() {
    room(-50, -50, -50, -50);
    assertThat(alerts()).isEmpty();
    assertThat(new Forecast(view(), reports, ring.withPlan(ReplicationPlan.of(2))).refusal())
        .isEmpty();
    ring = ring.withLeaving(id(4));
    assertThat(leave().refusal()).isEmpty();
  }

  @Test
  void planThatDoesNotFitIsRefusedAndItsDryRunWarns() {
    room(49, 50, 50, 50);
    ReplicationAdmin admin = new ReplicationAdmin(view(), reports, null);
    assertThat(admin.set(ReplicationPlan.of(4), false).toCompletableFuture().join())
        .isInstanceOf(PlanOutcome.Refused.class);
    assertThat(admin.set(ReplicationPlan.of(4), true).toCompletableFuture().join())
        .isInstanceOf(PlanOutcome.Accepted.class)
        .asString()
        .contains("do not fit on n1");
  }

  @Test
  void joinThatDoesNotFitRaisesAnAlertOnceTheNodeHasReported() {
    ring = ring.withMember(new RingMember(id(5), "z", 1));
    room(99, 99, 99, 99);
    assertThat(alerts()).isEmpty();
    room(99, 99, 99, 99, 30);
    assertThat(alerts()).containsExactly("does-not-fit n5");
  }

  @Test
  void zoneThatOverridesAWeightRaisesAnAlert() {
    ring = ring.withMember(new RingMember(id(4), "z", 0.1));
    assertThat(alerts()).isEmpty();
    ring = ring.withMember(new RingMember(id(4), "other", 0.1));
    assertThat(alerts()).containsExactly("unbalanced n4");
  }

  @Test
  void refillOfAWipedNodeShowsHowMuchIsLeft() {
    room(99, 99, 99, 99);
    reports.put(
        id(2),
        new NodeReport(
            0, 0, 45 * MIB, Map.of(), Map.of(), 12, false, 0, List.of(), 0, "", "", 0, 0, 0,
            List.of(), 0, 0, 0, Map.of()));
    assertThat(Reports.cluster(view(), reports, Map.of()).alerts())
        .singleElement()
        .asString()
        .contains("12 of its ranges, with about 75 MiB left");
  }
}
