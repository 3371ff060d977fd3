package aitta.core.strong.row;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.core.strong.row.Rows.Row;
import java.util.List;

/**
 * The effects of one Raft log entry, which every replica applies: the changed rows and the new log
 * time.
 *
 * @param millis the entry's timestamp in {@linkplain LogTime log time}, never lower than that of an
 *     earlier entry
 * @param rows the changed rows in sorted order. A null value deletes the row
 */
public record EntryEffects(long millis, List<Row> rows) {
  private static final int FORMAT = 1;
  private static final int DELETED = 0;
  private static final int PUT = 1;

  public EntryEffects {
    rows = List.copyOf(rows);
  }

  public Rope encode() {
    Output out = new Output(256).putByte(FORMAT);
    out.putVarint(millis).putVarint(rows.size());
    for (Row row : rows) {
      out.putBytes(row.name());
      if (row.value() == null) {
        out.putByte(DELETED);
      } else {
        out.putByte(PUT).putBytes(row.value());
      }
    }
    return out.toRope();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws aitta.core.codec.MalformedException if the bytes are damaged
   */
  public static EntryEffects decode(Rope bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "an entry's effects");
    long millis = in.getVarint();
    List<Row> rows =
        in.getList(2, () -> new Row(in.getBytes(), in.getByte() == DELETED ? null : in.getBytes()));
    return new EntryEffects(millis, rows);
  }
}
