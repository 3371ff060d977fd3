package aitta.server.eventual.replica.table;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that corruption has destroyed in a replica's table, and that the replica still waits
 * for. A key is back when it has its former hash again, or when a quorum of the other owners has it
 * intact. Other versions prove nothing, because they may be older than the lost ones.
 *
 * @param named the keys whose entries in the Merkle index have survived
 * @param unnamed the spans of all other lost keys. They begin before the first key if the replica
 *     may also have lost its votes.
 * @param deficit what the keys in those spans lack to add up to their former checksum
 * @param isIndexed whether the table's indexes agree with its remaining keys again
 * @param hasResumed whether the replica has accepted writes since the damage. Earlier events hold
 *     the complete state of their keys, so their replay restores those keys.
 */
public record LostKeys(
    List<Named> named, Holes unnamed, KeyChecksum deficit, boolean isIndexed, boolean hasResumed) {
  /** A lost key, with the hash that it had. */
  public record Named(Holes.Span row, long hash) {}

  public static final LostKeys NONE =
      new LostKeys(List.of(), Holes.NONE, new KeyChecksum(true, 0, 0), false, false);

  /** The state of a replica that cannot tell what it has lost. */
  public static final LostKeys ANY =
      new LostKeys(List.of(), Holes.ALL, KeyChecksum.UNKNOWN, false, false);

  public LostKeys {
    named = List.copyOf(named);
    if (isIndexed && (unnamed.isEmpty() || deficit.isKnown() && deficit.sum() == 0)) {
      unnamed = Holes.NONE;
      deficit = new KeyChecksum(true, 0, 0);
    }
  }

  /** Returns the rows that the replica may lack. */
  public Holes rows() {
    return named.stream().map(Named::row).reduce(unnamed, Holes::with, Holes::union);
  }

  /** Adds newly destroyed keys. The indexes must then be rebuilt. */
  public LostKeys plus(List<Named> keys, Holes spans) {
    return new LostKeys(
        Stream.concat(named.stream(), keys.stream()).toList(),
        unnamed.union(spans),
        deficit.plus(-keys.stream().mapToLong(Named::hash).sum()),
        false,
        hasResumed);
  }

  /** Records that the indexes are rebuilt, and by how much the table's checksum has shrunk. */
  public LostKeys indexed(KeyChecksum shrinkage) {
    KeyChecksum total =
        new KeyChecksum(
            deficit.isKnown() && shrinkage.isKnown(),
            deficit.sum() + shrinkage.sum(),
            shrinkage.newest());
    return new LostKeys(named, unnamed, total, true, hasResumed);
  }

  public LostKeys resumed() {
    return new LostKeys(named, unnamed, deficit, isIndexed, true);
  }

  /** Gives up waiting for all keys outside of the given rows. */
  public LostKeys within(Holes rows) {
    List<Named> left = named.stream().filter(key -> rows.contains(key.row().from())).toList();
    return new LostKeys(left, unnamed.intersection(rows), deficit, isIndexed, hasResumed);
  }

  /**
   * Accounts for a write. A version that is newer than the damage cannot be a lost one, so clients
   * can write other keys of a span without disturbing its checksum.
   */
  LostKeys stored(byte[] row, Siblings before, Siblings after) {
    boolean isNew = deficit.newest() != 0 && after.highestTimestamp() > deficit.newest();
    long hash = KeyIndex.hash(row, after);
    return returned(
        row, lost -> !hasResumed || lost == hash, isNew ? 0 : hash - KeyIndex.hash(row, before));
  }

  /** Accounts for the collection of an absent key, which may have been written after its delete. */
  LostKeys collected(byte[] row, long tombstonesHash) {
    return returned(row, lost -> lost == tombstonesHash, tombstonesHash);
  }

  private LostKeys returned(byte[] row, LongPredicate restoresHash, long growth) {
    Holes.Span span = Holes.Span.of(row);
    List<Named> left =
        named.stream()
            .filter(key -> !key.row().equals(span) || !restoresHash.test(key.hash()))
            .toList();
    boolean counts = left.size() == named.size() && unnamed.contains(row);
    return new LostKeys(
        left, unnamed, counts ? deficit.plus(-growth) : deficit, isIndexed, hasResumed);
  }

  public RowChange toRow() {
    return RowChange.put(RowNames.LOST_KEYS, ColdFormat.RECORDS.encode(this, LostKeys.class));
  }

  /** Returns null for the absent row of an intact table. Release 1.1.0 wrote an empty row. */
  public static @Nullable LostKeys ofRow(byte @Nullable [] row) {
    if (row == null) {
      return null;
    }
    return row.length == 0 ? ANY : ColdFormat.RECORDS.decode(row, LostKeys.class);
  }
}
