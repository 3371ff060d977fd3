package aitta.server.eventual.replica;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplica.Event;
import aitta.server.eventual.replica.table.ReplicaTable;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.support.memory.Permit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the changes that a {@link RangeReplica} has accepted since its last flush, and the
 * responses to send once those changes are durable. Not thread-safe.
 */
final class PendingBatch {
  /**
   * The size in bytes above which a batch is split into several events. An event exceeds this size
   * only if it holds a single large key.
   */
  static final long MAX_EVENT_BYTES = 4L << 20;

  private sealed interface Change {}

  private record Versions(Map<Key, Siblings> byKey) implements Change {}

  private record Collected(TombstoneCollection collection) implements Change {}

  private record Response(PeerResponse reply, Consumer<PeerResponse> send) {}

  private final ReplicaTable table;
  private final Permit budget;
  private final Deque<Change> changes = new ArrayDeque<>();
  private final Map<Key, Siblings> newest = new HashMap<>();
  private final List<Response> responses = new ArrayList<>();
  private @Nullable Acceptor acceptor;
  private boolean isMarked;
  private long bytes;

  /**
   * Creates an empty batch.
   *
   * @param budget the memory budget against which pending siblings count until they are durable
   */
  PendingBatch(ReplicaTable table, Permit budget) {
    this.table = table;
    this.budget = budget;
  }

  /**
   * Returns the newest siblings of a key, from this batch or else from the committed rows. Call
   * this method before writing the key.
   */
  Siblings newest(Key key) {
    Siblings siblings = newest.get(key);
    return siblings != null ? siblings : table.readBeforeWrite(key);
  }

  /**
   * Like {@link #newest}, but avoids loading large values that a write is about to discard.
   *
   * @param replacesAll tests whether the write replaces every version of the given siblings,
   *     without looking at their values; only then may the values in the result be missing
   */
  Siblings newestBeforeWrite(Key key, Predicate<Siblings> replacesAll) {
    Siblings bare = contains(key) ? null : table.cachedWithoutValues(key);
    return bare != null && replacesAll.test(bare) ? bare : newest(key);
  }

  /** Returns whether the batch changes a key. */
  boolean contains(Key key) {
    return newest.containsKey(key);
  }

  /**
   * Merges siblings from another node into those of a key.
   *
   * @return the merged siblings, or null if they would exceed the limits
   */
  @Nullable Siblings merge(Key key, Siblings incoming, SiblingLimits limits) {
    Siblings current = newestBeforeWrite(key, incoming::replacesAllOf);
    if (!limits.canJoin(current, incoming)) {
      return null;
    }
    if (current.includes(incoming)) {
      return current;
    }
    Siblings merged = current.join(incoming);
    put(key, merged);
    return merged;
  }

  /**
   * Replaces the siblings of a key. The new siblings must include the result of {@link #newest}.
   */
  void put(Key key, Siblings siblings) {
    if (!(changes.peekLast() instanceof Versions)) {
      changes.add(new Versions(new LinkedHashMap<>()));
    }
    Siblings replaced = ((Versions) changes.getLast()).byKey().put(key, siblings);
    Siblings before = newest.put(key, siblings);
    Invariant.check(
        before == null || siblings.context().covers(before.context()),
        "key %s would lose the causal history of a pending write",
        key);
    long growth =
        SiblingsFormat.sizeBound(siblings)
            - (replaced == null ? 0 : SiblingsFormat.sizeBound(replaced));
    bytes += growth;
    budget.adjust(growth);
  }

  /**
   * Turns the versions of a key into tombstones if all of them have expired by {@code millis}.
   * Returns the size of the values that were read.
   */
  long discardExpired(Key key, long millis) {
    Siblings held = newest(key);
    if (held.holdsValues() && !held.hasLive(millis)) {
      put(key, held.withoutValuesExpiredBy(millis));
    }
    return held.valueBytes();
  }

  /**
   * Adds a round of tombstone garbage collection to the batch.
   *
   * @param deleted the keys to remove; this excludes keys that have newer versions on this replica
   */
  void collect(TombstoneCollection collection, List<Key> deleted) {
    changes.add(new Collected(collection));
    for (Key key : deleted) {
      Siblings pending = newest.put(key, Siblings.EMPTY);
      Invariant.check(
          pending == null
              || pending.isEmpty()
              || collection.keys().contains(new DeadKey(key, pending.digest())),
          "tombstone garbage collection would remove a pending write to key %s",
          key);
    }
  }

  /**
   * Adds the Paxos acceptor state after a vote on the next replica set. This state is persisted
   * after all other changes, so an accepted proposal is never durable before the writes that
   * preceded it.
   */
  void putAcceptor(Acceptor voted) {
    acceptor = voted;
  }

  /** Makes the next flush persist the replica's metadata even if no key has changed. */
  void markChanged() {
    isMarked = true;
  }

  boolean hasChanges() {
    return isMarked || acceptor != null || !changes.isEmpty();
  }

  boolean hasVersions() {
    return changes.stream().anyMatch(Versions.class::isInstance);
  }

  boolean hasCollection() {
    return changes.stream().anyMatch(Collected.class::isInstance);
  }

  boolean startsWithVersions() {
    return changes.peekFirst() instanceof Versions;
  }

  /**
   * Removes the oldest changes and returns their events. At most one of these events changes keys,
   * because the event handler reads each key's previous siblings from the committed rows and would
   * not see an uncommitted change.
   */
  List<Event> takeEvents(Map<NodeId, PeerPosition> peerPositions) {
    List<Event> events = new ArrayList<>(2);
    switch (changes.pollFirst()) {
      case Versions versions -> {
        events.add(new RangeReplica.VersionsStored(takeKeys(versions), peerPositions));
        if (!versions.byKey().isEmpty()) {
          changes.addFirst(versions);
        }
      }
      case Collected collected ->
          events.add(new TombstoneProtocol.TombstonesCollected(collected.collection()));
      case null -> {}
    }
    if (acceptor != null && changes.isEmpty()) {
      events.add(
          acceptor.isSealed()
              ? new OwnershipProtocol.ReplicaSetAccepted(acceptor)
              : new OwnershipProtocol.ReplicaSetPromised(acceptor));
      acceptor = null;
    }
    isMarked = false;
    return events;
  }

  private static List<KeySiblings> takeKeys(Versions versions) {
    List<KeySiblings> keys = new ArrayList<>();
    long size = 0;
    Iterator<Map.Entry<Key, Siblings>> entries = versions.byKey().entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<Key, Siblings> entry = entries.next();
      size += entry.getKey().name().length + SiblingsFormat.sizeBound(entry.getValue());
      if (size > MAX_EVENT_BYTES && !keys.isEmpty()) {
        break;
      }
      keys.add(new KeySiblings(entry.getKey(), entry.getValue()));
      entries.remove();
    }
    return List.copyOf(keys);
  }

  /**
   * Sends a response once the whole batch is durable, or a refusal if the flush fails. A {@link
   * EventualMessage.Stored} response gets the replica's incarnation and sequence number at that
   * time.
   */
  void respondWhenDurable(PeerResponse reply, Consumer<PeerResponse> send) {
    responses.add(new Response(reply, send));
  }

  /**
   * Sends the deferred responses and empties the batch. Called once the batch is durable up to
   * {@code seqNr}.
   */
  void complete(long incarnation, long seqNr) {
    for (Response response : clear()) {
      PeerResponse reply = response.reply();
      if (reply instanceof EventualMessage.Stored stored) {
        reply =
            new EventualMessage.Stored(
                stored.id(),
                stored.newestTimestamp(),
                stored.caughtUp(),
                stored.concurrent(),
                incarnation,
                seqNr);
      }
      response.send().accept(reply);
    }
  }

  /** Refuses all requests that are waiting for the flush, and empties the batch. */
  void fail(String detail) {
    for (Response response : clear()) {
      response.send().accept(new PeerMessage.Refused(response.reply().id(), Reason.DISK, detail));
    }
  }

  private List<Response> clear() {
    List<Response> waiting = List.copyOf(responses);
    responses.clear();
    changes.clear();
    newest.clear();
    acceptor = null;
    isMarked = false;
    budget.adjust(-bytes);
    bytes = 0;
    table.forgetReads();
    return waiting;
  }
}
