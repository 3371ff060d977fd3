package aitta.core.raft;

import aitta.core.model.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of the in-memory state has been persisted. One write is in flight at a time;
 * changes made meanwhile go into the next write.
 *
 * @param number number of the latest write
 * @param state the hard state on disk after that write; null if the disk may have none
 * @param submittedIndex highest index that has been handed to the shell for writing
 * @param durableIndex highest index that is on disk
 */
record WriteProgress(
    long number,
    boolean isBusy,
    @Nullable HardState state,
    long submittedIndex,
    long durableIndex) {
  WriteProgress {
    Invariant.check(
        durableIndex <= submittedIndex,
        "entry %d counts as durable, but only entries up to %d were written",
        durableIndex,
        submittedIndex);
  }

  boolean lacks(HardState now, LogOutline entries) {
    return !now.equals(state) || submittedIndex < entries.lastIndex();
  }

  WriteProgress writing(HardState now, LogOutline entries) {
    return new WriteProgress(number + 1, true, now, entries.lastIndex(), durableIndex);
  }

  WriteProgress persisted(long reported) {
    Invariant.check(
        isBusy && reported == number,
        "write %d was reported as persisted, but it is not in flight; the latest write is %d",
        reported,
        number);
    return new WriteProgress(number, false, state, submittedIndex, submittedIndex);
  }

  /**
   * Records that the entries after {@code index} were truncated, so their replacements must be
   * written.
   */
  WriteProgress truncated(long index) {
    return new WriteProgress(
        number, isBusy, state, Math.min(submittedIndex, index), Math.min(durableIndex, index));
  }

  /** Records that a snapshot as of {@code index} has replaced the state machine and the log. */
  WriteProgress copied(long index) {
    return new WriteProgress(number, isBusy, state, index, index);
  }
}
