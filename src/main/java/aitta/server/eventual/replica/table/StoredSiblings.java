package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;

/**
 * Siblings of a key as the replica's table has them.
 *
 * @param change number under which the index of changes lists the key. It is this replica's alone:
 *     nothing that replicas compare, send or join has it
 */
public record StoredSiblings(Siblings siblings, long change) {
  static final StoredSiblings NONE = new StoredSiblings(Siblings.EMPTY, 0);

  byte[] encode() {
    Output out = new Output(SiblingsFormat.sizeBound(siblings) + Long.BYTES + 2);
    SiblingsFormat.write(siblings, out);
    return out.putVarint(change).toBytes();
  }

  /**
   * @param row null for none
   */
  public static StoredSiblings decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row);
    return new StoredSiblings(SiblingsFormat.read(in), in.optional().getVarint());
  }
}
