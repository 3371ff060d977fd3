package aitta.simulation;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.peer.Envelope;
import aitta.server.support.config.HostPort;
import aitta.server.support.io.Folders;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.check.Audit;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.check.LoggedViolations;
import aitta.simulation.check.TransferCheck;
import aitta.simulation.client.StrongBucketClients;
import aitta.simulation.client.WholeNodeClients;
import aitta.simulation.cluster.SimulatedNetwork;
import aitta.simulation.cluster.WholeNode;
import aitta.simulation.disk.SimulatedDisk;
import aitta.simulation.fault.VolumeSnapshots;
import aitta.simulation.runtime.EventTrace;
import aitta.simulation.runtime.Timeline;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Runs a plan with {@link Option#WHOLE_NODES}. The nodes start from empty directories, create their
 * ring themselves, and learn from a model of Pekko Cluster which peers are reachable. The plan's
 * founders are the seeds.
 */
public final class WholeNodeRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int MAX_REST_SECONDS = 400;
  private static final int MAX_JOIN_SECONDS = 30;
  private static final long FAST_BYTES_PER_SECOND = 8 << 20;

  /** The time in which a second cluster must have stopped, once it is reachable. */
  private static final long SECOND_CLUSTER_NANOS = 45 * SECOND;

  private final Timeline timeline;
  private final Plan plan;
  private final BugHooks bug;
  private final Path home;
  private final BiConsumer<NodeId, Envelope> onArrival;
  private final SimulatedNetwork network;
  private final List<WholeNode> nodes = new ArrayList<>();
  private final List<EventTrace.TraceEntry> trace = new ArrayList<>();
  private final Audit audit = new Audit(this::log);
  private final WholeNodeClients clients = new WholeNodeClients(this);
  private final StrongBucketClients strongBuckets = new StrongBucketClients(this);
  private final VolumeSnapshots snapshots = new VolumeSnapshots(this);
  private final Set<String> servedRings = new LinkedHashSet<>(); // oldest first
  private final Map<WholeNode, WholeNode> removers = new LinkedHashMap<>(); // by removed node
  private boolean haveAllSeedsLostTheRing;
  private long lastUid;
  private FeatureLevel expectedLevel = FeatureLevel.NEWEST;

  private WholeNodeRun(
      World world, Plan plan, BugHooks bug, Path home, BiConsumer<NodeId, Envelope> onArrival) {
    this.timeline = world.timeline();
    this.plan = plan;
    this.bug = bug;
    this.home = home;
    this.onArrival = onArrival;
    this.network =
        new SimulatedNetwork(
            timeline,
            plan.seed(),
            true,
            plan.has(Option.HELD_MESSAGES),
            plan.layout().roundTripMillis(),
            this::deliver);
    SplittableRandom random = new SplittableRandom(plan.seed());
    for (int i = 0; i < plan.nodes(); i++) {
      nodes.add(new WholeNode(i, world.machine(i), this, random.split()));
    }
    nodes.forEach(node -> network.place(node.id, node.zone));
  }

  static Simulation.Result run(World world, Plan plan, BugHooks bug) {
    return run(world, plan, bug, (to, envelope) -> {});
  }

  /** Runs a plan, and shows each message of the engines to {@code onArrival} with its receiver. */
  static Simulation.Result run(
      World world, Plan plan, BugHooks bug, BiConsumer<NodeId, Envelope> onArrival) {
    WholeNodeRun run = new WholeNodeRun(world, plan, bug, temporaryFolder(), onArrival);
    try {
      return LoggedViolations.watch(run.audit, run::run);
    } finally {
      run.nodes.forEach(WholeNode::crash);
      world.timeline().reset();
      WholeNode.unchecked(() -> Folders.delete(run.home));
    }
  }

  /** Prefers a file system in memory, because the nodes fsync every file that they write. */
  private static Path temporaryFolder() {
    Path memory = Path.of("/dev/shm");
    Path parent = Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir"));
    try {
      return Files.createTempDirectory(parent, "aitta-simulation");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Simulation.Result run() {
    network.calm();
    network.limit(FAST_BYTES_PER_SECOND);
    if (plan.has(Option.VOLUME_SNAPSHOTS)) {
      snapshots.start(); // Ranges may wait for an operator, so transfers have no deadline.
    } else {
      new TransferCheck(this, clients).start();
    }
    for (Plan.Action action : plan.actions()) {
      timeline.runUntil(action.atMillis() * MILLI);
      if (audit.isClean()) {
        act(action, new SplittableRandom(action.number()));
      }
    }
    timeline.runUntil(plan.endMillis() * MILLI);
    if (audit.isClean()) {
      rest();
    }
    String statistics =
        "%s, %d messages, %d actor systems, %d s"
            .formatted(clients.summary(), network.sent, lastUid, timeline.now() / SECOND);
    return new Simulation.Result(plan, audit, new EventTrace(List.copyOf(trace)), statistics);
  }

  // Actions

  private void act(Plan.Action action, SplittableRandom random) {
    int index = action.owner() == Plan.ANY ? random.nextInt(60) : Plan.NODES - action.owner();
    WholeNode node = nodes.get(index % nodes.size());
    long lasts = action.lastsMillis() * MILLI;
    switch (action.kind()) {
      case JOIN -> node.start();
      case CRASH -> {
        node.crash();
        node.startAfter(lasts);
      }
      case FREEZE -> {
        node.freeze();
        timeline.after(lasts, node::thaw);
      }
      case ISOLATE -> cutOff(List.of(node), lasts);
      case CUT -> cutOff(nodes.stream().filter(any -> random.nextBoolean()).toList(), lasts);
      case CUT_REGION -> cutOff(regionOf(node), lasts);
      case SET_PLAN -> node.change(new RingChange.SetPlan(plan.layout().planOf(action)));
      case EXPEL_REGION -> expel(regionOf(node));
      case DISTURB -> {
        log(() -> "links lose and delay messages");
        network.disturb(random.nextDouble(0.2), 0.05, random.nextDouble(0.3), 2_000);
        timeline.after(lasts, () -> network.disturb(0, 0, 0.02, 50));
      }
      case LIMIT_BANDWIDTH -> {
        log(() -> "links carry " + action.lastsMillis() + " bytes per second");
        network.limit(action.lastsMillis());
      }
      case LOSE_DISK -> loseDisk(node, lasts);
      case PLANNED_RESTART -> node.restartGracefully();
      case SNAPSHOT -> snapshots.take(node);
      case ROLL_BACK -> snapshots.restore(node, false, lasts);
      case ROLL_BACK_DECLARED -> snapshots.restore(node, true, lasts);
      case USE_RANGES -> snapshots.clients().use(node, (int) action.lastsMillis(), random);
      case STOP_FOUNDING -> stopFounding(node);
      case UPGRADE -> {
        expectedLevel = FeatureLevel.SECOND;
        nodes.forEach(one -> one.stopAtLevel(expectedLevel));
        nodes.forEach(one -> one.startAfter(lasts));
      }
      case FINALIZE_UPGRADE -> node.finalizeUpgrade(stored -> expectedLevel = FeatureLevel.NEWEST);
      case WRITE -> clients.write(node);
      case SIZED_WRITE -> clients.writeStrong(node, (int) action.lastsMillis());
      case CHANGE_SETTING -> clients.changeSetting(node, random);
      case MAKE_STRONG -> strongBuckets.create(node);
      case USE_STRONG_BUCKETS -> nodes.forEach(strongBuckets::use);
      case DELAY_SETTINGS -> node.delaySettings(lasts);
      case COPY_SETTINGS -> {
        node.copyFirstSettings();
        node.startAfter(lasts);
      }
      case RESTORE_SETTINGS -> {
        node.restoreFirstSettings();
        node.startAfter(lasts);
      }
      default -> throw new IllegalArgumentException(action.kind() + " needs a ring at the start");
    }
  }

  private List<WholeNode> regionOf(WholeNode node) {
    return nodes.stream().filter(other -> other.zone.equals(node.zone)).toList();
  }

  private void expel(List<WholeNode> region) {
    for (WholeNode asked :
        nodes.stream().filter(node -> !region.contains(node)).limit(1).toList()) {
      if (asked.isReady()) {
        region.forEach(node -> removers.put(node, asked));
      }
      region.forEach(node -> asked.change(new RingChange.Remove(node.id, true, Set.of())));
    }
  }

  private void cutOff(List<WholeNode> group, long lasts) {
    String names = group.stream().map(node -> node.id).toList().toString();
    log(() -> "cut off: " + names);
    setLinks(group, true);
    timeline.after(
        lasts,
        () -> {
          log(() -> "reconnected: " + names);
          setLinks(group, false);
        });
  }

  private void setLinks(List<WholeNode> group, boolean isCut) {
    for (WholeNode inside : group) {
      for (WholeNode outside : nodes) {
        if (!group.contains(outside)) {
          network.set(inside.id, outside.id, isCut && !plan.has(Option.ONE_WAY_CUTS));
          network.set(outside.id, inside.id, isCut);
        }
      }
    }
  }

  private void stopFounding(WholeNode node) {
    if (!node.joinsOnly() && nodes.stream().anyMatch(WholeNode::hasRingOnDisk)) {
      node.stopFounding();
    }
  }

  /**
   * Replaces a node's disk, if the guarantee of explicit membership tolerates that: another seed
   * has the ring, or a seed has {@code AITTA_INITIAL_NODES=0}. The last copy of the ring is never
   * lost, because a new cluster would then be the only way to continue.
   */
  private void loseDisk(WholeNode node, long down) {
    List<WholeNode> keepers =
        nodes.stream().filter(other -> other != node && other.hasRingOnDisk()).toList();
    List<WholeNode> seeds = nodes.subList(0, plan.founders());
    boolean isTolerated =
        keepers.isEmpty()
            || seeds.stream().anyMatch(seed -> seed.joinsOnly() || keepers.contains(seed));
    boolean isLastCopy = keepers.isEmpty() && node.hasRingOnDisk();
    if (!isLastCopy && (isTolerated || plan.has(Option.ALL_SEEDS_LOST))) {
      haveAllSeedsLostTheRing |= !isTolerated;
      node.loseDisk();
      node.startAfter(down);
    }
  }

  // Checks

  /** Is called when a node's process has opened its data directory. */
  public void onStarting(WholeNode node) {
    snapshots.onStarting(node);
  }

  /** Is called when a node is about to serve requests. */
  public void onServing(WholeNode node) {
    Ring ring = node.ring();
    node.log("serves ring " + ring.id() + " of " + new TreeSet<>(ring.members().keySet()));
    timeline.after(1, () -> strongBuckets.use(node)); // This is the node's first ready moment.
    if (servedRings.add(ring.id())) {
      audit.require(
          Check.ONE_CLUSTER,
          servedRings.size() == 1
              || audit.exempts(Exemption.RING_LOST_BY_ALL_SEEDS, haveAllSeedsLostTheRing),
          () -> node.id + " serves a second ring, " + ring.id());
    }
  }

  /** Is called when a node is about to stop its actor system. */
  public void onStopping(WholeNode node, ExitReason reason) {
    if (snapshots.isReport(node, reason)) {
      return;
    }
    boolean wasRequested =
        reason instanceof ExitReason.Exit exit && exit.code() == 0 || removers.containsKey(node);
    // A second ring stops its nodes, and a single founder refuses all others.
    boolean isRefusal =
        !(reason instanceof ExitReason.Restart)
            && (haveAllSeedsLostTheRing || plan.founders() == 1 && !node.isReady());
    audit.require(
        Check.NO_RESTART, wasRequested || isRefusal, () -> node.id + " stops: " + reason.reason());
  }

  /** Is called when a node is about to form a Pekko cluster. */
  public void onForming(WholeNode node) {
    node.log("forms a Pekko cluster");
    for (WholeNode other : nodes) {
      boolean isMember = other.gossip() != null && !other.gossip().members().isEmpty();
      audit.require(
          Check.ONE_PEKKO_CLUSTER,
          !isMember || !other.ring().isSameRing(node.ring()) || node.ring().isRemoved(other.id),
          () -> node.id + " forms a Pekko cluster, although " + other.id + " is in one");
    }
  }

  private void checkThatAllComeUp() {
    for (int restarts = 0; !awaitAllUp(); restarts++) {
      Optional<WholeNode> stranded =
          nodes.stream()
              .filter(node ->
                  nodes.stream().anyMatch(other -> node.gossip().isStrandedFrom(other.gossip())))
              .min(Comparator.comparingLong(this::timesListed));
      if (!audit.exempts(
          Exemption.STRANDED_NODE, stranded.isPresent() && restarts < nodes.size())) {
        audit.fail(
            Check.ALL_UP,
            "the members are "
                + nodes.stream()
                    .map(node ->
                        node.gossip().members().stream()
                            .map(member ->
                                member.node() + "#" + member.uid() + " " + member.status())
                            .toList())
                    .toList());
        return;
      }
      stranded.orElseThrow().crash();
      stranded.orElseThrow().startAfter(MILLI);
    }
    audit.pass(Check.ALL_UP);
  }

  private boolean awaitAllUp() {
    for (int i = 0; i < MAX_JOIN_SECONDS && audit.isClean(); i++) {
      timeline.runUntil(timeline.now() + SECOND);
      if (audit.isClean()
          && nodes.stream()
              .allMatch(node ->
                  timesListed(node) == nodes.size()
                      && node.context().view().get().outsiders().isEmpty())) {
        return true;
      }
    }
    return !audit.isClean();
  }

  /** Returns how many nodes list this node's actor system as up. */
  private long timesListed(WholeNode node) {
    return nodes.stream()
        .flatMap(other -> other.gossip().members().stream())
        .filter(member -> member.uid() == node.gossip().uid() && member.status() == MemberStage.UP)
        .count();
  }

  private void rest() {
    log(() -> "everything heals");
    network.calm();
    network.limit(FAST_BYTES_PER_SECOND);
    nodes.forEach(WholeNode::thaw);
    nodes.forEach(WholeNode::start);
    if (plan.has(Option.VOLUME_SNAPSHOTS)) {
      snapshots.rest();
    }
    if (plan.mayNeedOperator()) {
      checkThatNoReplicaIsDeleted();
      checkThatRemovedNodesHaveStopped();
      return;
    }
    String unsettled = whatIsUnsettled();
    for (int i = 0; i < MAX_REST_SECONDS && unsettled != null && audit.isClean(); i++) {
      if (plan.founders() == 1) {
        stopFounding(nodes.get(0)); // A node that would found a cluster alone admits no other.
      }
      timeline.runUntil(timeline.now() + SECOND);
      // A second cluster may also be stopped after it has stored its ring, before it ever serves.
      boolean hasStopped =
          haveAllSeedsLostTheRing && nodes.stream().anyMatch(WholeNode::isInSecondCluster);
      if ((servedRings.size() > 1 || hasStopped) && audit.isClean()) {
        checkThatSecondClusterStops();
        return;
      }
      unsettled = whatIsUnsettled();
    }
    if (audit.isClean()) {
      String problem = unsettled;
      audit.require(Check.COMES_TO_REST, problem == null, () -> problem);
    }
    if (audit.isClean() && !plan.has(Option.NO_ADMISSION)) {
      checkThatAllComeUp();
    }
  }

  /**
   * Two sides that have removed each other need not become one cluster, but must keep their data.
   */
  private void checkThatNoReplicaIsDeleted() {
    List<SimulatedDisk> disks = nodes.stream().map(WholeNode::disk).toList();
    List<SimulatedDisk> before = disks.stream().map(SimulatedDisk::copy).toList();
    timeline.runUntil(timeline.now() + SECOND_CLUSTER_NANOS);
    for (int i = 0; i < nodes.size(); i++) {
      NodeId node = nodes.get(i).id;
      Set<String> deleted = new TreeSet<>(before.get(i).journal.keySet());
      deleted.removeAll(disks.get(i).journal.keySet());
      audit.require(Check.NO_LOST_WRITE, deleted.isEmpty(), () -> node + " has deleted " + deleted);
    }
  }

  private void checkThatRemovedNodesHaveStopped() {
    removers.forEach((removed, remover) ->
        audit.require(
            Check.REMOVED_STAYS_OUT,
            !remover.isReady() || !removed.isReady() && remover.ring().isRemoved(removed.id),
            () -> removed.id + " serves or is a member, although " + remover.id + " removed it"));
  }

  private void checkThatSecondClusterStops() {
    timeline.runUntil(timeline.now() + SECOND_CLUSTER_NANOS);
    String first = servedRings.iterator().next();
    for (WholeNode seed : nodes.subList(0, plan.founders())) {
      audit.require(
          Check.SECOND_CLUSTER_STOPS,
          !seed.isReady() || seed.ring().id().equals(first),
          () -> seed.id + " still serves the second ring, although the first one counts it");
    }
  }

  /** Describes why the nodes are not yet one cluster that has all data, or returns null. */
  private String whatIsUnsettled() {
    for (WholeNode node : nodes) {
      if (!node.isReady()) {
        return node.id + " is not ready: " + node.readiness().reason();
      }
    }
    for (WholeNode node : nodes) {
      for (WholeNode other : nodes) {
        if (!node.context().view().get().isDirect(other.id)) {
          return node.id + " does not reach " + other.id;
        }
        if (!node.ring().members().containsKey(other.id) || !node.ring().equals(other.ring())) {
          return node.id + " and " + other.id + " have different versions of the ring";
        }
      }
    }
    for (WholeNode node : nodes) {
      if (node.data().hasLongRaftLog()) {
        return node.id + " has not compacted its Raft log";
      }
      if (!node.context().view().get().level().equals(expectedLevel)) {
        return node.id + " does not have feature level " + expectedLevel.number();
      }
    }
    Ring ring = nodes.get(0).ring();
    for (ReplicaSet replicaSet : ring.replicaSets()) {
      if (plan.layout().hasRegions()
          && clients.canRecoverUnaided()
          && !replicaSet.owners().equals(ring.target().get(replicaSet.range()))) {
        return replicaSet + " has not reached the plan " + ring.plan();
      }
    }
    String ofBuckets = strongBuckets.whatIsUnsettled();
    return ofBuckets != null ? ofBuckets : clients.whatIsUnsettled();
  }

  // What the nodes use

  private void deliver(NodeId to, Envelope envelope) {
    for (WholeNode node : nodes) {
      if (node.id.equals(to) && node.data() != null) {
        onArrival.accept(to, envelope);
        node.data().received(envelope);
      }
    }
  }

  public WholeNode nodeAt(HostPort at) {
    for (WholeNode node : nodes) {
      if (node.address.equals(at)) {
        return node;
      }
    }
    throw new IllegalArgumentException("no node has the address " + at);
  }

  public boolean areConnected(WholeNode from, WholeNode to) {
    return !to.isFrozen() && !network.isCut(from.id, to.id) && !network.isCut(to.id, from.id);
  }

  public boolean anyNodeHasRaftLogs() {
    return nodes.stream().anyMatch(node -> node.data() != null && node.data().runsRaft());
  }

  public long nextUid() {
    return ++lastUid;
  }

  public List<WholeNode> nodes() {
    return nodes;
  }

  public Timeline timeline() {
    return timeline;
  }

  public SimulatedNetwork network() {
    return network;
  }

  public Plan plan() {
    return plan;
  }

  public BugHooks bug() {
    return bug;
  }

  public Audit audit() {
    return audit;
  }

  /** Returns the folder that holds the data directories of this run. */
  public Path home() {
    return home;
  }

  public void log(Supplier<String> what) {
    trace.add(new EventTrace.TraceEntry(timeline.now(), what));
  }
}
