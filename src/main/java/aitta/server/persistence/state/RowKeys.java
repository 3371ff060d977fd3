package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes the RocksDB keys of tables and rows.
 *
 * <p>A key starts with the three components of the {@link TableId}: {@code kind} (1 byte), {@code
 * range} (4 bytes) and {@code taken} (4 bytes). Numbers are big-endian and never negative, so each
 * table is contiguous and tables are sorted. The next byte selects one of the table's two sections:
 * its metadata ({@code TableMark}) or its rows. In the rows section, the row key follows.
 */
public final class RowKeys {
  static final int TABLE_BYTES = 9;
  static final int PREFIX_BYTES = TABLE_BYTES + 1;

  static final byte MARK = 0;
  public static final byte ROW = 1;

  private RowKeys() {}

  /**
   * Returns the first key of a section of a table. The metadata section, {@code MARK}, has only
   * this key.
   */
  static byte[] section(TableId table, byte section) {
    return withTable(table, PREFIX_BYTES).put(section).array();
  }

  public static byte[] of(TableId table, byte section, byte[] row) {
    return withTable(table, PREFIX_BYTES + row.length).put(section).put(row).array();
  }

  /** Replaces the content of a buffer with the key of a row, and flips the buffer for reading. */
  static ByteBuffer ofRow(TableId table, byte[] row, ByteBuffer buffer) {
    return putTable(table, buffer.clear()).put(ROW).put(row).flip();
  }

  /** Returns the inclusive lower bound of the table's keys. */
  public static byte[] start(TableId table) {
    return withTable(table, TABLE_BYTES).array();
  }

  /**
   * Returns the exclusive upper bound of the table's keys. The increment may overflow safely,
   * because keys compare as unsigned bytes.
   */
  public static byte[] end(TableId table) {
    return ByteBuffer.allocate(TABLE_BYTES)
        .put(table.kind())
        .putInt(table.range())
        .putInt(table.taken() + 1)
        .array();
  }

  /**
   * Returns the table that {@code key} belongs to.
   *
   * @throws IllegalArgumentException if the key does not start with a valid table id
   */
  public static TableId table(byte[] key) {
    if (key.length < TABLE_BYTES) {
      throw new IllegalArgumentException(
          "a key of " + key.length + " bytes is too short for a table id");
    }
    ByteBuffer bytes = ByteBuffer.wrap(key);
    return new TableId(bytes.get(), bytes.getInt(), bytes.getInt());
  }

  static boolean isMark(byte[] key) {
    return key.length == PREFIX_BYTES && key[TABLE_BYTES] == MARK;
  }

  private static ByteBuffer withTable(TableId table, int keyBytes) {
    return putTable(table, ByteBuffer.allocate(keyBytes));
  }

  private static ByteBuffer putTable(TableId table, ByteBuffer buffer) {
    return buffer.put(table.kind()).putInt(table.range()).putInt(table.taken());
  }

  /** Returns the row key of a RocksDB key. Keys outside the table's rows map to their bounds. */
  static byte[] rowAt(TableId table, byte[] key) {
    if (Arrays.compareUnsigned(key, section(table, (byte) (ROW + 1))) >= 0) {
      return Holes.END;
    }
    boolean isRow = Arrays.compareUnsigned(key, section(table, ROW)) >= 0;
    return isRow ? Arrays.copyOfRange(key, PREFIX_BYTES, key.length) : new byte[0];
  }
}
