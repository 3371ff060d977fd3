package aitta.server.persistence.journal.index;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Index of all persistence ids in a journal. Ids are never removed: their highest sequence numbers
 * must be kept.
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

  /** Ids that have events, each with the last sequence number deleted before them; 0 for none. */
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
