package aitta.server.cluster.settings;

import aitta.core.codec.MalformedException;
import aitta.server.support.serialization.Cbor;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.ddata.AbstractReplicatedData;
import org.apache.pekko.cluster.ddata.ReplicatedDataSerialization;

/**
 * Replicated table of the settings changed at runtime: properties of each bucket, and settings of
 * all nodes. Each value is a last-writer-wins register, so concurrent changes of different values
 * all hold. Distributed Data spreads the table. It refers to no Pekko node, so removed nodes need
 * no pruning.
 *
 * <p>A removed value stays as an empty text, since a node that was away may bring the old one back.
 * Only the scopes emptied longest ago are forgotten, once there are {@link #MAX_EMPTIED} newer
 * ones.
 */
public final class SettingsTable extends AbstractReplicatedData<SettingsTable>
    implements ReplicatedDataSerialization {
  /** Scope of the settings of all nodes. */
  public static final String NODES = "";

  public static final SettingsTable EMPTY = new SettingsTable(Collections.emptySortedMap());

  /**
   * Number of Distributed Data keys that the scopes are spread over; a change sends only one of
   * them.
   */
  static final int PARTS = 16;

  /** Limit on emptied scopes in each part. With the buckets in use, they fit into one message. */
  static final int MAX_EMPTIED = 300;

  private static final Cbor CBOR = new Cbor();

  /**
   * A value with the time of its last change.
   *
   * @param timestamp hybrid, see {@code aitta.core.version.HybridTime}
   * @param text empty where the value was removed
   */
  private record Entry(long timestamp, String text) {
    /** Newer of two values; ties are broken the same way on every node. */
    Entry join(Entry other) {
      int order = Long.compare(timestamp, other.timestamp);
      return (order != 0 ? order : text.compareTo(other.text)) >= 0 ? this : other;
    }
  }

  private record Content(SortedMap<String, SortedMap<String, Entry>> scopes) {}

  private final transient SortedMap<String, SortedMap<String, Entry>> scopes;

  private SettingsTable(SortedMap<String, SortedMap<String, Entry>> scopes) {
    this.scopes = scopes;
  }

  /** Names of buckets, and {@link #NODES}. */
  public Set<String> scopes() {
    return Collections.unmodifiableSet(scopes.keySet());
  }

  /** Current values of a scope, by name. */
  public Map<String, String> values(String scope) {
    Map<String, String> values = new TreeMap<>();
    entries(scope)
        .forEach(
            (name, entry) -> {
              if (!entry.text().isEmpty()) {
                values.put(name, entry.text());
              }
            });
    return values;
  }

  private SortedMap<String, Entry> entries(String scope) {
    return scopes.getOrDefault(scope, Collections.emptySortedMap());
  }

  private boolean isEmptied(String scope) {
    return entries(scope).values().stream().allMatch(entry -> entry.text().isEmpty());
  }

  /** Number of buckets with properties of their own. */
  long buckets() {
    return scopes.keySet().stream()
        .filter(scope -> !scope.equals(NODES) && !isEmptied(scope))
        .count();
  }

  /** Number of values of a scope that were ever changed. */
  int size(String scope) {
    return entries(scope).size();
  }

  /** Time of the last change of a scope; 0 for never. */
  long timestamp(String scope) {
    return entries(scope).values().stream().mapToLong(Entry::timestamp).max().orElse(0);
  }

  /** Whether a scope has the same values and timestamps in both tables. */
  boolean isSame(SettingsTable other, String scope) {
    return entries(scope).equals(other.entries(scope));
  }

  static int partOf(String scope) {
    return Math.floorMod(scope.hashCode(), PARTS);
  }

  /** Table with the scopes of one part. */
  SettingsTable part(int part) {
    SortedMap<String, SortedMap<String, Entry>> some = new TreeMap<>(scopes);
    some.keySet().removeIf(scope -> partOf(scope) != part);
    return new SettingsTable(some);
  }

  /** Table with a single scope of this one. */
  SettingsTable only(String scope) {
    return new SettingsTable(new TreeMap<>(Map.of(scope, entries(scope))));
  }

  /**
   * Table with some changes.
   *
   * @param changes an empty text removes a value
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

  private SettingsTable joined(SettingsTable that) {
    SortedMap<String, SortedMap<String, Entry>> all = new TreeMap<>(scopes);
    that.scopes.forEach((scope, entries) -> all.merge(scope, entries, SettingsTable::join));
    return new SettingsTable(all);
  }

  /** Depends on the entries alone, so that all nodes forget the same. */
  private SettingsTable withoutOldestEmptied() {
    Map<Integer, List<String>> emptied =
        scopes.keySet().stream()
            .filter(this::isEmptied)
            .collect(Collectors.groupingBy(SettingsTable::partOf));
    SortedMap<String, SortedMap<String, Entry>> kept = new TreeMap<>(scopes);
    for (List<String> part : emptied.values()) {
      part.stream()
          .sorted(Comparator.comparing(this::timestamp).thenComparing(Comparator.naturalOrder()))
          .limit(Math.max(0, part.size() - MAX_EMPTIED))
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
   * Reads a table.
   *
   * @throws MalformedException if {@code bytes} are damaged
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
