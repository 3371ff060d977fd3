package aitta.server.backup.format;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.table.RowNames;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects keys of eventual buckets in memory, so that they can be read once, in row order. */
public final class MemoryRows implements SavedRows {
  private final NavigableMap<byte[], Siblings> rows = new TreeMap<>(Arrays::compareUnsigned);
  private Map.@Nullable Entry<byte[], Siblings> current;

  /**
   * Builds rows for the keys that tombstone garbage collection has removed. Each row has a causal
   * context but no versions. Merging such a row into an older backup of a replica deletes the key's
   * old versions there too.
   */
  public static MemoryRows forgotten(List<DeadKey> keys) {
    MemoryRows rows = new MemoryRows();
    for (DeadKey dead : keys) {
      rows.add(
          dead.key(), new Siblings(dead.digest().context(), List.of(), dead.digest().newest()));
    }
    return rows;
  }

  public void add(Key key, Siblings siblings) {
    rows.merge(RowNames.of(key), siblings, Siblings::join);
  }

  @Override
  public byte @Nullable [] next() {
    current = rows.pollFirstEntry();
    return current == null ? null : current.getKey();
  }

  @Override
  public Siblings siblings() {
    return Objects.requireNonNull(current).getValue();
  }
}
