package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Encodes row changes as a serialized RocksDB write batch, which one native call can hand over.
 * Adding rows one by one costs a native call and two allocations each. The format is stable,
 * because it is also that of RocksDB's write-ahead log.
 */
final class EncodedBatch {
  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
  private static final byte DELETE = 0;
  private static final byte PUT = 1;

  private EncodedBatch() {}

  /** Returns a batch with the changes of one table, followed by its encoded mark. */
  static byte[] of(TableId table, List<RowChange> changes, byte[] mark) {
    int bytes = HEADER_BYTES + 1 + withLength(RowKeys.PREFIX_BYTES) + withLength(mark.length);
    for (RowChange change : changes) {
      bytes += sizeOf(change);
    }
    ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(0).putInt(changes.size() + 1); // RocksDB assigns the sequence number.
    byte[] prefix = RowKeys.section(table, RowKeys.ROW);
    for (RowChange change : changes) {
      put(prefix, change, out);
    }
    putLength(RowKeys.PREFIX_BYTES, out.put(PUT)).put(RowKeys.section(table, RowKeys.MARK));
    return putLength(mark.length, out).put(mark).array();
  }

  private static int sizeOf(RowChange change) {
    return 1
        + withLength(RowKeys.PREFIX_BYTES + change.row().length)
        + (change.isDelete() ? 0 : withLength(change.value().length));
  }

  private static int withLength(int length) {
    int bits = Integer.SIZE - Integer.numberOfLeadingZeros(length | 1);
    return (bits + 6) / 7 + length;
  }

  private static void put(byte[] prefix, RowChange change, ByteBuffer out) {
    out.put(change.isDelete() ? DELETE : PUT);
    putLength(prefix.length + change.row().length, out).put(prefix).put(change.row());
    if (!change.isDelete()) {
      putLength(change.value().length, out).put(change.value());
    }
  }

  private static ByteBuffer putLength(int length, ByteBuffer out) {
    int rest = length;
    for (; rest >= 0x80; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    return out.put((byte) rest);
  }
}
