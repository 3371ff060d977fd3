package aitta.core.raft;

import java.util.List;

/**
 * A Raft message between two replicas of one range. Messages may be lost, duplicated, delayed or
 * reordered.
 *
 * @param epoch the sender's epoch, which identifies the set of owners
 * @param term the sender's current term
 */
public record Message(int epoch, long term, Body body) {
  /** The payload of a Raft message. */
  public sealed interface Body {
    /** Returns whether only a leader sends this type of message. */
    default boolean isFromLeader() {
      return this instanceof Append
          || this instanceof Committed
          || this instanceof Confirm
          || this instanceof SnapshotRequired
          || this == Signal.TAKE_OVER;
    }

    /**
     * Returns whether this message implies that the sender has voted for itself in its current
     * term.
     */
    default boolean impliesSelfVote() {
      return isFromLeader() || this instanceof RequestVote request && !request.isPreVote();
    }

    /** Returns whether this message implies that the sender knows of no leader. */
    default boolean impliesNoLeader() {
      return this instanceof RequestVote
          || this instanceof RecoveryRequest
          || this == Signal.FIND_LEADER;
    }
  }

  /**
   * Raft's RequestVote request.
   *
   * @param last position of the candidate's last log entry
   * @param isPreVote whether this is a pre-vote, which changes no term or vote. Ongaro, section 9.6
   */
  public record RequestVote(Position last, boolean isPreVote) implements Body {}

  /** Grants a vote or pre-vote. A replica that denies its vote sends no response. */
  public record Vote(boolean isPreVote) implements Body {}

  /**
   * Raft's AppendEntries request. Without entries, it probes whether the follower has the entry at
   * {@code before}.
   *
   * @param commitIndex highest index that is committed and on the leader's disk
   * @param minMatchIndex index up to which the log may be compacted, because every owner either has
   *     those entries on disk or needs a snapshot anyway
   */
  public record Append(Position before, List<Entry> entries, long commitIndex, long minMatchIndex)
      implements Body {
    public Append {
      entries = List.copyOf(entries);
    }
  }

  /**
   * A successful AppendEntries response: the follower's log matches the leader's up to {@code
   * index} and is on disk.
   */
  public record Appended(long index) implements Body {}

  /**
   * A failed AppendEntries response: the follower lacks the entry that the request builds on, or
   * has a conflicting entry.
   *
   * @param index index of the missing or conflicting entry
   * @param last the leader should retry with the entries after this index
   */
  public record AppendRejected(long index, long last) implements Body {}

  /**
   * Asks a follower to fetch a snapshot, because it lacks entries up to {@code base}, which the
   * leader has compacted.
   */
  public record SnapshotRequired(Position base) implements Body {}

  /**
   * Announces that all entries up to {@code last} are committed and on the leader's disk. It needs
   * no acknowledgement.
   *
   * @param minMatchIndex as in {@link Append}, so that followers compact their logs without further
   *     writes
   */
  public record Committed(Position last, long minMatchIndex) implements Body {
    /** Asks a former owner to keep its data, because its successor still lacks it. */
    static Committed awaitingSuccessor(int epoch) {
      return new Committed(new Position(epoch, 0, 0), 0);
    }

    boolean awaitsSuccessor() {
      return last.index() == 0;
    }
  }

  /**
   * Asks a follower to confirm that the sender is still the leader, so that a read can be served.
   * Ongaro, section 6.4.
   */
  public record Confirm(long read) implements Body {}

  /** The response to {@link Confirm}: the follower knows of no newer term. */
  public record Confirmed(long read) implements Body {}

  /**
   * Sent by a replica after each start, to find out whether it has lost a vote or entries that the
   * receiver relies on.
   *
   * @param id correlates the response with this request
   * @param hasVoted whether the sender has voted in its current term
   * @param newest the newest entry that the sender has, or may have had before a data loss
   */
  public record RecoveryRequest(long id, boolean hasVoted, Position newest) implements Body {}

  /**
   * The response to {@link RecoveryRequest}, which describes the responder's log.
   *
   * @param newest the newest entry that the responder has, or may have had before a data loss
   * @param has what the responder actually holds
   * @param isForgotten whether the requester has lost a vote or an entry that it acknowledged to
   *     the responder
   * @param loss whether the responder may have lost data itself
   */
  public record RecoveryResponse(
      long id, Position newest, Holdings has, boolean isForgotten, HardState.Loss loss)
      implements Body {}

  /**
   * What a replica can contribute after an accepted loss.
   *
   * @param log its last entry if it could be elected with that log, otherwise the start
   * @param table the rank of its state machine, which is the position of the last applied entry
   * @param entry the newest entry that it holds in any form
   */
  public record Holdings(Position log, Position table, Position entry) {
    /** Returns the holdings of an intact replica that has applied its whole log. */
    public static Holdings of(Position last) {
      return new Holdings(last, last, last);
    }
  }

  /** Messages that carry no data other than the epoch and term. */
  public enum Signal implements Body {
    /**
     * Rejects a request from an older term. A replica also sends this message if its Raft log
     * contains a newer epoch than its node's ring does.
     */
    NEWER_TERM,
    /** Asks the receiver to respond if it is the leader. */
    FIND_LEADER,
    /**
     * Asks the receiver to start an election immediately (Raft's TimeoutNow). Ongaro, section 3.10.
     */
    TAKE_OVER,
    /** The sender is installing a snapshot and will report its log position afterwards. */
    COPYING,
    /** An operator has accepted a loss, and the receiver has the newest data. */
    LOSS_ACCEPTED,
    /** The sender is no future owner any longer, and needs no entries. Needs feature level 4. */
    NOT_LEARNING
  }
}
