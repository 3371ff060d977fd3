package aitta.simulation.disk;

import aitta.core.model.Key;
import aitta.core.ring.Ring;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.hint.HintId;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.TombstoneProtocol;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.table.LostRaftLogs;
import aitta.simulation.cluster.NodeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * The state of a node that survives crashes: journal events, the last flushed tables, and
 * properties of the data directory.
 */
public final class SimulatedDisk {
  /**
   * The rows of a table, and a {@link TableMark} with the sequence number of the last journal event
   * applied to them.
   */
  public record Table(TreeMap<byte[], byte[]> rows, TableMark mark, Holes holes) {
    static final Table EMPTY = new Table(new TreeMap<>(Arrays::compareUnsigned), null, Holes.NONE);

    Table copy() {
      return new Table(new TreeMap<>(rows), mark, holes);
    }
  }

  /** The journal events of one persistent actor. */
  public static final class Events {
    long deletedTo;
    public final List<PersistentRepr> kept = new ArrayList<>();

    public long last() {
      return deletedTo + kept.size();
    }
  }

  public final Map<String, Events> journal = new HashMap<>();
  public final Map<TableId, Table> flushed = new TreeMap<>();
  public final RaftDisk.Faults logFaults = new RaftDisk.Faults();
  public String incarnation;
  public Ring ring; // null until the node has a ring
  public boolean isNew;
  public boolean isCopied;
  public boolean hasMadeRanges;
  public boolean hasHints; // only for backups: whether the copy may contain hints
  public LostRaftLogs.Saved lostLogs; // null until determined
  public boolean
      isRolledBack; // whether this is an older state that the node has not recognized yet
  public long start;

  public SimulatedDisk(String incarnation) {
    this.incarnation = incarnation;
  }

  /** Copies the whole directory, as a backup does. */
  public SimulatedDisk copy() {
    SimulatedDisk copy = new SimulatedDisk(incarnation);
    journal.forEach((id, events) -> {
      Events same = new Events();
      same.deletedTo = events.deletedTo;
      same.kept.addAll(events.kept);
      copy.journal.put(id, same);
    });
    flushed.forEach((id, table) -> copy.flushed.put(id, table.copy()));
    copy.ring = ring;
    copy.isNew = isNew;
    copy.isCopied = isCopied;
    copy.hasMadeRanges = hasMadeRanges;
    copy.lostLogs = lostLogs;
    copy.isRolledBack = isRolledBack;
    copy.start = start;
    return copy;
  }

  /**
   * Whether a node that restarted from this disk would find the given version, or a later version
   * that has replaced it. This method works whether or not the node is running.
   *
   * @param orAsHint whether a copy in a hint also counts, not only a copy in a replica
   */
  public boolean holds(Key key, Dot dot, boolean orAsHint) {
    return historyOf(key, orAsHint).covers(dot);
  }

  /** Returns all versions of a key that this disk {@linkplain #holds holds}. */
  public Context historyOf(Key key, boolean orAsHint) {
    byte[] name = RowNames.of(key);
    return persistenceIds()
        .flatMap(id ->
            id.equals(HintStore.TABLE.persistenceId())
                ? rowsOf(id).entrySet().stream()
                    .filter(row -> orAsHint && NodeState.endsWith(row.getKey(), name))
                    .map(row -> NodeState.hinted(row.getValue()))
                : Stream.ofNullable(rowsOf(id).get(name)).map(SiblingsFormat::decode))
        .map(Siblings::context)
        .reduce(Context.EMPTY, Context::join);
  }

  /**
   * Returns the versions in a hint and those that they have replaced. It is empty without the hint.
   */
  public Context historyOf(HintId hint) {
    byte[] row = rowsOf(HintStore.TABLE.persistenceId()).get(hint.row());
    return row == null ? Context.EMPTY : NodeState.hinted(row).context();
  }

  private Stream<String> persistenceIds() {
    return Stream.concat(
            flushed.keySet().stream().map(TableId::persistenceId), journal.keySet().stream())
        .distinct();
  }

  /** Returns the rows that a persistent actor would have after a restart. */
  private Map<byte[], byte[]> rowsOf(String persistenceId) {
    Map<byte[], byte[]> rows =
        flushed.entrySet().stream()
            .filter(table -> table.getKey().persistenceId().equals(persistenceId))
            .map(Map.Entry::getValue)
            .reduce(Table.EMPTY, (older, newer) -> newer)
            .copy()
            .rows();
    replay(journal.getOrDefault(persistenceId, new Events()), rows);
    return rows;
  }

  /** Applies the journal events of a range replica or a hint store to {@code rows}. */
  private static void replay(Events events, Map<byte[], byte[]> rows) {
    for (PersistentRepr persisted : events.kept) {
      Object event = persisted.payload();
      if (event instanceof RangeReplica.VersionsStored stored) {
        stored
            .keys()
            .forEach(
                key -> rows.put(RowNames.of(key.key()), SiblingsFormat.encode(key.siblings())));
      } else if (event instanceof TombstoneProtocol.TombstonesCollected collected) {
        for (RangeMessage.DeadKey dead : collected.collection().keys()) {
          rows.computeIfPresent(
              RowNames.of(dead.key()),
              (name, row) ->
                  SiblingsFormat.decode(row).digest().equals(dead.digest()) ? null : row);
        }
      } else if (event instanceof HintStore.HintsStored stored) {
        stored.hints().forEach(hint -> rows.put(hint.id().row(), hint.hint().encode()));
      } else if (event instanceof HintStore.HintsDeleted deleted) {
        deleted.ids().forEach(id -> rows.remove(id.row()));
      }
    }
  }
}
