package aitta.core.raft;

/**
 * The leader's replication state for one follower.
 *
 * @param has highest index that the follower is known to have on disk (Raft's matchIndex)
 * @param next index of the next entry to send (Raft's nextIndex)
 * @param isAsked whether an append is unacknowledged; no further entries are sent until the
 *     follower responds
 * @param misses number of consecutive timer ticks without the expected response
 * @param isCopying whether the follower is installing a snapshot and accepts no entries
 * @param wasOffered whether the follower has been offered the leadership
 */
record FollowerProgress(
    long has, long next, boolean isAsked, int misses, boolean isCopying, boolean wasOffered) {
  private static final int MAX_MISSES = 4;

  static FollowerProgress after(long last) {
    return new FollowerProgress(0, last + 1, false, 0, false, false);
  }

  /**
   * Records that the follower was sent the entries up to {@code last}, or an empty append that
   * probes for them.
   */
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

  /**
   * Records that the follower is installing a snapshot. The leader keeps probing it, because the
   * follower's message that the installation is complete may be lost.
   */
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

  /**
   * Returns whether the follower counts as unresponsive. A follower that is installing a snapshot
   * never does, because it would have to start over if this leader stepped down.
   */
  boolean isSilent() {
    return misses >= MAX_MISSES && !isCopying;
  }

  /** Returns whether to probe the follower on this tick. The interval doubles up to 64 ticks. */
  boolean isToBeAsked() {
    return misses > 1 && (Integer.bitCount(misses) == 1 || misses % 64 == 0);
  }
}
