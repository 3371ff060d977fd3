package aitta.server.strong.replica;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.raft.Message;
import aitta.core.raft.Position;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftReplica.FetchSnapshotChunk;
import aitta.server.strong.table.SnapshotChunk;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves snapshots to followers that need entries that have already been compacted. Ongaro, section
 * 5.1. Confined to the replica's actor.
 *
 * <p>A snapshot is an open storage scan of the objects as of one entry. The follower also needs all
 * later entries, so a transfer lasts until the follower has caught up with them. Until then the log
 * keeps those entries, and may exceed its budget in proportion to the bytes of the snapshot that
 * have been sent. If the link is faster than the writes, the log therefore always has enough room.
 * If the writes are much faster, the transfer can never finish, and the log does not fill the disk.
 */
final class SnapshotSender {
  /**
   * A transfer ends after this long without a sign of the follower, because an open scan prevents
   * deleted rows from being reclaimed.
   */
  static final long IDLE_MILLIS = 60_000;

  /**
   * The bytes of entries that the log may keep for each byte of the snapshot. A transfer shares its
   * link with the other transfers, and leaves the link idle between chunks.
   */
  private static final int ENTRY_BYTES_PER_SENT_BYTE = 2 * RaftTransfers.AT_ONCE;

  private static final class Transfer {
    final Position at;
    final Holes holes;
    final long firstRequestId;
    @Nullable RowScan scan; // null once the follower has installed the snapshot
    long neededAfter;
    long sentBytes;
    long heardMillis;
    long requestId; // of the last chunk that was sent
    @Nullable RetransmissionFilter filter; // of that chunk
    boolean isLastSent;

    Transfer(RowScan scan, Holes holes, Position at, long firstRequestId) {
      this.holes = holes;
      this.scan = scan;
      this.at = at;
      this.firstRequestId = firstRequestId;
      requestId = firstRequestId;
      neededAfter = at.index();
    }

    void closeScan() {
      if (scan != null) {
        scan.close();
        scan = null;
      }
    }
  }

  private final TableId table;
  private final RaftSetup setup;
  private final LoadPermit permit;
  private final Map<NodeId, Transfer> transfers = new TreeMap<>();
  // the latest unanswered request of each follower
  private final Map<NodeId, FetchSnapshotChunk> queued = new LinkedHashMap<>();

  /**
   * Creates a sender without transfers.
   *
   * @param wake called on any thread when {@link #answer} should be called again
   */
  SnapshotSender(TableId table, RaftSetup setup, Runnable wake) {
    this.table = table;
    this.setup = setup;
    permit = new LoadPermit(setup.transfers().memory(), wake);
  }

  /** Queues a chunk request, unless it repeats one whose chunk is still on its way. */
  void add(FetchSnapshotChunk fetch, long nowMillis) {
    Transfer transfer = transfers.get(fetch.from());
    if (transfer != null) {
      transfer.heardMillis = nowMillis;
      long id = fetch.request().id();
      if (isOvertaken(fetch.request(), transfer)) {
        refuse(
            fetch,
            PeerMessage.Reason.LATE,
            "a later chunk has been requested; request a new snapshot from its first chunk");
        return;
      } else if (id == transfer.requestId
          && transfer.filter != null
          && transfer.filter.isInTransit()) {
        fetch.replyTo().tell(new PeerMessage.InProgress(id, 0, ClientContext.NOTHING));
        return;
      }
    }
    queued.put(fetch.from(), fetch);
  }

  /**
   * Returns whether the follower seems to have received this chunk, because it has asked for a
   * later one. It then ignores the refusal. However, ids increase only within one process, and the
   * higher id may come from before the follower's restart. The refusal then makes the follower
   * start over, so a new request for the first chunk is never overtaken.
   */
  private static boolean isOvertaken(StrongMessage.FetchObjects request, Transfer transfer) {
    long id = request.id();
    boolean belongsToTransfer =
        request.from().length == 0 ? id == transfer.firstRequestId : id > transfer.firstRequestId;
    return belongsToTransfer && id < transfer.requestId;
  }

  boolean isAsked() {
    return !queued.isEmpty();
  }

  boolean hasTransfers() {
    return !transfers.isEmpty();
  }

  /**
   * Responds to the queued chunk requests, as far as that is possible now.
   *
   * @param tableAt the last entry that has been applied to the table, or null if no snapshot can be
   *     taken now
   */
  void answer(@Nullable Position tableAt, long nowMillis) {
    for (Iterator<FetchSnapshotChunk> all = queued.values().iterator(); all.hasNext(); ) {
      FetchSnapshotChunk fetch = all.next();
      if (isStart(fetch)) {
        if (tableAt == null) {
          continue;
        }
        end(fetch.from());
        // The store records a hole before its rows disappear, so the scan is opened first.
        RowScan scan =
            setup.level().get().includes(FeatureLevel.FOURTH)
                ? setup.store().scanReadable(table, SnapshotChunk.FIRST, SnapshotChunk.END)
                : SnapshotChunk.scan(setup.store(), table);
        Transfer started =
            new Transfer(scan, setup.store().holes(table), tableAt, fetch.request().id());
        started.heardMillis = nowMillis;
        transfers.put(fetch.from(), started);
      }
      Transfer transfer = transfers.get(fetch.from());
      if (transfer == null || transfer.scan == null) {
        refuse(
            fetch,
            PeerMessage.Reason.LATE,
            "the snapshot has been closed; request a new one from its first chunk");
      } else if (permit.claim(chunkBytes(fetch))) {
        send(fetch, transfer, transfer.scan);
      } else {
        break;
      }
      all.remove();
    }
    permit.endInput();
  }

  /** A repeated request for the first chunk gets the same snapshot, since both may be answered. */
  private boolean isStart(FetchSnapshotChunk fetch) {
    Transfer transfer = transfers.get(fetch.from());
    return fetch.request().from().length == 0
        && (transfer == null || transfer.requestId != fetch.request().id());
  }

  private int chunkBytes(FetchSnapshotChunk fetch) {
    int wanted = fetch.request().maxBytes();
    return Math.min(
        wanted > 0 ? wanted : SnapshotChunk.DEFAULT_BYTES, setup.transfers().maxBatchBytes());
  }

  private void send(FetchSnapshotChunk fetch, Transfer transfer, RowScan scan) {
    StrongMessage.FetchObjects request = fetch.request();
    SnapshotChunk chunk = SnapshotChunk.read(scan, transfer.at, request.from(), chunkBytes(fetch));
    scan.suspend();
    byte[] encoded = chunk.withHoles(transfer.holes, request.from()).encode();
    permit.loaded(encoded.length);
    fetch.replyTo().tell(new StrongMessage.ObjectsPage(request.id(), encoded));
    permit.free(encoded.length);
    if (transfer.filter == null || transfer.requestId != request.id()) {
      transfer.sentBytes += encoded.length;
    }
    transfer.requestId = request.id();
    transfer.filter = new RetransmissionFilter(setup.peers(), fetch.from(), encoded.length);
    transfer.isLastSent = chunk.next().length == 0;
  }

  private static void refuse(FetchSnapshotChunk fetch, PeerMessage.Reason reason, String why) {
    fetch.replyTo().tell(new PeerMessage.Refused(fetch.request().id(), reason, why));
  }

  /**
   * Follows the progress of a follower that has received its snapshot.
   *
   * @param applied index of the last entry that this replica has applied
   */
  void received(NodeId from, Message.Body body, long applied, long nowMillis) {
    Transfer transfer = transfers.get(from);
    if (transfer == null || !transfer.isLastSent) {
      return;
    }
    if (body == Message.Signal.COPYING || body instanceof Message.AppendRejected) {
      transfer.heardMillis = nowMillis;
    } else if (body instanceof Message.Appended appended
        && appended.index() >= transfer.neededAfter) {
      transfer.closeScan();
      transfer.neededAfter = appended.index();
      transfer.heardMillis = nowMillis;
      if (appended.index() >= applied) {
        end(from);
      }
    }
  }

  /**
   * Returns the index after which the log must keep its entries, or {@link Long#MAX_VALUE}. While a
   * request waits, the log is not compacted, so that the table can catch up with its base.
   *
   * @param base index of the last compacted entry
   */
  long neededAfter(long base) {
    long needed = queued.isEmpty() ? Long.MAX_VALUE : base;
    for (Transfer transfer : transfers.values()) {
      if (transfer.neededAfter >= base) {
        needed = Math.min(needed, transfer.neededAfter);
      }
    }
    return needed;
  }

  /** Returns by how much the log may exceed its budget. */
  long extraLogBytes() {
    long sent = 0;
    for (Transfer transfer : transfers.values()) {
      sent = Math.max(sent, transfer.sentBytes);
    }
    return ENTRY_BYTES_PER_SENT_BYTE * sent;
  }

  /** Ends the transfers whose followers have been silent for {@link #IDLE_MILLIS}. */
  void endIdle(long nowMillis) {
    for (Iterator<Transfer> all = transfers.values().iterator(); all.hasNext(); ) {
      Transfer transfer = all.next();
      if (nowMillis - transfer.heardMillis >= IDLE_MILLIS) {
        transfer.closeScan();
        all.remove();
      }
    }
  }

  private void end(NodeId to) {
    Transfer transfer = transfers.remove(to);
    if (transfer != null) {
      transfer.closeScan();
    }
  }

  /** Ends all transfers, and refuses the queued requests. */
  void refuseAll() {
    transfers.values().forEach(Transfer::closeScan);
    transfers.clear();
    for (FetchSnapshotChunk fetch : queued.values()) {
      refuse(
          fetch,
          PeerMessage.Reason.NOT_CAUGHT_UP,
          "this replica cannot serve a complete snapshot now; retry at the current leader");
    }
    queued.clear();
    permit.endInput();
  }

  void close() {
    permit.close();
    refuseAll();
  }
}
