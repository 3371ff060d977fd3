package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Permit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot of the leader's objects chunk by chunk. The next chunk travels while the
 * previous one is being written. Ongaro, section 5.1. Confined to the replica's actor.
 *
 * <p>A chunk may take any time. A request is repeated with the same id, so a late chunk is as good
 * as a prompt one, and the leader sends no second copy while the first is on its way.
 */
final class SnapshotReceiver {
  /** The time after which a request is repeated. It doubles while the leader does not respond. */
  static final int REPEAT_MILLIS = 3_000;

  private static final int MAX_REPEAT_DOUBLINGS = 2;

  /** The number of unanswered requests after which the transfers of other ranges get a turn. */
  private static final int MAX_SILENT_REQUESTS = 2;

  /** The time between a refusal and the next attempt. */
  private static final int RESTART_MILLIS = 1_000;

  private static final int MAX_UNWRITTEN_CHUNKS = 2;

  /**
   * A received snapshot chunk that waits to be written.
   *
   * @param at the last entry that the snapshot includes
   * @param from the row at which the chunk starts
   */
  record ReceivedChunk(Position at, byte[] from, SnapshotChunk rows) {
    boolean isLast() {
      return rows.next().length == 0;
    }

    SnapshotChunk.Differences differencesTo(RowStore store, TableId table) {
      return rows.differencesTo(store, table, from);
    }
  }

  private enum Phase {
    /** The next chunk is requested as soon as there is a slot and room for it. */
    READY,
    REQUESTED,
    /** The leader has refused, and the transfer starts over when the timer fires. */
    REFUSED,
    /** All chunks have arrived. */
    RECEIVED
  }

  private final int range;
  private final Peers peers;
  private final NodeClock clock;
  private final RaftTransfers transfers;
  private final ActorRef<RaftReplica.Command> replica;
  private final LongConsumer startTimer;
  private final TransferSlots.Slot slot;
  private final Permit permit;
  private final Deque<ReceivedChunk> unwritten = new ArrayDeque<>();
  private @Nullable NodeId leader; // null while no transfer is running
  private Phase phase = Phase.READY;
  private @Nullable Position at; // last entry in the snapshot; null before the first chunk
  private byte[] from = new byte[0]; // the row at which the next chunk starts
  private long requestId; // of the request for that chunk, or 0
  private long requestedNanos;
  private int silentRequests;

  /**
   * Creates an idle receiver.
   *
   * @param replica receives the leader's responses for {@link #take}, and {@link
   *     RaftReplica.Resume} for {@link #resume}
   * @param startTimer schedules a call of {@link #onTimeout} after a number of milliseconds,
   *     replacing any earlier timer
   */
  SnapshotReceiver(
      int range,
      Peers peers,
      NodeClock clock,
      RaftTransfers transfers,
      ActorRef<RaftReplica.Command> replica,
      LongConsumer startTimer) {
    this.range = range;
    this.peers = peers;
    this.clock = clock;
    this.transfers = transfers;
    this.replica = replica;
    this.startTimer = startTimer;
    slot = transfers.snapshots().newSlot(() -> replica.tell(RaftReplica.Resume.INSTANCE));
    permit = transfers.memory().newPermit();
  }

  /**
   * Starts to fetch a snapshot from a leader, and abandons a transfer from any other node. A
   * transfer from the same node continues: its chunks may have delayed the leader's messages for so
   * long that this replica had to find the leader again.
   */
  void begin(NodeId source) {
    if (!source.equals(leader)) {
      end();
      leader = source;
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
    add(new ReceivedChunk(position, from, new SnapshotChunk(position, rows, new byte[0])));
  }

  /** Requests the next chunk if that is possible now. */
  void resume() {
    if (leader != null
        && phase == Phase.READY
        && unwritten.size() < MAX_UNWRITTEN_CHUNKS
        && slot.acquire()) {
      request(leader);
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
    peers.ask(source, new StrongMessage.FetchObjects(requestId, range, from, maxBytes), millis);
    startTimer.accept(millis);
  }

  /**
   * Handles a response to a chunk request. After a refusal, or a chunk of a different snapshot, the
   * transfer starts over.
   */
  void take(PeerMessage.PeerResponse reply) {
    NodeId source = leader;
    if (source == null || reply.id() != requestId) {
      return; // a duplicate, or the response to an abandoned transfer
    }
    silentRequests = 0;
    if (reply instanceof PeerMessage.InProgress) {
      startTimer.accept(REPEAT_MILLIS);
      return;
    }
    closeRequest();
    if (reply instanceof StrongMessage.ObjectsPage page) {
      SnapshotChunk rows = SnapshotChunk.decode(page.part());
      if (at == null || at.equals(rows.at())) {
        long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - requestedNanos);
        transfers.chunksFrom(source).completed(page.part().length, millis);
        add(new ReceivedChunk(rows.at(), from, rows));
        return;
      }
    }
    end();
    leader = source;
    phase = Phase.REFUSED;
    startTimer.accept(RESTART_MILLIS);
  }

  /** The slots and the size of chunks bound this memory, so a chunk is never refused. */
  private void add(ReceivedChunk chunk) {
    permit.forceGrow(chunk.rows().heapBytes());
    unwritten.add(chunk);
    at = chunk.at();
    from = chunk.rows().next();
    phase = chunk.isLast() ? Phase.RECEIVED : Phase.READY;
    resume();
  }

  void onTimeout() {
    if (phase == Phase.REQUESTED || phase == Phase.REFUSED) {
      if (phase == Phase.REQUESTED && ++silentRequests >= MAX_SILENT_REQUESTS) {
        slot.release();
      }
      phase = Phase.READY;
      resume();
    }
  }

  /** Returns the next chunk to write, or null. */
  @Nullable ReceivedChunk part() {
    return unwritten.peek();
  }

  /**
   * Returns whether the snapshot transfer was abandoned while its last chunk was being written.
   * Writing that chunk has replaced the stored Raft log anyway, so the log in memory no longer
   * matches the table.
   *
   * @param written the chunk that was just written, or null
   */
  boolean hasGivenUpLast(@Nullable ReceivedChunk written) {
    return written != null && written != part() && written.isLast();
  }

  /**
   * Continues the transfer after a chunk has been written to the table.
   *
   * @return whether the snapshot is complete; false if the chunk belongs to an abandoned transfer
   */
  boolean isCompleteWith(ReceivedChunk written) {
    if (written != part()) {
      return false;
    }
    if (written.isLast()) {
      end();
      return true;
    }
    unwritten.remove();
    permit.shrinkTo(permit.bytes() - written.rows().heapBytes());
    resume();
    return false;
  }

  private void closeRequest() {
    peers.close(requestId);
    requestId = 0;
  }

  /** Abandons the transfer, if there is one. */
  void end() {
    closeRequest();
    slot.release();
    unwritten.clear();
    permit.shrinkTo(0);
    leader = null;
    phase = Phase.READY;
    at = null;
    from = new byte[0];
    silentRequests = 0;
  }
}
