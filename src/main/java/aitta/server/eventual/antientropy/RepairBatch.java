package aitta.server.eventual.antientropy;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.LeafSearch.KeyDifference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Repairs a batch of keys that differ between two replicas. It fetches each key's siblings from
 * both replicas and merges them. The merged siblings are sent only to a replica that lacks some of
 * them.
 */
final class RepairBatch {
  /**
   * The number of keys fetched per request. It is small because client requests to the replica wait
   * during the fetch.
   */
  private static final int MAX_KEYS = 128;

  private static final int MAX_STORE_BYTES = RangeMessage.MAX_PAGE_BYTES;

  private final ExchangeRequests requests;
  private final int range;
  private final ReplicaStatus own;
  private final Deque<KeyDifference> left;
  private final Runnable done;
  private final Map<ExchangeSide, Map<Key, Siblings>> fetched = new EnumMap<>(ExchangeSide.class);
  private int storing;

  /**
   * Creates a batch, which starts with {@link #resume}.
   *
   * @param own status of this node's replica, which accompanies the repairs
   * @param done called when all keys have been processed
   */
  RepairBatch(
      ExchangeRequests requests,
      int range,
      ReplicaStatus own,
      Collection<KeyDifference> differences,
      Runnable done) {
    this.requests = requests;
    this.range = range;
    this.own = own;
    this.left = new ArrayDeque<>(differences);
    this.done = done;
  }

  void resume() {
    if (left.isEmpty()) {
      done.run();
      return;
    }
    List<KeyDifference> batch = left.stream().limit(MAX_KEYS).toList();
    fetched.clear();
    fetch(ExchangeSide.OWN, batch.stream().filter(one -> one.own() != 0).toList());
    fetch(ExchangeSide.PEER, batch.stream().filter(one -> one.peer() != 0).toList());
  }

  private void fetch(ExchangeSide side, List<KeyDifference> wanted) {
    if (wanted.isEmpty()) {
      arrived(side, List.of());
      return;
    }
    List<Key> keys = wanted.stream().map(KeyDifference::key).toList();
    requests.request(
        side,
        id -> new RangeMessage.FetchSiblings(id, range, keys),
        RangeMessage.SiblingsPage.class,
        reply -> arrived(side, reply.siblings()));
  }

  private void arrived(ExchangeSide side, List<KeySiblings> siblings) {
    Map<Key, Siblings> byKey = new HashMap<>();
    siblings.forEach(one -> byKey.put(one.key(), one.siblings()));
    fetched.put(side, byKey);
    if (fetched.size() == ExchangeSide.values().length) {
      join();
    }
  }

  /**
   * Merges the keys that both responses contain. Either response may have been truncated, so the
   * remaining keys are fetched again.
   */
  private void join() {
    Map<ExchangeSide, List<KeySiblings>> lacking = new EnumMap<>(ExchangeSide.class);
    while (!left.isEmpty() && isFetched(left.peek())) {
      Key key = left.poll().key();
      Siblings joined = of(ExchangeSide.OWN, key).join(of(ExchangeSide.PEER, key));
      boolean changes = false;
      for (ExchangeSide side : ExchangeSide.values()) {
        if (!of(side, key).includes(joined)) {
          lacking.computeIfAbsent(side, any -> new ArrayList<>()).add(new KeySiblings(key, joined));
          changes = true;
        }
      }
      requests.keysRepaired.add(changes ? 1 : 0);
    }
    storing = 1; // The extra count keeps the batch from completing before all requests are queued.
    lacking.forEach(this::store);
    stored();
  }

  private boolean isFetched(KeyDifference one) {
    boolean own =
        one.own() == 0
            || Objects.requireNonNull(fetched.get(ExchangeSide.OWN)).containsKey(one.key());
    return own
        && (one.peer() == 0
            || Objects.requireNonNull(fetched.get(ExchangeSide.PEER)).containsKey(one.key()));
  }

  private Siblings of(ExchangeSide side, Key key) {
    return Objects.requireNonNull(fetched.get(side)).getOrDefault(key, Siblings.EMPTY);
  }

  private void store(ExchangeSide side, List<KeySiblings> siblings) {
    List<KeySiblings> message = new ArrayList<>();
    long bytes = 0;
    for (KeySiblings one : siblings) {
      message.add(one);
      bytes += SiblingsFormat.sizeBound(one.siblings());
      if (bytes >= MAX_STORE_BYTES) {
        send(side, message);
        message = new ArrayList<>();
        bytes = 0;
      }
    }
    if (!message.isEmpty()) {
      send(side, message);
    }
  }

  private void send(ExchangeSide side, List<KeySiblings> siblings) {
    storing++;
    requests.store(
        side, id -> new RangeMessage.StoreSiblings(id, range, own, siblings), this::stored);
  }

  private void stored() {
    storing--;
    if (storing == 0) {
      resume();
    }
  }
}
