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
 * Serves snapshots to owners that lack compacted entries. Ongaro, section 5.1.
 *
 * <p>A snapshot is an open scan of the objects as of one entry. It keeps deleted rows on disk, so
 * it must be closed when the follower stops fetching. Confined to the replica's actor.
 */
final class SnapshotSender {
  private record Copy(RowScan scan, Position at) {}

  private final TableId table;
  private final RowStore store;
  private final Map<NodeId, Copy> copies = new HashMap<>();
  private final List<RaftReplica.FetchSnapshotChunk> asked = new ArrayList<>();

  SnapshotSender(TableId table, RowStore store) {
    this.table = table;
    this.store = store;
  }

  /** Takes in a question for a part. */
  void add(RaftReplica.FetchSnapshotChunk question) {
    asked.add(question);
  }

  boolean isAsked() {
    return !asked.isEmpty();
  }

  /**
   * Answers all questions.
   *
   * @param at entry as of which the table is now
   */
  void answer(Position at) {
    asked.forEach(one -> one.replyTo().tell(part(one.from(), one.request(), at)));
    asked.clear();
  }

  /** Refuses all questions. */
  void refuse() {
    for (RaftReplica.FetchSnapshotChunk one : asked) {
      one.replyTo()
          .tell(
              new PeerMessage.Refused(
                  one.request().id(), PeerMessage.Reason.NOT_CAUGHT_UP, "its table is not whole"));
    }
    asked.clear();
  }

  private PeerMessage.Reply part(NodeId to, PeerMessage.FetchObjects question, Position at) {
    if (question.from().length == 0) {
      end(to);
      copies.put(to, new Copy(SnapshotChunk.scan(store, table), at));
    }
    Copy copy = copies.get(to);
    if (copy == null) {
      return new PeerMessage.Refused(
          question.id(), PeerMessage.Reason.LATE, "this copy is over; begin a new one");
    }
    SnapshotChunk part = SnapshotChunk.read(copy.scan(), copy.at(), question.from());
    if (part.next().length == 0) {
      end(to);
    }
    return new PeerMessage.Objects(question.id(), part.encode());
  }

  private void end(NodeId to) {
    Copy copy = copies.remove(to);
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
