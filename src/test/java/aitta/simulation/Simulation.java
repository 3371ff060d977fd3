package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Runs one plan, then heals all faults and checks that the cluster comes to rest. */
final class Simulation {
  /**
   * Result of a run.
   *
   * @param statistics equal for two runs with the same events
   */
  record Result(Plan plan, List<String> wrong, EventTrace told, String statistics) {
    boolean isWrong() {
      return !wrong.isEmpty();
    }

    List<String> trace() {
      return told.lines();
    }

    /** Findings, the seed to replay, and the trace. */
    String describe() {
      return String.join("\n", wrong)
          + "\nseed "
          + plan.seed()
          + ", "
          + plan.nodes()
          + " nodes, "
          + plan.founders()
          + " of them founders, "
          + plan.replicas()
          + " owners, keys "
          + plan.keys()
          + "; trace:\n"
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
  private final SimulatedBackup backup; // null in runs without
  private final SimulatedFaults faults;
  private final Operator operator;
  private final DecisionTrigger trigger;

  private Simulation(World world, Plan plan, Flaw flaw) {
    this.world = world;
    this.plan = plan;
    this.cluster = new SimulatedCluster(world, plan, flaw);
    this.faults = new SimulatedFaults(cluster);
    this.operator = new Operator(cluster, faults);
    this.clients = new Clients(cluster, plan, faults);
    this.strong = new StrongClients(cluster, plan.keys().get(0));
    this.jobs = new JobClients(cluster, plan.keys().get(0));
    this.readers = new FeedReaders(cluster, plan);
    this.backup = plan.savesBackups() ? new SimulatedBackup(cluster, plan) : null;
    cluster.setBackup(backup);
    this.trigger = new DecisionTrigger(cluster, faults, this::begin);
    cluster.setTrigger(trigger);
  }

  static Result run(World world, Plan plan, Flaw flaw) {
    Simulation simulation = new Simulation(world, plan, flaw);
    try {
      return simulation.run();
    } finally {
      simulation.end();
    }
  }

  private Result run() {
    Timeline timeline = world.timeline();
    cluster.network().calm();
    cluster.nodes().forEach(SimulatedNode::start); // absent nodes ignore it
    timeline.runUntil(500 * MILLI);
    for (Plan.Action action : plan.actions()) {
      timeline.runUntil((500 + action.atMillis()) * MILLI);
      act(action);
      cluster.watch().lookAtAll();
      if (!cluster.wrong().isEmpty()) {
        return result();
      }
    }
    timeline.runUntil((500 + plan.endMillis()) * MILLI);
    rest();
    return result();
  }

  private void act(Plan.Action action) {
    begin(action);
    world.timeline().drain();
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
    } else if (action.kind().isMove()) {
      operator.act(action, random);
    } else {
      faults.act(action, random);
    }
  }

  private void rest() {
    cluster.tell(() -> "everything heals");
    faults.heal();
    int steps = 0;
    String unsettled = whatIsUnsettled(); // whoever looks again may find what this has begun
    while (cluster.wrong().isEmpty() && steps < MAX_REST_STEPS && unsettled != null) {
      world.timeline().runUntil(world.timeline().now() + REST_STEP);
      steps++;
      if (cluster.isMoving() && steps % 5 == 0) {
        operator.tidy();
      }
      if (steps % 5 == 0) {
        plan.keys().forEach(clients::mergeCrowd);
      }
      boolean lostToo = faults.hasLostDisk() && (cluster.isMoving() || plan.replicas() == 2);
      boolean few = lostToo || cluster.isMoving() && (plan.replicas() == 2 || haveTwoRestarted());
      if (steps >= MAX_REST_STEPS / 3 && few) {
        // Too few nodes are left to verify the others: one has lost its disk, or is one of two
        // owners and new.
        cluster.watch().lossIsAccepted();
        present().stream()
            .filter(SimulatedNode::isUp)
            .forEach(node -> node.process().acceptLossWhereNotCaughtUp());
      }
      if (steps == MAX_REST_STEPS / 3 && cluster.isMoving()) {
        acceptLostLogsOfSingleOwners();
      }
      unsettled = whatIsUnsettled();
    }
    if (unsettled != null && cluster.wrong().isEmpty()) {
      for (SimulatedNode node : present()) {
        String statuses = node.isUp() ? node.process().state().statuses() : "is down";
        cluster.tell(() -> node.id + " " + statuses);
      }
      cluster.wrong("the cluster does not come to rest: " + unsettled);
    }
    if (cluster.wrong().isEmpty()) {
      checkAtRest();
    }
  }

  /**
   * An owner that drops its damaged table just as it becomes the only one can't know that it has
   * decided nothing alone. The former owner has everything, and stays: no loss is excused.
   */
  private void acceptLostLogsOfSingleOwners() {
    IntStream.of(cluster.ranges())
        .mapToObj(cluster::ownersOf)
        .filter(owners -> owners.size() == 1 && owners.get(0).isUp())
        .forEach(owners -> owners.get(0).process().acceptLostLogs());
  }

  /** Whether a range has just two owners, one of them new, and both have restarted. */
  private boolean haveTwoRestarted() {
    return IntStream.of(cluster.ranges())
        .filter(
            range ->
                !cluster
                    .bootstrapped()
                    .replicaSetOf(range)
                    .owners()
                    .containsAll(cluster.decidedSets().newest(range).owners()))
        .mapToObj(cluster::ownersOf)
        .anyMatch(two -> two.size() == 2 && two.stream().allMatch(one -> one.starts() > 1));
  }

  private List<SimulatedNode> present() {
    return cluster.nodes().stream().filter(node -> !node.isAbsent()).toList();
  }

  /** Describes what is not settled yet; null if everything is. */
  private String whatIsUnsettled() {
    for (SimulatedNode node : present()) {
      String unsettled =
          node.isUp() ? node.process().state().whatIsUnsettled() : node.id + " is down";
      if (unsettled != null) {
        return unsettled;
      }
    }
    String moving = cluster.isMoving() ? operator.whatIsOnItsWay() : null;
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
      Map<Key, Siblings> parts = owners.get(0).process().state().parts(key);
      for (SimulatedNode owner : owners) {
        if (!owner.process().state().parts(key).equals(parts)) {
          return owners.get(0).id + " and " + owner.id + " have other parts of " + key;
        }
      }
      if (plan.waitsForCollections() && isDead(first)) {
        return "the tombstone of " + key + " is not collected: " + WriteLedger.describe(first);
      }
    }
    String waiting = clients.whoWaits();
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
    present().forEach(SimulatedNode::checkPermits);
    readers.checkAtRest();
    for (Key key : plan.keys()) {
      Siblings held = held(cluster.ownersOf(key).get(0), key);
      if (!key.bucket().equals(FieldScenes.BUCKET)) {
        cluster.ledger().atRest(key, held, faults.hasLostDisk());
      }
      clients.checkAtRest(key, held);
    }
    if (backup != null && cluster.wrong().isEmpty()) {
      backup.checkAtRest();
    }
    if (!cluster.isWhole()) { // a node that believes itself alone finds no leader
      world.timeline().runUntil(world.timeline().now() + SimulatedCluster.DETECTION_NANOS);
    }
    if (cluster.wrong().isEmpty() && (plan.mayNeedOperator() || hasOnlyFormerOwnerLostDisk())) {
      clients.askLeaders(present());
      present().forEach(node -> node.process().acceptLostLogs());
    }
    if (cluster.wrong().isEmpty()) {
      clients.requireLeaders(present());
    }
  }

  /**
   * {A} becomes {A,B}, and A loses its disk before B has an entry of the new epoch. Then nobody
   * knows whether A had decided more alone.
   */
  private boolean hasOnlyFormerOwnerLostDisk() {
    return IntStream.of(cluster.ranges())
        .mapToObj(range -> cluster.decidedSets().newest(range).before())
        .anyMatch(
            before ->
                cluster.nodes().stream()
                    .anyMatch(one -> one.hasLostDisk() && before.equals(List.of(one.id))));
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
    return new Result(plan, List.copyOf(cluster.wrong()), cluster.trace(), statistics);
  }

  private void end() {
    cluster.nodes().forEach(SimulatedNode::crash);
    world.timeline().reset();
    if (backup != null) {
      backup.close();
    }
  }
}
