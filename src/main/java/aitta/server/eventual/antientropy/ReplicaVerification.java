package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.RangeIncarnation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides whether restarted replicas are as far as others ever saw them. An owner that has caught
 * up confirms or denies it; one that has not abstains. Used by one thread.
 */
final class ReplicaVerification {
  enum Verdict {
    OPEN,
    CONFIRMED,
    /** An owner has seen this replica further: it has lost something. */
    DENIED
  }

  private static final class Replica {
    private final RangeIncarnation position;
    private final List<NodeId> others;
    private final Set<NodeId> confirmed = new HashSet<>();
    private final Set<NodeId> abstained = new HashSet<>();
    private boolean denied;

    private Replica(RangeIncarnation position, List<NodeId> others) {
      this.position = position;
      this.others = others;
    }

    private boolean awaits(NodeId node) {
      return others.contains(node) && !confirmed.contains(node);
    }
  }

  private final BooleanSupplier suspect;
  private final Map<Integer, Replica> replicas = new TreeMap<>();

  /**
   * @param suspect whether replicas may have lost the last writes that they acknowledged: then so
   *     many owners have to confirm them that every quorum has one of these
   */
  ReplicaVerification(BooleanSupplier suspect) {
    this.suspect = suspect;
  }

  /**
   * Adds a replica to be verified. Adding it again unchanged keeps the answers so far.
   *
   * @param position how far it was when it was started
   * @param others the other owners of the range
   */
  void add(RangeIncarnation position, List<NodeId> others) {
    Replica known = replicas.get(position.range());
    if (known == null || !known.position.equals(position) || !known.others.equals(others)) {
      replicas.put(position.range(), new Replica(position, others));
    }
  }

  /** Forgets all other ranges. */
  void retain(Collection<Integer> ranges) {
    replicas.keySet().retainAll(ranges);
  }

  boolean isEmpty() {
    return replicas.isEmpty();
  }

  /** Questions to ask now, one message a node. */
  Map<NodeId, List<RangeIncarnation>> asks(Predicate<NodeId> reachable) {
    Map<NodeId, List<RangeIncarnation>> asks = new HashMap<>();
    for (Replica replica : replicas.values()) {
      for (NodeId other : replica.others) {
        if (replica.awaits(other) && reachable.test(other)) {
          asks.computeIfAbsent(other, node -> new ArrayList<>()).add(replica.position);
        }
      }
    }
    return asks;
  }

  /**
   * Takes an answer.
   *
   * @param asked the question
   */
  void answered(
      NodeId from, List<RangeIncarnation> asked, Set<Integer> confirmed, Set<Integer> denied) {
    for (RangeIncarnation position : asked) {
      Replica replica = replicas.get(position.range());
      if (replica != null && replica.position.equals(position) && replica.awaits(from)) {
        replica.denied |= denied.contains(position.range());
        if (confirmed.contains(position.range())) {
          replica.confirmed.add(from);
        } else {
          replica.abstained.add(from);
        }
      }
    }
  }

  Verdict verdict(int range, Predicate<NodeId> reachable) {
    Replica replica = replicas.get(range);
    if (replica == null) {
      return Verdict.OPEN;
    }
    if (replica.denied) {
      return Verdict.DENIED;
    }
    boolean heardAll =
        replica.others.stream()
            .filter(reachable)
            .allMatch(node -> replica.confirmed.contains(node) || replica.abstained.contains(node));
    int most = RecoveryExchanges.needed(replica.others.size() + 1);
    int needed = suspect.getAsBoolean() ? most : Math.min(1, most);
    return heardAll && replica.confirmed.size() >= needed ? Verdict.CONFIRMED : Verdict.OPEN;
  }
}
