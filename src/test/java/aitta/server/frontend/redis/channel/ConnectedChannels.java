package aitta.server.frontend.redis.channel;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TimeLimits;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The Pub/Sub services of several nodes, connected by an in-process network. */
public final class ConnectedChannels implements AutoCloseable {
  private record Node(Channels channels, Peers peers, ExecutorService thread) {}

  private final List<NodeId> ids = new ArrayList<>();
  private final Map<NodeId, Node> nodes = new ConcurrentHashMap<>();
  private final Set<NodeId> partitioned = ConcurrentHashMap.newKeySet();
  private final boolean hasTimeouts;

  /** The number of published messages that were forwarded to another node. */
  final AtomicLong sent = new AtomicLong();

  /** Maps each database to its {@code notify-keyspace-events} flags. */
  public volatile UnaryOperator<String> events = bucket -> "";

  /** Connects nodes that receive messages on their own threads and do not reach their timeouts. */
  public ConnectedChannels(int count) {
    this(count, false);
  }

  /**
   * Connects nodes that have the default timeouts. Messages are delivered on the sender's thread,
   * so they arrive even if a stall makes a timeout expire.
   */
  static ConnectedChannels withTimeouts(int count) {
    return new ConnectedChannels(count, true);
  }

  private ConnectedChannels(int count, boolean hasTimeouts) {
    this.hasTimeouts = hasTimeouts;
    for (int i = 0; i < count; i++) {
      ids.add(new NodeId("n" + i));
    }
    ids.forEach(id -> nodes.put(id, start(id)));
    ids.forEach(id -> nodes.get(id).channels().refreshInterests());
  }

  private Node start(NodeId self) {
    NodeClock clock = new NodeClock(() -> 0, () -> 0, Duration.ofDays(1));
    Channels[] channels = new Channels[1];
    Peers peers =
        new Peers(
            self,
            clock,
            (from, request, deadline, reply) ->
                channels[0].answer(from, (ChannelMessage.PubSubRequest) request, reply),
            (to, envelope) -> pass(self, to, envelope),
            DirectRef::of);
    channels[0] =
        new Channels(
            peers,
            hasTimeouts ? TimeLimits.DEFAULT : TestLimits.NODE,
            1,
            () ->
                ids.stream()
                    .filter(id -> !id.equals(self))
                    .collect(Collectors.toMap(id -> id, id -> 1L)),
            bucket -> bucket,
            bucket -> events.apply(bucket));
    return new Node(channels[0], peers, Executors.newSingleThreadExecutor());
  }

  private boolean pass(NodeId from, NodeId to, Envelope envelope) {
    if (partitioned.contains(to) || partitioned.contains(from)) {
      return true;
    }
    if (envelope.message() instanceof ChannelMessage.Deliver deliver) {
      sent.addAndGet(deliver.messages().size());
    }
    byte[] bytes = PeerFormat.encode(envelope);
    Node node = nodes.get(to);
    Executor receiver = hasTimeouts ? Runnable::run : node.thread();
    receiver.execute(() -> node.peers().received(PeerFormat.decode(bytes)));
    return true;
  }

  /** Drops all messages to and from a node. The other nodes still consider that node reachable. */
  void cut(int node) {
    partitioned.add(ids.get(node));
  }

  void heal() {
    partitioned.clear();
  }

  public Channels of(int node) {
    return nodes.get(ids.get(node)).channels();
  }

  @Override
  public void close() {
    nodes.values().forEach(node -> node.thread().shutdownNow());
  }
}
