package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.SnapshotChunk;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot of the leader's objects chunk by chunk. Each chunk is persisted before the
 * next one is requested. Ongaro, section 5.1. Confined to the replica's actor.
 */
final class SnapshotReceiver {
  /** Time after which an unanswered chunk request is retried. */
  static final int CHUNK_TIMEOUT_MILLIS = 3_000;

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

  private final int range;
  private final Peers peers;
  private final ActorRef<RaftReplica.Command> replica;
  private final Runnable startRetryTimer;
  private @Nullable NodeId leader; // null while no transfer is running
  private @Nullable Position at; // last entry in the snapshot; null before the first chunk
  private byte[] from = new byte[0]; // the row at which the next chunk starts
  private @Nullable ReceivedChunk part; // the chunk that waits to be written, or null
  private long requestId; // id of the latest chunk request

  /**
   * Creates an idle receiver.
   *
   * @param replica receives the leader's responses, and passes them to {@link #take}
   * @param startRetryTimer starts the timer for {@link #retry}; see {@link #CHUNK_TIMEOUT_MILLIS}
   */
  SnapshotReceiver(
      int range, Peers peers, ActorRef<RaftReplica.Command> replica, Runnable startRetryTimer) {
    this.range = range;
    this.peers = peers;
    this.replica = replica;
    this.startRetryTimer = startRetryTimer;
  }

  /** Starts to fetch a snapshot from a leader, abandoning any transfer in progress. */
  void begin(NodeId source) {
    restart(source);
    fetch();
  }

  private void restart(NodeId source) {
    leader = source;
    at = null;
    from = new byte[0];
    part = null;
  }

  private void fetch() {
    peers.close(requestId); // the previous request may have had no response
    requestId = peers.open(replica, (node, reply) -> new RaftReplica.SnapshotChunkReceived(reply));
    peers.ask(
        Objects.requireNonNull(leader),
        new PeerMessage.FetchObjects(requestId, range, from),
        CHUNK_TIMEOUT_MILLIS);
    startRetryTimer.run();
  }

  /**
   * Handles the response to a chunk request. After a refusal, or a chunk of a different snapshot,
   * the transfer starts over when the retry timer fires.
   */
  void take(PeerMessage.PeerResponse reply) {
    if (leader == null || part != null || reply.id() != requestId) {
      return; // a late or duplicated response
    }
    peers.close(requestId);
    requestId = 0;
    SnapshotChunk rows =
        reply instanceof PeerMessage.ObjectsPage objects
            ? SnapshotChunk.decode(objects.part())
            : null;
    if (rows != null && (at == null || at.equals(rows.at()))) {
      at = rows.at();
      part = new ReceivedChunk(rows.at(), from, rows);
    } else {
      restart(leader);
    }
  }

  void retry() {
    if (leader != null && part == null) {
      fetch();
    }
  }

  /** Returns the chunk that waits to be written, or null. */
  @Nullable ReceivedChunk part() {
    return part;
  }

  /**
   * Returns whether the snapshot transfer was abandoned while its last chunk was being written.
   * Writing that chunk has replaced the stored Raft log anyway, so the log in memory no longer
   * matches the table.
   *
   * @param written the chunk that was just written, or null
   */
  boolean hasGivenUpLast(@Nullable ReceivedChunk written) {
    return written != null && written != part && written.isLast();
  }

  /**
   * Continues the transfer after a chunk has been written to the table.
   *
   * @return whether the snapshot is complete; false if the chunk belongs to an abandoned transfer
   */
  boolean isCompleteWith(ReceivedChunk written) {
    if (written != part) {
      return false;
    }
    if (written.isLast()) {
      end();
      return true;
    }
    from = written.rows().next();
    part = null;
    fetch();
    return false;
  }

  void end() {
    peers.close(requestId);
    leader = null;
    part = null;
  }
}
