package aitta.server.persistence.journal;

import aitta.server.persistence.journal.segment.JournalException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The queue of submissions for the writer thread, bounded by count and by size. The writer drains
 * the whole queue at once. This class is thread-safe.
 */
final class SubmissionQueue {
  private final Path dir;
  private final int maxCount;
  private final long maxBytes;
  private List<Submission> waiting = new ArrayList<>();
  private long waitingBytes;
  private boolean isUrgent; // whether a waiting submission is not deferrable
  private @Nullable String closedBecause;

  SubmissionQueue(Path dir, int maxCount, long maxBytes) {
    this.dir = dir;
    this.maxCount = maxCount;
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the exception for a submission that is rejected because the journal was closed or its
   * writer thread died.
   */
  static JournalException closed(Path dir, String why) {
    return new JournalException("the journal in " + dir + " is closed: " + why);
  }

  private static JournalException full(String bound, long limit) {
    return new JournalException(
        String.format(
            "the journal's write queue is full (%s = %s) because the disk cannot keep up; retry later",
            bound, limit));
  }

  /**
   * Adds a submission. An empty queue accepts a submission even if it exceeds the size limit.
   *
   * @throws JournalException if a limit would be exceeded or the queue is closed
   */
  synchronized void put(Submission submission) {
    int bytes = submission.bytes();
    if (closedBecause != null) {
      throw closed(dir, closedBecause);
    }
    if (waiting.size() >= maxCount) {
      throw full("max-queued-writes", maxCount);
    }
    if (!waiting.isEmpty() && waitingBytes + bytes > maxBytes) {
      throw full("max-queued-size", maxBytes);
    }
    waiting.add(submission);
    waitingBytes += bytes;
    isUrgent |= !submission.isDeferrable();
    if (waiting.size() == 1 || isUrgent) {
      notifyAll();
    }
  }

  /**
   * Removes and returns all submissions, waiting up to {@code maxWaitNanos} for the first one.
   * Returns an empty list on timeout, or if the queue is closed and drained.
   *
   * @param deferNanos how much longer to wait while all submissions are deferrable
   */
  synchronized List<Submission> takeAll(long maxWaitNanos, long deferNanos)
      throws InterruptedException {
    long left = maxWaitNanos;
    while (waiting.isEmpty() && closedBecause == null && left > 0) {
      left = await(left);
    }
    left = waiting.isEmpty() ? 0 : deferNanos;
    while (!isUrgent && closedBecause == null && left > 0) {
      left = await(left);
    }
    return takeNow();
  }

  /** Waits for a notification, and returns how much of the time is left. */
  private long await(long nanos) throws InterruptedException {
    long begin = System.nanoTime();
    TimeUnit.NANOSECONDS.timedWait(this, nanos);
    return nanos - (System.nanoTime() - begin);
  }

  /** Removes and returns all submissions without waiting. */
  synchronized List<Submission> takeNow() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Submission> taken = waiting;
    waiting = new ArrayList<>(Math.max(16, taken.size()));
    waitingBytes = 0;
    isUrgent = false;
    return taken;
  }

  /** Refuses further submissions. Those already queued can still be taken. */
  synchronized void close(String why) {
    if (closedBecause == null) {
      closedBecause = why;
    }
    notifyAll();
  }

  synchronized boolean isDrained() {
    return closedBecause != null && waiting.isEmpty();
  }

  synchronized int size() {
    return waiting.size();
  }
}
