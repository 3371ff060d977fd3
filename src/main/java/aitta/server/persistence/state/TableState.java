package aitta.server.persistence.state;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Optional;
import java.util.Set;

/**
 * The in-memory state of one table. Writers must hold this object's lock; any thread may read.
 *
 * <p>The store keeps the state of a dropped table until it is closed, in order to reject further
 * writes to that table.
 */
final class TableState {
  /** The first byte of the stored form while there are holes. Release 1.1.0 refuses to read it. */
  private static final byte WITH_HOLES = 2;

  private final TombstoneCache tombstones = new TombstoneCache();
  private volatile TableMark mark;
  private volatile BufferedRows buffered = BufferedRows.NONE;
  private volatile long flushedSeqNr;
  private volatile boolean dropped;
  private volatile Holes holes = Holes.NONE;

  /**
   * Creates the state of a table with an empty write buffer.
   *
   * @param stored the table's metadata as read from disk, or null for a new table
   */
  TableState(TableMark stored) {
    mark = stored;
    flushedSeqNr = seqNr();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @param stored null for a new table
   * @throws CorruptionException if the format is unknown
   */
  static TableState decode(TableId table, byte[] stored) {
    try {
      if (stored == null || stored.length == 0 || stored[0] != WITH_HOLES) {
        return new TableState(stored == null ? null : TableMark.decode(stored));
      }
      Input in = new Input(stored, 1, stored.length - 1);
      byte[] mark = in.getBytes();
      TableState state = new TableState(mark.length == 0 ? null : TableMark.decode(mark));
      while (in.remaining() > 0) {
        state.holes = state.holes.with(new Holes.Span(in.getBytes(), in.getBytes()));
      }
      return state;
    } catch (IllegalArgumentException | MalformedException e) {
      String message = "cannot decode the metadata of table " + table + ": " + e.getMessage();
      throw new CorruptionException(message, null, Set.of(table), e);
    }
  }

  /** Encodes a table's metadata. The mark is null if it was lost. */
  static byte[] encode(TableMark mark, Holes holes) {
    if (holes.isEmpty()) {
      return mark.encode();
    }
    Output out =
        new Output(64).putByte(WITH_HOLES).putBytes(mark == null ? new byte[0] : mark.encode());
    holes.spans().forEach(span -> out.putBytes(span.from()).putBytes(span.to()));
    return out.toBytes();
  }

  static TableState withLostMark() {
    TableState state = new TableState(null);
    state.holes = Holes.ALL; // The record of any earlier holes is lost too.
    return state;
  }

  Holes holes() {
    return holes;
  }

  void setHoles(Holes now) {
    holes = now;
  }

  /** Returns whether the table has been written to and not dropped. */
  boolean exists() {
    return !dropped && (mark != null || !holes.isEmpty());
  }

  /** Throws if corruption has destroyed the mark, without which no event can be applied. */
  void requireMark(TableId table) {
    if (mark == null && !holes.isEmpty()) {
      throw Holes.failure(table);
    }
  }

  Optional<TableMark> mark() {
    return dropped ? Optional.empty() : Optional.ofNullable(mark);
  }

  /** Returns the sequence number of the last applied event, or 0 if there is none. */
  long seqNr() {
    TableMark known = mark;
    return known == null ? 0 : known.seqNr();
  }

  long flushedSeqNr() {
    return dropped ? 0 : flushedSeqNr;
  }

  /**
   * Checks that an event may be applied.
   *
   * @throws IllegalArgumentException unless {@code seqNr} is higher than that of the last applied
   *     event
   * @throws IllegalStateException if the table was dropped
   */
  void check(TableId table, long seqNr) {
    if (dropped) {
      throw new IllegalStateException(table + " was dropped and accepts no more writes");
    }
    if (seqNr > 0) {
      requireMark(table);
    }
    if (mark != null && seqNr <= seqNr()) {
      throw new IllegalArgumentException(
          "cannot apply event "
              + seqNr
              + " to "
              + table
              + ", which is already at event "
              + seqNr());
    }
  }

  /** Returns the row changes that have been applied but not yet written to RocksDB. */
  BufferedRows buffered() {
    return buffered;
  }

  /**
   * Records that an event has been applied to the table.
   *
   * @param now the event's sequence number and the actor's state after the event
   * @param unwritten the applied row changes that have not been written to RocksDB yet
   */
  void applied(TableMark now, BufferedRows unwritten) {
    buffered = unwritten;
    mark = now;
  }

  TombstoneCache tombstones() {
    return tombstones;
  }

  void flushed(long seqNr) {
    flushedSeqNr = Math.max(flushedSeqNr, seqNr);
  }

  void drop() {
    dropped = true;
    tombstones.drop();
    holes = Holes.NONE;
    mark = null;
    buffered = BufferedRows.NONE;
  }
}
