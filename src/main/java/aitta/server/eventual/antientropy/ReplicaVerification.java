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
 * Decides whether restarted replicas have lost writes. A replica presents its incarnation and its
 * last event sequence number to the other owners. Each caught-up owner confirms the replica if it
 * has never seen a later state, and denies it otherwise. Owners that are catching up abstain. Not
 * thread-safe.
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
   * @param suspect whether this node's replicas may have lost the last writes that they
   *     acknowledged. If so, a replica needs confirmations from enough owners to intersect every
   *     write quorum.
   */
  ReplicaVerification(BooleanSupplier suspect) {
    this.suspect = suspect;
  }

  /**
   * Adds a restarted replica that must be checked for lost writes. Adding it again with the same
   * arguments keeps the responses received so far.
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

  /**
   * Returns, for each reachable owner, the restarted replicas that it has not confirmed yet. The
   * caller sends one request per owner.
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
   * Records which restarted replicas an owner has confirmed or denied.
   *
   * @param asked the replicas that the request listed, each with its incarnation and sequence
   *     number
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
