package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.persistence.state.table.Holes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which anti-entropy exchanges each recovering replica needs before it has caught up. Not
 * thread-safe.
 *
 * <p>A replica normally needs exchanges with n − w + 1 other caught-up owners, where n is the
 * number of owners and w is a majority. Every acknowledged write is on at least one of those
 * owners. There are four special cases:
 *
 * <ul>
 *   <li>If this node has replaced a former owner, an exchange with that predecessor is enough.
 *   <li>If an owner has just left without a successor, exchanges with all previous owners are
 *       required as well. If it has already dropped its replica, the other exchanges are repeated.
 *   <li>A sole owner needs a response from every member, whatever the ring places on it now,
 *       because a cancelled move can have left a copy anywhere.
 *   <li>If the data directory is a copy and no data loss is known, exchanges with all other owners
 *       are enough, even if those owners have not caught up. This lets a cluster recover after all
 *       its directories were copied. A new owner takes part if no other owner has a known loss.
 * </ul>
 */
final class RecoveryExchanges {
  /**
   * An anti-entropy exchange that a recovering replica must run with a peer. The result is ignored
   * if the replica's incarnation has changed in the meantime.
   */
  record Attempt(int range, long incarnation, NodeId peer) {}

  /**
   * Describes how much of the peer's data an exchange has transferred, and the state of the peer's
   * replica.
   */
  enum Gain {
    NONE,
    /**
     * This replica has all of the peer's data, but the peer is catching up itself or has no
     * replica.
     */
    ALL,
    /**
     * This replica has all of the peer's data. The peer has restarted, and the other owners have
     * not yet confirmed that it lost no writes.
     */
    ALL_OF_UNVERIFIED,
    /** This replica has all of the peer's data, and the peer's replica was caught up. */
    ALL_OF_CAUGHT_UP
  }

  private static final long FIRST_PAUSE_MILLIS = 250;
  private static final long LONGEST_PAUSE_MILLIS = 8_000;

  private static final class Peer {
    private Holes unreliable = Holes.ALL; // The rows for which no exchange counts so far.
    private boolean running;
    private boolean isStale; // True if the running exchange began too early to count.
    private long notBefore = Long.MIN_VALUE;
    private long pause = FIRST_PAUSE_MILLIS;
  }

  /** What a replica was when its data directory was copied. */
  private enum Copied {
    /** The directory is no copy, or the replica is known to have lost data. */
    NO,
    CAUGHT_UP,
    NEW_OWNER
  }

  /**
   * The nodes from which one replica must catch up.
   *
   * @param owners the owners other than this node
   * @param members the nodes with which an exchange must complete, whether or not they have caught
   *     up
   * @param predecessor the former owner that this node replaced, or null
   */
  private record Needs(
      long incarnation,
      List<NodeId> owners,
      List<NodeId> members,
      @Nullable NodeId predecessor,
      Copied copied) {
    private Needs {
      owners = List.copyOf(owners);
      members = List.copyOf(members);
    }
  }

  private static final class Replica {
    private final Needs needs;
    // Peers that were caught up when an exchange with them completed.
    private final Set<NodeId> caughtUp = new HashSet<>();
    // Peers that had restarted and were not yet checked for lost writes when an exchange with them
    // completed.
    private final Set<NodeId> unverified = new HashSet<>();
    private final Set<NodeId> completed = new HashSet<>();
    private final Map<NodeId, Peer> peers = new HashMap<>();

    private Replica(Needs needs) {
      this.needs = needs;
    }

    private Set<NodeId> helpers() {
      Set<NodeId> all = new LinkedHashSet<>();
      // The predecessor comes first, because an exchange with a dead owner would delay it.
      if (needs.predecessor() != null) {
        all.add(needs.predecessor());
      }
      all.addAll(needs.owners());
      all.addAll(needs.members());
      return all;
    }

    private boolean isDoneWith(NodeId node) {
      return caughtUp.contains(node) || isFormerOwner(node) && completed.contains(node);
    }

    private boolean isFormerOwner(NodeId node) {
      return needs.members().contains(node) && !needs.owners().contains(node);
    }

    /**
     * Discards the completed and running exchanges with the owners, because a former owner may have
     * handed its writes to them since those exchanges began.
     *
     * <p>Suppose that [A, B, C] became [A, B], and only C has a write after A has lost its disk. A
     * exchanges with B. Then C hands the write to B and drops its replica. A finds nothing on C, so
     * it must ask B again.
     */
    private void repeatWithOwners() {
      needs.owners().forEach(caughtUp::remove);
      peers.values().forEach(peer -> peer.unreliable = Holes.ALL);
      peers.forEach((node, peer) -> peer.isStale = peer.running && needs.owners().contains(node));
    }

    private boolean isDone() {
      boolean all = completed.containsAll(needs.members());
      long owners = needs.owners().stream().filter(caughtUp::contains).count();
      boolean enough =
          owners >= needed(needs.owners().size() + 1)
              || needs.copied() == Copied.CAUGHT_UP && completed.containsAll(needs.owners())
              || needs.copied() == Copied.NEW_OWNER && unverified.containsAll(needs.owners());
      return enough && all || needs.predecessor() != null && hasAllOfFormerOwners();
    }

    /**
     * Returns whether this replica has the data of the caught-up owner that it replaced, or the
     * data of all former owners.
     *
     * <p>Suppose that owners [A, B] became [A, C], and then both A and B restarted. Neither A nor B
     * counts as caught up, because no node can confirm that they lost no writes. But every earlier
     * write was on both A and B, so C is complete once it has the data of both.
     */
    private boolean hasAllOfFormerOwners() {
      return caughtUp.contains(needs.predecessor())
          || needs.owners().size() == 1 && unverified.containsAll(helpers());
    }
  }

  private final Map<Integer, Replica> replicas = new TreeMap<>();

  /**
   * Returns the smallest number of other owners that is sure to intersect every majority, or 0 if
   * the range has only one owner.
   */
  static int needed(int owners) {
    return owners == 1 ? 0 : owners - (owners / 2 + 1) + 1;
  }

  /**
   * Adds a replica that is catching up. Its completed exchanges keep counting until its incarnation
   * or the owners change.
   *
   * @param others the other owners of the range
   * @param predecessor a former owner that has everything the replica may lack, or null
   */
  void add(int range, long incarnation, List<NodeId> others, @Nullable NodeId predecessor) {
    add(range, new Needs(incarnation, others, List.of(), predecessor, Copied.NO));
  }

  /**
   * Adds a replica whose data directory is a copy, and which the other owners have not yet checked
   * for lost writes.
   */
  void addCopied(int range, long incarnation, List<NodeId> others) {
    add(range, new Needs(incarnation, others, List.of(), null, Copied.CAUGHT_UP));
  }

  /**
   * Adds a new owner's replica that is catching up in a copied data directory.
   *
   * <p>Suppose that C has joined A and B, and all three directories are copied. A and B need C to
   * confirm that they lost no writes, so C cannot wait for them to count as caught up.
   */
  void addCopiedNewOwner(
      int range, long incarnation, List<NodeId> others, @Nullable NodeId predecessor) {
    add(range, new Needs(incarnation, others, List.of(), predecessor, Copied.NEW_OWNER));
  }

  /**
   * Adds a replica of a range that has shrunk, where an owner that has just left may hold writes
   * that the remaining owners lack.
   *
   * @param previous the other owners of the previous epoch that are still members of the ring
   */
  void addAfterShrinking(int range, long incarnation, List<NodeId> others, List<NodeId> previous) {
    add(range, new Needs(incarnation, others, previous, null, Copied.NO));
  }

  /** Adds the replica of a range's only owner, which needs all other members of the ring. */
  void addSoleOwner(int range, long incarnation, List<NodeId> members) {
    add(range, new Needs(incarnation, List.of(), members, null, Copied.NO));
  }

  /** Adds a replica whose loss is accepted. It needs all survivors, caught up or not. */
  void addAccepted(int range, long incarnation, List<NodeId> survivors) {
    add(range, new Needs(incarnation, List.of(), survivors, null, Copied.NO));
  }

  private void add(int range, Needs needs) {
    Replica known = replicas.get(range);
    if (known == null || !known.needs.equals(needs)) {
      replicas.put(range, new Replica(needs));
    }
  }

  /** Stops tracking all ranges except the given ones. */
  void retain(Collection<Integer> ranges) {
    replicas.keySet().retainAll(ranges);
  }

  /** Returns the exchanges that are due now, and marks them as running. */
  List<Attempt> begin(long nowMillis, Predicate<NodeId> reachable) {
    List<Attempt> attempts = new ArrayList<>();
    replicas.forEach((range, replica) -> {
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

  /**
   * Records the result of an exchange.
   *
   * @param unreliable the rows that the peer may have lacked when the exchange began
   */
  void ended(Attempt attempt, Gain gain, Holes unreliable, long nowMillis) {
    Replica replica = replicas.get(attempt.range());
    if (replica == null || replica.needs.incarnation() != attempt.incarnation()) {
      return;
    }
    Peer peer = replica.peers.get(attempt.peer());
    if (peer == null) {
      return; // The exchange was started for an earlier replica set.
    }
    peer.running = false;
    peer.notBefore = nowMillis + peer.pause;
    peer.pause = Math.min(2 * peer.pause, LONGEST_PAUSE_MILLIS);
    if (peer.isStale) {
      peer.isStale = false;
      return;
    }
    if (gain == Gain.ALL && replica.isFormerOwner(attempt.peer())) {
      replica.repeatWithOwners();
    }
    if (gain != Gain.NONE) {
      replica.completed.add(attempt.peer());
      peer.unreliable = peer.unreliable.intersection(unreliable);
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

  /** Returns whether exchanges with all required nodes have completed, caught up or not. */
  boolean hasGathered(int range) {
    Replica replica = replicas.get(range);
    return replica != null && replica.completed.containsAll(replica.helpers());
  }

  /**
   * Returns whether exchanges with all reachable nodes, and with at least one, have completed. A
   * restarted replica needs confirmations from the same nodes; see {@link ReplicaVerification}.
   */
  boolean hasGathered(int range, Predicate<NodeId> reachable) {
    Replica replica = replicas.get(range);
    return replica != null
        && !replica.completed.isEmpty()
        && replica.helpers().stream().filter(reachable).allMatch(replica.completed::contains);
  }

  /**
   * Applies the rule for catching up to each row, and returns the rows that fail it. If A, B and C
   * have lost different keys, none of them is caught up, but B and C are a quorum for A's keys.
   */
  Holes withoutQuorum(int range, int owners) {
    Replica replica = Objects.requireNonNull(replicas.get(range));
    if (!replica.completed.containsAll(replica.needs.members())) {
      return Holes.ALL; // A former owner may have the only copy of any write.
    }
    int quorum = Math.max(1, needed(owners));
    // Element i holds the rows that fewer than i of the owners so far have intact.
    Holes[] below = new Holes[quorum + 1];
    Arrays.setAll(below, i -> i == 0 ? Holes.NONE : Holes.ALL);
    for (NodeId owner : replica.needs.owners()) {
      Holes unreliable = replica.peers.getOrDefault(owner, new Peer()).unreliable;
      for (int i = quorum; i > 0; i--) {
        below[i] = below[i].intersection(unreliable).union(below[i - 1]);
      }
    }
    return below[quorum];
  }
}
