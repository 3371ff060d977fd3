package aitta.server.persistence.journal.index;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The index of all persistence ids in a journal. Ids are never removed, because their highest
 * sequence numbers must be kept.
 */
public final class JournalIndex {
  private final ConcurrentHashMap<String, IdIndex> ids = new ConcurrentHashMap<>();

  public IdIndex of(String id) {
    IdIndex known = ids.get(id);
    return known != null ? known : ids.computeIfAbsent(id, IdIndex::new);
  }

  public Optional<IdIndex> find(String id) {
    return Optional.ofNullable(ids.get(id));
  }

  public Collection<IdIndex> all() {
    return ids.values();
  }

  /**
   * Returns the persistence ids that have undeleted events. Each maps to the sequence number up to
   * which its events were deleted, or 0 if none were.
   */
  public Map<String, Long> withEvents() {
    return ids.values().stream()
        .map(id -> Map.entry(id.id(), id.marks()))
        .filter(id -> id.getValue().highest() > id.getValue().deletedTo())
        .collect(Collectors.toMap(Map.Entry::getKey, id -> id.getValue().deletedTo()));
  }

  public int count() {
    return ids.size();
  }
}
