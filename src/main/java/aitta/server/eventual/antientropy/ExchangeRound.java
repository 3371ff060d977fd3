package aitta.server.eventual.antientropy;

import aitta.core.feed.FeedPosition;
import aitta.core.merkle.MerkleTree;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one anti-entropy exchange between two replicas of a range. It compares the
 * roots of their Merkle trees, then branches, leaves and keys, and repairs the keys that differ.
 * Dynamo, SOSP 2007, section 4.7. Not thread-safe.
 *
 * <p>If the local replica started empty, a comparison of keys would find that it lacks all of them.
 * The exchange then makes a {@link RangeCopy} first, and starts over.
 *
 * <p>The local replica is queried with the same requests as the peer's replica. Concurrent writes
 * to either replica are harmless, because an exchange only ever merges versions.
 */
public final class ExchangeRound {

  /**
   * The number of Merkle tree leaves whose keys are listed in one request. Leaves hold few keys, so
   * one request per leaf would be mostly overhead.
   */
  private static final int LEAVES_AT_ONCE = 128;

  /**
   * The maximum number of Merkle root comparisons in one exchange. Each concurrent round of
   * tombstone garbage collection forces another comparison. The exchange fails when it exceeds this
   * limit.
   */
  private static final int MAX_COMPARISONS = 8;

  /** What the replicas reported when the walk of their Merkle trees began. */
  private record WalkStart(long ownIncarnation, FeedPosition ownAt, FeedPosition peerAt) {}

  private final int range;
  private final ExchangeRequests requests = new ExchangeRequests(this::restart);
  private @Nullable ReplicaStatus own;
  private @Nullable ReplicaStatus peer;
  private int comparisons;
  private @Nullable WalkStart walk;
  private boolean needsCopy;
  private boolean salvages;

  /**
   * Creates an exchange, which begins with {@link #start}.
   *
   * @param needsCopy whether the local replica started empty and has received only new writes
   */
  public ExchangeRound(int range, boolean needsCopy) {
    this.range = range;
    this.needsCopy = needsCopy;
  }

  /**
   * Creates an exchange that copies the rows that the local replica may lack even from a peer that
   * has missed tombstone collections. Deleted keys can return, so it requires an accepted loss.
   */
  static ExchangeRound salvaging(int range) {
    ExchangeRound round = new ExchangeRound(range, false);
    round.salvages = true;
    return round;
  }

  public List<ExchangeStep> start() {
    compare();
    return requests.take();
  }

  /** Handles the response to the request with this tag, and returns the next steps. */
  public List<ExchangeStep> replied(int tag, PeerMessage.PeerResponse reply) {
    requests.replied(tag, reply);
    return requests.take();
  }

  /** Aborts the exchange, because the peer is unreachable or too slow. */
  public List<ExchangeStep> abort(String reason) {
    requests.fail(reason);
    return requests.take();
  }

  /**
   * Returns the number of keys compared individually so far. This stays 0 if the replicas are in
   * sync.
   */
  public long keysCompared() {
    return requests.keysCompared.sum();
  }

  /** Returns the number of keys copied, or repaired on either replica, so far. */
  public long keysRepaired() {
    return requests.keysRepaired.sum();
  }

  /** Continues as a new exchange, which relies on nothing that this one has found. */
  private void restart() {
    walk = null;
    compare();
  }

  private void compare() {
    comparisons++;
    if (comparisons > MAX_COMPARISONS) {
      requests.fail("tombstone garbage collection kept restarting the comparison of the replicas");
      return;
    }
    requests.request(
        ExchangeSide.OWN,
        id -> new RangeMessage.Compare(id, range, ReplicaStatus.NONE, 0),
        RangeMessage.Compared.class,
        this::comparePeer);
  }

  private void comparePeer(RangeMessage.Compared mine) {
    own = mine.theirs();
    long root = mine.branches().length == 0 ? 0 : MerkleTree.rootOf(mine.branches());
    // If the local replica has restarted during the exchange, it may have lost the repairs, so it
    // cannot claim to have the peer's data.
    FeedPosition had =
        walk != null && mine.at().start() == walk.ownAt().start()
            ? walk.peerAt()
            : FeedPosition.BEGINNING;
    requests.requestAny(
        ExchangeSide.PEER,
        id -> new RangeMessage.Compare(id, range, mine.theirs(), root, mine.at(), had),
        reply -> {
          if (reply instanceof RangeMessage.Compared theirs) {
            compared(mine, theirs);
          } else {
            String why = ExchangeRequests.describe(ExchangeSide.PEER, reply);
            requests.end(
                walk == null && hasNoReplica(reply)
                    ? new ExchangeStep.NoReplica(why)
                    : new ExchangeStep.Failed(why));
          }
        });
  }

  private static boolean hasNoReplica(PeerMessage.PeerResponse reply) {
    return reply instanceof PeerMessage.Refused refused && refused.reason() == Reason.NOT_OWNER;
  }

  private void compared(RangeMessage.Compared mine, RangeMessage.Compared theirs) {
    if (walk == null) {
      peer = theirs.theirs();
    } else if (own().incarnation() != walk.ownIncarnation()
        || theirs.theirs().incarnation() != peer().incarnation()) {
      // A replica has lost data during the exchange, so the repairs may be gone or incomplete.
      requests.fail("one of the replicas was replaced during the exchange");
      return;
    }
    ReplicaStatus other = theirs.theirs();
    if (other.collections() > own().collections()) {
      catchUp(ExchangeSide.OWN, own().collections(), other);
    } else if (other.collections() < own().collections()) {
      catchUp(ExchangeSide.PEER, other.collections(), own());
    } else if (theirs.branches().length == 0) {
      complete(true, theirs.at(), mine.at());
    } else if (walk != null) {
      boolean isSame = theirs.at().start() == walk.peerAt().start();
      // The Merkle roots still differ, because writes arrived during the exchange.
      complete(false, theirs.at(), isSame ? walk.ownAt() : FeedPosition.BEGINNING);
    } else if (needsCopy) {
      needsCopy = false;
      new RangeCopy(requests, range, own(), false, this::restart).resume();
    } else {
      walk = new WalkStart(own().incarnation(), mine.at(), theirs.at());
      compareBranches(mine.branches(), theirs.branches());
    }
  }

  /**
   * Completes the exchange with a last request to the local replica. That request carries the
   * peer's change feed position, so that feed cursors can fail over from the peer. It also carries
   * the peer's Paxos promises about the next replica set, which the local replica copies if it may
   * have lost its own.
   */
  private void complete(boolean same, FeedPosition peerAt, FeedPosition had) {
    ExchangeStep.End end = new ExchangeStep.Completed(own(), peer(), same);
    requests.request(
        ExchangeSide.OWN,
        id -> new RangeMessage.Compare(id, range, peer(), 0, peerAt, had),
        RangeMessage.Compared.class,
        mine -> requests.end(end));
  }

  private ExchangeStep.OldReplica oldReplica(ExchangeSide side) {
    ReplicaStatus old = side == ExchangeSide.OWN ? own() : peer();
    return new ExchangeStep.OldReplica(
        side, old.incarnation(), Math.max(own().collections(), peer().collections()));
  }

  /**
   * Applies the rounds of tombstone garbage collection that one replica lacks, in order.
   *
   * @param applied the last round that this replica has
   * @param ahead the status of the other replica
   */
  private void catchUp(ExchangeSide behind, long applied, ReplicaStatus ahead) {
    if (!ahead.hasRoundsAfter(applied)) {
      ExchangeStep.End missing = new ExchangeStep.RoundsMissing(behind, peer());
      if (salvages && behind == ExchangeSide.PEER && ahead.isCatchingUp()) {
        new RangeCopy(requests, range, own(), true, () -> requests.end(missing)).resume();
      } else {
        requests.end(ahead.isCatchingUp() ? missing : oldReplica(behind));
      }
      return;
    }
    requests.request(
        behind.other(),
        id -> new RangeMessage.FetchCollection(id, range, applied + 1),
        RangeMessage.LastCollection.class,
        round -> {
          boolean hasMore = applied < round.number() && round.number() < ahead.collections();
          applyCollection(
              behind,
              round,
              hasMore ? () -> catchUp(behind, round.number(), ahead) : this::compare);
        });
  }

  private void applyCollection(ExchangeSide to, RangeMessage.LastCollection last, Runnable next) {
    requests.requestAny(
        to,
        id ->
            new RangeMessage.ApplyCollection(
                id, range, last.number(), last.proposal(), last.keys()),
        reply -> {
          if (reply instanceof EventualMessage.Stored) {
            next.run();
          } else if (ExchangeRequests.hasOtherCollections(reply)) {
            requests.end(oldReplica(to));
          } else {
            requests.fail(to, reply);
          }
        });
  }

  private void compareBranches(long[] ownBranches, long[] theirs) {
    long[] mine = ownBranches.length == 0 ? new long[theirs.length] : ownBranches;
    int[] differing = IntStream.range(0, theirs.length).filter(i -> mine[i] != theirs[i]).toArray();
    if (mine.length != theirs.length) {
      requests.fail(
          "the peer's Merkle tree has " + theirs.length + " branches, expected " + mine.length);
    } else if (differing.length == 0) {
      compare(); // The replicas converged while the request was in flight.
    } else {
      fetchLeaves(differing);
    }
  }

  private void fetchLeaves(int[] branches) {
    long[][] leaves = new long[2][];
    for (ExchangeSide side : ExchangeSide.values()) {
      requests.request(
          side,
          id -> new RangeMessage.FetchLeaves(id, range, branches),
          RangeMessage.Leaves.class,
          reply -> {
            leaves[side.ordinal()] = reply.hashes();
            if (leaves[0] != null && leaves[1] != null) {
              compareLeaves(branches, leaves[0], leaves[1]);
            }
          });
    }
  }

  private void compareLeaves(int[] branches, long[] mine, long[] theirs) {
    if (mine.length != theirs.length) {
      requests.fail(
          "the peer sent " + theirs.length + " Merkle tree leaves, expected " + mine.length);
      return;
    }
    int fanOut = mine.length / branches.length;
    List<LeafWalk.Leaf> differing = new ArrayList<>();
    for (int i = 0; i < mine.length; i++) {
      if (mine[i] != theirs[i]) {
        int leaf = branches[i / fanOut] * fanOut + i % fanOut;
        differing.add(new LeafWalk.Leaf(leaf, mine[i], theirs[i]));
      }
    }
    List<LeafWalk> walks = new ArrayList<>();
    for (int i = 0; i < differing.size(); i += LEAVES_AT_ONCE) {
      int end = Math.min(differing.size(), i + LEAVES_AT_ONCE);
      walks.add(new LeafWalk(differing.subList(i, end)));
    }
    new LeafSearch(requests, range, own(), walks, this::compare).resume();
  }

  private ReplicaStatus own() {
    return Objects.requireNonNull(own);
  }

  private ReplicaStatus peer() {
    return Objects.requireNonNull(peer);
  }
}
