package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.SnapshotChunk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves snapshots to followers that need entries that have already been compacted. Ongaro, section
 * 5.1.
 *
 * <p>A snapshot is an open storage scan of the objects as of one entry. An open scan prevents
 * deleted rows from being reclaimed, so it must be closed when the follower stops fetching.
 * Confined to the replica's actor.
 */
final class SnapshotSender {
  private record OpenSnapshot(RowScan scan, Position at) {}

  private final TableId table;
  private final RowStore store;
  private final int chunkBytes;
  private final Map<NodeId, OpenSnapshot> copies = new HashMap<>();
  private final List<RaftReplica.FetchSnapshotChunk> queued = new ArrayList<>();

  SnapshotSender(TableId table, RowStore store, int chunkBytes) {
    this.table = table;
    this.store = store;
    this.chunkBytes = chunkBytes;
  }

  /** Queues a chunk request. */
  void add(RaftReplica.FetchSnapshotChunk request) {
    queued.add(request);
  }

  boolean isAsked() {
    return !queued.isEmpty();
  }

  /**
   * Responds to all queued chunk requests.
   *
   * @param at the last entry that has been applied to the table
   */
  void answer(Position at) {
    queued.forEach(one -> one.replyTo().tell(part(one.from(), one.request(), at)));
    queued.clear();
  }

  /** Refuses all queued chunk requests. */
  void refuse() {
    for (RaftReplica.FetchSnapshotChunk one : queued) {
      one.replyTo()
          .tell(
              new PeerMessage.Refused(
                  one.request().id(),
                  PeerMessage.Reason.NOT_CAUGHT_UP,
                  "this replica cannot serve a complete snapshot now; retry at the current leader"));
    }
    queued.clear();
  }

  private PeerMessage.PeerResponse part(NodeId to, PeerMessage.FetchObjects request, Position at) {
    if (request.from().length == 0) {
      end(to);
      copies.put(to, new OpenSnapshot(SnapshotChunk.scan(store, table), at));
    }
    OpenSnapshot copy = copies.get(to);
    if (copy == null) {
      return new PeerMessage.Refused(
          request.id(),
          PeerMessage.Reason.LATE,
          "the snapshot has been closed; request a new one from its first chunk");
    }
    SnapshotChunk part = SnapshotChunk.read(copy.scan(), copy.at(), request.from(), chunkBytes);
    if (part.next().length == 0) {
      end(to);
    } else {
      // A slow follower may have transfers open for all ranges at once.
      copy.scan().suspend();
    }
    return new PeerMessage.ObjectsPage(request.id(), part.encode());
  }

  private void end(NodeId to) {
    OpenSnapshot copy = copies.remove(to);
    if (copy != null) {
      copy.scan().close();
    }
  }

  void close() {
    copies.values().forEach(copy -> copy.scan().close());
    copies.clear();
    refuse();
  }
}
