package aitta.server.eventual.coordinator;

import aitta.VirtualTime;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * A simulated network between nodes in one JVM. It serializes every message, and uses a seeded
 * random generator to drop, delay and reorder messages. Tests can also hold messages back.
 */
final class FakeNetwork {
  /** Delivers a message to its destination node. */
  interface Receiver {
    void received(NodeId to, Envelope envelope);
  }

  private record Held(NodeId to, byte[] bytes) {}

  private final VirtualTime time;
  private final Random random;
  private final Receiver receiver;
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();
  private final List<Held> held = new ArrayList<>();
  private BiPredicate<NodeId, Envelope> hold = (to, envelope) -> false;
  private double loss;
  private int maxDelayMicros;

  FakeNetwork(VirtualTime time, long seed, Receiver receiver) {
    this.time = time;
    this.random = new Random(seed);
    this.receiver = receiver;
  }

  synchronized void disturb(double lossRate, int maxDelay) {
    loss = lossRate;
    maxDelayMicros = maxDelay;
  }

  /** Drops all messages to and from a node. The other nodes still consider it reachable. */
  void silence(NodeId node) {
    silent.add(node);
  }

  void wake(NodeId node) {
    silent.remove(node);
  }

  /** From now on, holds back all messages that match the predicate. */
  synchronized void holdWhere(BiPredicate<NodeId, Envelope> which) {
    hold = which;
  }

  synchronized int heldCount() {
    return held.size();
  }

  /** Delivers the held messages, and stops holding messages back. */
  synchronized void release() {
    hold = (to, envelope) -> false;
    held.forEach(one -> deliverLater(one.to(), one.bytes(), 0));
    held.clear();
  }

  /** Drops the held messages, and stops holding messages back. */
  synchronized void lose() {
    hold = (to, envelope) -> false;
    held.clear();
  }

  synchronized void send(NodeId to, Envelope envelope) {
    byte[] bytes = PeerFormat.encode(envelope);
    if (silent.contains(to) || silent.contains(envelope.from())) {
      return;
    }
    if (hold.test(to, envelope)) {
      held.add(new Held(to, bytes));
    } else if (random.nextDouble() >= loss) {
      deliverLater(to, bytes, maxDelayMicros == 0 ? 0 : random.nextInt(maxDelayMicros));
    }
  }

  private void deliverLater(NodeId to, byte[] bytes, int delayMicros) {
    time.after(
        Duration.ofNanos(delayMicros * 1000L),
        () -> receiver.received(to, PeerFormat.decode(bytes)));
  }

  /**
   * Completes a simulated disk write after a random delay from the same range as message delays.
   */
  synchronized void disk(Runnable written) {
    int delay = maxDelayMicros == 0 ? 0 : random.nextInt(maxDelayMicros);
    time.after(Duration.ofNanos(delay * 1000L), written);
  }

  static boolean isStore(Envelope envelope) {
    return envelope.message() instanceof EventualMessage.Store;
  }
}
