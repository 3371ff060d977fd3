package aitta.server.strong.execution;

import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.Cleaner;
import java.util.function.LongConsumer;

/**
 * When the leader of a range deletes what has ended, and rows of fields whose objects are gone: a
 * bounded part with an entry, a pause, the next part. A range is looked at soon after a change, and
 * when something ends; else it is left alone. Other owners keep the same times, so that whoever
 * leads next begins with it.
 */
public final class Cleaning {
  /** Most objects, most rows of fields, and most deletes that go with one entry. */
  private static final int MAX_ROWS = 1_000;

  private static final long PAUSE_MILLIS = 50;

  /** Time after a change until its expiry is looked at. */
  private static final long LOOK_MILLIS = 1_000;

  private static final long MAX_SLEEP_MILLIS = 86_400_000;

  private final long graceMillis;
  private final LongConsumer alarm;
  private boolean isDue;
  private boolean isSoon; // whether the alarm is set, and for no later than LOOK_MILLIS

  /**
   * @param graceMillis time for which readers of changes are told that an object was deleted
   * @param alarm sets the time in ms until {@link #wake}, in place of an earlier one
   */
  public Cleaning(long graceMillis, LongConsumer alarm) {
    this.graceMillis = graceMillis;
    this.alarm = alarm;
  }

  /** Learns that something was decided, and so may have to be deleted. */
  void changed() {
    if (!isSoon) {
      isSoon = true;
      alarm.accept(LOOK_MILLIS);
    }
  }

  void wake() {
    isSoon = false;
    isDue = true;
  }

  boolean isDue() {
    return isDue;
  }

  /** Deletes a part, and says when to look again. */
  void run(ObjectStore objects) {
    isDue = false;
    Cleaner cleaner = new Cleaner(objects);
    boolean hasMore = cleaner.expire(MAX_ROWS);
    hasMore |= cleaner.clear(MAX_ROWS);
    hasMore |= cleaner.forget(graceMillis, MAX_ROWS);
    long next = cleaner.nextEnd(graceMillis);
    if (hasMore) {
      isSoon = true;
      alarm.accept(PAUSE_MILLIS);
    } else if (next != ObjectStore.NEVER && !isSoon) {
      long sleep = Math.max(PAUSE_MILLIS, next - objects.millis());
      alarm.accept(Math.min(MAX_SLEEP_MILLIS, sleep));
    }
  }
}
