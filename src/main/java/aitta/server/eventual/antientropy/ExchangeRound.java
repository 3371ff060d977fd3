package aitta.server.eventual.antientropy;

import aitta.core.feed.Place;
import aitta.core.merkle.MerkleTree;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.LeafSearch.KeyDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides the steps of one exchange between two replicas of a range: compares roots, then branches,
 * leaves and keys, and repairs the keys that differ. Dynamo, SOSP 2007, section 4.7. Used by one
 * thread.
 *
 * <p>Both replicas are asked the same questions, this node's own too. One that changes meanwhile
 * does no harm: all that is ever stored is a join.
 */
public final class ExchangeRound {
  /** Differences repaired at a time; bounds memory. */
  private static final int MAX_DIFFERENCES = 4096;

  /**
   * Leaves listed by one question: with few keys in each, a question a leaf would cost more than
   * its answer.
   */
  private static final int LEAVES_AT_ONCE = 128;

  /**
   * Comparisons of the root before the exchange is given up, as tombstones are collected all the
   * time.
   */
  private static final int MAX_COMPARISONS = 4;

  private final int range;
  private final OpenQuestions questions = new OpenQuestions();
  private ReplicaStatus own;
  private ReplicaStatus peer;
  private long[] ownBranches;
  private long ownIncarnation; // when the walk began
  private Place ownAt; // behind all that was compared last
  private Place ownHad; // when the walk began
  private Place peerHad; // then
  private int comparisons;
  private boolean walked;
  private LeafSearch look;
  private long comparedBefore;
  private long repaired;
  private RepairBatch repairs;

  public ExchangeRound(int range) {
    this.range = range;
  }

  public List<ExchangeStep> start() {
    compare();
    return questions.take();
  }

  /** Takes the answer to the question with this tag. */
  public List<ExchangeStep> replied(int tag, PeerMessage.Reply reply) {
    questions.replied(tag, reply);
    return questions.take();
  }

  /** Ends the exchange, because the peer is gone or too slow. */
  public List<ExchangeStep> broken(String reason) {
    questions.end(new ExchangeStep.Failed(reason));
    return questions.take();
  }

  /** Number of keys compared one by one so far; 0 where the replicas are in sync. */
  public long keysCompared() {
    return comparedBefore + (look == null ? 0 : look.compared());
  }

  /** Number of keys repaired on either side so far. */
  public long keysRepaired() {
    return repaired + (repairs == null ? 0 : repairs.repaired());
  }

  private void compare() {
    comparisons++;
    if (comparisons > MAX_COMPARISONS) {
      questions.end(new ExchangeStep.Failed("tombstones are being collected all the time"));
      return;
    }
    questions.ask(
        ExchangeSide.OWN,
        id -> new RangeMessage.Compare(id, range, ReplicaStatus.NONE, 0),
        RangeMessage.Compared.class,
        this::comparePeer);
  }

  private void comparePeer(RangeMessage.Compared mine) {
    own = mine.theirs();
    ownAt = mine.at();
    ownBranches = mine.branches();
    long root = ownBranches.length == 0 ? 0 : MerkleTree.rootOf(ownBranches);
    // A replica that was started again meanwhile may have lost what it got.
    Place had = walked && ownAt.start() == ownHad.start() ? peerHad : Place.BEGINNING;
    questions.askAny(
        ExchangeSide.PEER,
        id -> new RangeMessage.Compare(id, range, own, root, ownAt, had),
        reply -> {
          if (reply instanceof RangeMessage.Compared theirs) {
            compared(theirs);
          } else {
            String why = OpenQuestions.describe(ExchangeSide.PEER, reply);
            questions.end(
                !walked && hasNoReplica(reply)
                    ? new ExchangeStep.NoReplica(why)
                    : new ExchangeStep.Failed(why));
          }
        });
  }

  private static boolean hasNoReplica(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused && refused.reason() == Reason.NOT_OWNER;
  }

  private void compared(RangeMessage.Compared theirs) {
    if (!walked) {
      peer = theirs.theirs();
    }
    if (walked
        && (own.incarnation() != ownIncarnation
            || theirs.theirs().incarnation() != peer.incarnation())) {
      // What was stored is gone, or came from a replica that had lost something.
      questions.end(new ExchangeStep.Failed("one of the replicas was replaced meanwhile"));
      return;
    }
    long ahead = theirs.theirs().collections() - own.collections();
    if (Math.abs(ahead) > 1) {
      questions.end(oldReplica(ahead > 0 ? ExchangeSide.OWN : ExchangeSide.PEER));
    } else if (ahead != 0) {
      sendCollection(ahead > 0 ? ExchangeSide.PEER : ExchangeSide.OWN);
    } else if (theirs.branches().length == 0) {
      complete(true, theirs.at(), ownAt);
    } else if (walked) {
      boolean isSame = theirs.at().start() == peerHad.start();
      complete(false, theirs.at(), isSame ? ownHad : Place.BEGINNING); // more was written since
    } else {
      walked = true;
      ownHad = ownAt;
      peerHad = theirs.at();
      ownIncarnation = own.incarnation();
      compareBranches(theirs.branches());
    }
  }

  /**
   * Ends the exchange. This node's replica notes first what the peer's has of its data; the peer's
   * has been told with the last comparison. If it may have lost what it promised about the next
   * replica set, it takes over the peer's promises.
   */
  private void complete(boolean same, Place peerAt, Place had) {
    ExchangeStep.End end = new ExchangeStep.Completed(own, peer, same);
    questions.ask(
        ExchangeSide.OWN,
        id -> new RangeMessage.Compare(id, range, peer, 0, peerAt, had),
        RangeMessage.Compared.class,
        mine -> questions.end(end));
  }

  private ExchangeStep.OldReplica oldReplica(ExchangeSide side) {
    ReplicaStatus old = side == ExchangeSide.OWN ? own : peer;
    return new ExchangeStep.OldReplica(
        side, old.incarnation(), Math.max(own.collections(), peer.collections()));
  }

  /** Has one side apply the last tombstone garbage collection of the other. */
  private void sendCollection(ExchangeSide from) {
    questions.ask(
        from,
        id -> new RangeMessage.FetchCollection(id, range),
        RangeMessage.LastCollection.class,
        last -> applyCollection(from.other(), last));
  }

  private void applyCollection(ExchangeSide to, RangeMessage.LastCollection last) {
    questions.askAny(
        to,
        id ->
            new RangeMessage.ApplyCollection(
                id, range, last.number(), last.proposal(), last.keys()),
        reply -> {
          if (reply instanceof PeerMessage.Stored) {
            compare();
          } else if (hasOtherCollections(reply)) {
            questions.end(oldReplica(to));
          } else {
            questions.end(new ExchangeStep.Failed(OpenQuestions.describe(to, reply)));
          }
        });
  }

  private static boolean hasOtherCollections(PeerMessage.Reply reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == Reason.OTHER_COLLECTIONS;
  }

  private void compareBranches(long[] theirs) {
    long[] mine = ownBranches.length == 0 ? new long[theirs.length] : ownBranches;
    int[] differing = IntStream.range(0, theirs.length).filter(i -> mine[i] != theirs[i]).toArray();
    if (mine.length != theirs.length) {
      questions.end(new ExchangeStep.Failed("the peer's tree has " + theirs.length + " branches"));
    } else if (differing.length == 0) {
      compare(); // they came to be the same while the question was on its way
    } else {
      fetchLeaves(differing);
    }
  }

  private void fetchLeaves(int[] branches) {
    long[][] leaves = new long[2][];
    for (ExchangeSide side : ExchangeSide.values()) {
      questions.ask(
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
      questions.end(
          new ExchangeStep.Failed("the peer has " + theirs.length + " leaves, this node others"));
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
    look = new LeafSearch(questions, range, walks, MAX_DIFFERENCES, this::found);
    look.goOn();
  }

  private void found(List<KeyDifference> differences) {
    if (differences.isEmpty()) {
      comparedBefore += look.compared();
      look = null;
      compare();
    } else {
      repair(differences);
    }
  }

  private void repair(List<KeyDifference> differences) {
    repairs =
        new RepairBatch(
            questions,
            range,
            own,
            differences,
            () -> {
              repaired += repairs.repaired();
              repairs = null;
              look.goOn();
            });
    repairs.goOn();
  }
}
