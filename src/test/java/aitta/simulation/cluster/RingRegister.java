package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.simulation.disk.SimulatedDisk;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One process's copy of the ring. This class replaces Pekko Distributed Data and the actor that
 * saves the ring. Decided replica sets are added in batches, saved after a delay, and reach other
 * nodes at different times and in any order. Nodes therefore disagree for a while, and a crash
 * loses the newest changes.
 */
public final class RingRegister {
  private static final long MOMENT_NANOS = 100_000_000;

  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final SimulatedDisk disk;
  private final SplittableRandom random;
  private final Map<Integer, ReplicaSet> decided = new TreeMap<>(); // not yet added to the ring
  private final Set<NodeId> pendingGossip = new HashSet<>();
  private Ring ring;
  private boolean taking;
  private boolean saving;
  private boolean closed;

  RingRegister(
      SimulatedNode node, SimulatedCluster cluster, SimulatedDisk disk, SplittableRandom random) {
    this.node = node;
    this.cluster = cluster;
    this.disk = disk;
    this.random = random;
    this.ring = disk.ring;
    cluster.quorums().adopted(node.id, ring.plan());
  }

  public Ring ring() {
    return ring;
  }

  /** Stops all updates and gossip when the process exits. */
  void close() {
    closed = true;
  }

  private void soon(long nanos, Runnable what) {
    cluster
        .timeline()
        .after(
            nanos,
            () ->
                node.run(() -> {
                  if (!closed) {
                    what.run();
                  }
                }));
  }

  /** Exchanges rings with all running nodes after a start. */
  void begin() {
    cluster.nodes().stream().filter(other -> other != node).forEach(this::greet);
  }

  private void greet(SimulatedNode other) {
    if (other.isUp() && other.register().ring != ring) {
      tell(other);
      other.register().tell(node);
    }
  }

  void decided(ReplicaSet replicaSet) {
    decided.merge(replicaSet.range(), replicaSet, (a, b) -> a.epoch() >= b.epoch() ? a : b);
    if (!taking) {
      taking = true;
      soon(MOMENT_NANOS, this::take);
    }
  }

  private void take() {
    taking = false;
    adopt(ring.withReplicaSets(decided.values()));
    decided.clear();
  }

  /**
   * Applies a change made by an operator or by this node. The change is saved to disk before other
   * nodes learn of it.
   */
  public void change(UnaryOperator<Ring> change) {
    take();
    Ring changed = change.apply(ring);
    if (!changed.equals(ring)) {
      ring = changed;
      disk.ring = changed;
      spread();
    }
  }

  private void receive(Ring other) {
    adopt(ring.merge(other));
  }

  private void adopt(Ring newer) {
    if (newer.equals(ring)) {
      return;
    }
    boolean removed = newer.isRemoved(node.id) && !ring.isRemoved(node.id);
    ring = newer;
    spread();
    if (removed) {
      disk.ring = ring;
      node.onRemovalLearned();
    } else if (!saving) {
      saving = true;
      soon(
          MOMENT_NANOS,
          () -> {
            saving = false;
            disk.ring = ring;
          });
    }
  }

  private void spread() {
    node.discardView();
    cluster.quorums().adopted(node.id, ring.plan());
    cluster.decidedSets().observed(ring);
    cluster.nodes().stream().filter(other -> other != node).forEach(this::tell);
  }

  private void tell(SimulatedNode other) {
    if (!other.isAbsent() && pendingGossip.add(other.id)) {
      tryToSend(other, random.nextInt(8) == 0 ? 5_000 : 1_000);
    }
  }

  private void tryToSend(SimulatedNode other, int withinMillis) {
    soon(
        random.nextLong(20, withinMillis) * 1_000_000,
        () -> {
          if (cluster.isReachable(node, other)) {
            pendingGossip.remove(other.id);
            Ring sent = ring;
            RingRegister receiver = other.register();
            other.run(() -> receiver.receiveIfOpen(sent));
          } else if (other.isAbsent()) {
            pendingGossip.remove(other.id);
          } else {
            tryToSend(other, 2_000);
          }
        });
  }

  /**
   * Sends the ring to all reachable nodes.
   *
   * @return true if at least one other member received the ring, and every member that this node
   *     believes to be reachable received it
   */
  boolean broadcastAndConfirm(Predicate<NodeId> believedReachable) {
    take();
    broadcast();
    List<SimulatedNode> others =
        cluster.nodes().stream()
            .filter(other -> other != node && ring.members().containsKey(other.id))
            .toList();
    return others.stream().anyMatch(other -> cluster.isReachable(node, other))
        && others.stream()
            .allMatch(
                other -> cluster.isReachable(node, other) || !believedReachable.test(other.id));
  }

  /** Sends the ring to all reachable nodes. */
  void broadcast() {
    for (SimulatedNode other : cluster.nodes()) {
      if (other != node && !other.isAbsent() && cluster.isReachable(node, other)) {
        RingRegister receiver = other.register();
        Ring sent = ring;
        other.run(() -> receiver.receiveIfOpen(sent));
      }
    }
  }

  private void receiveIfOpen(Ring sent) {
    if (!closed) {
      receive(sent);
    }
  }
}
