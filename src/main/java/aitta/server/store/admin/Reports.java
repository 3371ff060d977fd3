package aitta.server.store.admin;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.ExplainReport;
import aitta.api.HeldUpBy;
import aitta.api.LocateReport;
import aitta.api.RingReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.Key;
import aitta.core.model.KeyRange;
import aitta.core.model.NodeId;
import aitta.core.ring.NeededNodes;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingEntry;
import aitta.core.ring.RingMember;
import aitta.core.ring.Route;
import aitta.core.version.Version;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.request.ExplainedReplica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the cluster reports of the HTTP API from this node's view of the cluster and the latest
 * status reports of its peers.
 */
public final class Reports {
  private Reports() {}

  /**
   * Builds the report on all nodes and range transfers.
   *
   * @param starts the path of the script that restarts each node of a local cluster, by node id
   */
  public static ClusterReport cluster(
      ClusterView view, NodeReports reports, Map<String, String> starts) {
    Ring ring = view.ring().orElseThrow();
    Forecast forecast = new Forecast(view, reports, ring);
    List<ClusterReport.Node> nodes =
        reportedNodes(ring).stream().map(id -> node(id, view, reports, forecast, starts)).toList();
    List<HeldUpBy> heldUpBy = heldUpBy(view, ring, reports);
    return new ClusterReport(
        view.self().value(),
        ring.replicas(),
        ring.ranges(),
        ring.version(),
        nodes,
        transfers(view, reports),
        heldUpBy,
        names(view.outsiders()),
        ring.plan().toString(),
        Alerts.of(view, reports, forecast, nodes, heldUpBy),
        upgrade(view));
  }

  /**
   * Reports whether an upgrade can be finalized. An unreachable member prevents that, whichever
   * release it last ran, because it may have been rolled back since.
   */
  static ClusterReport.Upgrade upgrade(ClusterView view) {
    int level = view.level().number();
    FeatureLevel newest = FeatureLevel.NEWEST;
    List<String> behind =
        view.knownRing().members().keySet().stream()
            .filter(node -> !view.isReachable(node) || levelOf(node, view) < newest.number())
            .map(NodeId::value)
            .toList();
    return new ClusterReport.Upgrade(
        level, newest.number(), level < newest.number() ? behind : List.of());
  }

  private static int levelOf(NodeId node, ClusterView view) {
    ObservedMember running = view.members().current().get(node);
    return running == null ? 0 : running.roles().level();
  }

  static List<HeldUpBy> heldUpBy(ClusterView view, Ring ring, NodeReports reports) {
    Map<NodeId, HeldUpBy.Reason> reasons = new TreeMap<>();
    for (NodeId id : ring.members().keySet()) {
      if (!view.isReachable(id)) {
        reasons.put(id, HeldUpBy.Reason.UNREACHABLE);
      } else if (reports.of(id).diskFull()
          || reports.of(id).alerts().stream()
              .map(Alert::kind)
              .anyMatch(Alert.HANDOFF_SPACE::equals)) {
        reasons.put(id, HeldUpBy.Reason.DISK_FULL);
      } else if (reports.of(id).catchingUp() > 0) {
        reasons.put(id, HeldUpBy.Reason.CATCHING_UP);
      }
    }
    List<HeldUpBy> all =
        new ArrayList<>(named(NeededNodes.ofMoves(ring, reasons::containsKey), reasons::get));
    ring.members().keySet().stream()
        .filter(ring::isHeldBack)
        .map(id ->
            new HeldUpBy(id.value(), HeldUpBy.Reason.TOO_FEW_OTHERS, ring.rangesOwnedBy(id).size()))
        .forEach(all::add);
    return all;
  }

  /**
   * Builds one report entry for each node that ranges are waiting for, with the number of those
   * ranges and the reason.
   */
  static List<HeldUpBy> named(Map<NodeId, Integer> waiting, Function<NodeId, HeldUpBy.Reason> why) {
    return waiting.entrySet().stream()
        .map(one -> new HeldUpBy(one.getKey().value(), why.apply(one.getKey()), one.getValue()))
        .toList();
  }

  /**
   * Lists the range transfers to reachable nodes. The reports of unreachable nodes are stale and
   * are skipped.
   */
  private static List<ClusterReport.Transfer> transfers(ClusterView view, NodeReports reports) {
    return view.peers().keySet().stream()
        .filter(view::isReachable)
        .sorted()
        .flatMap(to -> reports.of(to).transfers().stream().map(one -> transfer(one, to)))
        .toList();
  }

  private static ClusterReport.Transfer transfer(RangeTransfer transfer, NodeId to) {
    return new ClusterReport.Transfer(
        transfer.range(),
        transfer.from() == null ? null : transfer.from().value(),
        to.value(),
        transfer.bytesDone(),
        transfer.bytesTotal(),
        transfer.bytesPerSecond(),
        transfer.etaSeconds() < 0 ? null : transfer.etaSeconds());
  }

  /** Returns the ring's members, plus any removed nodes that still own ranges. */
  static SortedSet<NodeId> reportedNodes(Ring ring) {
    SortedSet<NodeId> nodes = new TreeSet<>(ring.members().keySet());
    for (RingEntry entry : ring.entries()) {
      if (entry.isRemoved() && !ring.rangesOwnedBy(entry.id()).isEmpty()) {
        nodes.add(entry.id());
      }
    }
    return nodes;
  }

  private static ClusterReport.Node node(
      NodeId id,
      ClusterView view,
      NodeReports reports,
      Forecast forecast,
      Map<String, String> starts) {
    Ring ring = view.knownRing();
    Peer peer = view.peers().get(id); // null if the node is not a member of the Pekko cluster
    NodeReport report = reports.of(id);
    boolean isRunning = Alerts.isServing(view, id);
    List<ClusterReport.State> states =
        isRunning
            ? reports.states().of(view, id, report).stream()
                .map(state -> withProgress(state, report.catchingUp(), forecast.mibToRefill(id)))
                .toList()
            : List.of();
    RingMember member = ring.entryOf(id).orElseThrow().member();
    int owned = ring.rangesOwnedBy(id).size();
    ClusterReport.Status status = status(id, peer, ring);
    Map<String, Long> hintsFor = new TreeMap<>();
    report.hintsFor().forEach((target, count) -> hintsFor.put(target.value(), count));
    boolean hasReported = !report.version().isEmpty();
    boolean hasDisk = report.usedBytes() > 0;
    return new ClusterReport.Node(
        id.value(),
        peer == null || peer.address() == null ? null : peer.address().hostPort(),
        peer == null || peer.http() == null ? null : peer.http().toString(),
        member.zone(),
        member.weight(),
        status,
        hasReported ? report.version() : null,
        hasReported ? report.commit() : null,
        owned,
        report.keys(),
        report.bytes(),
        hintsFor.values().stream().mapToLong(Long::longValue).sum(),
        hintsFor,
        report.catchingUp(),
        report.diskFull(),
        0,
        status == ClusterReport.Status.UNREACHABLE ? starts.get(id.value()) : null,
        hasDisk ? report.usedBytes() : null,
        hasDisk ? report.freeBytes() : null,
        regionName(ring, id),
        report.scrubbedMillis() == 0
            ? null
            : Instant.ofEpochSecond(report.scrubbedMillis() / 1000).toString(),
        isRunning ? NodeState.phaseOf(states) : null,
        states);
  }

  private static ClusterReport.State withProgress(ClusterReport.State state, int ranges, long mib) {
    if (ranges == 0 || !state.name().equals(NodeState.CATCHING_UP.label())) {
      return state;
    }
    String left = mib > 0 ? ", with about " + mib + " MiB left to copy" : "";
    String detail = state.detail() + " in " + ranges + " of its ranges" + left;
    return new ClusterReport.State(state.name(), state.seconds(), detail);
  }

  /** Returns the name of a node's region, or null if no region of the plan matches its zone. */
  static @Nullable String regionName(Ring ring, NodeId id) {
    return ring.regionOf(id).map(ReplicationPlan.Region::name).orElse(null);
  }

  /**
   * Returns the status of each node that {@link #cluster} reports on or, before a ring exists, of
   * each known peer.
   */
  public static List<ClusterReport.Status> statuses(ClusterView view) {
    if (view.ring().isEmpty()) {
      return view.peers().values().stream().map(Peer::status).toList();
    }
    Ring ring = view.ring().get();
    return reportedNodes(ring).stream().map(id -> status(id, view.peers().get(id), ring)).toList();
  }

  private static ClusterReport.Status status(NodeId id, @Nullable Peer peer, Ring ring) {
    if (ring.isRemoved(id)) {
      return ClusterReport.Status.REMOVED;
    } else if (peer == null) {
      return ClusterReport.Status.UNREACHABLE;
    } else if (peer.status() != ClusterReport.Status.UP) {
      return peer.status();
    } else if (ring.isLeaving(id)) {
      return ClusterReport.Status.LEAVING;
    }
    return isJoining(ring, id) ? ClusterReport.Status.JOINING : ClusterReport.Status.UP;
  }

  /** Returns whether a node has been assigned ranges, but owns none of them yet. */
  public static boolean isJoining(Ring ring, NodeId id) {
    return ring.rangesOwnedBy(id).isEmpty()
        && ring.target().stream().anyMatch(list -> list.contains(id));
  }

  public static RingReport ring(ClusterView view) {
    Ring ring = view.ring().orElseThrow();
    List<List<NodeId>> target = ring.target();
    List<RingReport.Range> ranges = new ArrayList<>(ring.ranges());
    for (int i = 0; i < ring.ranges(); i++) {
      KeyRange range = new KeyRange(i, ring.ranges());
      ReplicaSet replicaSet = ring.replicaSetOf(i);
      ranges.add(
          new RingReport.Range(
              i,
              range.from().toString(),
              range.to().toString(),
              names(replicaSet.owners()),
              names(target.get(i).stream().filter(node -> !replicaSet.isOwner(node)).toList()),
              replicaSet.epoch()));
    }
    return new RingReport(
        ring.id(), ring.version(), ring.replicas(), ranges, ring.plan().toString());
  }

  public static LocateReport locate(Key key, Route route) {
    return new LocateReport(
        key.token().toString(), route.range(), names(route.owners()), names(route.fallbacks()));
  }

  public static ExplainReport explain(
      Key key, Route route, List<ExplainedReplica> explained, long nowMillis) {
    List<ExplainReport.Replica> replicas =
        explained.stream().map(replica -> replica(replica, nowMillis)).toList();
    return new ExplainReport(key.encodedName(), route.range(), replicas);
  }

  private static ExplainReport.Replica replica(ExplainedReplica replica, long nowMillis) {
    List<Version> versions = replica.siblings() == null ? List.of() : replica.siblings().versions();
    return new ExplainReport.Replica(
        replica.node().value(),
        replica.owner() ? "owner" : "stand-in",
        replica.siblings() != null,
        !replica.caughtUp(),
        versions.stream().map(version -> version(version, nowMillis)).toList());
  }

  private static ExplainReport.HeldVersion version(Version version, long nowMillis) {
    return new ExplainReport.HeldVersion(
        version.etag(),
        !version.isLive(nowMillis),
        Instant.ofEpochMilli(version.lastModifiedMillis()).toString(),
        version.value().length,
        Long.toHexString(version.dot().writer()) + ":" + version.dot().counter());
  }

  private static List<String> names(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
