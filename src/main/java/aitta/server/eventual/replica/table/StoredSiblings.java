package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Siblings of a key as the replica's table has them.
 *
 * @param change number under which the {@link ChangeIndex} lists the key. It is this replica's
 *     alone: nothing that replicas compare, send or join has it
 */
public record StoredSiblings(Siblings siblings, long change) {
  static final StoredSiblings NONE = new StoredSiblings(Siblings.EMPTY, 0);

  /** Numbers the changes of an event, in their order. */
  public static Map<Key, StoredSiblings> of(Map<Key, Siblings> after, long event) {
    Map<Key, StoredSiblings> stored = new LinkedHashMap<>();
    after.forEach(
        (key, siblings) ->
            stored.put(key, new StoredSiblings(siblings, Place.numberOf(event, stored.size()))));
    return stored;
  }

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
