package aitta.core.raft;

/**
 * What a leader knows of another owner.
 *
 * @param has index up to which it has the leader's entries on disk
 * @param next index of the entry to send next
 * @param isAsked whether it has to answer, and gets no further entries before
 * @param misses how often the leader looked in vain for an answer
 * @param isCopying whether it copies the leader's state, and takes no entries
 * @param wasOffered whether it was asked to take over
 */
record FollowerProgress(
    long has, long next, boolean isAsked, int misses, boolean isCopying, boolean wasOffered) {
  private static final int SILENT = 4;

  static FollowerProgress after(long last) {
    return new FollowerProgress(0, last + 1, false, 0, false, false);
  }

  /** The peer got entries up to {@code last}, or a question whether it has them. */
  FollowerProgress sent(long last) {
    return new FollowerProgress(has, last + 1, true, misses, isCopying, wasOffered);
  }

  FollowerProgress appended(long index) {
    boolean isOld = index < next - 1;
    return new FollowerProgress(Math.max(has, index), next, isAsked && isOld, 0, false, wasOffered);
  }

  FollowerProgress lacks(long index) {
    return new FollowerProgress(Math.min(has, index), index + 1, false, 0, false, false);
  }

  /** It is asked again and again: its word that the copy is done may be lost. */
  FollowerProgress copying() {
    return new FollowerProgress(0, next, true, 0, true, false);
  }

  FollowerProgress heard() {
    return new FollowerProgress(has, next, isAsked, 0, isCopying, wasOffered);
  }

  FollowerProgress missed() {
    return new FollowerProgress(has, next, isAsked, misses + 1, isCopying, wasOffered);
  }

  FollowerProgress offered(boolean now) {
    return new FollowerProgress(has, next, isAsked, misses, isCopying, now);
  }

  /** Never one that copies: it would begin again under the next leader. */
  boolean isSilent() {
    return misses >= SILENT && !isCopying;
  }

  /** Whether to ask again now. The times between grow to 64 looks. */
  boolean isToBeAsked() {
    return misses > 1 && (Integer.bitCount(misses) == 1 || misses % 64 == 0);
  }
}
