package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.SnapshotChunk;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Fetches a snapshot of the leader's objects chunk by chunk. Each chunk is persisted before the
 * next one is requested. Ongaro, section 5.1. Confined to the replica's actor.
 */
final class SnapshotReceiver {
  /** Time after which an unanswered question for a part is asked again. */
  static final int PART_MILLIS = 3_000;

  /**
   * A part that is to be written.
   *
   * @param at entry as of which all parts are
   * @param from row with which it begins
   */
  record Part(Position at, byte[] from, SnapshotChunk rows) {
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
  private final Runnable alarm;
  private NodeId leader; // null while nothing is copied
  private Position at; // entry as of which the parts are; null before the first one
  private byte[] from; // row with which the next part begins
  private Part part; // null for none
  private long question; // the last one for a part

  /**
   * @param replica receives the leader's responses, and passes them to {@link #take}
   * @param alarm starts the timer for {@link #retry}; see {@link #PART_MILLIS}
   */
  SnapshotReceiver(int range, Peers peers, ActorRef<RaftReplica.Command> replica, Runnable alarm) {
    this.range = range;
    this.peers = peers;
    this.replica = replica;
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
    peers.close(question); // the previous request may have had no response
    question = peers.open(replica, (node, reply) -> new RaftReplica.SnapshotChunkReceived(reply));
    peers.ask(leader, new PeerMessage.FetchObjects(question, range, from), PART_MILLIS);
    alarm.run();
  }

  /** Takes in a reply. A refusal, or a part of a newer copy, begins it again after a pause. */
  void take(PeerMessage.Reply reply) {
    if (leader == null || part != null || reply.id() != question) {
      return; // a late or duplicated response
    }
    peers.close(question);
    question = 0;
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
