package aitta.server.backup.format;

import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The known rounds of tombstone garbage collection in a range, among the last {@link #MAX}. A
 * restore applies them to the replicas that were saved earlier than others. Not thread-safe.
 */
public final class SavedRounds {
  /** The limit bounds the memory of a backup, since a full round takes about 300 KB. */
  public static final int MAX = 32;

  private final long last;
  private final NavigableMap<Long, List<DeadKey>> rounds = new TreeMap<>();

  /** Creates an empty set for the rounds up to number {@code last}. */
  public SavedRounds(long last) {
    this.last = last;
  }

  /** Adds a round, unless it is out of range, is already known or has no keys. */
  public void add(long number, List<DeadKey> keys) {
    if (last - MAX < number && number <= last && !keys.isEmpty()) {
      rounds.putIfAbsent(number, keys);
    }
  }

  public void addAll(SavedRounds other) {
    other.rounds.forEach(this::add);
  }

  /** Returns the keys that a round removed, or an empty list if the round is unknown. */
  public List<DeadKey> keysOf(long number) {
    return rounds.getOrDefault(number, List.of());
  }

  public boolean hasAllAfter(long number) {
    return rounds.tailMap(number, false).size() == last - number;
  }

  /** Returns the {@linkplain MemoryRows#forgotten rows} of the keys that later rounds removed. */
  public SavedRows rowsAfter(long number) {
    return MemoryRows.forgotten(
        rounds.tailMap(number, false).values().stream().flatMap(List::stream).toList());
  }
}
