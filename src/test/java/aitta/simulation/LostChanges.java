package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.RangeMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Changes that were lost with the only disk that ever had them. No owner can tell those {@link
 * FeedReaders} who know them.
 */
final class LostChanges {

  private record Expiry(Key object, long millis) {}

  private final SimulatedCluster cluster;
  private final Map<Expiry, Dot> toldExpiries = new HashMap<>(); // versions that have set them
  private final Map<Key, Set<Dot>> toldDeletes = new HashMap<>(); // that the ledger does not keep
  private final Map<Key, Set<Dot>> hiddenBy = new HashMap<>(); // of fields: times to live

  LostChanges(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Notes by which versions an owner tells that a key is deleted, or when fields expire. A delete
   * of an object that has fields again is told as a change of its fields.
   */
  void told(SimulatedNode owner, RangeMessage.Changed change) {
    if (change.key().bucket().equals(FieldScenes.BUCKET)) {
      Set<Dot> dots = toldDeletes.computeIfAbsent(change.key(), any -> new HashSet<>());
      for (Version version : owner.process().state().held(change.key()).versions()) {
        boolean isDelete = version.deleted() && version.expiresAtMillis() == 0;
        if (change.isDeleted() || isDelete && change.entry().kind() != null) {
          dots.add(version.dot());
        }
      }
    }
    if (change.key().isPart() || change.entry().kind() != null) {
      Key object = change.key().object();
      for (Version version : owner.process().state().held(object).versions()) {
        if (version.expiresAtMillis() != 0) {
          toldExpiries.put(new Expiry(object, version.expiresAtMillis()), version.dot());
        }
      }
    }
  }

  /** Notes by which times to live an owner passes over the fields of an object, as expired. */
  void passedOver(SimulatedNode owner, Key object) {
    if (object.bucket().equals(FieldScenes.BUCKET)) {
      for (Version version : owner.process().state().held(object).versions()) {
        if (version.expiresAtMillis() != 0 && version.expiresAtMillis() <= owner.clock.millis()) {
          hiddenFields(owner, object)
              .forEach(
                  field ->
                      hiddenBy.computeIfAbsent(field, any -> new HashSet<>()).add(version.dot()));
        }
      }
    }
  }

  private static List<Key> hiddenFields(SimulatedNode owner, Key object) {
    NodeState state = owner.process().state();
    Siblings row = state.held(object);
    return state.parts(object).entrySet().stream()
        .filter(field -> !field.getValue().withObject(row).hasLive(owner.clock.millis()))
        .map(Map.Entry::getKey)
        .toList();
  }

  boolean has(Key key, Dot dot) {
    return cluster.ledger().mayBeLost(key, dot) && isUnknown(key, dot);
  }

  /** Whether a reader may take a key for gone by a delete or a time to live that was lost. */
  boolean hasEndOf(Key key, Map<Key, ListEntry> known) {
    return known.containsKey(key)
        ? hasExpiryOf(key, known)
        : hasDeleteOf(key)
            || hasDeleteOf(key.object())
            || hiddenBy.getOrDefault(key, Set.of()).stream()
                .anyMatch(dot -> has(key.object(), dot));
  }

  private boolean hasDeleteOf(Key key) {
    return toldDeletes.getOrDefault(key, Set.of()).stream().anyMatch(dot -> has(key, dot));
  }

  private boolean hasExpiryOf(Key field, Map<Key, ListEntry> known) {
    return field.isPart()
        && known.get(field).versions().stream()
            .map(one -> toldExpiries.get(new Expiry(field.object(), one.expiresAtMillis())))
            .anyMatch(dot -> dot != null && has(field.object(), dot));
  }

  boolean isUnknown(Key key, Dot dot) {
    return cluster.ownersOf(key).stream()
        .noneMatch(owner -> owner.process().state().held(key).context().covers(dot));
  }
}
