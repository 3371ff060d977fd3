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
 * Which nodes want which messages, by slots of names. This node tells the others at once when it
 * wants more, and later that it wants less. Safe for use by many threads.
 */
final class Wanted {
  /** Time for another node to note it; then it is told again, but nobody waits for that. */
  private static final int MILLIS = 500;

  /**
   * What a node has said.
   *
   * @param start of its actor system
   * @param version higher for what it said later since then
   */
  private record Said(long start, long version, BitSet slots) {
    Said newest(Said other) {
      boolean isOlder = start == other.start ? version < other.version : start < other.start;
      return isOlder ? other : this;
    }
  }

  private final Peers peers;
  private final long start;
  private final Supplier<Map<NodeId, Long>> others;
  private final Supplier<BitSet> own;
  private final Map<NodeId, Said> byNode = new ConcurrentHashMap<>();
  private final Map<NodeId, List<Long>> noted =
      new HashMap<>(); // start and version; like all below
  private BitSet told = new BitSet(); // guarded by this
  private BitSet recent = new BitSet(); // wanted since the last look, perhaps by nobody yet
  private long version = 1;
  private CompletableFuture<Void> telling = CompletableFuture.completedFuture(null);

  /**
   * @param start number of this node's actor system
   * @param others nodes in reach, with the same number of theirs
   * @param own slots in which this node has listeners
   */
  Wanted(Peers peers, long start, Supplier<Map<NodeId, Long>> others, Supplier<BitSet> own) {
    this.peers = peers;
    this.start = start;
    this.others = others;
    this.own = own;
  }

  /** Notes what another node wants. */
  void note(NodeId node, ChannelMessage.Want want) {
    Said said = new Said(want.start(), want.version(), BitSet.valueOf(want.slots()));
    byNode.merge(node, said, Said::newest);
  }

  /** Whether a node wants a message, as far as it has said so. */
  boolean isWanted(NodeId node, Notice.Published message) {
    Said said = byNode.get(node);
    return said == null
        || said.slots().get(Topic.of(message).slot())
        || !message.isSharded() && said.slots().get(Topic.OF_PATTERNS);
  }

  /** Completes once the other nodes send all that is published on these topics here. */
  synchronized CompletionStage<Void> want(Collection<Topic> topics) {
    topics.forEach(topic -> recent.set(topic.slot()));
    BitSet more = (BitSet) recent.clone();
    more.andNot(told);
    if (!more.isEmpty()) {
      told.or(more);
      version++;
      telling = tell();
    }
    return telling;
  }

  /** Notes what is not wanted any more, and tells nodes that do not know. For each second. */
  synchronized void look() {
    BitSet now = own.get();
    now.or(recent);
    recent = new BitSet();
    if (!now.equals(told)) {
      told = now;
      version++;
    }
    tell();
  }

  private CompletableFuture<Void> tell() {
    long[] slots = told.toLongArray();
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
                            id -> new ChannelMessage.Want(id, start, known.get(1), slots),
                            MILLIS)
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
