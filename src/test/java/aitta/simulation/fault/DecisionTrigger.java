package aitta.simulation.fault;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.Plan.Action;
import aitta.simulation.scenario.Plan.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Injects faults at the moment when the owners of a range decide on a new replica set. Such
 * decisions are rare, so a fault at a fixed time would seldom coincide with one.
 */
public final class DecisionTrigger {
  private static final long MILLI = 1_000_000;

  private final SimulatedCluster cluster;
  private final SimulatedFaults faults;
  private final Consumer<Action> act;
  private final Map<Integer, Action> waiting = new HashMap<>(); // the latest action for each range
  private ShrinkTrigger shrink; // null unless the plan has asked for one

  /**
   * Creates a trigger with no pending actions.
   *
   * @param act executes an action of a plan
   */
  public DecisionTrigger(SimulatedCluster cluster, SimulatedFaults faults, Consumer<Action> act) {
    this.cluster = cluster;
    this.faults = faults;
    this.act = act;
  }

  public void set(Action action, int range) {
    if (action.kind() == Kind.SHRINK_AFTER_WRITES || action.kind() == Kind.SHRINK_AND_LOSE_DISK) {
      shrink = new ShrinkTrigger(cluster, faults, act, action, range);
    } else {
      waiting.put(range, action);
    }
  }

  /** Returns for how many ns a request that has just arrived at a node is held up. */
  public long delayOf(PeerMessage.PeerRequest request) {
    return shrink == null ? 0 : shrink.delayOf(request);
  }

  public boolean drops(NodeId from, NodeId to, PeerMessage.PeerRequest request) {
    return shrink != null && shrink.drops(from, to, request);
  }

  /** Called when {@code rebalancer} asks another owner to accept the replica set {@code next}. */
  public void proposed(NodeId rebalancer, ReplicaSet next) {
    Action action = waiting.get(next.range());
    if (action != null && action.kind() == Kind.SEAL_REGION) {
      waiting.remove(next.range());
      faults.cutRegion(rebalancer, Availability.FAULT_MILLIS * MILLI);
    }
  }

  /**
   * Called when {@code voter} responds to {@code rebalancer} that it has accepted the proposed
   * replica set {@code next}.
   */
  public void accepted(SimulatedNode voter, NodeId rebalancer, ReplicaSet next) {
    Action action = waiting.get(next.range());
    ReplicaSet before = cluster.decidedSets().newest(next.range());
    if (action == null || voter.id.equals(rebalancer) || before.epoch() >= next.epoch()) {
      return;
    }
    if (action.kind() == Kind.ISOLATE_SEALED) {
      waiting.remove(next.range());
      List<SimulatedNode> owners = cluster.ownersOf(next.range());
      SplittableRandom random = new SplittableRandom(action.number());
      soon(() -> cluster.availability().isolateSealed(voter, owners, random));
    }
    if (action.kind() != Kind.STRAGGLE) {
      return;
    }
    for (SimulatedNode late : cluster.ownersOf(next.range())) {
      if (late != voter && !late.id.equals(rebalancer)) {
        waiting.remove(next.range());
        soon(() -> straggle(action, late, voter, rebalancer));
        return;
      }
    }
  }

  /**
   * Called when node {@code by} is the first to learn that the owners have decided to replace the
   * replica set {@code before} with {@code next}.
   */
  public void decided(SimulatedNode by, ReplicaSet before, ReplicaSet next) {
    if (shrink != null) {
      shrink.decided(next);
    }
    Action action = waiting.get(next.range());
    if (action == null
        || action.kind() == Kind.STRAGGLE
        || action.kind() == Kind.ISOLATE_SEALED
        || !before.isOwner(by.id)) {
      return;
    }
    waiting.remove(next.range());
    if (action.kind() == Kind.FORCED_RECONFIGURATION) {
      soon(() -> forcedReconfiguration(action, before, next));
      return;
    }
    List<SimulatedNode> others = new ArrayList<>();
    int part = 0; // bit mask of the deciding node and the new owners
    for (SimulatedNode node : cluster.nodes()) {
      if (node == by || next.isOwner(node.id) && !before.isOwner(node.id)) {
        part |= bit(node);
      } else if (before.isOwner(node.id)) {
        others.add(node);
      }
    }
    int split = part;
    soon(
        action.kind() == Kind.SPLIT
            ? () -> split(action, split, by, others)
            : () -> startAgain(action, by, others));
  }

  /** Runs an action after the current event, not in the middle of a node's work. */
  private void soon(Runnable what) {
    cluster.timeline().after(0, what);
  }

  private int bit(SimulatedNode node) {
    return 1 << cluster.nodes().indexOf(node);
  }

  private void later(
      Kind kind, SplittableRandom random, Action of, SimulatedNode target, long millis) {
    int node = Plan.nodeAt(cluster.nodes().indexOf(target));
    Action action = new Action(0, kind, random.nextLong(), of.key(), node, of.lastsMillis());
    cluster.timeline().after(millis * MILLI, () -> act.accept(action));
  }

  /**
   * Delays messages so that {@code voter} receives writes from {@code late} after it has voted for
   * the next replica set. The node {@code late} is an owner that has not heard of the vote.
   */
  private void straggle(Action action, SimulatedNode late, SimulatedNode voter, NodeId rebalancer) {
    SplittableRandom random = new SplittableRandom(action.number());
    cluster.log(() ->
        late.id
            + " receives nothing from "
            + rebalancer
            + ", and "
            + voter.id
            + " receives its messages late");
    cluster.network().set(rebalancer, late.id, true);
    cluster.network().set(late.id, rebalancer, true);
    cluster.network().delay(late.id, voter.id, random.nextLong(600, 2_400));
    for (int writes = 1 + random.nextInt(3); writes > 0; writes--) {
      later(Kind.STRICT_WRITE, random, action, late, random.nextLong(20));
    }
    cluster
        .timeline()
        .after(
            random.nextLong(2_500, 5_000) * MILLI,
            () -> {
              cluster.network().repair(rebalancer, late.id);
              cluster.network().repair(late.id, rebalancer);
              cluster.network().delay(late.id, voter.id, 0);
              // The failure detection for another fault may have noticed the cut.
              SimulatedNode proposer = cluster.nodes().get(cluster.indexOf(rebalancer));
              if (late.suspects().contains(rebalancer) || proposer.suspects().contains(late.id)) {
                cluster.detect();
              }
            });
  }

  /**
   * Cuts off the owner that knows the next replica set from the owners that do not know it, and
   * sends requests to both sides of the partition. The range's new owners are either on the side of
   * the informed owner or reachable from both sides.
   */
  private void split(Action action, int part, SimulatedNode by, List<SimulatedNode> others) {
    SplittableRandom random = new SplittableRandom(action.number());
    long lasts = random.nextLong(300, 1_500) * MILLI;
    if (random.nextBoolean()) {
      faults.cut(part, lasts, false);
    } else {
      others.forEach(other -> split(by, other, true));
      cluster.timeline().after(lasts, () -> others.forEach(other -> split(by, other, false)));
    }
    for (int writes = 1 + random.nextInt(2); writes > 0; writes--) {
      later(Kind.STRICT_WRITE, random, action, by, random.nextLong(30));
    }
    for (SimulatedNode other : others) {
      for (int reads = 1 + random.nextInt(3); reads > 0; reads--) {
        later(Kind.STRICT_READ, random, action, other, 10 + random.nextLong(250));
      }
      for (int writes = random.nextInt(3); writes > 0; writes--) {
        later(Kind.STRICT_WRITE, random, action, other, 10 + random.nextLong(1_000));
      }
    }
  }

  private void split(SimulatedNode one, SimulatedNode other, boolean cut) {
    cluster.network().set(one.id, other.id, cut);
    cluster.network().set(other.id, one.id, cut);
    cluster.log(() -> one.id + (cut ? " is cut off from " : " is connected again to ") + other.id);
    cluster.detect();
  }

  /**
   * Forcibly removes one of the range's two remaining owners. Meanwhile the other remaining owner,
   * which has missed writes, is cut off from the nodes that have those writes.
   */
  private void forcedReconfiguration(Action action, ReplicaSet before, ReplicaSet next) {
    SplittableRandom random = new SplittableRandom(action.number());
    SimulatedNode missing = cluster.nodes().get(Plan.NODES - action.owner());
    long lasts = random.nextLong(300, 1_500);
    for (SimulatedNode node : cluster.nodes()) {
      if (node != missing && before.isOwner(node.id)) {
        split(missing, node, true);
        cluster.timeline().after(lasts * MILLI, () -> split(missing, node, false));
      }
      if (node != missing && next.isOwner(node.id)) {
        later(Kind.EXPEL, random, action, node, random.nextLong(lasts));
      }
    }
    for (int reads = 3 + random.nextInt(6); reads > 0; reads--) {
      later(Kind.STRICT_READ, random, action, missing, random.nextLong(lasts + 500));
    }
  }

  /**
   * Isolates and removes the only node that knows the decided replica set, and restarts the other
   * previous owners.
   */
  private void startAgain(Action action, SimulatedNode by, List<SimulatedNode> others) {
    SplittableRandom random = new SplittableRandom(action.number());
    faults.cut(bit(by), random.nextLong(8_000, 14_000) * MILLI, false);
    for (SimulatedNode other : others) {
      Action crash =
          new Action(
              0,
              Kind.CRASH,
              random.nextLong(),
              action.key(),
              Plan.nodeAt(cluster.nodes().indexOf(other)),
              20 + random.nextLong(100));
      act.accept(crash);
    }
    later(Kind.EXPEL, random, action, by, 150 + random.nextLong(600));
  }
}
