package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Drives all connections of a run on the calling thread. */
final class LoadDriver implements AutoCloseable {
  private static final int SCRATCH_BYTES = 256 * 1024;
  private static final long SWEEP_NANOS = Duration.ofMillis(100).toNanos();
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
  private static final long GIVE_UP_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long NAP_NANOS = 50_000;

  private final Selector selector;
  private final List<LoadConnection> links;
  private final Deque<LoadConnection> idle = new ArrayDeque<>();
  private final ByteBuffer scratch = ByteBuffer.allocateDirect(SCRATCH_BYTES);
  private OperationSource source;
  private LoadStatistics statistics;
  private int underWay;
  private long aliveNanos; // last time at which a connection was open
  private IOException trouble; // the latest failure to connect

  LoadDriver(List<LoadConnection> links) throws IOException {
    this.links = List.copyOf(links);
    this.selector = Selector.open();
  }

  /**
   * Runs until a bound is reached or the source is empty, then waits for requests in flight.
   *
   * @param progress called each second
   */
  LoadStatistics run(
      OperationSource from,
      RequestSchedule schedule,
      PhaseBounds bounds,
      Consumer<LoadStatistics.Interval> progress)
      throws IOException {
    source = from;
    statistics = new LoadStatistics();
    long now = System.nanoTime();
    statistics.begin(now);
    schedule.begin(now);
    aliveNanos = now;
    long end = now + bounds.duration().toNanos();
    long sent = 0;
    boolean more = true;
    long nextSweep = now + SWEEP_NANOS;
    sweep(now, bounds.patience().toNanos());
    long nextInterval = now + INTERVAL_NANOS;
    while (more || underWay > 0) {
      more = more && now - end < 0 && sent < bounds.operations();
      while (more && !idle.isEmpty() && now - schedule.dueNanos(now) >= 0) {
        more = send(schedule, now);
        sent += more ? 1 : 0;
        more = more && sent < bounds.operations();
      }
      await(more ? Math.min(end, schedule.isOpen() ? schedule.dueNanos(now) : end) : end, now);
      now = System.nanoTime();
      if (now - nextSweep >= 0) {
        sweep(now, bounds.patience().toNanos());
        nextSweep = now + SWEEP_NANOS;
      }
      if (now - nextInterval >= 0) {
        progress.accept(statistics.interval(now));
        nextInterval += INTERVAL_NANOS;
      }
    }
    countUnsent(schedule, Math.min(now, end), bounds.operations() - sent);
    statistics.end(now);
    return statistics;
  }

  private boolean send(RequestSchedule schedule, long now) {
    LoadConnection connection = idle.peek();
    if (!source.next(connection.operation)) {
      return false;
    }
    idle.poll();
    connection.dueNanos = schedule.dueNanos(now);
    connection.sentNanos = now;
    schedule.take();
    underWay++;
    try {
      connection.send(source.values());
    } catch (IOException e) {
      connection.busy = true;
      broken(connection, e);
    }
    return true;
  }

  /** Waits until a connection is ready or {@code dueNanos} is reached. */
  private void await(long dueNanos, long now) throws IOException {
    long wait = dueNanos - now;
    if (wait > 2_000_000 || underWay == 0 && idle.isEmpty()) {
      selector.select(this::onReady, Math.max(1, Math.min(100, wait / 2_000_000)));
    } else if (selector.selectNow(this::onReady) == 0 && wait > 0) {
      LockSupport.parkNanos(Math.min(wait, NAP_NANOS)); // selectors can't wait for less than 1 ms
    }
  }

  private void onReady(SelectionKey key) {
    LoadConnection connection = (LoadConnection) key.attachment();
    try {
      if (!connection.isReady()) {
        if (connection.goOn()) {
          idle.add(connection);
        }
        return;
      }
      if (key.isWritable()) {
        connection.flush();
      }
      if (key.isReadable() && connection.receive(scratch)) {
        answered(connection);
      }
    } catch (IOException e) {
      broken(connection, e);
    }
  }

  private void answered(LoadConnection connection) {
    ResponseParser answer = connection.parser;
    LoadOperation operation = connection.operation;
    OperationSource.Verdict verdict =
        source.answered(
            operation, answer.status(), answer.bytes(), answer.bodyOffset(), answer.bodyLength());
    String failure = verdict == OperationSource.Verdict.FAILED ? "status " + answer.status() : null;
    statistics.done(operation.read, verdict, failure, System.nanoTime() - connection.dueNanos);
    underWay--;
    connection.busy = false;
    if (answer.closes()) {
      connection.close();
    } else {
      idle.add(connection);
    }
  }

  /** Closes a connection; the next sweep opens a new one. */
  private void broken(LoadConnection connection, IOException why) {
    if (connection.busy) {
      failed(connection, why instanceof TimeoutException ? "no answer in time" : "connection lost");
    } else {
      idle.remove(connection);
      trouble = why;
    }
    connection.close();
  }

  private void failed(LoadConnection connection, String failure) {
    source.answered(connection.operation, 0, new byte[0], 0, 0);
    statistics.done(connection.operation.read, OperationSource.Verdict.FAILED, failure, 0);
    underWay--;
  }

  private static final class TimeoutException extends IOException {}

  private void sweep(long now, long patienceNanos) throws IOException {
    boolean anyReady = links.stream().anyMatch(LoadConnection::isReady);
    aliveNanos = anyReady ? now : aliveNanos;
    if (now - aliveNanos > GIVE_UP_NANOS) {
      String why = trouble == null ? "" : ": " + trouble.getMessage();
      throw new IOException("no node has accepted a connection for 10 s" + why, trouble);
    }
    for (LoadConnection connection : links) {
      if (connection.busy && now - connection.sentNanos > patienceNanos) {
        broken(connection, new TimeoutException());
      }
      connect(connection, now);
    }
  }

  private void connect(LoadConnection connection, long now) {
    try {
      if (connection.connect(selector, now, RETRY_NANOS)) {
        idle.add(connection);
      }
    } catch (IOException e) {
      broken(connection, e);
    }
  }

  /** Counts operations of an open loop that were due but never sent, with their waiting time. */
  private void countUnsent(RequestSchedule schedule, long end, long most) {
    LoadOperation drawn = new LoadOperation();
    for (long left = most; schedule.isOpen() && left > 0; left--) {
      long due = schedule.dueNanos(end);
      if (end - due <= 0 || !source.next(drawn)) {
        return;
      }
      statistics.unsent(drawn.read, end - due);
      schedule.take();
    }
  }

  @Override
  public void close() throws IOException {
    links.forEach(LoadConnection::close);
    selector.close();
  }

  /**
   * Bounds of a phase of a run.
   *
   * @param duration after which no more operations are sent
   * @param operations after which no more are sent
   * @param patience with an operation in flight, before it counts as failed
   */
  record PhaseBounds(Duration duration, long operations, Duration patience) {}
}
