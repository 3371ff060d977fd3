package aitta.server.store.feed;

import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.PartKind;
import aitta.core.quorum.ListEntry;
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
 * Owners of one range that take writes in orders of their own, and tell readers of them by the
 * rules of {@link aitta.core.feed}. The version of a key is shown as its expiry.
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
    nodes.forEach(node -> owners.put(node, new Owner(Place.startOf(node, range))));
  }

  /** Writes a key to some owners. Returns the write, for the others. */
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

  Changes answer(Ask ask) {
    return answer(0, ask.owner(), ask.after(), text(ask.prefix()), ask.max());
  }

  /** Answers the only owner's question. */
  Changes answer(FetchChanges ask) {
    NodeId owner = owners.keySet().iterator().next();
    return answer(ask.id(), owner, ask.after(), text(ask.prefix()), ask.max());
  }

  private Changes answer(long id, NodeId node, Place after, String prefix, int max) {
    Owner owner = owners.get(node);
    int next = owner.taken.size();
    int from = from(owner, after, next);
    Map<String, Integer> last = new HashMap<>(); // where the newest of each key is
    for (int i = 0; i < next; i++) {
      last.put(owner.taken.get(i).key(), i);
    }
    List<Changed> changes = new ArrayList<>();
    for (int i = from; i < next; i++) {
      Write write = owner.taken.get(i);
      if (last.get(write.key()) == i && write.key().startsWith(prefix)) {
        if (changes.size() == max) {
          Place before = after.start() == owner.start ? after : new Place(owner.start, from);
          return new Changes(id, changes, before.pausedAt(i), true);
        }
        ListEntry entry = ListEntry.ofKind("b\0" + write.key(), PartKind.MAP, write.version());
        changes.add(new Changed(Key.of("b", write.key()), entry));
      }
    }
    return new Changes(id, changes, new Place(owner.start, next), false);
  }

  /** Makes owners repeat everything to a reader from another owner, as before an exchange. */
  void withoutMatches() {
    hasMatches = false;
  }

  /** Finds where a reader goes on: here up to there is nothing that it has not been told. */
  private int from(Owner owner, Place after, int next) {
    if (after.start() == 0 || after.start() == owner.start) {
      return (int) Math.min(after.number(), next);
    }
    Owner other =
        owners.values().stream().filter(one -> one.start == after.start()).findFirst().get();
    Set<Write> told = new HashSet<>(other.taken.subList(0, (int) after.complete()));
    int from = 0;
    while (hasMatches && from < next && told.contains(owner.taken.get(from))) {
      from++;
    }
    return from;
  }

  private static String text(byte[] prefix) {
    return new String(prefix, StandardCharsets.US_ASCII);
  }
}
