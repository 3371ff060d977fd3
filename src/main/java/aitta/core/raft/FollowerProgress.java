package aitta.core.raft;

/**
 * The leader's replication state for one follower.
 *
 * @param matchIndex highest index that the follower is known to have on disk (Raft's matchIndex)
 * @param nextIndex index of the next entry to send (Raft's nextIndex)
 * @param isAwaitingResponse whether an append is unacknowledged; no further entries are sent until
 *     the follower responds
 * @param misses number of consecutive timer ticks without the expected response
 * @param isInstallingSnapshot whether the follower is installing a snapshot and accepts no entries
 * @param wasOffered whether the leader has tried to transfer leadership to this follower
 */
record FollowerProgress(
    long matchIndex,
    long nextIndex,
    boolean isAwaitingResponse,
    int misses,
    boolean isInstallingSnapshot,
    boolean wasOffered) {
  private static final int MAX_MISSES = 4;

  static FollowerProgress after(long last) {
    return new FollowerProgress(0, last + 1, false, 0, false, false);
  }

  /**
   * Records that the follower was sent the entries up to {@code last}, or an empty append that
   * probes for them.
   */
  FollowerProgress sent(long last) {
    return new FollowerProgress(
        matchIndex, last + 1, true, misses, isInstallingSnapshot, wasOffered);
  }

  FollowerProgress appended(long index) {
    boolean isOld = index < nextIndex - 1;
    return new FollowerProgress(
        Math.max(matchIndex, index), nextIndex, isAwaitingResponse && isOld, 0, false, wasOffered);
  }

  FollowerProgress rejected(long index) {
    return new FollowerProgress(Math.min(matchIndex, index), index + 1, false, 0, false, false);
  }

  /**
   * Records that the follower is installing a snapshot. The leader keeps probing it, because the
   * follower's message that the installation is complete may be lost.
   */
  FollowerProgress copying() {
    return new FollowerProgress(0, nextIndex, true, 0, true, false);
  }

  FollowerProgress heard() {
    return new FollowerProgress(
        matchIndex, nextIndex, isAwaitingResponse, 0, isInstallingSnapshot, wasOffered);
  }

  FollowerProgress missed() {
    return new FollowerProgress(
        matchIndex, nextIndex, isAwaitingResponse, misses + 1, isInstallingSnapshot, wasOffered);
  }

  FollowerProgress offered(boolean now) {
    return new FollowerProgress(
        matchIndex, nextIndex, isAwaitingResponse, misses, isInstallingSnapshot, now);
  }

  /**
   * Returns whether the follower counts as unresponsive. A follower that is installing a snapshot
   * never counts as unresponsive. Otherwise the leader might step down, and the snapshot transfer
   * would have to start over.
   */
  boolean isSilent() {
    return misses >= MAX_MISSES && !isInstallingSnapshot;
  }

  /** Returns whether to probe the follower on this tick. The interval doubles up to 64 ticks. */
  boolean isProbeDue() {
    return misses > 1 && (Integer.bitCount(misses) == 1 || misses % 64 == 0);
  }
}
