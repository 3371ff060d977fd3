package aitta.simulation.fault;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.simulation.cluster.NodeState;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.disk.JournalWrites;
import aitta.simulation.disk.SimulatedDisk;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Injects the faults of a plan, and heals them. */
public final class SimulatedFaults {
  private static final long MILLI = 1_000_000;

  private final SimulatedCluster cluster;
  private final RaftFaults logs;
  private final Map<Integer, Integer> damagedSpans = new HashMap<>();
  private boolean lostDisk;

  public SimulatedFaults(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.logs = new RaftFaults(cluster, this::crash);
  }

  /** Whether a node has lost its disk, or its newest data, in this run. */
  boolean hasLostDisk() {
    return lostDisk;
  }

  public void act(Plan.Action action, SplittableRandom random) {
    SimulatedNode node = cluster.nodeOf(action, random);
    if (node.isAbsent()) {
      return;
    }
    switch (action.kind()) {
      case CRASH -> crash(node, lasts(action, random));
      case FREEZE -> freeze(node, lasts(action, random));
      case CUT -> {
        if (action.owner() == Plan.ANY) {
          cut(random, random.nextInt(1, 1 << cluster.nodes().size()));
        } else {
          cutFromNext(node, cluster.keyOf(action, random), lasts(action, random));
        }
      }
      case SICK_DISK -> {
        if (node.process() != null) {
          node.process().slowDownDisk(random.nextLong(300, 5_000), random.nextLong(1_000, 8_000));
        }
      }
      case LONE_SICK_DISK ->
          cluster
              .availability()
              .slowDownOneDisk(
                  cluster.keyOf(action, random).range(SimulatedCluster.RANGES), random);
      case CUT_LINKS ->
          cluster
              .availability()
              .cutLinks(cluster.keyOf(action, random).range(SimulatedCluster.RANGES), random);
      case ISOLATE -> cut(1 << cluster.nodes().indexOf(node), lasts(action, random), false);
      case CUT_OFF_FALLBACKS ->
          cutOffFallbacks(node, cluster.keyOf(action, random), lasts(action, random));
      case CUT_OFF_OWNERS -> {
        int parts = 0;
        for (SimulatedNode owner : cluster.ownersOf(cluster.keyOf(action, random))) {
          parts |= 1 << cluster.nodes().indexOf(owner);
        }
        cut(parts, lasts(action, random), false);
      }
      case CUT_REGION -> cutRegion(node.id, lasts(action, random));
      case LOSE_REGION_DISKS ->
          cluster.regionOf(node.id).forEach(each -> replaceDisk(each, lasts(action, random)));
      case DISTURB -> disturb(random);
      case SUSPECT -> {
        SimulatedNode other = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        if (other != node) {
          cluster.log(() -> node.id + " believes that " + other.id + " is unreachable");
          node.setReachable(other.id, false);
          cluster.detect();
        }
      }
      case DISK_FAILS -> {
        if (node.isUp()) {
          boolean written = random.nextBoolean();
          cluster.log(() ->
              "the next write of " + node.id + " fails" + (written ? ", but is on disk" : ""));
          node.process()
              .failNextWrite(
                  written ? JournalWrites.Failure.WRITTEN : JournalWrites.Failure.NOT_WRITTEN);
        }
      }
      case SLOW_DISKS -> cluster.slowDisks(random.nextDouble() * 0.5);
      case FLUSH -> {
        if (node.isUp()) {
          node.process().flush();
        }
      }
      case BACK_UP -> {
        cluster.log(() -> "a backup of " + node.id);
        node.backUp();
      }
      case RESTORE -> restore(node, random.nextBoolean(), lasts(action, random));
      case LOSE_DISK -> loseDisk(node, lasts(action, random));
      case DAMAGE_LOG ->
          logs.damage(
              node,
              cluster.keyOf(action, random).range(SimulatedCluster.RANGES),
              action.lastsMillis(),
              random);
      case DAMAGE_KEY, DAMAGE_ROWS, DAMAGE_TABLE ->
          damage(node, cluster.keyOf(action, random), action.kind(), random);
      case FILL_DISK -> logs.fill(node, lasts(action, random), random);
      case LOSE_ENTRIES -> loseEntries(node, lasts(action, random));
      case LOSE_VERSIONS -> loseVersions(node, lasts(action, random));
      case REPAIR -> {
        if (node.isUp()) {
          node.process().repairAll();
        }
      }
      case COPY_DISKS -> {
        cluster.log(() -> "all nodes stop, and start from copies of their disks");
        for (SimulatedNode each : cluster.nodes()) {
          if (!each.isAbsent()) {
            each.copyDisk();
            startLater(each, lasts(action, random));
          }
        }
      }
      default -> throw new IllegalArgumentException(action.kind() + " is not a fault");
    }
  }

  /**
   * Returns the duration of a fault in ns. If the plan gives none, it is random: sometimes very
   * short, and otherwise often long enough for failure detection.
   */
  private static long lasts(Plan.Action action, SplittableRandom random) {
    long open = random.nextInt(3) == 0 ? random.nextLong(20, 500) : random.nextLong(500, 12_000);
    return MILLI * (action.lastsMillis() == Plan.ANY ? open : action.lastsMillis());
  }

  private void crash(SimulatedNode node, long down) {
    if (node.isUp()) {
      cluster.log(() -> node.id + " crashes");
      node.crash();
      startLater(node, down);
    }
  }

  private void startLater(SimulatedNode node, long down) {
    cluster.detect();
    cluster.timeline().after(down, () -> start(node));
  }

  private void start(SimulatedNode node) {
    if (!node.isUp()) {
      cluster.log(() -> node.id + " starts");
      node.start();
      cluster.detect();
    }
  }

  private void damage(SimulatedNode node, Key key, Plan.Kind kind, SplittableRandom random) {
    int range = key.range(SimulatedCluster.RANGES);
    if (!node.isUp() || node.process().state().statistics().of(range).isEmpty()) {
      return;
    }
    NodeState state = node.process().state();
    TableId table = state.statistics().of(range).orElseThrow().table();
    Holes.Span row = Holes.Span.of(RowNames.of(key));
    byte[] metadata = {0, (byte) random.nextInt('a', 'z')};
    Holes.Span span =
        kind == Plan.Kind.DAMAGE_TABLE
            ? new Holes.Span(
                new byte[0],
                cluster.ownersOf(range).get(0) == node ? RowNames.FIRST_KEY : Holes.END)
            : switch (kind == Plan.Kind.DAMAGE_KEY ? 0 : random.nextInt(5)) {
              case 0 -> row;
              case 1 -> new Holes.Span(row.from(), Holes.END);
              case 2 -> new Holes.Span(RowNames.FIRST_KEY, row.to());
              case 3 -> new Holes.Span(metadata, row.to());
              default -> new Holes.Span(metadata, RowNames.FIRST_KEY);
            };
    cluster.log(() -> "rows " + span + " of " + table + " are destroyed at " + node.id);
    state.disk().flush();
    SimulatedDisk before = new SimulatedDisk(node.disk().incarnation);
    before.flushed.put(table, node.disk().flushed.get(table));
    state.disk().damage(table, span);
    cluster.lostDisks().replaced(before, node.disk().copy());
    state.replicas().get(range).tell(ReplicaGuardian.CheckHoles.INSTANCE);
    if (kind == Plan.Kind.DAMAGE_ROWS) {
      damagedSpans.merge(range, 1, Integer::sum);
    }
  }

  /** Whether several replicas of a range have lost spans, so that an operator may be needed. */
  public boolean hasOverlappingDamage(int range) {
    return damagedSpans.getOrDefault(range, 0) > 1;
  }

  private void loseEntries(SimulatedNode node, long lasts) {
    cluster.log(() -> "entries for " + node.id + " are lost for " + lasts / MILLI + " ms");
    node.losesEntriesUntil = cluster.timeline().now() + lasts;
  }

  private void loseVersions(SimulatedNode node, long lasts) {
    cluster.log(() -> "versions for " + node.id + " are lost for " + lasts / MILLI + " ms");
    node.losesVersionsUntil = cluster.timeline().now() + lasts;
  }

  private void freeze(SimulatedNode node, long lasts) {
    if (node.isUp() && !node.isFrozen()) {
      cluster.log(() -> node.id + " is suspended");
      node.freeze();
      cluster.detect();
      cluster.timeline().after(lasts, () -> thaw(node));
    }
  }

  private void thaw(SimulatedNode node) {
    if (node.isFrozen()) {
      cluster.log(() -> node.id + " resumes");
      node.thaw();
      cluster.detect();
    }
  }

  private void cut(SplittableRandom random, int parts) {
    cut(parts, random.nextLong(200, 12_000) * MILLI, random.nextInt(4) == 0);
  }

  /**
   * Cuts the links between two groups of nodes, in one or both directions.
   *
   * @param parts a bit mask of the nodes in the first group
   * @param lasts the duration in ns
   */
  void cut(int parts, long lasts, boolean oneWay) {
    List<SimulatedNode> nodes = cluster.nodes();
    for (int i = 0; i < nodes.size(); i++) {
      for (int j = 0; j < nodes.size(); j++) {
        boolean split = (parts >> i & 1) == 1 && (parts >> j & 1) == 0;
        if (split) {
          cluster.network().cut(nodes.get(i).id, nodes.get(j).id);
          if (!oneWay) {
            cluster.network().cut(nodes.get(j).id, nodes.get(i).id);
          }
        }
      }
    }
    cluster.log(() ->
        (oneWay ? "one way from " : "cut off: ")
            + IntStream.range(0, nodes.size())
                .filter(i -> (parts >> i & 1) == 1)
                .mapToObj(i -> nodes.get(i).id.toString())
                .collect(Collectors.joining(" ")));
    cluster.detect();
    cluster.timeline().after(lasts, () -> repair(parts));
  }

  /** Cuts the region of a node off from all other regions for {@code lasts} ns. */
  void cutRegion(NodeId node, long lasts) {
    cut(
        cluster.regionOf(node).stream().mapToInt(one -> 1 << cluster.indexOf(one.id)).sum(),
        lasts,
        false);
  }

  private void cutFromNext(SimulatedNode node, Key key, long lasts) {
    List<SimulatedNode> owners = cluster.ownersOf(key);
    SimulatedNode next = owners.get((owners.indexOf(node) + 1) % owners.size());
    cluster.log(() -> "cut: the link between " + node.id + " and " + next.id);
    setLink(node, next, true);
    cluster.timeline().after(lasts, () -> setLink(node, next, false));
  }

  private void setLink(SimulatedNode one, SimulatedNode other, boolean cut) {
    cluster.network().set(one.id, other.id, cut);
    cluster.network().set(other.id, one.id, cut);
    cluster.detect();
  }

  private void cutOffFallbacks(SimulatedNode node, Key key, long lasts) {
    cluster.log(() -> "cut off: " + node.id + " from all but the owners of " + key);
    cutOffFallbacks(node, key, true);
    cluster.timeline().after(lasts, () -> cutOffFallbacks(node, key, false));
  }

  private void cutOffFallbacks(SimulatedNode node, Key key, boolean cut) {
    List<SimulatedNode> owners = cluster.ownersOf(key);
    for (SimulatedNode other : cluster.nodes()) {
      if (!owners.contains(other) && other != node) {
        cluster.network().set(node.id, other.id, cut);
        cluster.network().set(other.id, node.id, cut);
      }
    }
    cluster.detect();
  }

  private void repair(int parts) {
    List<SimulatedNode> nodes = cluster.nodes();
    for (int i = 0; i < nodes.size(); i++) {
      for (int j = 0; j < nodes.size(); j++) {
        if ((parts >> i & 1) != (parts >> j & 1)) {
          cluster.network().repair(nodes.get(i).id, nodes.get(j).id);
        }
      }
    }
    cluster.log(() -> "links are repaired");
    cluster.detect();
  }

  private void disturb(SplittableRandom random) {
    double loss = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.2;
    cluster.log(() -> "links lose " + Math.round(100 * loss) + " % of messages from now on");
    cluster
        .network()
        .disturb(
            loss,
            random.nextDouble() * 0.1,
            random.nextDouble() * 0.3,
            random.nextInt(2) == 0 ? 200 : 4_000);
  }

  /**
   * Replaces the node's disk with an empty one. This happens at most once per run, because a quorum
   * write cannot survive more losses.
   */
  private void loseDisk(SimulatedNode node, long down) {
    if (mayLoseDisk()) {
      replaceDisk(node, down);
    }
  }

  private void replaceDisk(SimulatedNode node, long down) {
    recordDiskLoss();
    cluster.log(() -> node.id + " loses its disk");
    node.loseDisk();
    startLater(node, down);
  }

  private void restore(SimulatedNode node, boolean noticed, long down) {
    boolean silent =
        !noticed
            && !cluster.has(Option.STRONG_BUCKET)
            && DiskRollback.isDetectedByPeers(cluster, node);
    boolean sound =
        DiskRollback.isSafeFromClockSkew(node) && DiskRollback.consultsOtherOwners(cluster, node);
    if (mayLoseDisk() && sound && node.restoreBackup(!silent)) {
      recordDiskLoss();
      cluster.log(
          () -> node.id + " is restored from its backup" + (silent ? " without noticing it" : ""));
      startLater(node, down);
    }
  }

  private boolean mayLoseDisk() {
    return !lostDisk && allRangesAreReplicated() && !logs.isRepairing();
  }

  /** Records that a disk is lost. No other disk may be lost in this run. */
  void recordDiskLoss() {
    lostDisk = true;
  }

  /** Whether every range has at least two owners. */
  boolean allRangesAreReplicated() {
    return IntStream.of(cluster.ranges()).allMatch(range -> cluster.ownersOf(range).size() > 1);
  }

  public void heal() {
    cluster.network().calm();
    cluster.slowDisks(0);
    logs.heal();
    for (SimulatedNode node : cluster.nodes()) {
      node.disksAreFine();
      node.losesEntriesUntil = 0;
      node.losesVersionsUntil = 0;
      thaw(node);
      start(node);
    }
    cluster.detect();
  }

  /** See {@link RaftFaults#whatIsUnrepaired}. */
  public String whatIsUnrepaired() {
    return logs.whatIsUnrepaired();
  }
}
