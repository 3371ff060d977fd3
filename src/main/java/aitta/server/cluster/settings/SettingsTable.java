package aitta.server.cluster.settings;

import aitta.core.codec.MalformedException;
import aitta.server.support.serialization.Cbor;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.ddata.AbstractReplicatedData;
import org.apache.pekko.cluster.ddata.ReplicatedDataSerialization;

/**
 * A CRDT that holds the settings changed at runtime. The settings are grouped into scopes: one
 * scope for each bucket's properties, one for each quota, and one for the cluster-wide settings.
 * Each value is a last-writer-wins register, so concurrent changes of different values are all
 * preserved. Pekko Distributed Data replicates the table. The table does not refer to Pekko nodes,
 * so it needs no pruning when a node is removed.
 *
 * <p>A removed value remains as a tombstone (an empty string), because a returning node could
 * otherwise resurrect the old value. A scope that holds only tombstones is discarded once there are
 * {@link #MAX_EMPTIED} newer scopes of that kind, and only if it is <em>confirmed</em>, which means
 * that every member has stored it. The confirmation then takes the tombstone's place: see {@link
 * #learn}.
 */
public final class SettingsTable extends AbstractReplicatedData<SettingsTable>
    implements ReplicatedDataSerialization {
  /** The scope of the runtime settings that apply to all nodes. */
  public static final String NODES = "";

  public static final SettingsTable EMPTY = new SettingsTable(Collections.emptySortedMap());

  /**
   * The number of partitions into which the settings are split by bucket name. Each partition has
   * its own Distributed Data key, so a change replicates only one partition.
   */
  static final int PARTS = 16;

  /**
   * The maximum number of buckets per partition whose settings have all been removed, leaving only
   * tombstones. The limit keeps each partition small enough for one message.
   */
  static final int MAX_EMPTIED = 300;

  /**
   * The name of the entry that confirms all scopes of its partition that were last changed before
   * the entry's timestamp. The entry is a tombstone, so older releases pass it on and ignore it.
   */
  private static final String CONFIRMED = "stored-by-all";

  private static final Cbor CBOR = new Cbor();

  /**
   * A value with the time of its last change.
   *
   * @param timestamp a hybrid logical clock timestamp; see {@code aitta.core.version.HybridTime}
   * @param text the value, or an empty string if it was removed
   */
  private record Entry(long timestamp, String text) {
    /**
     * Returns the newer of two entries. Ties are broken by value, so all nodes choose the same
     * entry.
     */
    Entry join(Entry other) {
      int order = Long.compare(timestamp, other.timestamp);
      return (order != 0 ? order : text.compareTo(other.text)) >= 0 ? this : other;
    }
  }

  private interface EntryPredicate {
    boolean test(String scope, String name, Entry entry);
  }

  private record Content(SortedMap<String, SortedMap<String, Entry>> scopes) {}

  private final transient SortedMap<String, SortedMap<String, Entry>> scopes;

  private SettingsTable(SortedMap<String, SortedMap<String, Entry>> scopes) {
    this.scopes = scopes;
  }

  /** Returns the scopes in this table, which are bucket names, quotas and {@link #NODES}. */
  public Set<String> scopes() {
    return Collections.unmodifiableSet(scopes.keySet());
  }

  /** Returns the current values of a scope by name, without removed ones. */
  public Map<String, String> values(String scope) {
    Map<String, String> values = new TreeMap<>();
    entries(scope).forEach((name, entry) -> values.put(name, entry.text()));
    values.values().removeIf(String::isEmpty);
    return values;
  }

  private SortedMap<String, Entry> entries(String scope) {
    return scopes.getOrDefault(scope, Collections.emptySortedMap());
  }

  private boolean isEmptied(String scope) {
    return entries(scope).values().stream().allMatch(entry -> entry.text().isEmpty());
  }

  /** Returns, for each partition, the timestamp before which all of its scopes are confirmed. */
  private long[] confirmedBefore() {
    long[] limits = new long[PARTS];
    scopes.forEach((scope, entries) -> {
      Entry mark = entries.get(CONFIRMED);
      if (mark != null) {
        limits[partOf(scope)] = Math.max(limits[partOf(scope)], mark.timestamp());
      }
    });
    return limits;
  }

  /** Returns the scopes that hold only tombstones, and that some member may not have stored. */
  public SettingsTable unconfirmed() {
    long[] confirmed = confirmedBefore();
    return filter(scope -> isEmptied(scope) && timestamp(scope) >= confirmed[partOf(scope)]);
  }

  /** Returns the partition with the most scopes, if that has more than half of the limit. */
  public OptionalInt crowdedPart() {
    int[] counts = new int[PARTS];
    scopes.keySet().forEach(scope -> counts[partOf(scope)]++);
    int most = Arrays.stream(counts).max().orElseThrow();
    return IntStream.range(0, PARTS)
        .filter(part -> counts[part] == most && most > MAX_EMPTIED / 2)
        .findFirst();
  }

  /**
   * Returns the timestamp before which a member stores the same changes of this partition, and will
   * make no new ones. The latter holds only if its copy is crowded; see {@link #precedingChange}.
   */
  public long agreedBefore(SettingsTable stored) {
    return stored.crowdedPart().isPresent() ? firstDifference(stored) : 0;
  }

  /**
   * Returns the timestamp that the next change of a scope must exceed, whatever the clocks say. In
   * a crowded partition, that is the newest one, so that no change is older than a confirmation.
   * Elsewhere it is the scope's own, so that the timestamp of a wrong clock does not spread.
   */
  long precedingChange(String scope) {
    SettingsTable part = part(partOf(scope));
    return part.crowdedPart().isPresent()
        ? part.scopes().stream().mapToLong(this::timestamp).max().orElseThrow()
        : timestamp(scope);
  }

  /**
   * Returns the timestamp of the oldest unconfirmed change that one of two tables lacks, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  long firstDifference(SettingsTable other) {
    long[] confirmed = confirmedBefore();
    return joined(other)
        .without((scope, name, entry) ->
            entry.timestamp() < confirmed[partOf(scope)]
                || entry.equals(entries(scope).get(name))
                    && entry.equals(other.entries(scope).get(name)))
        .scopes
        .values()
        .stream()
        .flatMap(entries -> entries.values().stream())
        .mapToLong(Entry::timestamp)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the change that confirms the older scopes of this table, which must be one partition.
   *
   * @param agreedBefore the timestamp before which all members store the same scopes
   */
  SettingsTable confirmation(long agreedBefore) {
    return scopes.keySet().stream()
        .filter(scope -> isEmptied(scope) && timestamp(scope) < agreedBefore)
        .max(Comparator.comparing(this::timestamp))
        .map(scope -> only(scope).with(scope, Map.of(CONFIRMED, ""), timestamp(scope)))
        .orElse(EMPTY);
  }

  /** Returns the number of buckets with custom properties. */
  long buckets() {
    return scopes.keySet().stream()
        .filter(scope -> !scope.equals(NODES) && !isQuota(scope) && !isEmptied(scope))
        .count();
  }

  /** Returns the number of quotas. */
  long quotas() {
    return scopes.keySet().stream().filter(scope -> isQuota(scope) && !isEmptied(scope)).count();
  }

  /**
   * Returns whether a scope is that of a quota, such as {@code prefix=shop-}. No bucket can have
   * such a name, so no change of a bucket can reach a quota.
   */
  static boolean isQuota(String scope) {
    return scope.indexOf('=') >= 0;
  }

  /** Returns the number of values in a scope, including removed ones. */
  int size(String scope) {
    return entries(scope).size() - (entries(scope).containsKey(CONFIRMED) ? 1 : 0);
  }

  /** Returns the timestamp of a scope's latest change, or 0 if it was never changed. */
  long timestamp(String scope) {
    return entries(scope).values().stream().mapToLong(Entry::timestamp).max().orElse(0);
  }

  /** Returns whether a scope has the same values and timestamps in both tables. */
  boolean isSame(SettingsTable other, String scope) {
    return entries(scope).equals(other.entries(scope));
  }

  static int partOf(String scope) {
    return Math.floorMod(scope.hashCode(), PARTS);
  }

  /**
   * Returns a table with only the scopes (buckets or cluster-wide settings) that hash to the given
   * partition.
   */
  public SettingsTable part(int part) {
    return filter(scope -> partOf(scope) == part);
  }

  private SettingsTable filter(Predicate<String> isKept) {
    SortedMap<String, SortedMap<String, Entry>> some = new TreeMap<>(scopes);
    some.keySet().removeIf(isKept.negate());
    return new SettingsTable(some);
  }

  /** Returns a table with only the given scope. */
  SettingsTable only(String scope) {
    return new SettingsTable(new TreeMap<>(Map.of(scope, entries(scope))));
  }

  /**
   * Returns a copy of this table with the changes applied.
   *
   * @param changes the new values by name; an empty string removes a value
   */
  SettingsTable with(String scope, Map<String, String> changes, long timestamp) {
    SortedMap<String, Entry> entries = new TreeMap<>();
    changes.forEach((name, text) -> entries.put(name, new Entry(timestamp, text)));
    return joined(new SettingsTable(new TreeMap<>(Map.of(scope, entries))));
  }

  @Override
  public SettingsTable mergeData(SettingsTable that) {
    return joined(that).withoutOldestEmptied();
  }

  /**
   * Merges received settings into this table, which must be a node's complete one. Every member has
   * stored the confirmed changes, so a value of that age that this table lacks was removed, and its
   * tombstone was discarded. Such a value is ignored, however long it was under way.
   *
   * <p>{@link #mergeData} cannot apply this rule, because it also merges excerpts of tables.
   */
  SettingsTable learn(SettingsTable received) {
    long[] confirmed = confirmedBefore();
    Map<Integer, Long> horizons = new HashMap<>();
    return mergeData(
        received.without((scope, name, entry) ->
            !entry.text().isEmpty()
                && !entries(scope).containsKey(name)
                && entry.timestamp() < confirmed[partOf(scope)]
                && entry.timestamp() < horizons.computeIfAbsent(partOf(scope), this::horizon)));
  }

  /**
   * Returns this table without the entries whose tombstones {@code current} may have discarded.
   * Those are the entries that it lacks, and that are older than {@link #MAX_EMPTIED} scopes of
   * their partition. Any other entry that it lacks is a change that has yet to spread.
   */
  SettingsTable withoutDiscardedBy(SettingsTable current) {
    long[] horizons = IntStream.range(0, PARTS).mapToLong(current::horizon).toArray();
    return without((scope, name, entry) ->
        entry.timestamp() < horizons[partOf(scope)] && !current.entries(scope).containsKey(name));
  }

  private SettingsTable without(EntryPredicate isDropped) {
    SortedMap<String, SortedMap<String, Entry>> kept = new TreeMap<>();
    scopes.forEach((scope, entries) -> {
      SortedMap<String, Entry> rest = new TreeMap<>(entries);
      rest.entrySet().removeIf(one -> isDropped.test(scope, one.getKey(), one.getValue()));
      if (!rest.isEmpty()) {
        kept.put(scope, rest);
      }
    });
    return new SettingsTable(kept);
  }

  /** Returns a timestamp that no discarded tombstone of a partition exceeds. */
  private long horizon(int part) {
    return part(part).scopes().stream()
        .map(this::timestamp)
        .sorted(Comparator.reverseOrder())
        .skip(MAX_EMPTIED - 1)
        .findFirst()
        .orElse(0L);
  }

  private SettingsTable joined(SettingsTable that) {
    SortedMap<String, SortedMap<String, Entry>> all = new TreeMap<>(scopes);
    that.scopes.forEach((scope, entries) -> all.merge(scope, entries, SettingsTable::join));
    return new SettingsTable(all);
  }

  /**
   * Discards the oldest scopes that hold only tombstones, if they are confirmed. The choice depends
   * only on the entries, so all nodes discard the same scopes.
   */
  private SettingsTable withoutOldestEmptied() {
    Map<Integer, List<String>> emptied =
        scopes.keySet().stream()
            .filter(this::isEmptied)
            .collect(Collectors.groupingBy(SettingsTable::partOf));
    SortedMap<String, SortedMap<String, Entry>> kept = new TreeMap<>(scopes);
    long[] confirmed = confirmedBefore();
    for (List<String> part : emptied.values()) {
      part.stream()
          .sorted(Comparator.comparing(this::timestamp).thenComparing(Comparator.naturalOrder()))
          .limit(Math.max(0, part.size() - MAX_EMPTIED))
          .filter(scope -> timestamp(scope) < confirmed[partOf(scope)])
          .forEach(kept::remove);
    }
    return new SettingsTable(kept);
  }

  private static SortedMap<String, Entry> join(
      SortedMap<String, Entry> one, SortedMap<String, Entry> other) {
    SortedMap<String, Entry> joined = new TreeMap<>(one);
    other.forEach((name, entry) -> joined.merge(name, entry, Entry::join));
    return joined;
  }

  public byte[] toBytes() {
    return CBOR.encode(new Content(scopes), Content.class);
  }

  /**
   * Deserializes a table.
   *
   * @throws MalformedException if the bytes are corrupt
   */
  public static SettingsTable of(byte[] bytes) {
    return new SettingsTable(CBOR.decode(bytes, Content.class).scopes());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SettingsTable that && scopes.equals(that.scopes);
  }

  @Override
  public int hashCode() {
    return scopes.hashCode();
  }

  @Override
  public String toString() {
    return "SettingsTable" + scopes.keySet();
  }
}
