package aitta.server.store.admin;

import aitta.api.Alert;
import aitta.api.ReplicationReport;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.persistence.state.table.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Estimates what each node holds once all ranges of a ring have their target owners. Dry runs,
 * refusals and alerts all use this estimate.
 *
 * <p>A range is as large as its largest reachable replica, counting both engines. A new copy needs
 * as much disk space per byte as the most compact owner does, because it starts without garbage.
 */
final class Forecast {
  /** A node's share is far from its weight if it is larger by more than this factor. */
  private static final double FAR = 1.5;

  /** One node's latest report, and the sum of the changes that the node has yet to make. */
  private static final class Load {
    final NodeReport report;
    final int owned;
    final double unlistedBytes; // the average of the owned ranges that the report does not list
    final double diskPerByte;
    int received;
    int dropped;
    double lacking; // what other owners hold beyond this node, in the ranges that it owns
    double growth;
    double diskGrowth;
    double transientBytes; // the most that one transfer needs beyond the space that it keeps

    Load(NodeReport report, List<Integer> ranges) {
      this.report = report;
      owned = ranges.size();
      double bytes = Math.max(report.bytes(), report.keys()); // Empty values need space too.
      long listed = report.rangeBytes().values().stream().mapToLong(Long::longValue).sum();
      long unlisted = ranges.stream().filter(range -> listedBytes(range) == 0).count();
      unlistedBytes = Math.max(0, bytes - listed) / Math.max(1, unlisted);
      diskPerByte = report.stateBytes() == 0 ? 1 : report.stateBytes() / Math.max(1, bytes);
    }

    long listedBytes(int range) {
      return report.rangeBytes().getOrDefault(range, 0L);
    }

    double ownedBytes(int range) {
      return listedBytes(range) > 0 ? listedBytes(range) : unlistedBytes;
    }

    int planned() {
      return owned + received - dropped;
    }
  }

  private final ClusterView view;
  private final NodeReports reports;
  private final Ring ring;
  private final Map<NodeId, Load> loads = new TreeMap<>();
  private double bytesToCopy;

  /** Computes the forecast for {@code ring}, which may be a proposed successor of the view's. */
  Forecast(ClusterView view, NodeReports reports, Ring ring) {
    this.view = view;
    this.reports = reports;
    this.ring = ring;
    Reports.reportedNodes(ring)
        .forEach(id -> loads.put(id, new Load(reports.of(id), ring.rangesOwnedBy(id))));
    ring.replicaSets().forEach(this::add);
  }

  private void add(ReplicaSet set) {
    int range = set.range();
    List<NodeId> target = ring.target().get(range);
    List<Load> sources =
        set.owners().stream()
            .filter(id -> loads.containsKey(id) && view.isReachable(id))
            .map(this::load)
            .filter(load -> load.ownedBytes(range) > 0)
            .toList();
    double size = sources.stream().mapToDouble(load -> load.ownedBytes(range)).max().orElse(0);
    double diskPerByte = sources.stream().mapToDouble(load -> load.diskPerByte).min().orElse(1);
    loads.forEach((id, load) -> {
      load.lacking += set.isOwner(id) ? size - load.ownedBytes(range) : 0;
      double growth = 0;
      if (!target.contains(id)) {
        load.dropped += set.isOwner(id) ? 1 : 0;
        growth = -(set.isOwner(id) ? load.ownedBytes(range) : load.listedBytes(range));
      } else if (!set.isOwner(id)) {
        load.received++;
        growth = Math.max(0, size - load.listedBytes(range));
        bytesToCopy += growth;
        load.transientBytes =
            Math.max(load.transientBytes, growth * (DiskSpace.HANDOFF_COPIES - diskPerByte));
      }
      load.growth += growth;
      load.diskGrowth += growth * diskPerByte;
    });
  }

  private Load load(NodeId id) {
    return Objects.requireNonNull(loads.get(id));
  }

  long bytesToCopy() {
    return Math.round(bytesToCopy);
  }

  long mibToRefill(NodeId id) {
    return Math.round(load(id).lacking / (1 << 20));
  }

  List<ReplicationReport.Node> nodes() {
    return loads.keySet().stream().map(this::node).toList();
  }

  private ReplicationReport.Node node(NodeId id) {
    Load load = load(id);
    long used = load.report.usedBytes();
    return new ReplicationReport.Node(
        id.value(),
        ring.entryOf(id).orElseThrow().member().zone(),
        Reports.regionName(ring, id),
        load.owned,
        load.received,
        load.dropped,
        load.planned(),
        load.report.bytes(),
        Math.max(0, load.report.bytes() + Math.round(load.growth)),
        (double) load.planned() / ring.ranges(),
        used == 0 ? null : used,
        used == 0 ? null : Math.max(0, used + Math.round(load.diskGrowth)),
        used == 0 ? null : Math.max(0, used + room(load.report)));
  }

  /** Returns the space that transfers may use. This node's reserve stands in for an unknown one. */
  private long room(NodeReport report) {
    long reserve = (report.reserveBytes() > 0 ? report : reports.of(view.self())).reserveBytes();
    return new DiskSpace(report.freeBytes(), report.freeBytes() + report.usedBytes(), reserve)
        .handoffBytes();
  }

  /**
   * Returns why the proposed ring does not fit. Only nodes on which it puts more data than the
   * current ring count, so a full disk never prevents a change that relieves it.
   */
  Optional<String> refusal() {
    Forecast now = new Forecast(view, reports, view.knownRing());
    return ring.members().keySet().stream()
        .filter(id -> load(id).diskGrowth > now.load(id).diskGrowth)
        .flatMap(id -> shortage(id).stream())
        .map(Alert::message)
        .reduce((one, other) -> one + " " + other);
  }

  List<Alert> alerts() {
    List<Alert> all = new ArrayList<>();
    loads.keySet().forEach(id -> shortage(id).ifPresent(all::add));
    ring.placed().stream()
        .collect(Collectors.groupingBy(member -> ring.regionOf(member.id())))
        .values()
        .forEach(region -> addUnbalanced(region, all));
    return all;
  }

  List<String> warnings() {
    return alerts().stream().map(Alert::message).toList();
  }

  private Optional<Alert> shortage(NodeId id) {
    Load load = load(id);
    long room = Math.max(0, room(load.report));
    double peak = load.diskGrowth + load.transientBytes;
    if (load.report.usedBytes() == 0 || peak <= room) {
      return Optional.empty();
    }
    String text =
        "The planned ranges do not fit on %s, which needs about %s MiB more and has %s MiB available for ranges. Add space or nodes, or lower its weight.";
    long needed = (long) Math.ceil(peak / (1 << 20));
    return Optional.of(
        Alert.warning("does-not-fit", id.value(), text.formatted(id, needed, room >> 20)));
  }

  private void addUnbalanced(List<RingMember> region, List<Alert> all) {
    int replicas = region.stream().mapToInt(member -> load(member.id()).planned()).sum();
    double weights = region.stream().mapToDouble(RingMember::weight).sum();
    for (RingMember member : region) {
      double asked = replicas * member.weight() / weights;
      int planned = load(member.id()).planned();
      if (planned > Math.ceil(FAR * asked)) {
        String id = member.id().value();
        String text =
            "Node %s gets %s ranges although its weight asks for %s, because replicas need different nodes and zones. Check the zones and weights, or add nodes.";
        all.add(Alert.warning("unbalanced", id, text.formatted(id, planned, Math.round(asked))));
      }
    }
  }
}
