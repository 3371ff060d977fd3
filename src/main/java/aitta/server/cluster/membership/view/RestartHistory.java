package aitta.server.cluster.membership.view;

/**
 * History of the actor systems that ran earlier in the same process.
 *
 * @param unservingSinceMillis when the process started, or when the last one that was a member
 *     ended; by {@link System#nanoTime}, in ms
 * @param merges how many of them ended to merge split clusters
 * @param lastMergeMillis when the last one ended to merge, by the same clock
 */
public record RestartHistory(long unservingSinceMillis, int merges, long lastMergeMillis) {
  private static final long FIRST_PAUSE_MILLIS = 15_000;
  private static final long LONGEST_PAUSE_MILLIS = 300_000;

  public static RestartHistory now() {
    return new RestartHistory(System.nanoTime() / 1_000_000, 0, 0);
  }

  /** History for the next actor system after this restart. */
  public RestartHistory after(ExitReason.Restart restart) {
    long now = System.nanoTime() / 1_000_000;
    return new RestartHistory(
        restart.port() == ExitReason.Port.OTHER ? unservingSinceMillis : now,
        restart.merging() ? merges + 1 : merges,
        restart.merging() ? now : lastMergeMillis);
  }

  /**
   * Whether another attempt to merge is due. The wait doubles with each attempt, from 15 s to 5
   * min.
   */
  public boolean mayMerge(long nowMillis) {
    if (merges == 0) {
      return true;
    }
    long pause = FIRST_PAUSE_MILLIS << Math.min(merges - 1, 10);
    return nowMillis - lastMergeMillis >= Math.min(pause, LONGEST_PAUSE_MILLIS);
  }
}
