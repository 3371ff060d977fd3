package aitta.server.cluster.peer.message;

import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import java.util.List;

/**
 * Messages between nodes about whole ranges: comparing and repairing replicas, tombstone garbage
 * collection, and verifying a replica after a restart. Dynamo, SOSP 2007, section 4.7. Arrays in
 * messages must not be modified.
 */
public final class RangeMessage {
  /**
   * Limit of keys in one {@link KeyList}. Reading more would delay other requests to the same
   * replica.
   */
  public static final int MAX_KEYS = 128;

  /** Limit of bytes read for one {@link KeyList}; the siblings of a single key may be larger. */
  public static final int MAX_LISTED_BYTES = 1 << 20;

  /** Limit of bytes in one {@link SiblingsPage}; larger siblings of a key are sent alone. */
  public static final int MAX_PAGE_BYTES = 128 * 1024;

  private RangeMessage() {}

  /** Question about a range, or about all ranges of the node: then {@link #range} is -1. */
  public sealed interface OfRange extends PeerMessage.Question {
    int range();
  }

  /**
   * Compares two replicas of a range by the roots of their Merkle trees. Answered by {@link
   * Compared}.
   *
   * @param at place behind all that the asking replica has; of no start if it does not tell
   * @param had place of the asked replica: what it had there, the asking one has at {@code at}
   */
  public record Compare(long id, int range, ReplicaStatus mine, long root, Place at, Place had)
      implements OfRange {
    public Compare(long id, int range, ReplicaStatus mine, long root) {
      this(id, range, mine, root, Place.BEGINNING, Place.BEGINNING);
    }
  }

  /**
   * Answer to {@link Compare}.
   *
   * @param keys number of keys in the range
   * @param branches hashes of the tree's branches; empty if the roots are equal
   * @param at place behind all that is in the tree
   */
  public record Compared(long id, ReplicaStatus theirs, long keys, long[] branches, Place at)
      implements PeerMessage.Reply {}

  /** Asks for the leaves below these branches. */
  public record FetchLeaves(long id, int range, int[] branches) implements OfRange {}

  /**
   * Answer to {@link FetchLeaves}.
   *
   * @param hashes hashes of the leaves, in the order of the branches
   */
  public record Leaves(long id, long[] hashes) implements PeerMessage.Reply {}

  /**
   * Asks for the keys in some leaves.
   *
   * @param leaves leaves in ascending order
   * @param after row of the last key known in the first leaf; empty to begin with its first key
   */
  public record ListKeys(long id, int range, int[] leaves, byte[] after) implements OfRange {}

  /** Key with the hash of its siblings. */
  public record KeyHash(int leaf, Key key, long hash) {}

  /**
   * Answer to {@link ListKeys}.
   *
   * @param keys keys by leaf, then in the order of their rows, at most {@link #MAX_KEYS}
   * @param more whether the leaves may have more keys
   */
  public record KeyList(long id, List<KeyHash> keys, boolean more) implements PeerMessage.Reply {
    public KeyList {
      keys = List.copyOf(keys);
    }
  }

  /** Asks for the siblings of these keys. */
  public record FetchSiblings(long id, int range, List<Key> keys) implements OfRange {
    public FetchSiblings {
      keys = List.copyOf(keys);
    }
  }

  public record KeySiblings(Key key, Siblings siblings) {}

  /**
   * Answer to {@link FetchSiblings}.
   *
   * @param siblings siblings of the first keys of the question: at least one, and as many as fit
   *     into {@link #MAX_PAGE_BYTES}
   */
  public record SiblingsPage(long id, List<KeySiblings> siblings) implements PeerMessage.Reply {
    public SiblingsPage {
      siblings = List.copyOf(siblings);
    }
  }

  /**
   * Asks to merge the siblings of several keys. Answered by {@link PeerMessage.Stored} once all are
   * on disk.
   */
  public record StoreSiblings(long id, int range, ReplicaStatus mine, List<KeySiblings> siblings)
      implements OfRange {
    public StoreSiblings {
      siblings = List.copyOf(siblings);
    }
  }

  /** Asks for the last tombstone collection that the replica has applied. */
  public record FetchCollection(long id, int range) implements OfRange {}

  /** Key that has only tombstones and expired versions, with their digest. */
  public record DeadKey(Key key, Digest digest) {}

  /**
   * Answer to {@link FetchCollection}.
   *
   * @param number number of the collection; 0 for none
   */
  public record LastCollection(long id, long number, long proposal, List<DeadKey> keys)
      implements PeerMessage.Reply {
    public LastCollection {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Asks which of these keys have the same digest in the other replica, and are dead by its clock,
   * too.
   *
   * @param number number of the proposed collection, one more than the last
   * @param proposal random id of the proposal
   */
  public record ApproveCollection(
      long id, int range, long number, long proposal, List<DeadKey> keys) implements OfRange {
    public ApproveCollection {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Answer to {@link ApproveCollection}.
   *
   * @param held indexes of the approved keys in the question
   */
  public record Approved(long id, int[] held) implements PeerMessage.Reply {}

  /**
   * Asks to drop these keys, except those with newer versions. Answered by {@link
   * PeerMessage.Stored}.
   */
  public record ApplyCollection(long id, int range, long number, long proposal, List<DeadKey> keys)
      implements OfRange {
    public ApplyCollection {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Position of a replica.
   *
   * @param seqNr last event of the replica when it was started
   */
  public record RangeIncarnation(int range, long incarnation, long seqNr) {}

  /** Asks whether the node has ever seen these replicas at a later position. */
  public record Confirm(long id, List<RangeIncarnation> incarnations) implements OfRange {
    public Confirm {
      incarnations = List.copyOf(incarnations);
    }

    @Override
    public int range() {
      return -1;
    }
  }

  /**
   * Answer to {@link Confirm}. Nothing is known about ranges in neither array.
   *
   * @param confirmed ranges never seen at a later position
   * @param denied ranges seen at a later position, whose replicas have lost events
   */
  public record Confirmed(long id, int[] confirmed, int[] denied) implements PeerMessage.Reply {}

  /** Asks for which of these keys the node holds any hint. */
  public record HintsAbout(long id, int range, List<Key> keys) implements OfRange {
    public HintsAbout {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Answer to {@link HintsAbout}.
   *
   * @param held indexes of the keys with hints in the question
   */
  public record HeldHints(long id, int[] held) implements PeerMessage.Reply {}

  /** Asks the node to compare its replica with the other owners now. */
  public record StartRepair(long id, int range) implements OfRange {}

  /** Asks the first owner of a range to collect its tombstones now. There is no response. */
  public record StartCollection(long id, int range) implements OfRange {}

  public record Started(long id) implements PeerMessage.Reply {}

  /** Asks for the results of the latest comparisons. */
  public record RepairProgress(long id) implements OfRange {
    @Override
    public int range() {
      return -1;
    }
  }

  /**
   * Result of the latest comparison of a range.
   *
   * @param lastRunMillis wall clock, ms since 1970; 0 for never
   */
  public record RangeRepair(
      int range, long lastRunMillis, long keysCompared, long keysRepaired, boolean inSync) {}

  public record Progress(long id, List<RangeRepair> ranges) implements PeerMessage.Reply {
    public Progress {
      ranges = List.copyOf(ranges);
    }
  }

  /** Asks for the ranges whose replicas have caught up. */
  public record FetchCaughtUp(long id) implements OfRange {
    @Override
    public int range() {
      return -1;
    }
  }

  /**
   * Ranges whose replicas have caught up.
   *
   * @param logs ranges whose logs wait to be told what they have forgotten
   */
  public record CaughtUp(long id, int[] ranges, int[] logs) implements PeerMessage.Reply {}

  /**
   * Tells the node that an operator accepts the loss: its replica counts as caught up with what it
   * has, and its log goes on with the newest that can be reached.
   */
  public record AcceptLoss(long id, int range) implements OfRange {}

  /** Most bytes of values in {@link Changes}; those of a single key may be larger. */
  public static final int MAX_CHANGES_BYTES = 512 * 1024;

  /**
   * Asks an owner for the changes of a bucket behind a place. Refused with {@link
   * PeerMessage.Reason#NOT_CAUGHT_UP} where another owner has to be asked, and with {@link
   * PeerMessage.Reason#FORGOTTEN} where the reader may have missed what this owner cannot tell any
   * more; another owner may know its place better. {@link PeerMessage.Reason#ROLLED_BACK} is final.
   * Only the leader serves a strong bucket.
   *
   * @param epoch of the replica set, as in {@link PeerMessage.OfReplica}
   * @param strong whether it is a strong bucket
   * @param prefix of the names of the objects; empty for all
   * @param after place that this owner or another one gave, or a constant of {@link Place}
   * @param max most changes in the answer
   * @param latest whether the bucket's conflict policy is {@code latest}
   * @param values whether to send values
   */
  public record FetchChanges(
      long id,
      int range,
      int epoch,
      boolean strong,
      String bucket,
      byte[] prefix,
      Place after,
      int max,
      boolean latest,
      boolean values)
      implements OfRange {}

  /**
   * A key that has changed, in its present state.
   *
   * @param entry what a listing with metadata shows of it. A deleted key has neither versions nor a
   *     kind, and an object with fields has only its kind
   */
  public record Changed(Key key, ListEntry entry) {
    public boolean isDeleted() {
      return entry.versions().isEmpty() && entry.kind() == null;
    }
  }

  /**
   * Answer to {@link FetchChanges}: all changes up to a place, only the newest of each key, in
   * their order. A change may be told again.
   *
   * @param at where to go on. Also moves where nothing of the bucket has changed
   * @param more whether there may be more already
   */
  public record Changes(long id, List<Changed> changes, Place at, boolean more)
      implements PeerMessage.Reply {
    public Changes {
      changes = List.copyOf(changes);
    }
  }
}
