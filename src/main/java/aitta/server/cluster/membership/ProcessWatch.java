package aitta.server.cluster.membership;

import aitta.server.support.config.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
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
import org.apache.pekko.stream.javadsl.Tcp.OutgoingConnection;
import org.apache.pekko.util.ByteString;

/**
 * Notices at once that the process of another node has ended: an idle connection to its port
 * closes, and nobody takes a new one. The failure detector needs seconds for that. It alone judges
 * nodes that stand still or are cut off, and those whose port this node has never reached.
 *
 * <p>Safe for use by many threads.
 */
final class ProcessWatch {
  private static final class Port {
    final HostPort at;
    volatile boolean wasOpen;
    volatile boolean isClosed;
    volatile CompletableFuture<Optional<ByteString>> connection; // completing it closes it

    Port(HostPort at) {
      this.at = at;
    }
  }

  private static final Duration AT_ONCE = Duration.ofMillis(5);
  private static final Duration PAUSE = Duration.ofMillis(300);

  /**
   * Time after which somebody who listens again counts as the node of before. If it is a new start,
   * the failure detector has missed the old one by then.
   */
  private static final Duration DOUBT = Duration.ofSeconds(5);

  /** Sends nothing, and ends when the other side does. */
  private static final Flow<
          ByteString,
          ByteString,
          Pair<CompletionStage<Done>, CompletableFuture<Optional<ByteString>>>>
      SILENT = Flow.fromSinkAndSourceCoupledMat(Sink.ignore(), Source.maybe(), Keep.both());

  private final ActorSystem<?> system;
  private final Runnable changed;
  private final Map<HostPort, Port> ports = new ConcurrentHashMap<>();

  /**
   * @param changed run after a process has ended or proved to live
   */
  ProcessWatch(ActorSystem<?> system, Runnable changed) {
    this.system = system;
    this.changed = changed;
  }

  /**
   * Watches these nodes, and no others any more.
   *
   * @param reachable ports of the nodes that the failure detector takes for reachable now
   */
  void watch(Collection<HostPort> reachable) {
    for (Port port : ports.values()) {
      if (!reachable.contains(port.at) && ports.remove(port.at, port)) {
        port.connection.complete(Optional.empty());
      }
    }
    for (HostPort at : reachable) {
      if (!ports.containsKey(at)) {
        Port port = new Port(at);
        ports.put(at, port);
        connect(port);
      }
    }
  }

  /** Whether nobody listens on a port where a watched node did. */
  boolean hasEnded(HostPort at) {
    Port port = ports.get(at);
    return port != null && port.isClosed;
  }

  private void connect(Port port) {
    long begunNanos = System.nanoTime();
    Pair<
            CompletionStage<OutgoingConnection>,
            Pair<CompletionStage<Done>, CompletableFuture<Optional<ByteString>>>>
        connection =
            Tcp.get(system)
                .outgoingConnection(port.at.host(), port.at.port())
                .joinMat(SILENT, Keep.both())
                .run(system);
    port.connection = connection.second().second();
    connection
        .first()
        .whenComplete(
            (open, refusal) -> {
              if (refusal == null) {
                port.wasOpen = true;
                if (port.isClosed) {
                  after(DOUBT, () -> believe(port, connection.second().first()));
                }
              } else if (port.wasOpen && !port.isClosed) {
                port.isClosed = true;
                changed.run();
              }
            });
    connection
        .second()
        .first()
        .whenComplete(
            (done, failure) -> {
              long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
              after(millis < PAUSE.toMillis() ? PAUSE : AT_ONCE, () -> connectAgain(port));
            });
  }

  private void believe(Port port, CompletionStage<Done> end) {
    if (port.isClosed && !end.toCompletableFuture().isDone()) {
      port.isClosed = false;
      changed.run();
    }
  }

  private void connectAgain(Port port) {
    if (ports.get(port.at) == port) {
      connect(port);
    }
  }

  private void after(Duration time, Runnable what) {
    system.scheduler().scheduleOnce(time, what, system.executionContext());
  }
}
