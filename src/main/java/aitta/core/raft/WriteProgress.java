package aitta.core.raft;

/**
 * How far the disk is behind the memory. One write is on its way at a time; what changes meanwhile
 * is the next one.
 *
 * @param number of the last write
 * @param state what the disk has after that write; null if it may have none
 * @param handed index up to which that write and earlier ones have the entries in memory
 * @param safe index up to which they are on disk
 */
record WriteProgress(long number, boolean isBusy, HardState state, long handed, long safe) {
  boolean lacks(HardState now, Entries entries) {
    return !now.equals(state) || handed < entries.lastIndex();
  }

  WriteProgress writing(HardState now, Entries entries) {
    return new WriteProgress(number + 1, true, now, entries.lastIndex(), safe);
  }

  WriteProgress persisted(long reported) {
    if (!isBusy || reported != number) {
      throw new IllegalStateException("write " + reported + " is on disk, expected " + this);
    }
    return new WriteProgress(number, false, state, handed, handed);
  }

  /** The entries after {@code index} are others now. */
  WriteProgress truncated(long index) {
    return new WriteProgress(number, isBusy, state, Math.min(handed, index), Math.min(safe, index));
  }

  /** The table and its entries were replaced by a copy as of {@code index}. */
  WriteProgress copied(long index) {
    return new WriteProgress(number, isBusy, state, index, index);
  }
}
