package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event loop of the load generator. It drives all connections on the calling thread. */
final class LoadDriver implements AutoCloseable {
  private static final int SCRATCH_BYTES = 256 * 1024;
  private static final long SWEEP_NANOS = Duration.ofMillis(100).toNanos();
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
  private static final long GIVE_UP_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long PARK_NANOS = 50_000;

  /**
   * The maximum number of requests between two polls for responses. Without this limit, responses
   * that have arrived in time would time out while the generator catches up with its schedule.
   */
  private static final int BURST = 256;

  private final Selector selector;
  private final List<LoadConnection> connections;
  private final Deque<LoadConnection> idle = new ArrayDeque<>();
  private final Set<LoadConnection> inFlight = new LinkedHashSet<>(); // in the order of sending
  private final ByteBuffer scratch = ByteBuffer.allocateDirect(SCRATCH_BYTES);
  private @Nullable OperationSource source;
  private LoadStatistics statistics = new LoadStatistics();
  private long aliveNanos; // The last time at which any connection was open.
  private @Nullable IOException lastConnectFailure; // The most recent failure to connect.

  LoadDriver(List<LoadConnection> connections) throws IOException {
    this.connections = List.copyOf(connections);
    this.selector = Selector.open();
  }

  /**
   * Sends operations until a limit in {@code bounds} is reached or no operations are left. Then
   * waits for the requests in flight.
   *
   * @param progress receives the statistics of the past second, once per second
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
    sweep(now);
    long nextInterval = now + INTERVAL_NANOS;
    while (more || !inFlight.isEmpty()) {
      more = more && now - end < 0 && sent < bounds.operations();
      for (int i = 0;
          i < BURST && more && !idle.isEmpty() && now - schedule.dueNanos(now) >= 0;
          i++) {
        more = send(schedule, now);
        sent += more ? 1 : 0;
        more = more && sent < bounds.operations();
      }
      boolean maySend = more && (schedule.isOpen() || !idle.isEmpty());
      await(maySend ? Math.min(end, schedule.dueNanos(now)) : end, now);
      now = System.nanoTime();
      giveUpOnOverdue(now, bounds.timeout().toNanos());
      if (now - nextSweep >= 0) {
        sweep(now);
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
    if (!Objects.requireNonNull(source).next(connection.operation)) {
      return false;
    }
    idle.poll();
    connection.dueNanos = schedule.dueNanos(now);
    connection.sentNanos = System.nanoTime();
    schedule.take();
    inFlight.add(connection);
    try {
      connection.send(source.values());
    } catch (IOException e) {
      connection.busy = true;
      broken(connection, e);
    }
    return true;
  }

  /** Handles I/O events, waiting for them at most until {@code dueNanos}. */
  private void await(long dueNanos, long now) throws IOException {
    long wait = dueNanos - now;
    if (wait > 2_000_000 || inFlight.isEmpty() && idle.isEmpty()) {
      selector.select(this::onReady, Math.max(1, Math.min(100, wait / 2_000_000)));
    } else if (selector.selectNow(this::onReady) == 0 && wait > 0) {
      // The wait is too short for the selector, whose timeout is at least 1 ms, so park the thread
      // instead.
      LockSupport.parkNanos(Math.min(wait, PARK_NANOS));
    }
  }

  private void onReady(SelectionKey key) {
    LoadConnection connection = (LoadConnection) key.attachment();
    try {
      if (!connection.isReady()) {
        if (connection.continueConnecting()) {
          idle.add(connection);
        }
        return;
      }
      if (key.isWritable()) {
        connection.flush();
      }
      if (key.isReadable()) {
        receive(connection);
      }
    } catch (IOException e) {
      broken(connection, e);
    }
  }

  private void receive(LoadConnection connection) {
    try {
      if (connection.receive(scratch)) {
        answered(connection);
      }
    } catch (IOException e) {
      broken(connection, e);
    }
  }

  private void answered(LoadConnection connection) {
    ResponseParser response = connection.parser;
    LoadOperation operation = connection.operation;
    OperationSource.Verdict verdict =
        Objects.requireNonNull(source)
            .onResponse(
                operation,
                response.status(),
                response.bytes(),
                response.bodyOffset(),
                response.bodyLength());
    String failure =
        verdict == OperationSource.Verdict.FAILED ? "status " + response.status() : null;
    statistics.done(operation.read, verdict, failure, System.nanoTime() - connection.dueNanos);
    inFlight.remove(connection);
    connection.busy = false;
    if (response.closes()) {
      connection.close();
    } else {
      idle.add(connection);
    }
  }

  /** Closes a failed connection. The next periodic {@link #sweep} reconnects it. */
  private void broken(LoadConnection connection, IOException why) {
    if (connection.busy) {
      failed(connection, "connection lost");
    } else {
      idle.remove(connection);
      lastConnectFailure = why;
    }
    connection.close();
  }

  private void failed(LoadConnection connection, String failure) {
    Objects.requireNonNull(source).onResponse(connection.operation, 0, new byte[0], 0, 0);
    statistics.done(connection.operation.read, OperationSource.Verdict.FAILED, failure, 0);
    inFlight.remove(connection);
  }

  /**
   * Closes the connections whose requests have timed out, and reconnects them at once, as a client
   * that retries does.
   */
  private void giveUpOnOverdue(long now, long timeoutNanos) {
    while (!inFlight.isEmpty()) {
      LoadConnection oldest = inFlight.iterator().next();
      if (now - oldest.sentNanos <= timeoutNanos) {
        return;
      }
      // On a busy machine, a response may be waiting that the selector has not reported yet.
      receive(oldest);
      if (oldest.busy) {
        failed(oldest, "timed out");
        oldest.close();
      }
      connect(oldest, now);
    }
  }

  private void sweep(long now) throws IOException {
    boolean anyReady = connections.stream().anyMatch(LoadConnection::isReady);
    aliveNanos = anyReady ? now : aliveNanos;
    if (now - aliveNanos > GIVE_UP_NANOS) {
      String why = lastConnectFailure == null ? "" : ": " + lastConnectFailure.getMessage();
      throw new IOException("no node has accepted a connection for 10 s" + why, lastConnectFailure);
    }
    for (LoadConnection connection : connections) {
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

  /**
   * Records the operations of an open-loop run that were due but never sent. Their waiting time
   * counts as latency, which avoids coordinated omission.
   */
  private void countUnsent(RequestSchedule schedule, long end, long most) {
    LoadOperation drawn = new LoadOperation();
    for (long left = most; schedule.isOpen() && left > 0; left--) {
      long due = schedule.dueNanos(end);
      if (end - due <= 0 || !Objects.requireNonNull(source).next(drawn)) {
        return;
      }
      statistics.unsent(drawn.read, end - due);
      schedule.take();
    }
  }

  @Override
  public void close() throws IOException {
    connections.forEach(LoadConnection::close);
    selector.close();
  }

  /**
   * The limits of one phase of a run.
   *
   * @param duration the time after which no more operations are sent
   * @param operations the maximum number of operations to send
   * @param timeout the time after which an operation in flight counts as failed
   */
  record PhaseBounds(Duration duration, long operations, Duration timeout) {}
}
