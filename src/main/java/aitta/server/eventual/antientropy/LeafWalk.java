package aitta.server.eventual.antientropy;

import aitta.core.model.Key;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.KeyHash;
import aitta.server.eventual.antientropy.LeafSearch.KeyDifference;
import aitta.server.eventual.replica.table.RowNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys of some Merkle tree leaves on both replicas, one page at a time, and collects the
 * keys whose siblings differ.
 */
final class LeafWalk {
  private static final byte[] START = new byte[0];

  // Null means that a replica has no more keys.
  private static final Comparator<@Nullable KeyHash> ORDER =
      Comparator.nullsLast(Comparator.comparing(KeyHash::leaf).thenComparing(KeyHash::key));

  /**
   * A Merkle tree leaf whose hash differs between the two replicas.
   *
   * @param own hash on this node; 0 for an empty leaf
   * @param peer hash on the peer; 0 for an empty leaf
   */
  record Leaf(int leaf, long own, long peer) {}

  private static final class Cursor {
    private final Deque<KeyHash> keys = new ArrayDeque<>();
    private int[] leaves;
    private byte[] after = START;
    private boolean more;

    private Cursor(Stream<Leaf> wanted) {
      this.leaves = wanted.mapToInt(Leaf::leaf).toArray();
      this.more = leaves.length > 0;
    }

    private boolean needsPage() {
      return keys.isEmpty() && more;
    }

    private void add(RangeMessage.KeyList page) {
      keys.addAll(page.keys());
      more = page.more() && !page.keys().isEmpty();
      if (more) {
        KeyHash last = page.keys().get(page.keys().size() - 1);
        leaves = IntStream.of(leaves).filter(leaf -> leaf >= last.leaf()).toArray();
        after = RowNames.of(last.key());
      }
    }
  }

  private final Cursor own;
  private final Cursor peer;

  /** Creates a walk over the given leaves, which must be in ascending order. */
  LeafWalk(List<Leaf> differing) {
    own = new Cursor(differing.stream().filter(one -> one.own() != 0));
    peer = new Cursor(differing.stream().filter(one -> one.peer() != 0));
  }

  /**
   * Requests the next page of keys from each replica whose current page is used up. Calls {@code
   * advanced} with the differences after the pages have arrived and been compared.
   */
  void ask(ExchangeRequests requests, int range, Consumer<List<KeyDifference>> advanced) {
    for (ExchangeSide side : ExchangeSide.values()) {
      Cursor cursor = side == ExchangeSide.OWN ? own : peer;
      if (cursor.needsPage()) {
        int[] listed = cursor.leaves;
        byte[] after = cursor.after;
        requests.request(
            side,
            id -> new RangeMessage.ListKeys(id, range, listed, after),
            RangeMessage.KeyList.class,
            page -> {
              cursor.add(page);
              if (!needsPage()) {
                advanced.accept(advance(requests));
              }
            });
      }
    }
  }

  private boolean needsPage() {
    return own.needsPage() || peer.needsPage();
  }

  private List<KeyDifference> advance(ExchangeRequests requests) {
    List<KeyDifference> found = new ArrayList<>();
    while (!isDone() && !needsPage()) {
      int order = ORDER.compare(own.keys.peek(), peer.keys.peek());
      Key key = (order <= 0 ? own : peer).keys.element().key();
      long ownHash = order <= 0 ? own.keys.remove().hash() : 0;
      long peerHash = order >= 0 ? peer.keys.remove().hash() : 0;
      requests.keysCompared.increment();
      if (ownHash != peerHash) {
        found.add(new KeyDifference(key, ownHash, peerHash));
      }
    }
    return found;
  }

  boolean isDone() {
    return !needsPage() && own.keys.isEmpty() && peer.keys.isEmpty();
  }
}
