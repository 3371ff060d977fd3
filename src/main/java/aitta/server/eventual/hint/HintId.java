package aitta.server.eventual.hint;

import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.eventual.replica.table.RowNames;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Identifies a hint by its target node and key. Row names start with the target, so all hints for
 * one target are stored next to each other.
 */
public record HintId(NodeId target, Key key) {
  /**
   * Returns the hint's row name: the length of the target's name (one byte), the target's name, and
   * the key's row name.
   */
  public byte[] row() {
    return row(target, RowNames.of(key));
  }

  /** Returns the common row prefix of a target's hints for one bucket. */
  static byte[] ofBucket(NodeId target, String bucket) {
    return row(target, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns the common prefix of a target's rows. */
  static byte[] prefix(NodeId target) {
    return row(target, new byte[0]);
  }

  private static byte[] row(NodeId target, byte[] rest) {
    byte[] name = target.value().getBytes(StandardCharsets.US_ASCII);
    return new Output(64).putByte(name.length).putRaw(name).putRaw(rest).toBytes();
  }

  static HintId ofRow(byte[] row) {
    int end = 1 + row[0];
    NodeId target = new NodeId(new String(row, 1, row[0], StandardCharsets.US_ASCII));
    return new HintId(target, RowNames.keyOf(Arrays.copyOfRange(row, end, row.length)));
  }
}
