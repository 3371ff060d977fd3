package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.check.Audit;
import aitta.simulation.check.Check;
import aitta.simulation.check.Finding;
import aitta.simulation.check.LoggedViolations;
import aitta.simulation.check.WriteLedger;
import aitta.simulation.client.Clients;
import aitta.simulation.client.ConnectedReaders;
import aitta.simulation.client.FeedReaders;
import aitta.simulation.client.JobClients;
import aitta.simulation.client.SimulatedBackup;
import aitta.simulation.client.StrongClients;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.fault.DecisionTrigger;
import aitta.simulation.fault.Operator;
import aitta.simulation.fault.SimulatedFaults;
import aitta.simulation.runtime.EventTrace;
import aitta.simulation.runtime.Timeline;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Names;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs one plan, then heals all faults and checks that the cluster converges and becomes idle. */
final class Simulation {
  /**
   * The result of a run.
   *
   * @param statistics a summary of counters, which is equal for two runs with the same events
   */
  record Result(Plan plan, Audit audit, EventTrace events, String statistics) {
    List<Finding> findings() {
      return audit.findings();
    }

    boolean hasFailed(Check check) {
      return findings().stream().anyMatch(finding -> finding.check() == check);
    }

    List<String> trace() {
      return events.lines();
    }

    /** Describes the findings, the plan and the trace. */
    String describe() {
      return findings().stream().map(finding -> finding + "\n").collect(Collectors.joining())
          + "%d nodes, %d founders, replicas %s, keys %s, options [%s]; trace:\n"
              .formatted(
                  plan.nodes(),
                  plan.founders(),
                  plan.layout(),
                  plan.keys(),
                  Names.of(new TreeSet<>(plan.options())))
          + String.join("\n", trace());
    }
  }

  private static final long MILLI = 1_000_000;
  private static final long REST_STEP = 2_000 * MILLI;
  private static final int MAX_REST_STEPS = 150;

  private final World world;
  private final Plan plan;
  private final SimulatedCluster cluster;
  private final Clients clients;
  private final StrongClients strong;
  private final JobClients jobs;
  private final FeedReaders readers;
  private final SimulatedBackup backup; // null in runs without a backup
  private final SimulatedFaults faults;
  private final Operator operator;
  private final DecisionTrigger trigger;

  private Simulation(World world, Plan plan, BugHooks bug) {
    this.world = world;
    this.plan = plan;
    this.cluster = new SimulatedCluster(world, plan, bug);
    this.faults = new SimulatedFaults(cluster);
    this.clients = new Clients(cluster, plan);
    this.strong = new StrongClients(cluster, plan.keys().get(0));
    this.operator = new Operator(cluster, faults, strong);
    this.jobs = new JobClients(cluster, plan.keys().get(0));
    this.readers = new FeedReaders(cluster, plan);
    if (plan.has(Option.CONNECTED_READERS)) {
      new ConnectedReaders(cluster, plan).runUntil((500 + plan.endMillis()) * MILLI);
    }
    this.backup = plan.has(Option.BACKUP) ? new SimulatedBackup(cluster, plan) : null;
    cluster.setBackup(backup);
    this.trigger = new DecisionTrigger(cluster, faults, this::begin);
    cluster.setTrigger(trigger);
  }

  static Result run(World world, Plan plan, Supplier<BugHooks> bug) {
    if (plan.has(Option.WHOLE_NODES)) {
      return WholeNodeRun.run(world, plan, bug.get());
    }
    Simulation simulation = new Simulation(world, plan, bug.get());
    try {
      return LoggedViolations.watch(simulation.cluster.audit(), simulation::run);
    } finally {
      simulation.end();
    }
  }

  private Result run() {
    Timeline timeline = world.timeline();
    cluster.network().calm();
    cluster.nodes().forEach(SimulatedNode::start); // skips nodes that have not joined
    timeline.runUntil(500 * MILLI);
    if (plan.has(Option.PLANNED_WORK)) {
      cluster.plannedWork().begin(operator);
    }
    for (Plan.Action action : plan.actions()) {
      timeline.runUntil((500 + action.atMillis()) * MILLI);
      act(action);
      cluster.watch().checkAll();
      if (!cluster.audit().isClean()) {
        return result();
      }
    }
    timeline.runUntil((500 + plan.endMillis()) * MILLI);
    cluster.plannedWork().finish();
    rest();
    return result();
  }

  private void act(Plan.Action action) {
    begin(action);
    world.timeline().drain();
    requireNoDivergence();
  }

  /** These runs roll back at most one disk, which must never cost a committed entry. */
  private void requireNoDivergence() {
    for (SimulatedNode node : cluster.nodes()) {
      List<Integer> ranges = node.isUp() ? node.process().divergedRanges() : List.of();
      cluster
          .audit()
          .require(
              Check.ROLLBACK_REPORTED,
              ranges.isEmpty(),
              () -> node.id + " has diverged in the ranges " + ranges);
    }
  }

  private void begin(Plan.Action action) {
    SplittableRandom random = new SplittableRandom(action.number());
    if (action.kind().waitsForDecision()) {
      trigger.set(action, cluster.keyOf(action, random).range(SimulatedCluster.RANGES));
    } else if (action.kind() == Plan.Kind.STRONG) {
      strong.act(action, random);
    } else if (action.kind() == Plan.Kind.JOB) {
      jobs.act(cluster.nodeOf(action, random), random);
    } else if (action.kind().isOfClient()) {
      clients.act(action, random);
    } else if (plan.has(Option.PLANNED_WORK)) {
      cluster.plannedWork().add(action);
    } else if (action.kind().isMove()) {
      cluster.beforeMove();
      operator.act(action, random);
    } else {
      faults.act(action, random);
    }
  }

  private void rest() {
    cluster.log(() -> "everything heals");
    faults.heal();
    int steps = 0;
    // Call whatIsUnsettled() only once per step, because it may send new requests.
    String unsettled = whatIsUnsettled();
    while (cluster.audit().isClean() && steps < MAX_REST_STEPS && unsettled != null) {
      world.timeline().runUntil(world.timeline().now() + REST_STEP);
      steps++;
      requireNoDivergence();
      if (cluster.changesOwners() && steps % 5 == 0) {
        operator.removeStoppedMembers();
      }
      if (steps % 5 == 0) {
        plan.keys().forEach(clients::resolveExcessSiblings);
      }
      if (steps == MAX_REST_STEPS / 3 && plan.has(Option.REMOVAL_MUST_END)) {
        requireEndOfRemoval();
      }
      for (int range : cluster.ranges()) {
        if (steps >= MAX_REST_STEPS / 3) {
          forgetDecisionOnLostDisk(range);
          acceptLossOfOnlyCopy(range);
        }
        if (steps >= MAX_REST_STEPS / 3 && hasTooFewVerifyingOwners(range)) {
          operator.acceptLoss(range);
        }
      }
      if (steps == MAX_REST_STEPS / 3 && cluster.changesOwners()) {
        acceptLostLogsOfSingleOwners();
      }
      unsettled = whatIsUnsettled();
    }
    if (unsettled != null && cluster.audit().isClean()) {
      for (SimulatedNode node : present()) {
        String statuses = node.isUp() ? node.process().state().statuses() : "is down";
        cluster.log(() -> node.id + " " + statuses);
      }
      cluster.audit().fail(Check.COMES_TO_REST, unsettled);
    }
    if (cluster.audit().isClean()) {
      cluster.audit().pass(Check.COMES_TO_REST);
      checkAtRest();
    }
  }

  /** Checks that no range has a removed owner, and that all verifiable repairs have ended. */
  private void requireEndOfRemoval() {
    for (int range : cluster.ranges()) {
      for (SimulatedNode owner : cluster.ownersOf(range)) {
        if (owner.isAbsent()
            || !plan.has(Option.OVERWRITTEN_DAMAGE) && !owner.process().state().isCaughtUp(range)) {
          cluster
              .audit()
              .fail(
                  Check.COMES_TO_REST,
                  "range " + range + " still waits for " + owner.id + " after a removal");
        }
      }
    }
  }

  /**
   * Accepts data loss, as an operator would, for the Raft logs of ranges with a single owner. An
   * owner may delete its damaged Raft log just as it becomes the only owner. It then cannot rule
   * out that it committed entries on its own, so it waits for an operator. The former owner still
   * has all entries, so the checks still allow no lost data.
   */
  private void acceptLostLogsOfSingleOwners() {
    present().stream()
        .filter(SimulatedNode::isUp)
        .forEach(node ->
            node.process().acceptLostLogs(range -> cluster.ownersOf(range).equals(List.of(node))));
  }

  /**
   * A sole owner decides on the next replica set alone. If it loses its disk before any other node
   * has learned of the decision, the range stays in the previous epoch.
   */
  private void forgetDecisionOnLostDisk(int range) {
    ReplicaSet newest = cluster.decidedSets().newest(range);
    if (newest.hasGrownFromOne()
        && present().stream()
            .anyMatch(node -> newest.before().contains(node.id) && node.hasLostDisk())
        && present().stream()
            .allMatch(node ->
                node.isUp()
                    && node.process().state().replicaSetOf(range).epoch() < newest.epoch())) {
      cluster.log(() -> "no node remembers " + newest);
      cluster.decidedSets().forgetNewest(range);
    }
  }

  /**
   * Resumes a range whose owners changed from {A} to {A, B}, if A's disk was replaced before B had
   * a Raft entry. No node then knows what A had committed on its own. Writes may be missing
   * afterwards only if A did lose data, and has waited for the operator.
   */
  private void acceptLossOfOnlyCopy(int range) {
    ReplicaSet newest = cluster.decidedSets().newest(range);
    for (SimulatedNode node : present()) {
      boolean hadOnlyCopy = newest.hasGrownFromOne() && newest.before().contains(node.id);
      boolean isReplaced = node.hasLostDisk() || plan.copiesDisks();
      if (hadOnlyCopy && isReplaced && node.isUp() && node.process().isLogBlocked(range)) {
        if (node.hasLostDisk()) {
          strong.acceptLoss(range);
        }
        node.process().acceptLostLogs(other -> other == range);
      }
    }
  }

  /**
   * Whether a range may need an operator because too few owners are left to confirm that each
   * other's replicas have lost no data. Unless single members join or leave, that takes forced
   * owners, or the loss of a disk by one of two owners. A third owner does not count while it is
   * new.
   */
  private boolean hasTooFewVerifyingOwners(int range) {
    ReplicaSet newest = cluster.decidedSets().newest(range);
    List<SimulatedNode> atRisk =
        cluster.ownersOf(range).stream()
            .filter(owner -> newest.n() <= 2 || !newest.isNewOwner(owner.id))
            .toList();
    return cluster.ring().forced().contains(range)
        || faults.hasOverlappingDamage(range)
        || atRisk.size() <= 2 && atRisk.stream().anyMatch(SimulatedNode::hasLostDisk)
        || plan.changesSingleMembers() && hasLostVerifierWhileMembersChange(range);
  }

  /** Whether an owner has lost its disk, or the range has two owners and one of them is new. */
  private boolean hasLostVerifierWhileMembersChange(int range) {
    boolean hasLostDisk =
        cluster.nodes().stream()
            .anyMatch(node -> node.hasLostDisk() && cluster.decidedSets().hasOwned(node.id, range));
    List<SimulatedNode> owners = cluster.ownersOf(range);
    boolean hasNewOwner =
        owners.stream()
            .anyMatch(owner -> !cluster.bootstrapped().replicaSetOf(range).isOwner(owner.id));
    boolean haveTwoRestarted =
        owners.size() == 2 && owners.stream().allMatch(owner -> owner.starts() > 1);
    boolean startedWithTwo = plan.layout().initial().replicas() == 2 && owners.size() <= 2;
    return hasLostDisk || hasNewOwner && (startedWithTwo || haveTwoRestarted);
  }

  private List<SimulatedNode> present() {
    return cluster.nodes().stream().filter(node -> !node.isAbsent()).toList();
  }

  /**
   * Describes outstanding work or a difference between replicas, or returns null if the cluster has
   * converged and is idle.
   */
  private String whatIsUnsettled() {
    String unrepaired = faults.whatIsUnrepaired();
    String other = whatElseIsUnsettled();
    return unrepaired != null ? unrepaired : other;
  }

  private String whatElseIsUnsettled() {
    for (SimulatedNode node : present()) {
      String unsettled =
          node.isUp() ? node.process().state().whatIsUnsettled() : node.id + " is down";
      if (unsettled != null) {
        return unsettled;
      }
    }
    String moving = cluster.changesOwners() ? operator.describePendingChange() : null;
    if (moving != null) {
      return moving;
    }
    for (Key key : plan.keys()) {
      List<SimulatedNode> owners = cluster.ownersOf(key);
      Siblings first = held(owners.get(0), key);
      for (SimulatedNode owner : owners) {
        if (!held(owner, key).equals(first)) {
          return owners.get(0).id
              + " holds "
              + WriteLedger.describe(first)
              + " of "
              + key
              + ", "
              + owner.id
              + " holds "
              + WriteLedger.describe(held(owner, key));
        }
      }

      if (plan.waitsForCollections() && isDead(first)) {
        return "the tombstone of " + key + " is not collected: " + WriteLedger.describe(first);
      }
    }
    String waiting = clients.describePendingRequest();
    waiting = waiting == null ? strong.whatIsUnsettled() : waiting;
    waiting = waiting == null ? jobs.whatIsUnsettled() : waiting;
    return waiting == null ? readers.whatIsUnsettled() : waiting;
  }

  private static boolean isDead(Siblings held) {
    return !held.isEmpty() && held.versions().stream().allMatch(Version::deleted);
  }

  private static Siblings held(SimulatedNode node, Key key) {
    return node.process().state().held(key);
  }

  private void checkAtRest() {
    cluster.endSlowRequests(); // Otherwise one probe for the leader could make the others time out.
    cluster.audit().pass(Check.NO_ACTOR_FAILURE);
    present().forEach(SimulatedNode::checkPermits);
    readers.checkAtRest();
    for (Key key : plan.keys()) {
      Siblings held = held(cluster.ownersOf(key).get(0), key);
      cluster.ledger().atRest(key, held);
      clients.checkAtRest(key, held);
    }
    if (backup != null && cluster.audit().isClean()) {
      backup.checkAtRest(strong);
    }
    if (!cluster
        .isFullyConnected()) { // failure detectors must recover before a leader can be found
      world.timeline().runUntil(world.timeline().now() + SimulatedCluster.DETECTION_NANOS);
    }
    if (cluster.audit().isClean() && plan.mayNeedOperator()) {
      clients.askLeaders(present());
      present().forEach(node -> node.process().acceptLostLogs(range -> true));
    }
    if (cluster.audit().isClean()) {
      clients.requireLeaders(present());
    }
  }

  private Result result() {
    WriteLedger ledger = cluster.ledger();
    String statistics =
        ledger.acknowledgedCount()
            + " acknowledged of "
            + ledger.assignedCount()
            + " assigned, "
            + ledger.collectedCount()
            + " collected, "
            + cluster.network().sent
            + " messages, "
            + cluster.decidedSets().changes()
            + " changes of owners, "
            + world.timeline().now() / 1_000_000_000
            + " s";
    return new Result(plan, cluster.audit(), cluster.trace(), statistics);
  }

  private void end() {
    cluster.nodes().forEach(SimulatedNode::crash);
    world.timeline().reset();
    if (backup != null) {
      backup.close();
    }
  }
}
