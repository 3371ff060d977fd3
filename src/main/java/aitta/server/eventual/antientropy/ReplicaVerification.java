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
 * Decides whether restarted replicas have lost writes, by checking that no other owner has seen a
 * later state of them. Each caught-up owner confirms or denies a replica's position, and other
 * owners abstain. Not thread-safe.
 */
final class ReplicaVerification {
  enum Verdict {
    OPEN,
    CONFIRMED,
    /** Another owner has seen a later state of this replica, so the replica has lost writes. */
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
   * Creates a verification that tracks no replicas yet.
   *
   * @param suspect whether replicas may have lost the last writes that they acknowledged; if so,
   *     the confirming owners must intersect every quorum
   */
  ReplicaVerification(BooleanSupplier suspect) {
    this.suspect = suspect;
  }

  /**
   * Adds a replica to verify. Adding it again with the same arguments keeps the responses received
   * so far.
   *
   * @param position the replica's incarnation and sequence number at startup
   * @param others the other owners of the range
   */
  void add(RangeIncarnation position, List<NodeId> others) {
    Replica known = replicas.get(position.range());
    if (known == null || !known.position.equals(position) || !known.others.equals(others)) {
      replicas.put(position.range(), new Replica(position, others));
    }
  }

  /** Stops tracking all ranges except the given ones. */
  void retain(Collection<Integer> ranges) {
    replicas.keySet().retainAll(ranges);
  }

  boolean isEmpty() {
    return replicas.isEmpty();
  }

  /**
   * Returns, for each reachable owner, the replica positions that it has not confirmed yet. They
   * are sent in one request per owner.
   */
  Map<NodeId, List<RangeIncarnation>> pendingRequests(Predicate<NodeId> reachable) {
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
   * Records an owner's response to a verification request.
   *
   * @param asked the positions in that request
   */
  void onResponse(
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
