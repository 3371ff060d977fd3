package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.version.Dot;
import aitta.core.version.Version;
import aitta.server.peer.RangeMessage;
import java.util.HashMap;
import java.util.Map;

/**
 * Changes that were lost with the only disk that ever had them. No owner can tell those {@link
 * FeedReaders} who know them.
 */
final class LostChanges {

  private record Expiry(Key object, long millis) {}

  private final SimulatedCluster cluster;
  private final Map<Expiry, Dot> toldExpiries = new HashMap<>(); // versions that have set them

  LostChanges(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Notes by which versions the fields expire that an owner tells of. */
  void told(SimulatedNode owner, RangeMessage.Changed change) {
    if (change.key().isPart() || change.entry().kind() != null) {
      Key object = change.key().object();
      for (Version version : owner.process().state().held(object).versions()) {
        if (version.expiresAtMillis() != 0) {
          toldExpiries.put(new Expiry(object, version.expiresAtMillis()), version.dot());
        }
      }
    }
  }

  boolean has(Key key, Dot dot) {
    return cluster.ledger().mayBeLost(key, dot) && isUnknown(key, dot);
  }

  /** Whether a reader knows a field with a time to live that was lost. */
  boolean hasEndOf(Key field, Map<Key, ListEntry> known) {
    return field.isPart()
        && known.containsKey(field)
        && known.get(field).versions().stream()
            .map(one -> toldExpiries.get(new Expiry(field.object(), one.expiresAtMillis())))
            .anyMatch(dot -> dot != null && has(field.object(), dot));
  }

  boolean isUnknown(Key key, Dot dot) {
    return cluster.ownersOf(key).stream()
        .noneMatch(owner -> owner.process().state().held(key).context().covers(dot));
  }
}
