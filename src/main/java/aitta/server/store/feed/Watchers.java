package aitta.server.store.feed;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Nodes that want to know what changes here, this one among them. Each has one question open, which
 * is answered as soon as there is something; what changes until its next one waits for that. Safe
 * for use by many threads.
 */
public final class Watchers implements ChangeSignals.Listener {
  /** Number of slots over which buckets are spread. */
  static final int SLOTS = 1024;

  /** Changes that wait for one node; if there are more, it is told that it has lost some. */
  static final int MAX_WAITING = 4096;

  /** Time after which a question is answered, whether something has changed or not. */
  private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

  /** Time without a question after which a node is forgotten. */
  private static final long GONE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final class Watcher {
    private volatile BitSet slots = new BitSet(); // never changed
    private Set<Long> changes = new HashSet<>(); // like all below, guarded by this
    private boolean lost = true; // until it is told so, as it may have read before it asked
    private long number;
    private Set<Long> sent = Set.of(); // with the last answer
    private boolean sentLost;
    private long askedNanos;
    private long id;
    private ActorRef<PeerMessage.Reply> reply; // null if no question is open

    synchronized void asked(
        FeedMessage.Watch watch, long nowNanos, ActorRef<PeerMessage.Reply> to) {
      if (watch.heard() != number) { // the last answer has not come, or not yet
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
        answer(); // for more slots, too: from now on nothing is missed there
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
      long[] told = changes.stream().mapToLong(Long::longValue).toArray();
      ActorRef<PeerMessage.Reply> to = reply;
      FeedMessage.Noticed answer = new FeedMessage.Noticed(id, ++number, lost, told);
      sent = changes;
      sentLost = lost;
      changes = new HashSet<>();
      lost = false;
      reply = null;
      to.tell(answer);
    }

    /** Answers a question that is open for long. Returns whether the node still asks. */
    synchronized boolean look(long nowNanos) {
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
   * @param nanos monotonic clock
   */
  public Watchers(ChangeSignals signals, LongSupplier nanos) {
    this.signals = signals;
    this.nanos = nanos;
  }

  /** Slot of a bucket. */
  static int slotOf(String bucket) {
    int hash = bucket.hashCode();
    return (hash ^ hash >>> 16) & SLOTS - 1;
  }

  /** Answers a node once there is something to tell. */
  public synchronized void answer(
      NodeId from, FeedMessage.Watch watch, ActorRef<PeerMessage.Reply> reply) {
    signals.listen(this);
    byNode.computeIfAbsent(from, node -> new Watcher()).asked(watch, nanos.getAsLong(), reply);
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

  /** Answers questions that are open for long, and forgets who asks no more. For each second. */
  public synchronized void look() {
    long now = nanos.getAsLong();
    byNode.values().removeIf(watcher -> !watcher.look(now));
    if (byNode.isEmpty()) {
      signals.listen(null);
    }
  }
}
