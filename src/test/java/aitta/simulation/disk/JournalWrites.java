package aitta.simulation.disk;

import aitta.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.PersistentRepr;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/**
 * The simulated event journal of one process. Events reach the disk after a delay. If the process
 * is killed during a write, that write may or may not reach the disk.
 */
public final class JournalWrites {
  /** Whether a journal write that is reported as failed has nevertheless reached the disk. */
  public enum Failure {
    NOT_WRITTEN,
    WRITTEN
  }

  private final SimulatedDisk disk;
  private final Timeline timeline;
  private final LongSupplier latencyNanos;
  private final Consumer<Object> observer; // sees each event when its write begins
  private final Map<Long, List<PersistentRepr>> pending = new TreeMap<>();
  private long fsyncNanos;
  private long slowUntilNanos = Long.MIN_VALUE / 2;
  private long busyUntilNanos;
  private long number;
  private boolean closed;
  private Failure next;

  public JournalWrites(
      SimulatedDisk disk, Timeline timeline, LongSupplier latencyNanos, Consumer<Object> observer) {
    this.observer = observer;
    this.disk = disk;
    this.timeline = timeline;
    this.latencyNanos = latencyNanos;
  }

  public void failNext(Failure failure) {
    next = failure;
  }

  Future<Iterable<Optional<Exception>>> write(List<PersistentRepr> events, int writes) {
    Promise<Iterable<Optional<Exception>>> done = Futures.promise();
    long key = number++;
    pending.put(key, events);
    events.forEach(event -> observer.accept(event.payload()));
    timeline.after(
        latencyNanos.getAsLong(),
        () ->
            afterFsync(() -> {
              if (!closed && pending.remove(key) != null) {
                finish(events, writes, done);
              }
            }));
    return done.future();
  }

  /** Makes each fsync take this much longer, but at most until the time {@code untilNanos}. */
  public void slowDown(long nanos, long untilNanos) {
    fsyncNanos = nanos;
    slowUntilNanos = untilNanos;
  }

  /** Models group commit: a write that arrives during an fsync waits for the next one. */
  private void afterFsync(Runnable action) {
    long now = timeline.now();
    if (now >= slowUntilNanos) {
      action.run();
      return;
    }
    if (busyUntilNanos - fsyncNanos <= now) {
      busyUntilNanos = Math.max(busyUntilNanos, now) + fsyncNanos;
    }
    timeline.after(Math.min(busyUntilNanos, slowUntilNanos) - now, action);
  }

  /** Returns how long a probe of the disk takes if it begins now. */
  public long probeNanos(boolean withFsync) {
    long end = Math.max(busyUntilNanos, timeline.now() + (withFsync ? fsyncNanos : 0));
    return Math.max(0, Math.min(end, slowUntilNanos) - timeline.now());
  }

  private void finish(
      List<PersistentRepr> events, int writes, Promise<Iterable<Optional<Exception>>> done) {
    Failure failure = next;
    next = null;
    if (failure != Failure.NOT_WRITTEN) {
      append(events);
    }
    if (failure == null) {
      List<Optional<Exception>> each = new ArrayList<>();
      for (int i = 0; i < writes; i++) {
        each.add(Optional.empty());
      }
      done.success(each);
    } else {
      done.failure(new IllegalStateException("the disk failed"));
    }
  }

  private void append(List<PersistentRepr> events) {
    for (PersistentRepr event : events) {
      SimulatedDisk.Events of = eventsOf(event.persistenceId());
      if (event.sequenceNr() == of.last() + 1) {
        of.kept.add(event);
      }
    }
  }

  SimulatedDisk.Events eventsOf(String id) {
    return disk.journal.computeIfAbsent(id, any -> new SimulatedDisk.Events());
  }

  void discard(String id) {
    if (!closed) {
      disk.journal.remove(id);
    }
  }

  /**
   * Closes the journal because its process is killed. Each pending write reaches the disk with
   * probability 1/2.
   *
   * @param lost the number of acknowledged events that each persistent actor loses; 0 unless a bug
   *     is planted
   */
  public void kill(SplittableRandom random, int lost) {
    closed = true;
    pending.values().stream().filter(events -> random.nextBoolean()).forEach(this::append);
    pending.clear();
    for (SimulatedDisk.Events events : disk.journal.values()) {
      for (int i = 0; i < lost && !events.kept.isEmpty(); i++) {
        events.kept.remove(events.kept.size() - 1);
      }
    }
  }
}
