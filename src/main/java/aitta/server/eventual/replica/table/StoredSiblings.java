package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import org.jspecify.annotations.Nullable;

/**
 * The siblings of a key as stored in a replica's table.
 *
 * @param change the key's number in the change index. The number is local to this replica and is
 *     not part of what replicas compare, send or merge.
 */
public record StoredSiblings(Siblings siblings, long change) {
  static final StoredSiblings NONE = new StoredSiblings(Siblings.EMPTY, 0);

  public byte[] encode() {
    Output out = new Output(256);
    SiblingsFormat.write(siblings, out);
    return out.putVarint(change).toBytes();
  }

  /** Decodes the value of a key's row. A null row yields empty siblings. */
  public static StoredSiblings decode(byte @Nullable [] row) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row);
    return new StoredSiblings(SiblingsFormat.read(in), in.optional().getVarint());
  }
}
