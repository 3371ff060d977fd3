package aitta.server.store.reimport;

import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.hint.SavedHints;
import aitta.server.eventual.replica.RangeReplicaSerializer;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.SavedReplicas;
import aitta.server.persistence.state.SavedState;
import aitta.server.persistence.state.TableScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import aitta.server.support.throttle.RateLimiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers one orphaned state to the owners of today. Waits for them as long as it takes. */
final class Reimport {
  private static final Logger LOG = LoggerFactory.getLogger(Reimport.class);
  private static final int MAX_KEYS = 200;
  private static final int MAX_BYTES = 1 << 19;
  private static final int PATIENCE_MILLIS = 5_000;
  static final long RETRY_MILLIS = 2_000;

  /**
   * Answer of an owner that has caught up.
   *
   * @param collections number of its last tombstone garbage collection, asked for afterwards
   */
  private record Answer<R>(R reply, long collections) {}

  private final SharedContext shared;
  private final Reimporter.Setup setup;
  private final RateLimiter limiter;
  private final SavedState state;
  private final Map<Integer, TableId> replicas = new HashMap<>(); // by range
  private final Map<Integer, Long> collections = new HashMap<>(); // applied by the replicas
  private final UnclaimedData unclaimed;
  private final int ranges;
  private final Map<Integer, Map<Key, Siblings>> waiting = new TreeMap<>();
  private long waitingBytes;
  private int waitingKeys;
  private long compared;
  private long joined;
  private String lastReason = "";

  /**
   * @param unclaimed takes what the owners must not be given
   * @param ranges Q
   */
  Reimport(
      SharedContext shared,
      Reimporter.Setup setup,
      RateLimiter limiter,
      SavedState state,
      UnclaimedData unclaimed,
      int ranges) {
    this.shared = shared;
    this.setup = setup;
    this.limiter = limiter;
    this.state = state;
    this.unclaimed = unclaimed;
    this.ranges = ranges;
  }

  /** Offers everything. Returns when all is done that can be. */
  void run() throws InterruptedException {
    for (Map.Entry<TableId, TableMark> replica : state.newest(TableId.RANGE).entrySet()) {
      int range = replica.getKey().range();
      replicas.put(range, replica.getKey());
      collections.put(
          range, RangeReplicaSerializer.decodeState(replica.getValue().note()).collections());
    }
    SavedHints.<InterruptedException>read(state, this::take);
    settle();
    for (TableId replica : replicas.values()) {
      takeDifferences(replica);
      settle();
    }
  }

  /** Takes the keys in leaves of the Merkle tree that differ from an owner's. */
  private void takeDifferences(TableId replica) throws InterruptedException {
    int range = replica.range();
    long[] ours = SavedReplicas.leaves(state, replica, ranges);
    int[] branches = IntStream.range(0, ours.length / MerkleTree.FAN_OUT).toArray();
    long[] theirs =
        askOwner(
                range,
                id -> new RangeMessage.FetchLeaves(id, range, branches),
                RangeMessage.Leaves.class)
            .reply()
            .hashes();
    try (TableScan scan = state.scan(replica, RowNames.FIRST_KEY, null)) {
      while (scan.next()) {
        Key key = RowNames.keyOf(scan.row());
        int leaf = MerkleTree.leafOf(key.token(), ranges, ours.length);
        if (theirs.length != ours.length || ours[leaf] != theirs[leaf]) {
          take(key, SiblingsFormat.decode(scan.value()));
        }
      }
    }
  }

  private void take(Key key, Siblings siblings) throws InterruptedException {
    waiting
        .computeIfAbsent(key.range(ranges), range -> new LinkedHashMap<>())
        .merge(key, siblings, Siblings::join); // a key may have several hints
    waitingBytes += SiblingsFormat.sizeBound(siblings);
    waitingKeys++;
    if (waitingBytes >= MAX_BYTES || waitingKeys >= MAX_KEYS) {
      settle();
    }
  }

  private void settle() throws InterruptedException {
    for (Map.Entry<Integer, Map<Key, Siblings>> entry : waiting.entrySet()) {
      while (!entry.getValue().isEmpty()) {
        settle(entry.getKey(), entry.getValue());
      }
    }
    waiting.clear();
    limiter.sent(waitingBytes, System.nanoTime());
    waitingBytes = 0;
    waitingKeys = 0;
    long wait = limiter.waitNanos(System.nanoTime());
    while (wait > 0) {
      TimeUnit.NANOSECONDS.sleep(wait);
      wait = limiter.waitNanos(System.nanoTime());
    }
  }

  /** Settles those of the keys that fit into one answer of an owner, and removes them. */
  private void settle(int range, Map<Key, Siblings> open) throws InterruptedException {
    List<Key> keys = List.copyOf(open.keySet());
    Answer<RangeMessage.SiblingsPage> known =
        askOwner(
            range,
            id -> new RangeMessage.FetchSiblings(id, range, keys),
            RangeMessage.SiblingsPage.class);
    List<RestoreBatch.Entry> wanted = new ArrayList<>();
    Map<Key, Siblings> unproven = new HashMap<>();
    for (RangeMessage.KeySiblings one : known.reply().siblings()) {
      Siblings held = open.remove(one.key());
      ReimportOffer offer =
          ReimportOffer.of(
              held,
              one.siblings(),
              collections.getOrDefault(range, 0L),
              known.collections(),
              setup.keptSinceMillis().getAsLong());
      if (offer == ReimportOffer.WANTED) {
        wanted.add(new RestoreBatch.Entry(one.key(), held));
      } else if (offer == ReimportOffer.UNPROVEN) {
        unproven.put(one.key(), held);
      }
      compared++;
    }
    join(wanted);
    unclaimed.add(unproven);
  }

  /** Has the owners join siblings. Returns when a quorum has them on disk. */
  private void join(List<RestoreBatch.Entry> entries) throws InterruptedException {
    while (await(setup.intake().restoreOwn(entries))
        instanceof RestoreIntake.Outcome.Failed failed) {
      pause(failed.detail());
    }
    joined += entries.size();
  }

  /** Asks the owners in turn, until one answers that has caught up. */
  private <R> Answer<R> askOwner(
      int range, LongFunction<PeerMessage.Question> question, Class<R> type)
      throws InterruptedException {
    while (true) {
      for (NodeId owner : shared.owners().of(range)) {
        if (shared.owners().isReachable(owner)) {
          PeerMessage.Reply reply = ask(owner, question);
          PeerMessage.Reply status =
              ask(owner, id -> new RangeMessage.Compare(id, range, ReplicaStatus.NONE, 0));
          if (type.isInstance(reply)
              && status instanceof RangeMessage.Compared after
              && after.theirs().caughtUp()) {
            return new Answer<>(type.cast(reply), after.theirs().collections());
          }
        }
      }
      pause("no owner of range " + range + " that has caught up can be reached");
    }
  }

  private PeerMessage.Reply ask(NodeId node, LongFunction<PeerMessage.Question> question)
      throws InterruptedException {
    return await(shared.peers().request(node, question, PATIENCE_MILLIS));
  }

  private static <T> T await(CompletionStage<T> stage) throws InterruptedException {
    try {
      return stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  private void pause(String why) throws InterruptedException {
    if (!why.equals(lastReason)) {
      lastReason = why;
      LOG.info("Orphaned data waits to be re-imported: {}", why);
    }
    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
  }

  /** What was done, for the log. */
  @Override
  public String toString() {
    return "%d keys compared, %d re-imported, %d left"
        .formatted(compared, joined, unclaimed.count());
  }
}
