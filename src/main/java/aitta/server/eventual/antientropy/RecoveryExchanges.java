package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which exchanges the replicas that are catching up still need: with n − w + 1 other owners
 * that have caught up, w the majority, so that every acknowledged write is in one of theirs; or
 * with the former owner whose place the replica took. If another owner may just have left without a
 * successor, it is asked as well. A replica in a copied directory, whole as far as anybody knows,
 * may do with all other owners instead: where all directories were copied, none has caught up. Used
 * by one thread.
 */
final class RecoveryExchanges {
  /** Exchange to run. */
  record Attempt(int range, long incarnation, NodeId peer) {}

  /** How much of the peer's data an exchange has brought. */
  enum Gain {
    NONE,
    /** Everything, which may be nothing. */
    ALL,
    /** Everything, and the peer's replica has restarted and waits to be verified. */
    ALL_OF_UNVERIFIED,
    /** Everything, and the peer's replica had caught up. */
    ALL_OF_CAUGHT_UP
  }

  private static final long FIRST_PAUSE_MILLIS = 250;
  private static final long LONGEST_PAUSE_MILLIS = 8_000;

  private static final class Peer {
    private boolean running;
    private long notBefore = Long.MIN_VALUE;
    private long pause = FIRST_PAUSE_MILLIS;
  }

  /**
   * Needs of one replica.
   *
   * @param owners without this node
   * @param members nodes to complete an exchange with, caught up or not
   * @param predecessor former owner whose place this node took; null for none
   * @param whole whether the replica was copied as it was
   */
  private record Needs(
      long incarnation,
      List<NodeId> owners,
      List<NodeId> members,
      NodeId predecessor,
      boolean whole) {
    private Needs {
      owners = List.copyOf(owners);
      members = List.copyOf(members);
    }
  }

  private static final class Replica {
    private final Needs needs;
    private final Set<NodeId> caughtUp = new HashSet<>(); // of the completed
    private final Set<NodeId> unverified = new HashSet<>(); // of the completed
    private final Set<NodeId> completed = new HashSet<>();
    private final Map<NodeId, Peer> peers = new HashMap<>();

    private Replica(Needs needs) {
      this.needs = needs;
    }

    private Set<NodeId> helpers() {
      Set<NodeId> all = new LinkedHashSet<>(needs.owners());
      all.addAll(needs.members());
      if (needs.predecessor() != null) {
        all.add(needs.predecessor());
      }
      return all;
    }

    private boolean isDoneWith(NodeId node) {
      return caughtUp.contains(node) || needs.members().contains(node) && completed.contains(node);
    }

    private boolean isDone() {
      boolean all = completed.containsAll(needs.members());
      long owners = needs.owners().stream().filter(caughtUp::contains).count();
      boolean enough =
          owners >= needed(needs.owners().size() + 1)
              || needs.whole() && completed.containsAll(needs.owners());
      return enough && all || needs.predecessor() != null && hasAllOfFormerOwners();
    }

    /**
     * [A, B] has become [A, C], and both A and B have restarted. Now nobody verifies B, and C can't
     * verify A. But each earlier write was on both, so C lacks none once it has what both have.
     */
    private boolean hasAllOfFormerOwners() {
      return caughtUp.contains(needs.predecessor()) || unverified.containsAll(helpers());
    }
  }

  private final Map<Integer, Replica> replicas = new TreeMap<>();

  /** Smallest number of other owners that includes one of every majority; 0 for a lone owner. */
  static int needed(int owners) {
    return owners == 1 ? 0 : owners - (owners / 2 + 1) + 1;
  }

  /**
   * Whether the remaining owners may lack a write that was acknowledged before one of them left
   * without a successor and another lost its disk. The one that left keeps its replica until the
   * others have all of it.
   *
   * @param owners of the range, fewer than it should have
   */
  static boolean mayLackWhatOneHasWhoLeft(int owners) {
    return owners == 1 || owners % 2 == 0;
  }

  /**
   * Adds a replica that is catching up. Exchanges that it has completed keep counting until its
   * incarnation or the owners change.
   *
   * @param others the other owners of the range
   * @param predecessor former owner that has all that the replica may lack; null for none
   */
  void add(int range, long incarnation, List<NodeId> others, NodeId predecessor) {
    add(range, new Needs(incarnation, others, List.of(), predecessor, false));
  }

  /** Adds an unverified replica in a copied directory. */
  void addCopied(int range, long incarnation, List<NodeId> others) {
    add(range, new Needs(incarnation, others, List.of(), null, true));
  }

  /**
   * Adds a replica of a range with too few owners, where one that just left may hold what the
   * others lack.
   *
   * @param members the other nodes of the ring, that one among them
   */
  void addOfFewer(int range, long incarnation, List<NodeId> others, List<NodeId> members) {
    List<NodeId> more = members.stream().filter(node -> !others.contains(node)).toList();
    add(range, new Needs(incarnation, others, more, null, false));
  }

  private void add(int range, Needs needs) {
    Replica known = replicas.get(range);
    if (known == null || !known.needs.equals(needs)) {
      replicas.put(range, new Replica(needs));
    }
  }

  /** Forgets all other ranges. */
  void retain(Collection<Integer> ranges) {
    replicas.keySet().retainAll(ranges);
  }

  boolean isEmpty() {
    return replicas.isEmpty();
  }

  /** Takes the exchanges to begin now, which then count as running. */
  List<Attempt> begin(long nowMillis, Predicate<NodeId> reachable) {
    List<Attempt> attempts = new ArrayList<>();
    replicas.forEach(
        (range, replica) -> {
          for (NodeId other : replica.helpers()) {
            Peer peer = replica.peers.computeIfAbsent(other, node -> new Peer());
            boolean due = !peer.running && nowMillis >= peer.notBefore;
            if (due && !replica.isDoneWith(other) && reachable.test(other)) {
              peer.running = true;
              attempts.add(new Attempt(range, replica.needs.incarnation(), other));
            }
          }
        });
    return attempts;
  }

  void ended(Attempt attempt, Gain gain, long nowMillis) {
    Replica replica = replicas.get(attempt.range());
    if (replica == null || replica.needs.incarnation() != attempt.incarnation()) {
      return;
    }
    Peer peer = replica.peers.get(attempt.peer());
    if (peer == null) {
      return; // begun under an earlier replica set
    }
    peer.running = false;
    peer.notBefore = nowMillis + peer.pause;
    peer.pause = Math.min(2 * peer.pause, LONGEST_PAUSE_MILLIS);
    if (gain != Gain.NONE) {
      replica.completed.add(attempt.peer());
    }
    if (gain == Gain.ALL_OF_CAUGHT_UP) {
      replica.caughtUp.add(attempt.peer());
    } else if (gain == Gain.ALL_OF_UNVERIFIED) {
      replica.unverified.add(attempt.peer());
    }
  }

  boolean hasCaughtUp(int range) {
    Replica replica = replicas.get(range);
    return replica != null && replica.isDone();
  }
}
