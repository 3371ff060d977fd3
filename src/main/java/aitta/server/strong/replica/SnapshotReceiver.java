package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Permit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot of the leader's objects into a {@link StagedSnapshot}, and then supplies its
 * chunks to be installed. An installation needs no other node and continues after a restart, so the
 * replica has either its old state or the new one, unless a stored chunk is damaged. Ongaro,
 * section 5.1. Confined to the replica's actor.
 *
 * <p>A chunk may take any time. A request is repeated with the same id, so a late chunk is as good
 * as a prompt one, and the leader sends no second copy while the first is on its way.
 */
final class SnapshotReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  /** The time after which a request is repeated. It doubles while the leader does not respond. */
  static final int REPEAT_MILLIS = 3_000;

  private static final int MAX_REPEAT_DOUBLINGS = 2;

  /** The number of unanswered requests after which the transfers of other ranges get a turn. */
  private static final int MAX_SILENT_REQUESTS = 2;

  /** The time between a refusal and the next attempt. */
  private static final int RESTART_MILLIS = 1_000;

  /** The pause after a snapshot did not fit. It lets the leader release that snapshot. */
  private static final long NO_SPACE_MILLIS = 2 * SnapshotSender.IDLE_MILLIS;

  /** A chunk that waits to be installed, and the row at which it starts. */
  record ReceivedChunk(byte[] from, SnapshotChunk rows) {
    boolean isLast() {
      return rows.next().length == 0;
    }

    Span span() {
      return new Span(from.length == 0 ? SnapshotChunk.FIRST : from, rows.end());
    }
  }

  private enum Phase {
    /** The next chunk is requested as soon as there is a slot. */
    READY,
    REQUESTED,
    /** The next chunk waits for the rate limit. */
    THROTTLED,
    /** Either node has refused, and the transfer starts over when the timer fires. */
    REFUSED
  }

  private final StagedSnapshot staged;
  private final Peers peers;
  private final NodeClock clock;
  private final RaftTransfers transfers;
  private final ActorRef<RaftReplica.Command> replica;
  private final LongConsumer startTimer;
  private final BooleanSupplier isLearner;
  private final int range;
  private final Permit permit;
  private @Nullable ReceivedChunk part; // null while no installation is running
  private @Nullable NodeId leader; // null while no transfer is running
  private Phase phase = Phase.READY;
  private @Nullable Position at; // last entry in the snapshot; null before the first chunk
  private byte[] from = new byte[0]; // the row at which the next chunk starts
  private long requestId; // of the request for that chunk, or 0
  private long requestedNanos;
  private TransferSlots.Slot slot;
  private int silentRequests;

  /**
   * Creates an idle receiver.
   *
   * @param isLearner whether the transfer is a handoff, which has a rate limit and leaves disk
   *     space for clients
   * @param replica receives the leader's responses for {@link #take}, and {@link
   *     RaftReplica.Resume} for {@link #resume}
   * @param startTimer schedules a call of {@link #onTimeout} after a number of milliseconds,
   *     replacing any earlier timer
   */
  SnapshotReceiver(
      StagedSnapshot staged,
      Peers peers,
      NodeClock clock,
      RaftTransfers transfers,
      BooleanSupplier isLearner,
      ActorRef<RaftReplica.Command> replica,
      LongConsumer startTimer) {
    this.staged = staged;
    this.peers = peers;
    this.clock = clock;
    this.transfers = transfers;
    this.replica = replica;
    this.startTimer = startTimer;
    this.isLearner = isLearner;
    range = staged.rows().table().range();
    permit = transfers.memory().newPermit();
    slot = newSlot();
  }

  private TransferSlots.Slot newSlot() {
    TransferSlots slots =
        isLearner.getAsBoolean() ? transfers.learnerSnapshots() : transfers.snapshots();
    return slots.newSlot(() -> replica.tell(RaftReplica.Resume.INSTANCE));
  }

  /** Continues an installation that a restart has interrupted, or deletes leftover chunks. */
  void recover(HardState stored, Position tableAt) {
    Position complete = stored.table() == HardState.Table.COPYING ? staged.completeAt() : null;
    // After a rollback, release 1.1.0 ignores the chunks, so the table may have overtaken them.
    if (complete != null
        && complete.compareTo(tableAt) >= 0
        && complete.epoch() <= stored.epoch()) {
      load(new byte[0]);
    } else {
      staged.delete();
    }
  }

  /**
   * Starts to fetch a snapshot from a leader, and abandons a transfer from any other node. A
   * transfer from the same node continues: its chunks may have delayed the leader's messages for so
   * long that this replica had to find the leader again. An installation always continues.
   */
  void begin(NodeId source) {
    if (part == null && !source.equals(leader)) {
      end();
      leader = source;
      slot = newSlot();
      resume();
    } else if (silentRequests > 0) {
      silentRequests = 0; // The leader is back after an outage.
      onTimeout();
    }
  }

  /** Completes a snapshot that consists of the table's own rows and {@link Layout#REBUILD}. */
  void keepOwnRows(Position position) {
    end();
    from = new byte[] {0, 'S', -1}; // This chunk follows all rows, so it replaces none.
    List<Row> rows = List.of(new Row(Layout.REBUILD, new byte[0]));
    part = new ReceivedChunk(from, new SnapshotChunk(position, rows, new byte[0]));
  }

  /** Requests the next chunk if that is possible now. */
  void resume() {
    if (leader != null && phase == Phase.READY && slot.acquire()) {
      long waitNanos =
          isLearner.getAsBoolean() && requestId == 0
              ? transfers.handoff().waitNanos(transfers.handoff().burstBytes(), clock.nanos())
              : 0;
      if (waitNanos == 0) {
        request(leader);
      } else {
        phase = Phase.THROTTLED;
        startTimer.accept(TimeUnit.NANOSECONDS.toMillis(waitNanos));
      }
    }
  }

  private void request(NodeId source) {
    if (requestId == 0) {
      requestId =
          peers.open(replica, (node, reply) -> new RaftReplica.SnapshotChunkReceived(reply));
      requestedNanos = clock.nanos();
    }
    phase = Phase.REQUESTED;
    int millis = REPEAT_MILLIS << Math.min(silentRequests, MAX_REPEAT_DOUBLINGS);
    int maxBytes = transfers.chunksFrom(source).bytes();
    if (isLearner.getAsBoolean()) {
      maxBytes = (int) Math.min(maxBytes, transfers.handoff().burstBytes());
    }
    peers.ask(source, new StrongMessage.FetchObjects(requestId, range, from, maxBytes), millis);
    startTimer.accept(millis);
  }

  /**
   * Handles a response to a chunk request. After a refusal, a chunk of a different snapshot, or a
   * chunk that does not fit on the disk, the transfer starts over.
   *
   * @return the first chunk to install if this response has completed the snapshot, or null
   */
  @Nullable ReceivedChunk take(PeerMessage.PeerResponse reply) {
    NodeId source = leader;
    if (source == null || reply.id() != requestId) {
      return null; // a duplicate, or the response to an abandoned transfer
    }
    silentRequests = 0;
    if (reply instanceof PeerMessage.InProgress) {
      startTimer.accept(REPEAT_MILLIS);
      return null;
    }
    closeRequest();
    if (reply instanceof StrongMessage.ObjectsPage page) {
      SnapshotChunk rows = SnapshotChunk.decode(page.part());
      if (at == null || at.equals(rows.at())) {
        long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - requestedNanos);
        transfers.chunksFrom(source).completed(page.part().length, millis);
        if (isLearner.getAsBoolean()) {
          transfers.handoff().sent(page.part().length, clock.nanos());
        }
        boolean isEmpty = from.length == 0 && rows.next().length == 0 && !rows.hasObjects();
        long missing = isEmpty && isLearner.getAsBoolean() ? 0 : claimSpace(page.part().length);
        if (missing > 0) {
          startOver(source, NO_SPACE_MILLIS);
          transfers.missingBytes.put(range, missing);
          return null;
        }
        staged.put(from, page.part());
        at = rows.at();
        from = rows.next();
        phase = Phase.READY;
        if (from.length == 0) {
          leader = null;
          load(from);
        }
        resume();
        return part;
      }
    }
    startOver(source, RESTART_MILLIS);
    return null;
  }

  /**
   * Counts a chunk, and returns how many bytes the disk lacks for the installation, which writes
   * all chunks a second time. Only an owner's small snapshot may use the reserve: after a bulk
   * delete, it is the only way for this replica to free space.
   */
  private long claimSpace(int bytes) {
    long ofAllRanges = transfers.addStagedBytes(range, bytes);
    long stagedBytes = transfers.stagedBytes(range);
    DiskSpace disk = staged.rows().store().diskSpace();
    boolean isOwner = !isLearner.getAsBoolean();
    long room = isOwner ? disk.usableBytes() - disk.reserveBytes() : disk.handoffBytes();
    if (ofAllRanges <= room || (isOwner && stagedBytes <= disk.spareBytes())) {
      return 0;
    }
    LOG.warn(
        "range {}: the disk has no room to install a snapshot of at least {} bytes ({} bytes are free,"
            + " and the reserve is {}); retrying in {} s. Add disk space or delete data",
        range,
        stagedBytes,
        disk.usableBytes(),
        disk.reserveBytes(),
        NO_SPACE_MILLIS / 1000);
    return ofAllRanges - room;
  }

  private void startOver(NodeId source, long afterMillis) {
    end();
    leader = source;
    phase = Phase.REFUSED;
    startTimer.accept(afterMillis);
  }

  /** The slots and the size of chunks bound this memory, so a chunk is never refused. */
  private void load(byte[] start) {
    part = new ReceivedChunk(start, Objects.requireNonNull(staged.get(start)));
    permit.shrinkTo(0);
    permit.adjust(part.rows().heapBytes());
  }

  void onTimeout() {
    if (phase != Phase.READY) {
      if (phase == Phase.REQUESTED && ++silentRequests >= MAX_SILENT_REQUESTS) {
        slot.release();
      }
      phase = Phase.READY;
      resume();
    }
  }

  /** Returns the next chunk to write, or null. */
  @Nullable ReceivedChunk part() {
    return part;
  }

  /** Continues after {@link #part} has been written to the table. */
  void onInstalled(ReceivedChunk written) {
    if (written.isLast()) {
      end();
    } else {
      load(written.rows().next());
    }
  }

  private void closeRequest() {
    peers.close(requestId);
    requestId = 0;
  }

  /** Abandons the transfer or installation, if there is one, and deletes its chunks. */
  void end() {
    if (leader != null || part != null) {
      close();
      staged.delete();
    }
  }

  /** Stops all work, but keeps the chunks for {@link #recover}. */
  void close() {
    closeRequest();
    transfers.clearStagedBytes(range);
    slot.release();
    part = null;
    permit.shrinkTo(0);
    leader = null;
    phase = Phase.READY;
    at = null;
    from = new byte[0];
    silentRequests = 0;
  }
}
