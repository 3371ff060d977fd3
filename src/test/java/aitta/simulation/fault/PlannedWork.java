package aitta.simulation.fault;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.simulation.check.Check;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.scenario.Plan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Restarts, adds and retires one node at a time, and requires every request to succeed. Each step
 * begins as soon as all nodes serve. The clients use a load balancer that learns the phases with a
 * delay.
 */
public final class PlannedWork {
  private static final long MILLI = 1_000_000;
  private static final long POLL_NANOS = 100 * MILLI;
  private static final long BALANCER_DELAY_NANOS = 800 * MILLI;
  private static final long TIMEOUT_NANOS = 2_000 * MILLI;

  private final SimulatedCluster cluster;
  private final Queue<Plan.Action> steps = new ArrayDeque<>();
  private List<SimulatedNode> backends = List.of();
  private boolean isActive;

  public PlannedWork(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Begins to watch a cluster whose founders have started. */
  public void begin(Operator operator) {
    isActive = true;
    backends = serving();
    cluster.nodes().forEach(node -> node.startsWithWarmUp = true);
    poll(operator, new SplittableRandom(cluster.seed()));
  }

  public void add(Plan.Action step) {
    steps.add(step);
  }

  /** Drops the remaining steps, and waits until all nodes serve. */
  public void finish() {
    steps.clear();
    for (int i = 0; isActive && i < 30; i++) {
      cluster.timeline().runUntil(cluster.timeline().now() + TIMEOUT_NANOS);
      isActive = !areAllServing();
    }
    if (isActive) {
      cluster.audit().fail(Check.COMES_TO_REST, "a node does not serve after planned work");
    }
  }

  /** Returns the node that gets the next request. */
  public SimulatedNode balance(SplittableRandom random) {
    List<SimulatedNode> choice = backends.isEmpty() ? cluster.nodes() : backends;
    SimulatedNode node = choice.get(random.nextInt(choice.size()));
    require(node.isUp(), () -> "the balancer chose " + node.id + ", which is down");
    return node;
  }

  /** Returns the callback for the outcome of a request that a client is sending. */
  Consumer<Outcome> onRequest(SimulatedNode node, Request request) {
    List<Outcome> outcomes = new ArrayList<>();
    if (isActive) {
      cluster
          .timeline()
          .after(
              TIMEOUT_NANOS,
              () ->
                  require(
                      outcomes.stream().anyMatch(Availability::isServed),
                      () -> node.id + " has not served " + request.key() + " in 2 s: " + outcomes));
    }
    return outcomes::add;
  }

  /** The guarantee needs three replicas, which a shrunk plan may lack. */
  private void require(boolean holds, Supplier<String> finding) {
    if (cluster.layout().initial().replicas() >= 3) {
      cluster.audit().require(Check.SERVES_DURING_PLANNED_WORK, holds, finding);
    }
  }

  private void poll(Operator operator, SplittableRandom random) {
    if (!isActive) {
      return;
    }
    cluster.nodes().stream()
        .filter(SimulatedNode::isUp)
        .forEach(node -> updatePhases(node, random));
    List<SimulatedNode> serving = serving();
    cluster.timeline().after(BALANCER_DELAY_NANOS, () -> backends = serving);
    if (!steps.isEmpty()
        && areAllServing()
        && (!cluster.changesOwners() || operator.describePendingChange() == null)) {
      take(steps.remove(), operator);
    }
    cluster.timeline().after(POLL_NANOS, () -> poll(operator, random));
  }

  private void updatePhases(SimulatedNode node, SplittableRandom random) {
    SimulatedProcess process = node.process();
    Phases phases = process.peers().phases();
    process.drain().followRing();
    if (phases.own() == Phase.WARMING_UP
        && process.state().isReady()
        && (process.isNoticedByAll() || !cluster.bug().waitsUntilNoticed())
        && random.nextInt(5) == 0) {
      phases.setOwn(Phase.WARMING_UP, false);
    }
    if (cluster.bug().servesWhileStarting()) {
      cluster.nodes().stream()
          .filter(other -> other.isOpeningData)
          .forEach(other -> phases.set(other.id, Phase.SERVING));
    }
  }

  private void take(Plan.Action step, Operator operator) {
    SplittableRandom random = new SplittableRandom(step.number());
    if (step.kind().isMove()) {
      operator.act(step, random);
      return;
    }
    SimulatedNode node = cluster.nodeOf(step, random);
    if (node.isUp()) {
      drainAndRestart(node, random);
    }
  }

  private void drainAndRestart(SimulatedNode node, SplittableRandom random) {
    if (cluster.bug().drains() && !node.process().drain().isOver()) {
      node.process().drain().begin();
      cluster.timeline().after(POLL_NANOS, () -> drainAndRestart(node, random));
      return;
    }
    cluster.log(() -> node.id + " stops");
    node.crash();
    cluster.detect();
    cluster.timeline().after(random.nextLong(1, 5_000) * MILLI, () -> start(node, random));
  }

  private void start(SimulatedNode node, SplittableRandom random) {
    cluster.log(() -> node.id + " opens its data");
    node.isOpeningData = true;
    cluster.detect();
    cluster
        .timeline()
        .after(
            random.nextLong(4_000) * MILLI,
            () -> {
              cluster.log(() -> node.id + " starts");
              node.isOpeningData = false;
              node.start();
            });
  }

  private List<SimulatedNode> serving() {
    return cluster.nodes().stream().filter(PlannedWork::isServing).toList();
  }

  private boolean areAllServing() {
    return cluster.nodes().stream().allMatch(node -> node.isAbsent() || isServing(node));
  }

  private static boolean isServing(SimulatedNode node) {
    return node.isUp() && node.process().peers().phases().own() == Phase.SERVING;
  }
}
