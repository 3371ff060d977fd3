package aitta.simulation.fault;

import aitta.core.model.NodeId;
import aitta.core.raft.Message;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.strong.table.RaftMessages;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.Plan.Action;
import aitta.simulation.scenario.Plan.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Produces the worst case for a range that drops an owner: writes that only the smallest possible
 * majority has, which includes the dropped owner.
 *
 * <p>For example, the owners P, Q, R, S and T are about to drop T. The vote is delayed while
 * clients write, and no data passes from P, Q and T to the others for some seconds. With {@link
 * Kind#SHRINK_AND_LOSE_DISK}, P loses its disk right after the decision. P, R and S are then a
 * majority of the four owners, although none of them has the writes.
 */
final class ShrinkTrigger {

  private static final long MILLI = 1_000_000;
  private static final long VOTE_DELAY_NANOS = 300 * MILLI;

  private final SimulatedCluster cluster;
  private final SimulatedFaults faults;
  private final Consumer<Action> act;
  private final Action action;
  private final int range;
  // A stalled Raft log holds up the next step, which would hide a bug of the eventual engine.
  private final boolean dropsEntries;
  private final SplittableRandom random;
  private final Set<NodeId> holders = new HashSet<>(); // empty before and after the fault
  private ReplicaSet proposed; // null until the owners vote on the awaited step
  private long voteNanos;

  /**
   * Waits for the step that reduces a range to {@link Action#owner} owners.
   *
   * @param act executes an action of a plan
   */
  ShrinkTrigger(
      SimulatedCluster cluster,
      SimulatedFaults faults,
      Consumer<Action> act,
      Action action,
      int range) {
    this.cluster = cluster;
    this.faults = faults;
    this.act = act;
    this.action = action;
    this.range = range;
    this.dropsEntries = action.number() % 2 == 0;
    this.random = new SplittableRandom(action.number());
  }

  /** Returns for how many ns a request that has just arrived is held up. */
  long delayOf(PeerMessage.PeerRequest request) {
    if (!(request instanceof OwnerMessage.Accept accept) || accept.next().range() != range) {
      return 0;
    }
    ReplicaSet current = cluster.decidedSets().newest(range);
    if (proposed == null && accept.next().n() == action.owner() && current.n() > action.owner()) {
      proposed = accept.next();
      voteNanos = cluster.timeline().now() + VOTE_DELAY_NANOS;
      writeToSmallestMajority(current);
    }
    return Math.max(0, voteNanos - cluster.timeline().now());
  }

  /** Returns whether a request is lost, because it could spread the writes to further nodes. */
  boolean drops(NodeId from, NodeId to, PeerMessage.PeerRequest request) {
    return holders.contains(from) != holders.contains(to)
        && (request instanceof EventualMessage.Store
            || request instanceof RangeMessage.Compare
            || dropsEntries
                && request instanceof StrongMessage.RaftPayload raft
                && RaftMessages.of(raft).body() instanceof Message.Append append
                && !append.entries().isEmpty());
  }

  private void writeToSmallestMajority(ReplicaSet current) {
    holders.addAll(current.owners());
    holders.removeAll(proposed.owners());
    holders.add(proposed.primary()); // It is usually the Raft leader.
    // The last owners are the next to be dropped.
    for (int i = proposed.n() - 1; holders.size() < current.majority(); i--) {
      holders.add(proposed.owners().get(i));
    }
    String names = current.owners().stream().filter(holders::contains).toList().toString();
    cluster.log(() -> "no data passes between " + names + " and the other nodes");
    cluster.timeline().after(action.lastsMillis() * MILLI, holders::clear);
    later(random.nextInt(4) == 0 ? Kind.STRICT_DELETE : Kind.STRICT_WRITE, proposed.primary(), 1);
    for (int i = 0; i < 4; i++) {
      later(Kind.STRONG, proposed.primary(), random.nextLong(100));
    }
  }

  /** Is called when the first node learns that a replica set was decided. */
  void decided(ReplicaSet next) {
    if (next.equals(proposed) && action.kind() == Kind.SHRINK_AND_LOSE_DISK) {
      // By then, the other nodes have usually learned the decision.
      cluster.timeline().after(random.nextLong(4, 200) * MILLI, this::loseDisk);
    }
  }

  private void loseDisk() {
    List<NodeId> staying = new ArrayList<>(proposed.owners());
    staying.retainAll(holders);
    if (staying.isEmpty()) {
      return;
    }
    NodeId victim = staying.get(random.nextInt(staying.size()));
    holders.remove(victim);
    act.accept(actionAt(Kind.LOSE_DISK, victim, random.nextLong(20, 500)));
    if (random.nextBoolean()) {
      int part = holders.stream().mapToInt(holder -> 1 << cluster.indexOf(holder)).sum();
      faults.cut(part, action.lastsMillis() * MILLI, false);
    }
  }

  private void later(Kind kind, NodeId node, long millis) {
    Action request = actionAt(kind, node, 0);
    cluster.timeline().after(millis * MILLI, () -> act.accept(request));
  }

  private Action actionAt(Kind kind, NodeId node, long lastsMillis) {
    int at = Plan.nodeAt(cluster.indexOf(node));
    return new Action(0, kind, random.nextLong(), action.key(), at, lastsMillis);
  }
}
