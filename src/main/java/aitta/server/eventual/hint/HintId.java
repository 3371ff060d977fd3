package aitta.server.eventual.hint;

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
    return joined(prefix(target), RowNames.of(key));
  }

  /** Returns the common row prefix of a target's hints for one bucket. */
  static byte[] ofBucket(NodeId target, String bucket) {
    return joined(prefix(target), (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] joined(byte[] prefix, byte[] rest) {
    byte[] row = Arrays.copyOf(prefix, prefix.length + rest.length);
    System.arraycopy(rest, 0, row, prefix.length, rest.length);
    return row;
  }

  /** Returns the common prefix of a target's rows. */
  static byte[] prefix(NodeId target) {
    byte[] name = target.value().getBytes(StandardCharsets.US_ASCII);
    byte[] prefix = new byte[name.length + 1];
    prefix[0] = (byte) name.length;
    System.arraycopy(name, 0, prefix, 1, name.length);
    return prefix;
  }

  static HintId ofRow(byte[] row) {
    int end = 1 + row[0];
    NodeId target = new NodeId(new String(row, 1, row[0], StandardCharsets.US_ASCII));
    return new HintId(target, RowNames.keyOf(Arrays.copyOfRange(row, end, row.length)));
  }
}
