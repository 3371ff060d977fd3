package aitta.server.store.feed;

import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.PartKind;
import aitta.core.request.ListEntry;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.cluster.peer.message.RangeMessage.Changes;
import aitta.server.cluster.peer.message.RangeMessage.FetchChanges;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Simulates the owners of one range. Each owner receives writes in its own order, and serves
 * changes by the rules of {@link aitta.core.feed}. A change carries the key's version in its expiry
 * field.
 */
final class FakeOwners {
  private record Write(String key, long version) {}

  private static final class Owner {
    private final long start;
    private final List<Write> taken = new ArrayList<>();

    Owner(long start) {
      this.start = start;
    }
  }

  private final Map<NodeId, Owner> owners = new HashMap<>();
  private final Map<String, Long> newest = new HashMap<>();
  private long version;
  private boolean hasMatches = true;

  FakeOwners(int range, List<NodeId> nodes) {
    nodes.forEach(node -> owners.put(node, new Owner(FeedPosition.startOf(node, range))));
  }

  /**
   * Writes a key to the {@code first} owners, and returns an action that delivers the write to the
   * {@code later} owners.
   */
  Runnable write(String key, List<NodeId> first, List<NodeId> later) {
    Write write = new Write(key, ++version);
    newest.put(key, write.version());
    first.forEach(node -> take(node, write));
    return () -> later.forEach(node -> take(node, write));
  }

  private void take(NodeId node, Write write) {
    List<Write> taken = owners.get(node).taken;
    boolean isOld =
        taken.stream()
            .anyMatch(one -> one.key().equals(write.key()) && one.version() >= write.version());
    if (!isOld) {
      taken.add(write);
    }
  }

  Map<String, Long> newest() {
    return newest;
  }

  Changes answer(FetchRequest fetch) {
    return answer(0, fetch.owner(), fetch.after(), text(fetch.prefix()), fetch.max());
  }

  /** Responds to a fetch message, assuming that the range has only one owner. */
  Changes answer(FetchChanges fetch) {
    NodeId owner = owners.keySet().iterator().next();
    return answer(fetch.id(), owner, fetch.after(), text(fetch.prefix()), fetch.max());
  }

  private Changes answer(long id, NodeId node, FeedPosition after, String prefix, int max) {
    Owner owner = owners.get(node);
    int next = owner.taken.size();
    int from = from(owner, after, next);
    Map<String, Integer> last = new HashMap<>(); // index of each key's latest write
    for (int i = 0; i < next; i++) {
      last.put(owner.taken.get(i).key(), i);
    }
    List<Changed> changes = new ArrayList<>();
    for (int i = from; i < next; i++) {
      Write write = owner.taken.get(i);
      if (last.get(write.key()) == i && write.key().startsWith(prefix)) {
        if (changes.size() == max) {
          FeedPosition before =
              after.start() == owner.start ? after : new FeedPosition(owner.start, from);
          return new Changes(id, changes, before.pausedAt(i), true);
        }
        ListEntry entry = ListEntry.ofKind("b\0" + write.key(), PartKind.MAP, write.version());
        changes.add(new Changed(Key.of("b", write.key()), entry));
      }
    }
    return new Changes(id, changes, new FeedPosition(owner.start, next), false);
  }

  /**
   * Makes an owner deliver all its changes again to a client whose cursor comes from another owner.
   * Real owners do this until their first anti-entropy exchange.
   */
  void withoutMatches() {
    hasMatches = false;
  }

  /**
   * Converts a client's feed position into an index in this owner's list of writes. The client has
   * received every write before that index.
   */
  private int from(Owner owner, FeedPosition after, int next) {
    if (after.start() == 0 || after.start() == owner.start) {
      return (int) Math.min(after.number(), next);
    }
    Owner other =
        owners.values().stream().filter(one -> one.start == after.start()).findFirst().get();
    Set<Write> delivered = new HashSet<>(other.taken.subList(0, (int) after.complete()));
    int from = 0;
    while (hasMatches && from < next && delivered.contains(owner.taken.get(from))) {
      from++;
    }
    return from;
  }

  private static String text(byte[] prefix) {
    return new String(prefix, StandardCharsets.US_ASCII);
  }
}
