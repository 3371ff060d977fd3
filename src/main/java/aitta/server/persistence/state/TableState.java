package aitta.server.persistence.state;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
  private volatile @Nullable TableMark mark;
  private volatile BufferedRows buffered = BufferedRows.NONE;
  private volatile long flushedSeqNr;
  private volatile boolean dropped;
  private volatile Holes holes = Holes.NONE;

  /**
   * Creates the state of a table with an empty write buffer.
   *
   * @param stored the table's metadata as read from disk, or null for a new table
   */
  TableState(@Nullable TableMark stored) {
    mark = stored;
    flushedSeqNr = seqNr();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws MalformedException if the bytes are truncated
   * @throws IllegalArgumentException if the format is unknown
   */
  static TableState decode(byte[] stored) {
    Input in = new Input(stored);
    if (in.getByte() != WITH_HOLES) {
      return new TableState(TableMark.decode(stored));
    }
    TableState state = new TableState(TableMark.decode(in.getBytes()));
    for (long spans = in.getVarint(); spans > 0; spans--) {
      state.holes = state.holes.with(new Holes.Span(in.getBytes(), in.getBytes()));
    }
    return state;
  }

  static byte[] encode(TableMark mark, Holes holes) {
    if (holes.isEmpty()) {
      return mark.encode();
    }
    Output out = new Output(64).putByte(WITH_HOLES).putBytes(mark.encode());
    out.putVarint(holes.spans().size());
    holes.spans().forEach(span -> out.putBytes(span.from()).putBytes(span.to()));
    return out.toBytes();
  }

  static TableState withLostHead() {
    TableState state = new TableState(TableMark.NONE);
    state.holes = Holes.ALL; // The record of any earlier holes is lost too.
    return state;
  }

  Holes holes() {
    return holes;
  }

  void setHoles(Holes now) {
    holes = now;
  }

  /** Returns empty unless the table has been written to and not dropped. */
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
