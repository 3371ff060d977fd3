package aitta.server.persistence;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Event of a {@link RowLog}: changed rows with their new values.
 *
 * <p>Format 1: version byte, note with its length, number of rows; each row's name with its length,
 * then 0 if it is deleted, or 1 and the value with its length.
 *
 * @param note metadata of the table's owner, stored with the table's mark
 */
public record RowsChanged(List<RowChange> changes, byte[] note) {
  private static final int FORMAT = 1;
  private static final int DELETED = 0;
  private static final int PUT = 1;

  public RowsChanged {
    changes = List.copyOf(changes);
  }

  public byte[] encode() {
    long size = 32L + note.length;
    for (RowChange change : changes) {
      size += 12L + change.row().length + (change.value() == null ? 0 : change.value().length);
    }
    Output out = new Output(Math.toIntExact(size));
    out.putByte(FORMAT).putBytes(note).putVarint(changes.size());
    for (RowChange change : changes) {
      out.putBytes(change.row());
      if (change.value() == null) {
        out.putByte(DELETED);
      } else {
        out.putByte(PUT).putBytes(change.value());
      }
    }
    return out.toBytes();
  }

  /**
   * @throws MalformedException if the bytes do not begin with an event
   */
  public static RowsChanged decode(byte[] bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "an event");
    byte[] note = in.getBytes();
    int count = in.getCount(2);
    List<RowChange> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] row = in.getBytes();
      int kind = in.getByte();
      if (kind > PUT) {
        throw new MalformedException("a change of a row of kind " + kind);
      }
      if (row.length < 1 || row.length > RowChange.MAX_ROW_BYTES) {
        throw new MalformedException("a row whose name has " + row.length + " bytes");
      }
      changes.add(new RowChange(row, kind == DELETED ? null : in.getBytes()));
    }
    return new RowsChanged(changes, note);
  }
}
