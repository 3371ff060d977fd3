package aitta.server.cluster.membership;

import aitta.server.support.config.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Detects immediately that another node's process has exited: an idle connection to its port
 * closes, and reconnecting fails. The failure detector would need seconds. Nodes that are paused or
 * partitioned, and nodes whose port this node has never reached, are left to the failure detector.
 *
 * <p>This class is thread-safe.
 */
final class ProcessWatch {
  /** An actor system. Its exit says nothing about the next one at its address. */
  record Target(HostPort at, long uid) {}

  private static final class Port {
    final Target target;
    volatile boolean wasOpen;
    volatile boolean isClosed;
    // Completing this future closes the connection.
    volatile @Nullable CompletableFuture<Optional<ByteString>> connection;

    Port(Target target) {
      this.target = target;
    }
  }

  private static final Duration IMMEDIATE_RECONNECT = Duration.ofMillis(5);
  private static final Duration RECONNECT_BACKOFF = Duration.ofMillis(300);

  /**
   * How long a port must accept connections again before its member counts as alive. The listener
   * may be a new process; this delay gives the failure detector time to notice that the old process
   * has died.
   */
  private static final Duration REOPEN_GRACE_PERIOD = Duration.ofSeconds(5);

  /** A TCP flow that sends nothing and completes when the peer closes the connection. */
  private static final Flow<
          ByteString,
          ByteString,
          Pair<CompletionStage<Done>, CompletableFuture<Optional<ByteString>>>>
      SILENT = Flow.fromSinkAndSourceCoupledMat(Sink.ignore(), Source.maybe(), Keep.both());

  private final ActorSystem<?> system;
  private final Runnable changed;
  private final Map<Target, Port> ports = new ConcurrentHashMap<>();

  /**
   * Creates a watch without any ports.
   *
   * @param changed runs when a process has exited or has turned out to be alive
   */
  ProcessWatch(ActorSystem<?> system, Runnable changed) {
    this.system = system;
    this.changed = changed;
  }

  /**
   * Replaces the set of watched nodes.
   *
   * @param reachable the systems that the failure detector currently considers reachable
   */
  void watch(Collection<Target> reachable) {
    for (Port port : ports.values()) {
      if (!reachable.contains(port.target) && ports.remove(port.target, port)) {
        Objects.requireNonNull(port.connection).complete(Optional.empty());
      }
    }
    for (Target target : reachable) {
      if (!ports.containsKey(target)) {
        Port port = new Port(target);
        ports.put(target, port);
        connect(port);
      }
    }
  }

  /**
   * Returns whether a watched node's port, which was open earlier, no longer accepts connections.
   */
  boolean hasExited(Target target) {
    Port port = ports.get(target);
    return port != null && port.isClosed;
  }

  private void connect(Port port) {
    long begunNanos = System.nanoTime();
    var connection =
        Tcp.get(system)
            .outgoingConnection(port.target.at().host(), port.target.at().port())
            .joinMat(SILENT, Keep.both())
            .run(system);
    port.connection = connection.second().second();
    CompletionStage<Done> ended = connection.second().first();
    connection
        .first()
        .whenComplete((open, refusal) -> {
          if (refusal == null) {
            port.wasOpen = true;
            if (port.isClosed) {
              after(REOPEN_GRACE_PERIOD, () -> markAliveIfStillConnected(port, ended));
            }
          } else if (port.wasOpen && !port.isClosed) {
            port.isClosed = true;
            changed.run();
          }
        });
    ended.whenComplete((done, failure) -> {
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
      after(
          millis < RECONNECT_BACKOFF.toMillis() ? RECONNECT_BACKOFF : IMMEDIATE_RECONNECT,
          () -> connectAgain(port));
    });
  }

  private void markAliveIfStillConnected(Port port, CompletionStage<Done> end) {
    if (port.isClosed && !end.toCompletableFuture().isDone()) {
      port.isClosed = false;
      changed.run();
    }
  }

  private void connectAgain(Port port) {
    if (ports.get(port.target) == port) {
      connect(port);
    }
  }

  private void after(Duration time, Runnable what) {
    system.scheduler().scheduleOnce(time, what, system.executionContext());
  }
}
