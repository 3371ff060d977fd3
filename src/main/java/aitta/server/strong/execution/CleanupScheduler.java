package aitta.server.strong.execution;

import aitta.core.strong.ChangeIndex;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.EntryEffects;
import aitta.server.cluster.engine.Retention;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the leader's cleanup work: deleting expired objects, the leftover fields of deleted
 * objects, and old records of deletes. The work is done in bounded batches, one per Raft entry,
 * with a pause between batches.
 *
 * <p>A range is checked shortly after a change that leaves something to delete, and when its next
 * object expires. Other ranges cost nothing. Followers run the same timers, so that a new leader
 * starts with any overdue work.
 */
public final class CleanupScheduler {
  /**
   * Maximum number of deletions per Raft entry. It applies separately to expired objects, to
   * leftover fields and to old records of deletes.
   */
  private static final int MAX_ROWS = 1_000;

  private static final long PAUSE_MILLIS = 50;

  /** Delay between a committed change and the next check for expired objects. */
  private static final long CHECK_DELAY_MILLIS = 1_000;

  private static final long MAX_SLEEP_MILLIS = 86_400_000;

  /** Deletions that are kept for a backup become due when it stops or the disk fills up. */
  private static final long MAX_SLEEP_DURING_BACKUP_MILLIS = 60_000;

  private final Retention retention;
  private final LongConsumer startTimer;
  private long nextMillis = ObjectStore.NEVER; // when work is due, according to the last check
  private boolean isDue;
  private boolean isSoon; // whether the timer is set to fire within CHECK_DELAY_MILLIS

  /**
   * Creates the schedule for one range.
   *
   * @param startTimer schedules a call of {@link #wake} after the given milliseconds, replacing any
   *     earlier timer
   */
  public CleanupScheduler(Retention retention, LongConsumer startTimer) {
    this.retention = retention;
    this.startTimer = startTimer;
  }

  /**
   * Schedules a check if a committed entry may have left something to delete. A check is also
   * scheduled if the entry's timestamp shows that the timer is late, as it is after the wall clock
   * has jumped forward.
   *
   * @param effects null for the no-op entry of a new leader, which does not know what is due
   */
  void committed(@Nullable EntryEffects effects) {
    if (!isSoon
        && (effects == null || isOverdue(effects.millis()) || Cleaner.isNeededAfter(effects))) {
      isSoon = true;
      startTimer.accept(CHECK_DELAY_MILLIS);
    }
  }

  private boolean isOverdue(long logMillis) {
    return nextMillis != ObjectStore.NEVER && nextMillis <= logMillis;
  }

  void wake() {
    isSoon = false;
    isDue = true;
  }

  boolean isDue() {
    return isDue;
  }

  /** Deletes one batch and schedules the next check. */
  void run(ObjectStore objects) {
    isDue = false;
    Cleaner cleaner = new Cleaner(objects);
    boolean hasMore = cleaner.expire(MAX_ROWS);
    hasMore |= cleaner.clear(MAX_ROWS);
    ChangeIndex.Keep keep =
        new ChangeIndex.Keep(retention.forBackupMillis(), retention.grace().toMillis());
    hasMore |= cleaner.forget(keep, MAX_ROWS);
    nextMillis = cleaner.nextCleanupMillis(keep);
    if (hasMore) {
      isSoon = true;
      startTimer.accept(PAUSE_MILLIS);
    } else if (nextMillis != ObjectStore.NEVER && !isSoon) {
      long sleep = Math.max(PAUSE_MILLIS, nextMillis - objects.millis());
      long limit = keep.minMillis() > 0 ? MAX_SLEEP_DURING_BACKUP_MILLIS : MAX_SLEEP_MILLIS;
      startTimer.accept(Math.min(limit, sleep));
    }
  }
}
