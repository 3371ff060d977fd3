package aitta.server.frontend.redis.channel;

import aitta.core.model.NodeId;
import aitta.core.strong.row.Notice;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Tracks which nodes may have subscribers for a channel, so that messages are forwarded only to
 * those nodes. Channel names are hashed into {@link PubSubTopic#SLOTS} slots, and each node
 * announces the slots in which it has subscribers. A new slot is announced immediately, and an
 * unused slot is withdrawn at a later {@link #refresh}. This class is thread-safe.
 */
final class SubscriptionInterests {

  /**
   * The slots in which a node has announced that it has subscribers.
   *
   * @param start a number that increases each time that node restarts
   * @param version orders the announcements that the node has made since its last restart
   */
  private record Announcement(long start, long version, BitSet slots) {
    Announcement newest(Announcement other) {
      boolean isOlder = start == other.start ? version < other.version : start < other.start;
      return isOlder ? other : this;
    }
  }

  private final Peers peers;
  private final Duration ackTimeout;
  private final long start;
  private final Supplier<Map<NodeId, Long>> others;
  private final Supplier<BitSet> own;
  private final Map<NodeId, Announcement> byNode = new ConcurrentHashMap<>();

  // For each node, its start number and the last announcement version that it has acknowledged.
  private final Map<NodeId, List<Long>> noted = new HashMap<>();

  // The slots that this node currently announces. This object's monitor guards all mutable state.
  private BitSet announced = new BitSet();

  // The slots requested since the last refresh, which may not have a subscriber yet.
  private BitSet recent = new BitSet();
  private long version = 1;
  private CompletableFuture<Void> announcing = CompletableFuture.completedFuture(null);

  /**
   * Creates the tracker of a node.
   *
   * @param start a number that increases each time this node's actor system starts
   * @param others the other reachable nodes, each with its own {@code start} number
   * @param own the slots in which this node has subscribers
   */
  SubscriptionInterests(
      Peers peers,
      Duration ackTimeout,
      long start,
      Supplier<Map<NodeId, Long>> others,
      Supplier<BitSet> own) {
    this.peers = peers;
    this.ackTimeout = ackTimeout;
    this.start = start;
    this.others = others;
    this.own = own;
  }

  /**
   * Records another node's announcement, unless a newer announcement from that node is already
   * known.
   */
  void note(NodeId node, ChannelMessage.AnnounceSubscriptions want) {
    Announcement announcement =
        new Announcement(want.start(), want.version(), BitSet.valueOf(want.slots()));
    byNode.merge(node, announcement, Announcement::newest);
  }

  /**
   * Returns whether a node may have a subscriber for a message. A node that has not announced
   * anything yet gets all messages.
   */
  boolean isWanted(NodeId node, Notice.Published message) {
    Announcement announcement = byNode.get(node);
    return announcement == null
        || announcement.slots().get(PubSubTopic.of(message).slot())
        || !message.isSharded() && announcement.slots().get(PubSubTopic.OF_PATTERNS);
  }

  /**
   * Announces to the other nodes that this node has subscribers for these topics. The stage
   * completes once the other nodes have acknowledged the announcement or timed out.
   */
  synchronized CompletionStage<Void> want(Collection<PubSubTopic> topics) {
    topics.forEach(topic -> recent.set(topic.slot()));
    BitSet more = (BitSet) recent.clone();
    more.andNot(announced);
    if (!more.isEmpty()) {
      announced.or(more);
      version++;
      announcing = announce();
    }
    return announcing;
  }

  /**
   * Removes the slots that no longer have subscribers from this node's announcement. Then sends the
   * announcement to every node that has not acknowledged it. Call this method once per second.
   */
  synchronized void refresh() {
    BitSet now = own.get();
    now.or(recent);
    recent = new BitSet();
    if (!now.equals(announced)) {
      announced = now;
      version++;
    }
    announce();
  }

  private CompletableFuture<Void> announce() {
    long[] slots = announced.toLongArray();
    List<CompletableFuture<?>> all = new ArrayList<>();
    long sent = version;
    LongFunction<PeerMessage.PeerRequest> request =
        id -> new ChannelMessage.AnnounceSubscriptions(id, start, sent, slots);
    for (Map.Entry<NodeId, Long> other : others.get().entrySet()) {
      NodeId node = other.getKey();
      List<Long> known = List.of(other.getValue(), sent);
      if (!known.equals(noted.get(node))) {
        var response = peers.request(node, request, (int) ackTimeout.toMillis());
        all.add(response.thenAccept(reply -> noted(node, known, reply != null)));
      }
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }

  private synchronized void noted(NodeId node, List<Long> known, boolean isNoted) {
    if (isNoted) {
      noted.put(node, known);
    }
  }
}
