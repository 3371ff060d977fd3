package aitta.server.cluster.membership.view;

/**
 * The restart history of the actor systems in this process. All times are readings of the monotonic
 * clock in milliseconds.
 *
 * @param unservingSinceMillis when the process started, or when the last actor system that had
 *     joined a cluster terminated
 * @param merges the number of restarts to merge split clusters
 * @param lastMergeMillis when the last of these restarts happened
 */
public record RestartHistory(long unservingSinceMillis, int merges, long lastMergeMillis) {
  private static final long FIRST_PAUSE_MILLIS = 15_000;
  private static final long LONGEST_PAUSE_MILLIS = 300_000;

  public static RestartHistory startingAt(long nowMillis) {
    return new RestartHistory(nowMillis, 0, 0);
  }

  /** Returns the history that the next actor system starts with after this restart. */
  public RestartHistory after(ExitReason.Restart restart, long now) {
    return new RestartHistory(
        restart.port() == ExitReason.Port.OTHER ? unservingSinceMillis : now,
        restart.merging() ? merges + 1 : merges,
        restart.merging() ? now : lastMergeMillis);
  }

  /**
   * Returns whether the node may restart again to merge split clusters. The backoff doubles with
   * each attempt, from 15 seconds to 5 minutes.
   */
  public boolean mayMerge(long nowMillis) {
    if (merges == 0) {
      return true;
    }
    long pause = FIRST_PAUSE_MILLIS << Math.min(merges - 1, 10);
    return nowMillis - lastMergeMillis >= Math.min(pause, LONGEST_PAUSE_MILLIS);
  }
}
