package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.SnapshotChunk;
import java.util.function.BiConsumer;

/**
 * A copy of the leader's objects on its way here, part by part. Each is written before the next one
 * is asked for. For the log's thread.
 */
public final class SnapshotReceiver {
  /** Time after which an unanswered question for a part is asked again. */
  static final int PART_MILLIS = 3_000;

  /**
   * A part that is to be written.
   *
   * @param at entry as of which all parts are
   * @param from row with which it begins
   */
  public record Part(Position at, byte[] from, SnapshotChunk rows) {
    boolean isLast() {
      return rows.next().length == 0;
    }

    SnapshotChunk.Differences differencesTo(RowStore store, TableId table) {
      return rows.differencesTo(store, table, from);
    }
  }

  private final int range;
  private final Peers peers;
  private final BiConsumer<byte[], PeerMessage.Reply> replies;
  private final Runnable alarm;
  private NodeId leader; // null while nothing is copied
  private Position at; // entry as of which the parts are; null before the first one
  private byte[] from; // row with which the next part begins
  private Part part; // null for none
  private long question; // the last one for a part

  /**
   * @param replies gets the row that was asked for, and the reply, from any thread: for {@link
   *     #take}
   * @param alarm sets the time until {@link #retry}, see {@link #PART_MILLIS}
   */
  SnapshotReceiver(
      int range, Peers peers, BiConsumer<byte[], PeerMessage.Reply> replies, Runnable alarm) {
    this.range = range;
    this.peers = peers;
    this.replies = replies;
    this.alarm = alarm;
  }

  /** Begins a copy, in place of an earlier one. */
  void begin(NodeId whose) {
    restart(whose);
    fetch();
  }

  private void restart(NodeId whose) {
    leader = whose;
    at = null;
    from = new byte[0];
    part = null;
  }

  private void fetch() {
    peers.close(question); // it may have had no answer
    byte[] asked = from;
    long[] id = new long[1];
    id[0] =
        peers.open(
            (node, reply) -> {
              peers.close(id[0]);
              replies.accept(asked, reply);
            });
    question = id[0];
    peers.ask(leader, new PeerMessage.FetchObjects(question, range, asked), PART_MILLIS);
    alarm.run();
  }

  /** Takes in a reply. A refusal, or a part of a newer copy, begins it again after a pause. */
  void take(byte[] asked, PeerMessage.Reply reply) {
    if (leader == null || part != null || asked != from) {
      return; // of an earlier copy, or asked for twice
    }
    SnapshotChunk rows =
        reply instanceof PeerMessage.Objects objects ? SnapshotChunk.decode(objects.part()) : null;
    if (rows != null && (at == null || at.equals(rows.at()))) {
      at = rows.at();
      part = new Part(at, from, rows);
    } else {
      restart(leader);
    }
  }

  void retry() {
    if (leader != null && part == null) {
      fetch();
    }
  }

  /** Part that waits for the disk; null for none. */
  Part part() {
    return part;
  }

  /**
   * Whether a copy was given up while its last part was written. That part has replaced the entries
   * in the table all the same, so those in memory do not fit it any more.
   *
   * @param written null for none
   */
  boolean hasGivenUpLast(Part written) {
    return written != null && written != part && written.isLast();
  }

  /**
   * Goes on after a part is in the table.
   *
   * @return whether the copy is complete; never if another one has begun since
   */
  boolean isCompleteWith(Part written) {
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
    peers.close(question);
    leader = null;
    part = null;
  }
}
