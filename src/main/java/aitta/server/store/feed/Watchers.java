package aitta.server.store.feed;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Notifies nodes, including this one, when a bucket that they watch changes on this node. Each
 * watching node keeps one long poll open, which receives a response as soon as something changes.
 * Changes that occur between two polls are buffered for the next poll. This class is thread-safe.
 */
public final class Watchers implements ChangeSignals.Listener {
  /**
   * Bucket names are hashed to this many slots. A node watches a bucket by subscribing to the
   * bucket's slot.
   */
  static final int SLOTS = 1024;

  /**
   * The maximum number of change notifications buffered for one watching node. On overflow, the
   * buffer is dropped and the node is notified that it has missed changes.
   */
  static final int MAX_WAITING = 4096;

  /** How long a poll stays open before it receives an empty response. */
  private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

  /** How long a node may go without polling before its state is dropped. */
  private static final long GONE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final class Watcher {
    private volatile BitSet slots = new BitSet(); // replaced, never mutated
    // The watcher's monitor guards this field and all fields below.
    private Set<Long> changes = new HashSet<>();
    private boolean lost = true; // a new watcher may have missed changes before its first poll
    private long number;
    private Set<Long> sent = Set.of(); // the changes in the last response
    private boolean sentLost;
    private long askedNanos;
    private long id;
    private @Nullable ActorRef<PeerMessage.PeerResponse> reply; // null if no poll is open

    synchronized void onPoll(
        FeedMessage.Watch watch, long nowNanos, ActorRef<PeerMessage.PeerResponse> to) {
      if (watch.heard() != number) { // the last response was lost or is still in transit
        changes.addAll(sent);
        lost |= sentLost || watch.heard() != number - 1;
      }
      sent = Set.of();
      sentLost = false;
      BitSet wanted = BitSet.valueOf(watch.slots());
      BitSet more = (BitSet) wanted.clone();
      more.andNot(slots);
      slots = wanted;
      askedNanos = nowNanos;
      id = watch.id();
      reply = to;
      if (lost || !changes.isEmpty() || !more.isEmpty()) {
        // Respond now if there is something to report. Also respond if the poll subscribes to more
        // buckets (hash slots) than the previous poll did, to confirm the new subscription.
        answer();
      }
    }

    synchronized void changed(long change) {
      if (changes.size() >= MAX_WAITING && !changes.contains(change)) {
        changes.clear();
        lost = true;
      }
      if (!lost) {
        changes.add(change);
      }
      if (reply != null) {
        answer();
      }
    }

    private void answer() {
      long[] encodedChanges = changes.stream().mapToLong(Long::longValue).toArray();
      ActorRef<PeerMessage.PeerResponse> to = Objects.requireNonNull(reply);
      FeedMessage.WatchResponse answer =
          new FeedMessage.WatchResponse(id, ++number, lost, encodedChanges);
      sent = changes;
      sentLost = lost;
      changes = new HashSet<>();
      lost = false;
      reply = null;
      to.tell(answer);
    }

    /**
     * Sends an empty response if the open long poll has timed out. Returns false if the watching
     * node has not polled for so long that its state should be dropped.
     */
    synchronized boolean expirePoll(long nowNanos) {
      if (reply != null && nowNanos - askedNanos >= QUIET_NANOS) {
        answer();
      }
      return nowNanos - askedNanos < GONE_NANOS;
    }
  }

  private final ChangeSignals signals;
  private final LongSupplier nanos;
  private final Map<NodeId, Watcher> byNode = new ConcurrentHashMap<>();

  /**
   * Creates an instance that has no watchers.
   *
   * @param nanos a monotonic clock, in nanoseconds
   */
  public Watchers(ChangeSignals signals, LongSupplier nanos) {
    this.signals = signals;
    this.nanos = nanos;
  }

  /** Returns the slot to which a bucket name hashes. */
  static int slotOf(String bucket) {
    int hash = bucket.hashCode();
    return (hash ^ hash >>> 16) & SLOTS - 1;
  }

  /** Registers a node's long poll, and responds as soon as there is a change to report. */
  public synchronized void answer(
      NodeId from, FeedMessage.Watch watch, ActorRef<PeerMessage.PeerResponse> reply) {
    signals.listen(this);
    byNode.computeIfAbsent(from, node -> new Watcher()).onPoll(watch, nanos.getAsLong(), reply);
  }

  @Override
  public void changed(int range, Key key) {
    int slot = slotOf(key.bucket());
    for (Watcher watcher : byNode.values()) {
      if (watcher.slots.get(slot)) {
        watcher.changed((long) slot << 32 | range);
      }
    }
  }

  /**
   * Responds to polls that have been open for too long, and drops the nodes that have stopped
   * polling. Must be called at least once a second.
   */
  public synchronized void expirePolls() {
    long now = nanos.getAsLong();
    byNode.values().removeIf(watcher -> !watcher.expirePoll(now));
    if (byNode.isEmpty()) {
      signals.listen(null);
    }
  }
}
