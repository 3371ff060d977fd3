package aitta.server.frontend.redis.channel;

import aitta.core.model.NodeId;
import aitta.core.strong.row.Notice;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tracks which nodes have subscribers in which hash slots of channel names, so that a message is
 * forwarded only to interested nodes. This node announces a new interest immediately and withdraws
 * an interest lazily. This class is thread-safe.
 */
final class SubscriptionInterests {
  /**
   * How long a subscriber waits for another node to acknowledge an announcement. After a timeout,
   * the announcement is repeated in the background.
   */
  private static final int TIMEOUT_MILLIS = 500;

  /**
   * The slots in which a node has announced interest.
   *
   * @param start the incarnation of the node's actor system
   * @param version orders the announcements within one incarnation
   */
  private record Announcement(long start, long version, BitSet slots) {
    Announcement newest(Announcement other) {
      boolean isOlder = start == other.start ? version < other.version : start < other.start;
      return isOlder ? other : this;
    }
  }

  private final Peers peers;
  private final long start;
  private final Supplier<Map<NodeId, Long>> others;
  private final Supplier<BitSet> own;
  private final Map<NodeId, Announcement> byNode = new ConcurrentHashMap<>();
  private final Map<NodeId, List<Long>> noted =
      new HashMap<>(); // the incarnation of each node and the version that it has acknowledged
  private BitSet announced =
      new BitSet(); // the announced slots; all mutable state is guarded by this
  // slots requested since the last refresh, possibly without a subscriber yet
  private BitSet recent = new BitSet();
  private long version = 1;
  private CompletableFuture<Void> announcing = CompletableFuture.completedFuture(null);

  /**
   * Creates the tracker of a node.
   *
   * @param start the incarnation of this node's actor system
   * @param others the other reachable nodes and their incarnations
   * @param own the slots in which this node has subscribers
   */
  SubscriptionInterests(
      Peers peers, long start, Supplier<Map<NodeId, Long>> others, Supplier<BitSet> own) {
    this.peers = peers;
    this.start = start;
    this.others = others;
    this.own = own;
  }

  /** Records another node's announcement, unless a newer one is already known. */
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
        || announcement.slots().get(Topic.of(message).slot())
        || !message.isSharded() && announcement.slots().get(Topic.OF_PATTERNS);
  }

  /**
   * Announces interest in topics. The stage completes once the other nodes have acknowledged the
   * announcement or timed out.
   */
  synchronized CompletionStage<Void> want(Collection<Topic> topics) {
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
   * Withdraws interest in slots without subscribers, and sends the current announcement to nodes
   * that have not acknowledged it. Call it once per second.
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
    others
        .get()
        .forEach(
            (node, itsStart) -> {
              List<Long> known = List.of(itsStart, version);
              if (!known.equals(noted.get(node))) {
                all.add(
                    peers
                        .request(
                            node,
                            id ->
                                new ChannelMessage.AnnounceSubscriptions(
                                    id, start, known.get(1), slots),
                            TIMEOUT_MILLIS)
                        .thenAccept(reply -> noted(node, known, reply != null)));
              }
            });
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }

  private synchronized void noted(NodeId node, List<Long> known, boolean isNoted) {
    if (isNoted) {
      noted.put(node, known);
    }
  }
}
