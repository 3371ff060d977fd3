package aitta.server.eventual.hint;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Digest;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.eventual.hint.HintStore.Event;
import aitta.server.eventual.hint.HintStore.StoredHint;
import aitta.server.support.memory.Permit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the changes that the {@link HintStore} has accepted since its last flush, and the responses
 * to send once those changes are durable. It also counts all hints, pending or committed.
 *
 * <p>Not thread-safe. The store creates a new instance each time it starts.
 */
final class PendingHints {
  /** The size at which a batch is split into several atomic writes. One hint may be larger. */
  private static final long MAX_WRITE_BYTES = 4L << 20;

  private record Response(PeerResponse reply, Consumer<PeerResponse> send) {}

  /**
   * A pending change to one hint.
   *
   * @param hint the new hint, or {@link Hint#DELETED} for a deletion
   * @param growth the resulting change in the total size of all hints, in bytes
   */
  private record Change(Hint hint, long growth) {}

  private final Permit budget;
  private final Map<NodeId, Long> counts;
  // A fallback node creates versions with a separate writer id for each key. The id is forgotten
  // whenever one of the key's hints is deleted.
  private final Map<Key, Dot> lastDots = new HashMap<>();
  private final Map<HintId, Change> changes = new LinkedHashMap<>();
  private final List<Response> responses = new ArrayList<>();
  private long growth;
  private long chargedBytes;

  /**
   * Creates an empty batch.
   *
   * @param stored the number of committed hints for each target
   * @param budget the memory budget against which pending hints count until they are durable
   */
  PendingHints(Map<NodeId, Long> stored, Permit budget) {
    this.counts = new HashMap<>(stored);
    this.budget = budget;
  }

  /** Returns a pending hint, {@link Hint#DELETED} for a pending deletion, or null for neither. */
  @Nullable Hint get(HintId id) {
    Change change = changes.get(id);
    return change == null ? null : change.hint();
  }

  /**
   * Merges siblings into the hint for a target and key.
   *
   * @param current the newest hint, pending or committed, or null if there is none
   */
  void store(HintId id, @Nullable Hint current, Siblings incoming, long nowMillis) {
    checkIsNewest(id, current);
    if (current == null || current.isDeleted()) {
      if (!incoming.isEmpty()) { // A hint without siblings would be mistaken for a deletion.
        Hint hint = new Hint(nowMillis, incoming);
        counts.merge(id.target(), 1L, Long::sum);
        add(id, hint, hint.sizeBound());
      }
    } else if (!current.siblings().includes(incoming)) {
      Hint hint = new Hint(nowMillis, current.siblings().join(incoming));
      add(id, hint, hint.sizeBound() - current.sizeBound());
    }
  }

  /**
   * Deletes a hint whose siblings were acknowledged, unless it has gained versions since. Suppose A
   * sends C a hint with version v1, and v2 is then merged into the hint. When C acknowledges v1,
   * the hint is kept.
   *
   * @return false if the hint is kept or was already deleted
   */
  boolean delete(HintId id, @Nullable Hint current, Digest acknowledged) {
    checkIsNewest(id, current);
    if (current == null
        || current.isDeleted()
        || !acknowledged.includes(current.siblings().digest())) {
      return false;
    }
    counts.computeIfPresent(id.target(), (target, count) -> count > 1 ? count - 1 : null);
    lastDots.remove(id.key());
    add(id, Hint.DELETED, -current.sizeBound());
    return true;
  }

  private void checkIsNewest(HintId id, @Nullable Hint current) {
    Hint pending = get(id);
    Invariant.check(
        pending == null || pending.equals(current), "hint %s would lose its pending change", id);
  }

  private void add(HintId id, Hint hint, long bytes) {
    Change earlier = changes.get(id);
    changes.put(id, new Change(hint, bytes + (earlier == null ? 0 : earlier.growth())));
    growth += bytes;
    long charge = hint.sizeBound() - (earlier == null ? 0 : earlier.hint().sizeBound());
    chargedBytes += charge;
    budget.adjust(charge);
  }

  boolean hasChanges() {
    return !changes.isEmpty();
  }

  /**
   * Removes the oldest changes, as many as fit into one atomic journal write, and returns them as
   * events.
   */
  List<Event> takeEvents() {
    List<StoredHint> stored = new ArrayList<>();
    List<HintId> deleted = new ArrayList<>();
    long size = 0;
    Iterator<Map.Entry<HintId, Change>> entries = changes.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<HintId, Change> entry = entries.next();
      Hint hint = entry.getValue().hint();
      long bytes = entry.getKey().key().name().length + hint.sizeBound();
      if (size > 0 && size + bytes > MAX_WRITE_BYTES) {
        break;
      }
      size += bytes;
      growth -= entry.getValue().growth();
      if (hint.isDeleted()) {
        deleted.add(entry.getKey());
      } else {
        stored.add(new StoredHint(entry.getKey(), hint));
      }
      entries.remove();
    }
    List<Event> events = new ArrayList<>(2);
    if (!stored.isEmpty()) {
      events.add(new HintStore.HintsStored(List.copyOf(stored)));
    }
    if (!deleted.isEmpty()) {
      events.add(new HintStore.HintsDeleted(List.copyOf(deleted)));
    }
    return events;
  }

  /** Sends a response once all pending changes are durable, or a refusal if the flush fails. */
  void respondWhenDurable(PeerResponse reply, Consumer<PeerResponse> send) {
    responses.add(new Response(reply, send));
  }

  /** Sends the responses, now that all changes are durable. */
  void complete() {
    Invariant.check(
        changes.isEmpty(),
        "%s hints would be acknowledged before they are durable",
        changes.size());
    release().forEach(response -> response.send().accept(response.reply()));
  }

  /**
   * Refuses all requests that are waiting for the flush. Whether their hints reached the journal is
   * unknown.
   */
  void fail() {
    for (Response response : release()) {
      String detail = "this node could not write the hint to disk; check its log for disk errors";
      response.send().accept(new PeerMessage.Refused(response.reply().id(), Reason.DISK, detail));
    }
  }

  private List<Response> release() {
    budget.adjust(-chargedBytes);
    chargedBytes = 0;
    List<Response> waiting = List.copyOf(responses);
    responses.clear();
    return waiting;
  }

  /**
   * Returns the writer id for a key's next version. The key's previous writer id is reused if this
   * node's hints still contain every dot issued under that id. Otherwise, the result is {@code
   * fresh}. Dots can be missing after a change of owners, because only the hints for the current
   * owners are read.
   *
   * @param current the key's merged siblings from the hints for the current owners
   */
  long writerOf(Key key, Siblings current, long fresh) {
    Dot last = lastDots.get(key);
    return last != null && current.context().counterOf(last.writer()) == last.counter()
        ? last.writer()
        : fresh;
  }

  /** Records the dot of a new version, whose writer id came from {@link #writerOf}. */
  void assigned(Key key, Dot dot) {
    lastDots.put(key, dot);
  }

  /** Returns the number of hints for each target that has any. */
  Map<NodeId, Long> counts() {
    return Map.copyOf(counts);
  }

  long hintCount() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns the net change, in bytes, that the pending changes will make to the total size of all
   * hints.
   */
  long growth() {
    return growth;
  }
}
