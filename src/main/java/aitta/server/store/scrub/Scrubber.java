package aitta.server.store.scrub;

import aitta.api.Alert;
import aitta.api.ScrubReport;
import aitta.server.cluster.membership.directory.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies a node's files in the order of their names, and stores its position so that a restart
 * resumes the pass. One thread calls {@link #step} every second; the other methods are thread-safe.
 */
public final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final int MAX_NAMES = 100;

  /** The result for one file. The order of the constants is stored. */
  public enum Outcome {
    INTACT,
    REPAIRED,
    /** The damage stays in the file, but no row refers to it any more. */
    ISOLATED,
    /** The damage matters for as long as the file is in use. */
    DAMAGED
  }

  /** The files of a node, named by their paths within the data directory. */
  public interface Target {
    NavigableSet<String> files();

    long bytes(String file);

    /** Verifies a file and starts its repair. A file that is no longer in use counts as intact. */
    Outcome scrub(String file) throws IOException;

    /** Returns the tables that may lack rows because of damage, without blocking. */
    List<String> incompleteTables();
  }

  /**
   * What survives a restart. Times are in epoch milliseconds, or 0 before the first pass.
   *
   * @param passesLeft 1 during a pass, and 2 if another one was requested meanwhile
   * @param position the last file that the running pass has verified; empty before its first
   * @param found the files in which the latest pass has found new damage, or that it could not
   *     verify
   * @param known the damaged files that are still in use
   */
  private record State(
      long started,
      long completed,
      int passesLeft,
      String position,
      Set<String> found,
      Map<String, Outcome> known) {}

  private final DataDirectory directory;
  private final Target target;
  private final Duration interval;
  private final long bytesPerSecond;
  private final LongSupplier clock;
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final Object saving = new Object();
  private volatile boolean isStopped;
  private volatile State state;
  private volatile long verifiedBytes;
  private @Nullable NavigableSet<String>
      files; // null until the first step of a pass in this process
  private long credit;

  /**
   * Loads the stored state.
   *
   * @param interval the time between the starts of two passes
   * @param bytesPerSecond the average rate; each file is read at once
   * @param clock the time in epoch milliseconds
   */
  public Scrubber(
      DataDirectory directory,
      Target target,
      Duration interval,
      long bytesPerSecond,
      LongSupplier clock) {
    this.directory = directory;
    this.target = target;
    this.interval = interval;
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    try {
      state = directory.scrubState(State.class).orElse(new State(0, 0, 0, "", Set.of(), Map.of()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Requests a pass that starts after this call. A running pass is completed first. */
  public void request() {
    isRequested.set(true);
  }

  /** Verifies as many files as the rate allows in a second. It blocks on disk I/O. */
  public void step() {
    State before = state;
    try {
      schedule();
      credit = Math.min(0, credit) + bytesPerSecond;
      while (!isStopped && credit > 0 && state.passesLeft() > 0) {
        state = next(state);
      }
      State now = state;
      if (now.known().containsValue(Outcome.DAMAGED) || now.completed() != before.completed()) {
        Map<String, Outcome> known = new TreeMap<>(now.known());
        known.keySet().retainAll(target.files());
        state =
            new State(
                now.started(),
                now.completed(),
                now.passesLeft(),
                now.position(),
                now.found(),
                known);
      }
      synchronized (saving) {
        if (!isStopped && !state.equals(before)) {
          directory.keepScrubState(state);
        }
      }
    } catch (IOException | RuntimeException e) {
      if (!isStopped) {
        LOG.warn("The scrub has failed and will be retried: {}", e.toString());
      }
    }
  }

  /** Ends the running step after its current file. Its progress is not stored. */
  public void stop() {
    synchronized (saving) {
      isStopped = true;
    }
  }

  private synchronized void schedule() {
    State old = state;
    // A start in the future was recorded by a wrong clock.
    boolean isDue = Math.abs(clock.getAsLong() - old.started()) >= interval.toMillis();
    if (isRequested.getAndSet(false) || isDue && old.passesLeft() == 0) {
      int passes = Math.min(2, old.passesLeft() + 1);
      state =
          new State(
              old.started(), old.completed(), passes, old.position(), old.found(), old.known());
    }
  }

  private State next(State old) {
    boolean isFirst = old.position().isEmpty();
    long started = isFirst ? clock.getAsLong() : old.started();
    if (isFirst || files == null) {
      files = target.files();
    }
    String file = files.higher(old.position());
    if (file == null) {
      LOG.info("The scrub is complete, and has found {} damaged files", old.found().size());
      return new State(
          started, clock.getAsLong(), old.passesLeft() - 1, "", old.found(), old.known());
    }
    long bytes = target.bytes(file);
    credit -= bytes;
    Set<String> found = new TreeSet<>(isFirst ? Set.of() : old.found());
    Outcome outcome;
    try {
      outcome = target.scrub(file);
    } catch (IOException e) {
      if (!isStopped) {
        LOG.warn("The scrub cannot verify {}: {}", directory.path().resolve(file), e.toString());
      }
      found.add(file);
      return new State(started, old.completed(), old.passesLeft(), file, found, old.known());
    }
    verifiedBytes += bytes;
    Map<String, Outcome> known = new TreeMap<>(old.known());
    if (known.remove(file) == null && outcome != Outcome.INTACT) {
      LOG.error(
          "The scrub has found damage in {}. Check the disk.", directory.path().resolve(file));
      found.add(file);
    }
    if (outcome == Outcome.ISOLATED || outcome == Outcome.DAMAGED) {
      known.put(file, outcome);
    }
    return new State(started, old.completed(), old.passesLeft(), file, found, known);
  }

  /** Returns the end of the last pass in epoch milliseconds, or 0. */
  public long completedMillis() {
    return state.completed();
  }

  /** Returns whether a pass is running or requested. */
  public boolean isRunning() {
    return isRequested.get() || state.passesLeft() > 0;
  }

  public synchronized ScrubReport.Node report() {
    State now = state;
    Stream<String> damaged =
        now.known().keySet().stream().filter(file -> now.known().get(file) == Outcome.DAMAGED);
    return new ScrubReport.Node(
        directory.node().value(),
        isRequested.get() || now.passesLeft() > 0,
        now.completed() == 0 ? null : Instant.ofEpochSecond(now.completed() / 1000).toString(),
        verifiedBytes,
        now.found().stream().sorted().limit(MAX_NAMES).toList(),
        Stream.concat(damaged, target.incompleteTables().stream()).limit(MAX_NAMES).toList());
  }

  public List<Alert> alerts() {
    ScrubReport.Node own = report();
    List<Alert> alerts = new ArrayList<>();
    if (!own.unreadable().isEmpty()) {
      String text =
          "Node %s has damaged data that is not repaired yet. For details, run: aitta scrub --status";
      alerts.add(Alert.critical("unreadable", own.id(), text.formatted(own.id())));
    }
    if (!own.found().isEmpty()) {
      String text =
          "The latest scrub of %s has found damaged files or I/O errors. Check its disk, and then run: aitta scrub";
      alerts.add(Alert.warning("scrub-findings", own.id(), text.formatted(own.id())));
    }
    long started = state.started();
    if (started > 0 && clock.getAsLong() - started > 2 * interval.toMillis()) {
      String text = "The scrub of %s is overdue. Check its log, or raise aitta.storage.scrub-rate.";
      alerts.add(Alert.warning("scrub-overdue", own.id(), text.formatted(own.id())));
    }
    return alerts;
  }
}
