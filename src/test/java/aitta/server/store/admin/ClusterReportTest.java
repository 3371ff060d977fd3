package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.ClusterReport.Status;
import aitta.api.HeldUpBy;
import aitta.api.RingReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.MembershipSamples;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.support.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Address;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reports about nodes that join and leave. */
class ClusterReportTest {
  private static final Ring FOUR =
      Ring.create("r", IntStream.rangeClosed(1, 4).mapToObj(i -> member(i)).toList(), 16, 3);

  private static RingMember member(int number) {
    return new RingMember(id(number), "z" + number, number);
  }

  private static NodeId id(int number) {
    return new NodeId("n" + number);
  }

  private static ClusterView view(Ring ring, int... up) {
    Map<NodeId, Peer> peers = new TreeMap<>();
    for (int number : up) {
      Address address = new Address("pekko", "aitta", "127.0.0.1", 7600 + number);
      HostPort http = new HostPort("127.0.0.1", 8080 + number);
      peers.put(id(number), new Peer(id(number), address, http, ClusterReport.Status.UP, 1, true));
    }
    return new ClusterView(
        id(1), 1, Optional.of(ring), List.of(), peers, FeatureLevel.SECOND, MemberDirectory.EMPTY);
  }

  private static Map<String, Status> statuses(Ring ring, int... up) {
    Map<String, Status> statuses = new TreeMap<>();
    for (ClusterReport.Node node :
        Reports.cluster(view(ring, up), new NodeReports(() -> 0), Map.of()).nodes()) {
      statuses.put(node.id(), node.status());
    }
    assertThat(Reports.statuses(view(ring, up)))
        .containsExactlyInAnyOrderElementsOf(statuses.values());
    return statuses;
  }

  private static Ring without(Ring ring, NodeId node) {
    return ring.withReplicaSets(
        ring.replicaSets().stream()
            .filter(list -> list.isOwner(node))
            .map(list ->
                new ReplicaSet(
                    list.range(),
                    list.epoch() + 1,
                    list.owners().stream().filter(owner -> !owner.equals(node)).toList()))
            .toList());
  }

  @Test
  void upgradeWaitsForMembersThatAreOldOrUnreachable() {
    int newest = FeatureLevel.NEWEST.number();
    assertThat(upgrade(FeatureLevel.SECOND, newest, 2, newest, newest))
        .isEqualTo(new ClusterReport.Upgrade(2, newest, List.of("n2", "n4")));
    assertThat(upgrade(FeatureLevel.SECOND, newest, newest).waitingFor())
        .containsExactly("n3", "n4");
    assertThat(upgrade(FeatureLevel.NEWEST, newest).waitingFor()).isEmpty();
  }

  /** Reports on a cluster in which n4 is unreachable, given the levels that its nodes announced. */
  private static ClusterReport.Upgrade upgrade(FeatureLevel level, int... announced) {
    List<ObservedMember> members = new ArrayList<>();
    for (int i = 1; i <= announced.length; i++) {
      HostPort at = new HostPort("host" + i, 1);
      MemberRoles roles =
          new MemberRoles(id(i), "z", 1, at, 1, "r", "d", announced[i - 1], 1, false, 1, "", "");
      members.add(ObservedMember.outsider(roles, at, i));
    }
    Map<NodeId, Peer> peers = view(FOUR, 1, 2, 3).peers();
    return Reports.upgrade(
        new ClusterView(
            id(1), 1, Optional.of(FOUR), List.of(), peers, level, MemberDirectory.of(members)));
  }

  @Test
  void newMemberIsReportedAsJoiningUntilItOwnsARange() {
    Ring ring = FOUR.withMember(member(5));
    assertThat(statuses(ring, 1, 2, 3, 4, 5))
        .containsEntry("n4", Status.UP)
        .containsEntry("n5", Status.JOINING);
    Ring owning = ring.withReplicaSets(new ReplicaSet(3, 2, List.of(id(1), id(2), id(5))));
    assertThat(statuses(owning, 1, 2, 3, 4, 5)).containsEntry("n5", Status.UP);
    assertThat(statuses(ring, 1, 2, 3, 4)).containsEntry("n5", Status.UNREACHABLE);
  }

  @Test
  void aLeavingNodeIsReportedAsLeavingUntilItIsGone() {
    Ring leaving = FOUR.withLeaving(id(4));
    assertThat(statuses(leaving, 1, 2, 3, 4)).containsEntry("n4", Status.LEAVING);
    assertThat(statuses(leaving, 1, 2, 3)).containsEntry("n4", Status.UNREACHABLE);
    Ring handedOver = without(leaving, id(4));
    assertThat(statuses(handedOver, 1, 2, 3, 4)).containsEntry("n4", Status.LEAVING);
    assertThat(statuses(handedOver.withoutMember(id(4)), 1, 2, 3, 4)).doesNotContainKey("n4");
  }

  @Test
  void aRemovedNodeIsReportedUntilItsRangesHaveNewOwners() {
    Ring removed = FOUR.withoutMember(id(4));
    assertThat(statuses(removed, 1, 2, 3)).containsEntry("n4", Status.REMOVED);
    ClusterReport.Node node =
        Reports.cluster(view(removed, 1), new NodeReports(() -> 0), Map.of()).nodes().get(3);
    assertThat(node.rangesOwned()).isEqualTo(removed.rangesOwnedBy(id(4)).size());
    assertThat(node.zone()).isEqualTo("z4");
    assertThat(node.address()).isNull();
    assertThat(statuses(without(removed, id(4)), 1, 2, 3)).doesNotContainKey("n4");
  }

  @Test
  void eachNodeIsListedWithTheBuildThatItReported() {
    NodeReports reports = new NodeReports(() -> 0);
    reports.put(
        id(1),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 0, false, 0, List.of(), 0, "1.0.0", "a", 0, 0, 0,
            List.of(), 0, 0, 0, Map.of()));
    reports.put(
        id(2),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 0, false, 0, List.of(), 0, "1.1.0", "b", 0, 0, 0,
            List.of(), 0, 0, 0, Map.of()));
    assertThat(Reports.cluster(view(FOUR, 1, 2, 3), reports, Map.of()).nodes())
        .extracting(node -> node.version() + " " + node.commit())
        .containsExactly("1.0.0 a", "1.1.0 b", "null null", "null null");
  }

  @Test
  void nodesThatBlockRangeMovesAreListedWithTheReason() {
    NodeReports reports = new NodeReports(() -> 0);
    reports.put(
        id(2),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 7, false, 0, List.of(), 0, "", "", 0, 0, 0, List.of(), 0,
            0, 0, Map.of()));
    assertThat(Reports.cluster(view(FOUR, 1, 2), reports, Map.of()).heldUpBy()).isEmpty();

    Ring removed = FOUR.withoutMember(id(4));
    assertThat(Reports.cluster(view(removed, 1, 2), reports, Map.of()).heldUpBy())
        .extracting(HeldUpBy::toString)
        .containsExactly("n2 (catching up)", "n3 (unreachable)");

    Ring twoLeave = FOUR.withLeaving(id(4)).withLeaving(id(1));
    assertThat(Reports.cluster(view(twoLeave, 1, 2, 3, 4), new NodeReports(() -> 0), Map.of()))
        .extracting(ClusterReport::heldUpBy)
        .asInstanceOf(InstanceOfAssertFactories.list(HeldUpBy.class))
        .singleElement()
        .extracting(HeldUpBy::reason)
        .isEqualTo(HeldUpBy.Reason.TOO_FEW_OTHERS);
  }

  private static List<String> alerts(ClusterView view, NodeReports reports) {
    return Reports.cluster(view, reports, Map.of()).alerts().stream()
        .map(one -> (one.kind() + " " + one.node()).strip())
        .toList();
  }

  private static void observe(NodeReports reports, ClusterView view, Phase ofSecond) {
    reports.states().observe(view, node -> node.equals(id(2)) ? ofSecond : Phase.SERVING);
  }

  private static ClusterView withSecondUnreachable() {
    Map<NodeId, Peer> peers = new TreeMap<>(view(FOUR, 1, 3, 4).peers());
    peers.put(id(2), new Peer(id(2), null, null, ClusterReport.Status.UNREACHABLE, 1, false));
    return new ClusterView(
        id(1), 1, Optional.of(FOUR), List.of(), peers, FeatureLevel.SECOND, MemberDirectory.EMPTY);
  }

  private static List<String> severities(ClusterView view, NodeReports reports) {
    return Reports.cluster(view, reports, Map.of()).alerts().stream().map(Alert::severity).toList();
  }

  @Test
  void gracefulStopIsCriticalOnlyIfItLastsAndACrashIsCriticalAtOnce() {
    AtomicLong nanos = new AtomicLong();
    NodeReports reports = new NodeReports(nanos::get);
    ClusterView all = view(FOUR, 1, 2, 3, 4);
    ClusterView away = withSecondUnreachable();
    observe(reports, all, Phase.DRAINING);
    observe(reports, away, Phase.UNKNOWN);
    assertThat(severities(away, reports)).containsExactly("warning");
    nanos.addAndGet(StateReports.RESTART_TIME.toNanos());
    assertThat(severities(away, reports)).containsExactly("critical");

    observe(reports, all, Phase.UNKNOWN);
    assertThat(severities(all, reports)).as("while it starts").isEmpty();
    observe(reports, away, Phase.UNKNOWN);
    assertThat(severities(away, reports)).as("after a crash").containsExactly("critical");
  }

  @Test
  void nodeThatAnnouncesNoStatesStillShowsItsPhaseAndRaisesItsAlert() {
    AtomicLong nanos = new AtomicLong();
    NodeReports reports = new NodeReports(nanos::get);
    ClusterView view = view(FOUR, 1, 2, 3, 4);
    observe(reports, view, Phase.WARMING_UP);
    assertThat(Reports.cluster(view, reports, Map.of()).nodes())
        .extracting(ClusterReport.Node::phase)
        .containsExactly("serving", "warming-up", "serving", "serving");
    assertThat(alerts(view, reports)).isEmpty();
    nanos.addAndGet(NodeState.WARMING_UP.limit().toNanos());
    assertThat(alerts(view, reports)).containsExactly("warming-up n2");
  }

  @Test
  void announcedStatesEndWithARestartOrWhenTheyAreNotRepeated() {
    AtomicLong nanos = new AtomicLong();
    NodeReports reports = new NodeReports(nanos::get);
    ClusterView view = view(FOUR, 1, 2, 3, 4);
    List<ClusterReport.State> states =
        List.of(
            new ClusterReport.State("stop-reserved", 3_600, "is reserved"),
            new ClusterReport.State("of-a-later-release", 3_600, "is new"));
    reports.states().put(new StateReports.Announcement("n2", states));
    assertThat(Reports.cluster(view, reports, Map.of()).nodes().get(1).states()).isEqualTo(states);
    assertThat(alerts(view, reports)).containsExactly("stop-reserved n2");
    observe(reports, view, Phase.UNKNOWN);
    assertThat(alerts(view, reports)).isEmpty();
    observe(reports, view, Phase.SERVING);
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(alerts(view, reports)).isEmpty();
  }

  @Test
  void outsiderIsListedAndRaisesAnAlert() {
    MemberDirectory members =
        MemberDirectory.of(List.of(MembershipSamples.up(1), MembershipSamples.outsider(2)));
    ClusterView view =
        new ClusterView(
            id(1),
            1,
            Optional.of(FOUR),
            List.of(),
            view(FOUR, 1, 2, 3, 4).peers(),
            FeatureLevel.NEWEST,
            members);
    NodeReports reports = new NodeReports(() -> 0);
    assertThat(Reports.cluster(view, reports, Map.of()).outsiders()).containsExactly("n2");
    assertThat(alerts(view, reports)).containsExactly("outsider n2");
  }

  @Test
  void alertsCombineTheViewOfTheClusterWithWhatReachableNodesReport() {
    NodeReports reports = new NodeReports(() -> 0);
    assertThat(alerts(view(FOUR, 1, 2, 3, 4), reports)).isEmpty();

    reports
        .states()
        .observe(
            view(FOUR, 1, 2, 3, 4), node -> node.equals(id(3)) ? Phase.SLOW_DISK : Phase.SERVING);
    assertThat(alerts(view(FOUR, 1, 2, 3, 4), reports)).containsExactly("disk-slow n3");
    reports.states().observe(view(FOUR, 1, 2, 3, 4), node -> Phase.SERVING);

    List<Alert> own = List.of(Alert.critical("backup-failing", "n2", "It fails."));
    reports.put(
        id(2),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 7, true, 0, List.of(), 0, "", "", 0, 0, 0, own, 0, 0, 0,
            Map.of()));
    assertThat(alerts(view(FOUR, 1, 2, 3, 4), reports))
        .containsExactly("disk-full n2", "backup-failing n2", "catching-up n2");
    assertThat(alerts(view(FOUR, 1, 3, 4), reports)).containsExactly("unreachable n2");
    assertThat(alerts(view(FOUR.withoutMember(id(4)), 1, 3), reports))
        .containsExactly("unreachable n2", "no-majority", "handoff-blocked n2", "unbalanced n1");
  }

  @Test
  void nodeThatCatchesUpDuringAJoinNeitherBlocksItNorSuggestsALoss() {
    NodeReports reports = new NodeReports(() -> 0);
    reports.put(
        id(2),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 7, false, 0, List.of(), 0, "", "", 0, 0, 0, List.of(), 0,
            0, 0, Map.of()));
    ClusterView view = view(FOUR.withMember(member(5)), 1, 2, 3, 4, 5);

    assertThat(Reports.cluster(view, reports, Map.of()).alerts())
        .extracting(Alert::message)
        .singleElement()
        .asString()
        .contains("7 of its ranges")
        .doesNotContain("accept-loss");
  }

  @Test
  void rangeTransfersAreTakenFromTheReportsOfTheReceivingNodes() {
    NodeReports reports = new NodeReports(() -> 0);
    List<RangeTransfer> toTwo = List.of(new RangeTransfer(3, id(1), 10, 100, 5, 18));
    List<RangeTransfer> toThree = List.of(new RangeTransfer(4, null, 0, 7, 0, -1));
    reports.put(
        id(2),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 0, false, 0, toTwo, 0, "", "", 0, 0, 0, List.of(), 0, 0, 0,
            Map.of()));
    reports.put(
        id(3),
        new NodeReport(
            0, 0, 0, Map.of(), Map.of(), 0, false, 0, toThree, 0, "", "", 0, 0, 0, List.of(), 0, 0,
            0, Map.of()));
    assertThat(Reports.cluster(view(FOUR, 1, 2, 3, 4), reports, Map.of()).transfers())
        .containsExactly(
            new ClusterReport.Transfer(3, "n1", "n2", 10, 100, 5, 18L),
            new ClusterReport.Transfer(4, null, "n3", 0, 7, 0, null));
    assertThat(Reports.cluster(view(FOUR, 1, 2), reports, Map.of()).transfers()).hasSize(1);
  }

  @Test
  void unreachableNodesAreReportedWithTheirRestartScript(@TempDir Path folder) throws IOException {
    for (String script : List.of("start-n1", "start-n4", "other-n3")) {
      Files.createFile(folder.resolve(script));
    }
    Map<String, String> starts = StartScripts.nextTo(folder.resolve("n1"));
    assertThat(Reports.cluster(view(FOUR, 1, 2), new NodeReports(() -> 0), starts).nodes())
        .extracting(ClusterReport.Node::start)
        .containsExactly(null, null, null, folder.resolve("start-n4").toString());
    assertThat(Reports.cluster(view(FOUR, 1, 2, 3), new NodeReports(() -> 0), starts).alerts())
        .extracting(Alert::message)
        .containsExactly("Node n4 cannot be reached; restart it with: " + starts.get("n4"));
    assertThat(StartScripts.nextTo(folder.resolve("n3"))).isEmpty();
  }

  @Test
  void ringReportListsTheFutureOwnersOfEachRange() {
    Ring ring = FOUR.withMember(member(5));
    for (RingReport.Range range : Reports.ring(view(ring, 1)).ranges()) {
      List<String> wanted =
          ring.target().get(range.range()).stream()
              .map(NodeId::value)
              .filter(node -> !range.owners().contains(node))
              .toList();
      assertThat(range.pending()).isEqualTo(wanted);
    }
    assertThat(Reports.ring(view(ring, 1)).ranges())
        .anyMatch(range -> range.pending().contains("n5"));
  }
}
