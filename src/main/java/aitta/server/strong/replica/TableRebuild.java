package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.core.strong.row.Layout;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.SnapshotChunk;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@link aitta.core.raft.Effects.RebuildTable}. It first gathers the entries of all
 * reachable replicas, page by page, and only then applies them. Confined to the replica's actor.
 */
final class TableRebuild {
  /** The indexes that a rebuilt table skips, because lost entries may have used them. */
  private static final long ENTRIES_SKIPPED = 1 << 20;

  private record Source(NodeId node, Span rows) {}

  private final LogRepair repair;
  private final RaftSetup setup;
  private final ActorRef<RaftReplica.Command> replica;
  private final Deque<Source> sources = new ArrayDeque<>();
  private @Nullable Position target; // null while no rebuild is running
  private Position detached; // no detached entry is newer; the start if there is none
  private long id;

  TableRebuild(TableId table, RaftSetup setup, ActorRef<RaftReplica.Command> replica) {
    this.repair = new LogRepair(table, setup.store());
    this.setup = setup;
    this.replica = replica;
    detached = repair.visit(LogRepair.DETACHED, entry -> {});
  }

  Position newestDetached() {
    return detached;
  }

  /** Deletes the detached entries once neither the table nor a hole in it can need them. */
  void deleteDetachedIfObsolete(Position tableAt) {
    boolean isSuperseded = detached.index() > 0 && tableAt.compareTo(detached) >= 0;
    if (isSuperseded && setup.store().holes(repair.table()).isEmpty()) {
      deleteDetached();
    }
  }

  void deleteDetached() {
    repair.delete(LogRepair.DETACHED);
    detached = Position.START;
  }

  void begin(Position at, List<NodeId> survivors) {
    close();
    target = at;
    detached = at;
    for (NodeId node : survivors) {
      if (!node.equals(setup.self())) {
        sources.add(new Source(node, LogRepair.ENTRIES));
        sources.add(new Source(node, LogRepair.DETACHED));
      }
    }
  }

  boolean isRunning() {
    return target != null;
  }

  /** Sends or repeats the current request, if there is one. Returns whether pages are left. */
  boolean request() {
    while (!sources.isEmpty() && !setup.states().reachable().contains(sources.element().node())) {
      endRequest();
    }
    Source next = sources.peek();
    if (next != null) {
      Peers peers = setup.peers();
      id = id != 0 ? id : peers.open(replica, RaftReplica.RowsReceived::new);
      int range = repair.table().range();
      byte[] at = RaftFormat.encode(Position.START);
      Span rows = next.rows();
      peers.ask(
          next.node(), new StrongMessage.FetchRows(id, range, rows.from(), rows.to(), at, true), 0);
    }
    return next != null;
  }

  /** Stores a page, and requests the next one. */
  void take(PeerMessage.PeerResponse response) {
    if (response.id() == id && response instanceof StrongMessage.RowsPage page) {
      Source source = endRequest();
      SnapshotChunk chunk = SnapshotChunk.decode(page.part());
      chunk.rows().stream()
          .filter(row -> !row.startsWith(Layout.REBUILD))
          .forEach(row -> repair.keep(RaftFormat.readEntry(new Input(row.stored()))));
      if (!Arrays.equals(chunk.end(), source.rows().to())) {
        sources.addFirst(new Source(source.node(), new Span(chunk.end(), source.rows().to())));
      }
      request();
    }
  }

  private Source endRequest() {
    setup.peers().close(id);
    id = 0;
    return sources.remove();
  }

  /**
   * Applies the entries if all have been gathered. No event may be waiting to be persisted.
   *
   * @return the position of the rebuilt table, or null if nothing was done
   */
  @Nullable Position finish(Position tableAt) {
    Position at = target;
    if (at == null || !sources.isEmpty()) {
      return null;
    }
    target = null;
    long index = Math.max(at.index(), repair.applyAllAfter(tableAt)) + ENTRIES_SKIPPED;
    return new Position(at.epoch(), at.term(), index);
  }

  /** Abandons the rebuild, if there is one. */
  void close() {
    while (!sources.isEmpty()) {
      endRequest();
    }
    target = null;
  }
}
