package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.raft.StoredEntries;
import aitta.server.cluster.peer.Peers;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.strong.table.RaftTable;
import aitta.server.support.clock.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads a replica's entries from its table, within the limits of the node's memory and of the links
 * to the followers. Confined to the replica's actor.
 *
 * <p>A follower that returns after an outage may be behind in all ranges. Their entries would fill
 * a slow link for minutes, so the replicas take turns: each batch of old entries needs one of the
 * follower's {@link TransferSlots} until it is acknowledged.
 */
final class EntryLoader implements StoredEntries {
  /** The heap that an entry takes in addition to its content. */
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  /** The least time for which an unacknowledged batch keeps its slot. */
  private static final long ACKNOWLEDGEMENT_MILLIS = 1_000;

  /** The last append with entries that was sent to a follower. */
  private record Sent(
      long first, long last, long bytes, long atMillis, RetransmissionFilter filter) {}

  private final class Follower {
    final TransferSlots.Slot slot;
    final BatchSize size;
    @Nullable Sent sent; // null once the follower has responded to it
    boolean isSlotAsked; // whether the slot is held or waited for
    boolean isSlotNeeded; // whether the slot was asked for during the current input
    boolean isSlotInUse; // by the append in sent

    Follower(NodeId id) {
      slot = transfers.appendsTo(id).newSlot(wake);
      size = transfers.appendSizeFor(id);
    }

    void releaseSlot() {
      if (isSlotAsked) {
        isSlotAsked = false;
        isSlotInUse = false;
        slot.release();
      }
    }

    /** Ends the use of the slot by a batch that has arrived or is overdue. */
    void endBatch(Sent batch) {
      if (isSlotInUse) {
        size.completed(batch.bytes(), nowMillis() - batch.atMillis());
        releaseSlot();
      }
    }
  }

  private final RaftTable rows;
  private final RaftTransfers transfers;
  private final Peers peers;
  private final NodeClock clock;
  private final LongSupplier applied;
  private final Runnable wake;
  private final LoadPermit applying;
  private final LoadPermit sending;
  private final Map<NodeId, Follower> followers = new TreeMap<>();
  private long bytesInBatch; // the part of the loaded entries that the batch in flight applies
  private long damagedIndex;

  /**
   * Creates the loader of one replica.
   *
   * @param applied returns the index of the last entry that the protocol has emitted to be applied
   * @param wake called on any thread when the protocol should ask for entries again
   */
  EntryLoader(
      RaftTable rows,
      RaftTransfers transfers,
      Peers peers,
      NodeClock clock,
      LongSupplier applied,
      Runnable wake) {
    this.rows = rows;
    this.transfers = transfers;
    this.peers = peers;
    this.clock = clock;
    this.applied = applied;
    this.wake = wake;
    applying = new LoadPermit(transfers.memory(), wake);
    sending = new LoadPermit(transfers.memory(), wake);
  }

  @Override
  public List<Entry> loadToApply(Request request) {
    long room = transfers.maxBatchBytes() - applying.held();
    if (room <= 0 || applying.isWakeDue()) {
      applying.wakeWhenFreed();
      return List.of();
    }
    List<Entry> loaded = load(request, room, applying);
    if (!loaded.isEmpty() && request.after() + loaded.size() < request.upTo()) {
      applying.wakeWhenFreed();
    }
    return loaded;
  }

  /** Returns whether the loaded entries should be applied without delay, to free their memory. */
  boolean isApplyUrgent() {
    return applying.isWakeDue()
        || (applying.held() > 0 && transfers.memory().used() > transfers.memory().capacity() / 4);
  }

  /** Records that a batch of events will apply all entries that have been loaded so far. */
  void batchStarted() {
    bytesInBatch = applying.held();
  }

  void batchWritten() {
    applying.free(bytesInBatch);
    bytesInBatch = 0;
  }

  @Override
  public List<Entry> loadToSend(NodeId id, Request request) {
    Follower follower = followers.computeIfAbsent(id, Follower::new);
    if (follower.isSlotInUse) {
      follower.releaseSlot(); // The follower has rejected the previous batch.
    }
    if (weightOf(request) > transfers.minBatchBytes()) {
      follower.isSlotAsked = true;
      follower.isSlotNeeded = true;
      if (!follower.slot.acquire()) {
        return List.of();
      }
    }
    try {
      List<Entry> loaded = load(request, follower.size.bytes(), sending);
      follower.isSlotInUse = follower.isSlotNeeded && !loaded.isEmpty();
      return loaded;
    } catch (CorruptionException e) {
      if (request.after() >= applied.getAsLong()) {
        throw e; // No snapshot can replace an entry that has not been applied.
      }
      sending.loaded(0);
      damagedIndex = applied.getAsLong();
      wake.run();
      return List.of();
    }
  }

  /**
   * Returns an index up to which the log may be unreadable, or 0. The log must be compacted that
   * far, so that the followers get a snapshot instead.
   */
  long damagedIndex() {
    return damagedIndex;
  }

  private List<Entry> load(Request request, long maxBytes, LoadPermit permit) {
    long estimate = weightOf(request);
    long average = estimate / (request.upTo() - request.after());
    if (!permit.claim(Math.max(average, Math.min(estimate, maxBytes)))) {
      return List.of();
    }
    List<Entry> loaded = new ArrayList<>();
    long bytes = 0;
    for (long index = request.after() + 1; index <= request.upTo(); index++) {
      Entry entry = rows.entry(index);
      long weight = weightOf(entry);
      if (!loaded.isEmpty() && bytes + weight > maxBytes) {
        break;
      }
      loaded.add(entry);
      bytes += weight;
      if (bytes + weight > maxBytes) {
        break; // The next entry would probably be read in vain.
      }
    }
    permit.loaded(bytes);
    return loaded;
  }

  private static long weightOf(Request request) {
    return request.bytes() + ENTRY_OVERHEAD_BYTES * (request.upTo() - request.after());
  }

  private static long weightOf(Entry entry) {
    return ENTRY_OVERHEAD_BYTES + entry.content().sizeBytes();
  }

  @Override
  public long inTransitUpTo(NodeId id, long index) {
    Follower follower = followers.get(id);
    Sent sent = follower == null ? null : follower.sent;
    if (follower == null || sent == null || index < sent.first() || index > sent.last()) {
      return 0;
    }
    return sent.filter().isInTransit() || follower.isSlotInUse ? sent.last() : 0;
  }

  /** Records a message that the protocol has sent. */
  void sent(NodeId id, Message message) {
    if (message.body() instanceof Message.Append append && !append.entries().isEmpty()) {
      long bytes = 0;
      for (Entry entry : append.entries()) {
        bytes += weightOf(entry);
      }
      long before = append.before().index();
      RetransmissionFilter filter = new RetransmissionFilter(peers, id, bytes);
      followers.computeIfAbsent(id, Follower::new).sent =
          new Sent(before + 1, before + append.entries().size(), bytes, nowMillis(), filter);
    }
  }

  /** Looks at a message before the protocol does, because it may respond to the last append. */
  void received(NodeId id, Message.Body body) {
    Follower follower = followers.get(id);
    Sent sent = follower == null ? null : follower.sent;
    if (follower == null || sent == null) {
      return;
    }
    if (body instanceof Message.Appended appended && appended.index() >= sent.last()) {
      follower.endBatch(sent);
      follower.sent = null;
    } else if (body == Message.Signal.COPYING
        || (body instanceof Message.AppendRejected rejected
            && rejected.last() < sent.first() - 1)) {
      follower.releaseSlot();
      follower.sent = null;
    }
  }

  /**
   * Frees what the replica no longer needs, after the effects of an input have been carried out. A
   * leader has an input at least every quarter of a second while it waits for a reachable follower.
   *
   * @param isLeader whether the replica still leads; it is false at least once between two terms
   */
  void endInput(boolean isLeader) {
    sending.free(sending.held());
    sending.endInput();
    applying.endInput();
    for (Follower follower : followers.values()) {
      Sent sent = follower.sent;
      if (!isLeader || !(follower.isSlotInUse || follower.isSlotNeeded)) {
        follower.releaseSlot();
      } else if (sent != null
          && follower.isSlotInUse
          && nowMillis() - sent.atMillis() >= ACKNOWLEDGEMENT_MILLIS
          && !sent.filter().isQueued()) {
        follower.endBatch(sent);
      }
      follower.isSlotNeeded = false;
    }
    if (!isLeader) {
      followers.clear();
    }
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos());
  }

  void close() {
    followers.values().forEach(Follower::releaseSlot);
    applying.close();
    sending.close();
  }
}
