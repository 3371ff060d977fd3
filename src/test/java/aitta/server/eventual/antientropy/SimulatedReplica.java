package aitta.server.eventual.antientropy;

import aitta.core.feed.FeedPosition;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.ring.AcceptorState;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RowNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An in-memory replica of a range for tests of anti-entropy. It favors simplicity over speed, and
 * scans all of its data for every request.
 */
final class SimulatedReplica {
  static final int RANGE = 3;
  private static final int BRANCHES = 4;
  private static final int FAN_OUT = 4;
  private static final int HASHES_PER_PAGE = 5;
  private static final int KEYS_PER_PAGE = 3;
  private static final int MAX_INCARNATIONS = 1000;
  // all instances, in order of creation
  private static final List<SimulatedReplica> ALL = new CopyOnWriteArrayList<>();

  final Map<Key, Siblings> contents = new TreeMap<>();
  final Map<Long, List<RangeMessage.DeadKey>> collected = new TreeMap<>();
  long incarnation = 1;
  long collections;
  long keptFrom;
  boolean caughtUp = true;
  volatile boolean hasOutdatedTable;
  int keysPerPiece = KEYS_PER_PAGE;
  AcceptorState state = AcceptorState.NONE;
  final List<AcceptorState> heard = new ArrayList<>();
  final Set<Key> stored = new TreeSet<>();
  int matches;
  // Snapshots of the contents, indexed by change feed position.
  private final List<Map<Key, Siblings>> history = new ArrayList<>();
  private final long number;

  SimulatedReplica() {
    ALL.add(this);
    number = ALL.size();
  }

  private long start() {
    return number * MAX_INCARNATIONS + incarnation;
  }

  void join(Key key, Siblings siblings) {
    contents.merge(key, siblings, Siblings::join);
  }

  Siblings get(Key key) {
    return contents.getOrDefault(key, Siblings.EMPTY);
  }

  /** Removes these keys and records them as the next round of tombstone garbage collection. */
  void collection(List<Key> keys) {
    List<RangeMessage.DeadKey> dead =
        keys.stream().map(key -> new RangeMessage.DeadKey(key, get(key).digest())).toList();
    collections++;
    collected.put(collections, dead);
    keys.forEach(contents::remove);
  }

  PeerMessage.PeerResponse answer(PeerMessage.PeerRequest request) {
    long id = request.id();
    if (request instanceof RangeMessage.Compare compare) {
      if (!caughtUp) {
        heard.add(compare.mine().acceptorState());
      }
      long[] branches = branches();
      boolean same = MerkleTree.rootOf(branches) == compare.root();
      boolean none = contents.isEmpty() && compare.root() == 0;
      FeedPosition now = here();
      boolean isSame = (same || none) && compare.mine().collections() == collections;
      match(compare.at(), isSame ? now : compare.had());
      return new RangeMessage.Compared(
          id, status(), contents.size(), same || none ? new long[0] : branches, now);
    }
    if (request instanceof RangeMessage.FetchLeaves fetch) {
      long[] leaves = leaves();
      return new RangeMessage.Leaves(
          id,
          Arrays.stream(fetch.branches())
              .boxed()
              .flatMapToLong(b -> Arrays.stream(leaves, b * FAN_OUT, (b + 1) * FAN_OUT))
              .toArray());
    }
    if (request instanceof RangeMessage.ListKeys list) {
      return list(id, list);
    }
    if (request instanceof RangeMessage.FetchSiblings fetch) {
      return new RangeMessage.SiblingsPage(
          id,
          fetch.keys().stream()
              .limit(KEYS_PER_PAGE)
              .map(key -> new RangeMessage.KeySiblings(key, get(key)))
              .toList());
    }
    if (request instanceof RangeMessage.FetchPiece fetch) {
      return piece(fetch);
    }
    if (request instanceof RangeMessage.StoreSiblings store) {
      if (store.mine().collections() != collections) {
        return new PeerMessage.Refused(id, Reason.OTHER_COLLECTIONS, "another round");
      }
      store.siblings().forEach(set -> join(set.key(), set.siblings()));
      store.siblings().forEach(set -> stored.add(set.key()));
      return new EventualMessage.Stored(id, 0, true, false, 0, 0);
    }
    if (request instanceof RangeMessage.FetchCollection fetch) {
      long round = collected.containsKey(fetch.number()) ? fetch.number() : collections;
      return new RangeMessage.LastCollection(
          id, round, 7, collected.getOrDefault(round, List.of()));
    }
    return apply(id, (RangeMessage.ApplyCollection) request);
  }

  /**
   * Takes a snapshot of the current contents, and returns the change feed position that identifies
   * it.
   */
  private FeedPosition here() {
    history.add(new TreeMap<>(contents));
    return new FeedPosition(start(), history.size() - 1L);
  }

  /**
   * Asserts that the other replica, at change feed position {@code other}, had everything that this
   * replica had at position {@code own}.
   */
  private void match(FeedPosition other, FeedPosition own) {
    if (other.start() != 0 && own.start() == start()) {
      SimulatedReplica peer = ALL.get((int) (other.start() / MAX_INCARNATIONS) - 1);
      Map<Key, Siblings> there = peer.history.get((int) other.number());
      history
          .get((int) own.number())
          .forEach((key, held) -> {
            boolean isCollected =
                collected.values().stream()
                    .flatMap(List::stream)
                    .anyMatch(dead -> dead.key().equals(key));
            if (!isCollected && !there.getOrDefault(key, Siblings.EMPTY).includes(held)) {
              throw new AssertionError(
                  "the peer at feed position "
                      + other
                      + " lacks versions of "
                      + key
                      + " that this replica had at "
                      + own);
            }
          });
      matches++;
    }
  }

  private PeerMessage.PeerResponse apply(long id, RangeMessage.ApplyCollection apply) {
    for (RangeMessage.DeadKey dead : apply.keys()) {
      Digest held = get(dead.key()).digest();
      if (!held.equals(Siblings.EMPTY.digest()) && !held.includes(dead.digest())) {
        return new PeerMessage.Refused(id, Reason.OTHER_COLLECTIONS, "an old replica");
      }
    }
    for (RangeMessage.DeadKey dead : apply.keys()) {
      contents.computeIfPresent(
          dead.key(), (key, set) -> set.digest().equals(dead.digest()) ? null : set);
    }
    collections = apply.number();
    collected.put(collections, apply.keys());
    return new EventualMessage.Stored(id, 0, true, false, 0, 0);
  }

  private ReplicaStatus status() {
    return new ReplicaStatus(
        incarnation,
        1,
        collections,
        caughtUp,
        ExchangingNode.FIRST_EPOCH,
        state,
        keptFrom,
        List.of(),
        hasOutdatedTable);
  }

  private RangeMessage.Piece piece(RangeMessage.FetchPiece fetch) {
    List<RangeMessage.KeySiblings> keys = new ArrayList<>();
    long room = fetch.maxBytes();
    for (Map.Entry<Key, Siblings> entry : contents.entrySet()) {
      if (Arrays.compareUnsigned(RowNames.of(entry.getKey()), fetch.after()) > 0) {
        RangeMessage.KeySiblings key =
            new RangeMessage.KeySiblings(entry.getKey(), entry.getValue());
        long bytes = RangeMessage.Piece.bytesOf(key);
        if (bytes > room || keys.size() == keysPerPiece) {
          return new RangeMessage.Piece(fetch.id(), collections, bytes, keys);
        }
        keys.add(key);
        room -= bytes;
      }
    }
    return new RangeMessage.Piece(fetch.id(), collections, 0, keys);
  }

  private RangeMessage.KeyList list(long id, RangeMessage.ListKeys list) {
    List<RangeMessage.KeyHash> found = new ArrayList<>();
    for (int leaf : list.leaves()) {
      boolean first = leaf == list.leaves()[0];
      for (Map.Entry<Key, Siblings> entry : contents.entrySet()) {
        boolean isAfter = Arrays.compareUnsigned(RowNames.of(entry.getKey()), list.after()) > 0;
        if (leafOf(entry.getKey()) == leaf && (isAfter || !first)) {
          found.add(new RangeMessage.KeyHash(leaf, entry.getKey(), hash(entry)));
        }
      }
    }
    boolean more = found.size() > HASHES_PER_PAGE;
    return new RangeMessage.KeyList(id, more ? found.subList(0, HASHES_PER_PAGE) : found, more);
  }

  private long[] branches() {
    long[] leaves = leaves();
    long[] branches = new long[BRANCHES];
    for (int i = 0; i < leaves.length; i++) {
      branches[i / FAN_OUT] = branches[i / FAN_OUT] * 31 + leaves[i];
    }
    return branches;
  }

  private long[] leaves() {
    long[] leaves = new long[BRANCHES * FAN_OUT];
    contents.entrySet().forEach(entry -> leaves[leafOf(entry.getKey())] += hash(entry));
    return leaves;
  }

  private static int leafOf(Key key) {
    return (int) Long.remainderUnsigned(key.token().low(), BRANCHES * FAN_OUT);
  }

  private static long hash(Map.Entry<Key, Siblings> entry) {
    return 0x9e3779b97f4a7c15L * (1 + Objects.hash(entry.getKey(), entry.getValue().digest()));
  }
}
