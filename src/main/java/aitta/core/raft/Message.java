package aitta.core.raft;

import java.util.List;

/**
 * Message between owners of one range. Any may be lost, doubled, late or out of order.
 *
 * @param epoch of the replica set that the sender knows
 * @param term of the sender
 */
public record Message(int epoch, long term, Body body) {
  /** What a message says. */
  public sealed interface Body {
    /** Whether only the leader of a term sends such messages. */
    default boolean isOfLeader() {
      return this instanceof Append
          || this instanceof Committed
          || this instanceof Confirm
          || this instanceof SnapshotRequired
          || this == Signal.TAKE_OVER;
    }

    /** Whether the sender has voted in its term, for itself. */
    default boolean isOfVoter() {
      return isOfLeader() || this instanceof RequestVote request && !request.isTrial();
    }

    /** Whether the sender knows no leader. */
    default boolean isOfSeeker() {
      return this instanceof RequestVote
          || this instanceof RecoveryRequest
          || this == Signal.FIND_LEADER;
    }
  }

  /**
   * Asks for a vote.
   *
   * @param isTrial whether this is a pre-vote, which binds nobody: Raft, section 9.6
   */
  public record RequestVote(Position last, boolean isTrial) implements Body {}

  /** Grants a vote. Who does not grant one is silent. */
  public record Vote(boolean isTrial) implements Body {}

  /**
   * Brings entries, or asks with none whether the receiver has {@code before}.
   *
   * @param decided index up to which entries are decided, and on the sender's disk
   * @param everywhere index up to which every owner has all entries on disk
   */
  public record Append(Position before, List<Entry> entries, long decided, long everywhere)
      implements Body {
    public Append {
      entries = List.copyOf(entries);
    }
  }

  /** The sender has on disk what the leader has, up to {@code index}. */
  public record Appended(long index) implements Body {}

  /**
   * The sender does not have an entry that it was asked for, or another one in its place.
   *
   * @param index of that entry
   * @param last index after which the leader may try again
   */
  public record AppendRejected(long index, long last) implements Body {}

  /** The receiver lacks entries that the leader no longer has: those up to {@code base}. */
  public record SnapshotRequired(Position base) implements Body {}

  /** All entries up to this one are decided, and on the sender's disk. Not answered. */
  public record Committed(Position last) implements Body {}

  /** Asks whether the sender still leads. */
  public record Confirm(long read) implements Body {}

  /** The sender knows of no newer leader. */
  public record Confirmed(long read) implements Body {}

  /**
   * The sender has just started, and asks whether it has forgotten something.
   *
   * @param id number for the answer
   * @param hasVoted whether it has voted in its term
   * @param newest entry that it has, or may have had
   */
  public record RecoveryRequest(long id, boolean hasVoted, Position newest) implements Body {}

  /**
   * Term and newest entry of the sender, for an owner that has just started.
   *
   * @param newest entry that the sender has, or may have had
   * @param has newest entry that is in its table or log
   * @param isForgotten whether the receiver has promised the sender more than it knows
   * @param isLost whether the sender may have forgotten something itself
   */
  public record RecoveryResponse(
      long id, Position newest, Position has, boolean isForgotten, boolean isLost)
      implements Body {}

  /** Messages without fields. */
  public enum Signal implements Body {
    /** The sender's term is newer than that of a question, or its epoch than that of its node. */
    NEWER_TERM,
    /** Asks the leader to show itself. */
    FIND_LEADER,
    /** Asks the receiver to lead at once. Raft, section 3.10. */
    TAKE_OVER,
    /** The sender is copying the leader's state, and will say where it stands. */
    COPYING
  }
}
