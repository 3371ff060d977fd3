package aitta.server.eventual.antientropy;

import aitta.VirtualTime;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.RateLimiter;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A simulated cluster of nodes {@code n1}, {@code n2} and so on in one process. Every range has all
 * nodes as its owners, in that order. Time advances only when a test calls {@link #pass}.
 */
final class ExchangingCluster implements AutoCloseable {
  private final ActorTestKit kit =
      ActorTestKit.create(
          VirtualTime.config()
              .withFallback(ConfigFactory.parseString("pekko.loglevel = WARNING"))
              .withFallback(ConfigFactory.load()));
  private final VirtualTime time = VirtualTime.of(kit.system());
  // The wall-clock time at the start of the test.
  private final AtomicLong wallMillis = new AtomicLong(10_000_000);
  private final NodeClock clock =
      new NodeClock(
          () -> wallMillis.get() + TimeUnit.NANOSECONDS.toMillis(time.nanos()),
          time::nanos,
          Duration.ofHours(1));
  private final Map<String, ExchangingNode> nodes = new TreeMap<>();

  ExchangingCluster(int size) {
    IntStream.rangeClosed(1, size)
        .mapToObj(i -> new NodeId("n" + i))
        .forEach(id -> nodes.put(id.value(), new ExchangingNode(this, id, clock)));
  }

  ExchangingNode node(String name) {
    return nodes.get(name);
  }

  List<NodeId> owners() {
    return nodes.keySet().stream().map(NodeId::new).toList();
  }

  NodeClock clock() {
    return clock;
  }

  ActorTestKit kit() {
    return kit;
  }

  /**
   * Starts an actor, and returns once the actor has set its timers. Otherwise the timers could miss
   * simulated time that passes right afterwards.
   */
  <T> ActorRef<T> spawn(Behavior<T> behavior) {
    CompletableFuture<ActorRef<T>> begun = new CompletableFuture<>();
    kit.spawn(
        Behaviors.<T>setup(context -> {
          Behavior<T> started = Behavior.start(behavior, context);
          begun.complete(context.getSelf());
          return started;
        }));
    return begun.join();
  }

  void pass(Duration duration) {
    time.advance(duration);
  }

  /** Waits until all actors are idle, without advancing the simulated time. */
  void settle() {
    time.settle();
  }

  /** Sets the wall clock of all nodes back. */
  void setBack(Duration duration) {
    wallMillis.addAndGet(-duration.toMillis());
  }

  SharedTransfers transfers() {
    return new SharedTransfers(new Account("storing", 64 << 20), RangeMessage.MAX_PIECE_BYTES);
  }

  RateLimiter throttling(long bytesPerSecond) {
    return throttling(() -> bytesPerSecond);
  }

  RateLimiter throttling(LongSupplier bytesPerSecond) {
    return new RateLimiter(bytesPerSecond::getAsLong, clock.nanos());
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
