package aitta.simulation.cluster;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.ring.Acceptor;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.core.ring.SettledRings;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.hint.HintDelivery;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.strong.table.RaftMessages;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.check.Audit;
import aitta.simulation.check.Check;
import aitta.simulation.check.CopiesOnDisk;
import aitta.simulation.check.DecidedReplicaSets;
import aitta.simulation.check.ExpectedQuorums;
import aitta.simulation.check.LostDisks;
import aitta.simulation.check.OwnersHaveCopiesCheck;
import aitta.simulation.check.QuorumIntersectionCheck;
import aitta.simulation.check.RecordingExecutor;
import aitta.simulation.check.WriteLedger;
import aitta.simulation.client.SimulatedBackup;
import aitta.simulation.client.StrongRequest;
import aitta.simulation.fault.Availability;
import aitta.simulation.fault.DecisionTrigger;
import aitta.simulation.fault.PlannedWork;
import aitta.simulation.runtime.EventTrace;
import aitta.simulation.runtime.Timeline;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Layout;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The cluster of one run: its nodes, the network between them, and the checks that observe them.
 */
public final class SimulatedCluster {
  public static final int RANGES = 16;
  static final Duration GRACE = Duration.ofSeconds(6);
  static final Duration SETTLE = Duration.ofSeconds(12);
  static final Duration HEDGE_AFTER = Duration.ofMillis(20);
  public static final Duration FALLBACK_AFTER = Duration.ofMillis(200);
  static final Duration REPAIR_INTERVAL = Duration.ofSeconds(8);
  static final HintDelivery.Throttling HINT_RATE =
      new HintDelivery.Throttling(Duration.ofSeconds(2), 16, 1 << 16, () -> 8 << 20);

  private static final NodeId NONEXISTENT_NODE = new NodeId("nobody");

  /**
   * The longest time that a node takes to detect that another node has become reachable or
   * unreachable.
   */
  public static final long DETECTION_NANOS = 4_000_000_000L;

  /** Whether traces include each message sent. */
  private static final boolean MESSAGES = Boolean.getBoolean("aitta.simulation.messages");

  private static final Map<List<?>, Ring> RINGS = new ConcurrentHashMap<>();

  private final Timeline timeline;
  private final BugHooks bug;
  private final SplittableRandom random;
  private final SimulatedNetwork network;
  private final Plan plan;
  private final Ring bootstrapped;
  private final int founders;
  private final boolean moving;
  private final DecidedReplicaSets decidedSets;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<NodeId, SimulatedNode> byId = new HashMap<>();
  private final List<Key> keys;
  private final RecordingExecutor strongExecutor;
  private Consumer<StrongRequest> progressListener = request -> {};
  private final int[] ranges;

  private final List<EventTrace.TraceEntry> trace = new ArrayList<>();
  private final Audit audit = new Audit(this::log);
  private final LostDisks lostDisks = new LostDisks(nodes);
  private final WriteLedger ledger = new WriteLedger(audit, lostDisks, () -> timeline().now());
  private final CopiesOnDisk copies = new CopiesOnDisk(this);
  private final ExpectedQuorums quorums = new ExpectedQuorums(this);
  private final QuorumIntersectionCheck watch;
  private final Availability availability = new Availability(this);
  private final PlannedWork plannedWork = new PlannedWork(this);
  private DecisionTrigger trigger;
  private SimulatedBackup backup; // null in runs without a backup
  private OwnersHaveCopiesCheck ownerCopies; // null before the first slow handoff
  private int reads;
  private double slowDisk;
  private boolean hasEndedSlowRequests;
  private final long maxHintBytes;
  private final SiblingLimits limits;

  private final boolean lists;
  private final boolean clocksAgree;

  public SimulatedCluster(World world, Plan plan, BugHooks bug) {
    this.timeline = world.timeline();
    this.bug = bug;
    this.random = new SplittableRandom(plan.seed());
    this.network =
        new SimulatedNetwork(
            timeline,
            plan.seed(),
            plan.asBytes(),
            plan.has(Option.HELD_MESSAGES),
            plan.layout().roundTripMillis(),
            (to, envelope) -> {
              // The node is null if the message is for the nonexistent owner of the ranges that the
              // run does not use.
              SimulatedNode node = byId.get(to);
              if (node != null && node.isUp()) {
                node.process().received(envelope);
              }
            });
    this.plan = plan;
    this.founders = plan.founders();
    this.moving = plan.changesOwners();
    this.keys = plan.keys();
    this.strongExecutor = new RecordingExecutor(StrongScenarios.history(keys.get(0)), plan.seed());
    this.clocksAgree = plan.clocksAgree();
    this.ranges = plan.keys().stream().mapToInt(key -> key.range(RANGES)).distinct().toArray();
    this.bootstrapped = withUnused(ring(founders, plan.layout()));
    this.watch = new QuorumIntersectionCheck(this, ledger);
    this.decidedSets = new DecidedReplicaSets(ranges, bootstrapped, audit, this::onDecision);
    this.maxHintBytes = plan.maxHintBytes();
    this.limits = plan.limits();

    this.lists = plan.lists();
    for (int i = 0; i < plan.nodes(); i++) {
      NodeId id = id(i);
      int number = i;
      LongUnaryOperator skew = nowMillis -> plan.skewMillis(number, nowMillis);
      SimulatedNode node =
          new SimulatedNode(id, world.machine(i), this, skew, random.split(), i >= founders);
      nodes.add(node);
      byId.put(id, node);
      network.place(id, plan.layout().zoneOf(i));
    }
  }

  private static Ring ring(int size, Layout layout) {
    List<RingMember> members =
        IntStream.range(0, size).mapToObj(i -> new RingMember(id(i), layout.zoneOf(i), 1)).toList();
    return RINGS.computeIfAbsent(
        List.of(members, layout.initial()),
        any -> {
          Ring created = Ring.create("simulated", members, RANGES, layout.initial().replicas());
          return layout.hasRegions() ? SettledRings.withPlan(created, layout.initial()) : created;
        });
  }

  /** Assigns the ranges without keys to a nonexistent node, so that they need no replicas. */
  public Ring withUnused(Ring ring) {
    return unusedTo(ring, NONEXISTENT_NODE);
  }

  /**
   * Assigns the ranges without keys to {@code node}, for production code that requires every range
   * to have a real owner.
   */
  public Ring withoutUnused(Ring ring, NodeId node) {
    return unusedTo(ring, node);
  }

  private Ring unusedTo(Ring ring, NodeId node) {
    return ring.withReplicaSets(
        IntStream.range(0, RANGES)
            .filter(range -> IntStream.of(ranges).noneMatch(one -> one == range))
            .mapToObj(
                range -> new ReplicaSet(range, ring.replicaSetOf(range).epoch() + 1, List.of(node)))
            .toList());
  }

  /** Whether the bucket is strong, which in the simulation depends only on its name. */
  public static boolean isStrong(String bucket) {
    return bucket.startsWith("strong");
  }

  static Spread spreadOf(String bucket) {
    return isStrong(bucket) ? Spread.BY_TAG : Spread.APART;
  }

  private static NodeId id(int index) {
    return new NodeId("n" + (index + 1));
  }

  public int indexOf(NodeId node) {
    return nodes.indexOf(byId.get(node));
  }

  public Layout layout() {
    return plan.layout();
  }

  public String zoneOf(NodeId node) {
    return plan.layout().zoneOf(indexOf(node));
  }

  /** Returns all nodes in the region of this node. */
  public List<SimulatedNode> regionOf(NodeId node) {
    return nodes.stream().filter(other -> zoneOf(other.id).equals(zoneOf(node))).toList();
  }

  DecisionTrigger trigger() {
    return trigger;
  }

  public Timeline timeline() {
    return timeline;
  }

  public BugHooks bug() {
    return bug;
  }

  public WriteLedger ledger() {
    return ledger;
  }

  public long seed() {
    return plan.seed();
  }

  public Ring bootstrapped() {
    return bootstrapped;
  }

  /** Whether members join or leave, or the replication plan changes, in this run. */
  public boolean changesOwners() {
    return moving;
  }

  public boolean has(Option option) {
    return plan.has(option);
  }

  /**
   * Returns the causal context that a client receives from a read. This method uses no random
   * numbers, so it does not alter the rest of the run.
   */
  public ClientContext contextOfRead(Siblings shown) {
    return has(Option.ABBREVIATED_CONTEXTS) && ++reads % 2 == 1
        ? shown.abbreviated()
        : shown.seen();
  }

  public LostDisks lostDisks() {
    return lostDisks;
  }

  public ExpectedQuorums quorums() {
    return quorums;
  }

  public CopiesOnDisk copies() {
    return copies;
  }

  /** Returns the executor that all leaders use for requests on strong buckets. */
  public RecordingExecutor strongExecutor() {
    return strongExecutor;
  }

  public DecidedReplicaSets decidedSets() {
    return decidedSets;
  }

  public PlannedWork plannedWork() {
    return plannedWork;
  }

  public Availability availability() {
    return availability;
  }

  public QuorumIntersectionCheck watch() {
    return watch;
  }

  public void setTrigger(DecisionTrigger waiting) {
    trigger = waiting;
  }

  public void setBackup(SimulatedBackup ofAll) {
    backup = ofAll;
  }

  /** Whether the continuous backup, if there is one, still needs the tombstones of a range. */
  boolean backupNeedsTombstones(SimulatedNode node, RangeMessage.ApproveCollection approve) {
    return backup != null && backup.needs(node, approve);
  }

  long backedUpRound(SimulatedNode node, int range) {
    return backup == null ? Long.MAX_VALUE : backup.backedUpRound(node, range);
  }

  /** Called when node {@code by} learns that this replica set was decided. */
  void learned(SimulatedNode by, ReplicaSet replicaSet) {
    ReplicaSet before = decidedSets.newest(replicaSet.range());
    decidedSets.observed(replicaSet);
    if (replicaSet.epoch() == before.epoch() + 1) {
      trigger.decided(by, before, replicaSet);
    }
  }

  private void onDecision(ReplicaSet replicaSet) {
    log(() -> "decided: " + replicaSet);
    watch.check(replicaSet.range());
    if (ownerCopies != null) {
      ownerCopies.check();
    }
  }

  public void beforeMove() {
    if (ownerCopies == null && has(Option.SLOW_HANDOFF)) {
      ownerCopies = new OwnersHaveCopiesCheck(this, keys.get(0));
    }
  }

  /** Returns the ring of a random running node, or null if no node is running. */
  Ring someRing(SplittableRandom generator) {
    List<SimulatedNode> up = nodes.stream().filter(SimulatedNode::isUp).toList();
    return up.isEmpty() ? null : up.get(generator.nextInt(up.size())).register().ring();
  }

  /** Returns the result of merging the rings of all nodes that are in the cluster. */
  public Ring ring() {
    return nodes.stream()
        .filter(node -> !node.isAbsent() && node.disk().ring != null)
        .map(node -> node.isUp() ? node.register().ring() : node.disk().ring)
        .reduce(bootstrapped, Ring::merge);
  }

  public int[] ranges() {
    return ranges;
  }

  public SimulatedNetwork network() {
    return network;
  }

  public List<SimulatedNode> nodes() {
    return nodes;
  }

  /** Returns the ranges that contain keys of the run and are owned by this node. */
  public List<Integer> rangesOf(NodeId node) {
    return IntStream.of(ranges)
        .filter(range -> decidedSets.newest(range).isOwner(node))
        .boxed()
        .toList();
  }

  /**
   * Returns the ranges whose {@code RangeSteward} runs on this node. The simulation uses a fixed
   * assignment instead of Cluster Sharding.
   */
  List<Integer> stewardsOn(NodeId node) {
    return IntStream.of(ranges)
        .filter(range -> nodes.get(range % founders).id.equals(node))
        .boxed()
        .toList();
  }

  /** Returns the node that an action targets. */
  public SimulatedNode nodeOf(Plan.Action action, SplittableRandom generator) {
    if (has(Option.PLANNED_WORK) && action.kind().isOfClient()) {
      return plannedWork.balance(generator);
    }
    int any = generator.nextInt(nodes.size());
    if (action.owner() == Plan.NEWCOMER) {
      return nodes.get(nodes.size() - 1);
    }
    if (action.owner() == Plan.ANY) {
      return nodes.get(any);
    }
    if (action.owner() <= Plan.NODES) {
      // a shrunk plan has fewer nodes
      return nodes.get((Plan.NODES - action.owner()) % nodes.size());
    }
    List<SimulatedNode> owners = ownersOf(keyOf(action, generator));
    return owners.get(action.owner() % owners.size());
  }

  public Key keyOf(Plan.Action action, SplittableRandom generator) {
    int any = generator.nextInt(keys.size());
    return keys.get(action.key() == Plan.ANY ? any : action.key() % keys.size());
  }

  public List<SimulatedNode> ownersOf(Key key) {
    return ownersOf(key.range(RANGES));
  }

  public List<SimulatedNode> ownersOf(int range) {
    List<SimulatedNode> owners = new ArrayList<>();
    decidedSets.newest(range).owners().forEach(id -> owners.add(byId.get(id)));
    return owners;
  }

  boolean slowsRequests() {
    return has(Option.SLOW_REQUESTS) && !hasEndedSlowRequests;
  }

  /** Lets all further requests run at full speed. Requests that are slow already stay so. */
  public void endSlowRequests() {
    hasEndedSlowRequests = true;
  }

  boolean clocksAgree() {
    return clocksAgree;
  }

  /** Whether clients list keys in this run. */
  boolean lists() {
    return lists;
  }

  /**
   * Returns the maximum age of hints. The age is short in runs with listings, so that hints expire
   * during an outage.
   */
  Duration hintMaxAge() {
    return Duration.ofSeconds(lists ? 4 : 40);
  }

  /** Whether every node is up and believes that it can reach all others. */
  public boolean isFullyConnected() {
    return nodes.stream()
        .allMatch(node ->
            node.isUp()
                && !node.isFrozen()
                && nodes.stream().allMatch(other -> node.believesReachable(other.id)));
  }

  public SiblingLimits limits() {
    return limits;
  }

  long maxHintBytes() {
    return maxHintBytes;
  }

  long diskLatency(SplittableRandom latency) {
    return latency.nextDouble() < slowDisk
        ? latency.nextLong(1_000_000, 400_000_000)
        : latency.nextLong(100_000, 1_000_000);
  }

  public void slowDisks(double share) {
    slowDisk = share;
  }

  void send(NodeId to, Envelope envelope) {
    if (MESSAGES) {
      Object message =
          envelope.message() instanceof StrongMessage.RaftPayload ofLog
              ? RaftMessages.of(ofLog)
              : envelope.message();
      log(() -> envelope.from() + " to " + to + ": " + message);
    }
    if (envelope.message() instanceof OwnerMessage.Accept accept) {
      trigger.proposed(envelope.from(), accept.next());
    }
    network.send(to, envelope);
  }

  /** Called before a node sends any response to a peer request. */
  void onResponse(
      SimulatedNode by,
      NodeId to,
      PeerMessage.PeerRequest request,
      PeerMessage.PeerResponse answer) {
    if (answer instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.INTERNAL_ERROR) {
      audit().fail(Check.NO_ACTOR_FAILURE, by.id + " threw an exception for " + request);
    }
    if (request instanceof OwnerMessage.Accept accept
        && answer instanceof OwnerMessage.Voted voted
        && voted.reply() instanceof Acceptor.Sealed) {
      trigger.accepted(by, to, accept.next());
    }
    if (request instanceof StrongMessage.ForwardToLeader ask
        && answer instanceof PeerMessage.InProgress) {
      Optional.ofNullable(strongExecutor.requestIn(ask.request())).ifPresent(progressListener);
    }
  }

  /** Sets the listener for the requests on which a leader reports progress. */
  public void onProgressReport(Consumer<StrongRequest> listener) {
    progressListener = listener;
  }

  /** Called whenever a peer request arrives at a node. */
  void onRequest(SimulatedNode to, PeerMessage.PeerRequest request) {
    if (request instanceof EventualMessage.Store store) {
      ledger.sent(store.key(), store.siblings());
    } else if (request instanceof RangeMessage.ApplyCollection apply) {
      apply.keys().forEach(dead -> ledger.collected(dead.key(), dead.digest()));
    }
  }

  // Reachability

  public boolean isReachable(SimulatedNode from, SimulatedNode to) {
    return (to.isUp() || to.isOpeningData)
        && !to.isFrozen()
        && !network.isCut(from.id, to.id)
        && !network.isCut(to.id, from.id);
  }

  /** Updates each node's failure detector with the actual reachability, after a random delay. */
  public void detect() {
    for (SimulatedNode node : nodes) {
      for (SimulatedNode other : nodes) {
        if (node != other) {
          timeline.after(
              random.nextLong(200_000_000, DETECTION_NANOS),
              () -> node.setReachable(other.id, isReachable(node, other)));
        }
      }
    }
  }

  // Findings and trace

  public Audit audit() {
    return audit;
  }

  /**
   * Adds an entry to the trace.
   *
   * @param what the text, which is evaluated only if the trace is printed
   */
  public void log(Supplier<String> what) {
    if (trace.size() < (MESSAGES ? 100_000 : 2_000)) {
      trace.add(new EventTrace.TraceEntry(timeline.now(), what));
    }
  }

  public EventTrace trace() {
    return new EventTrace(trace);
  }
}
