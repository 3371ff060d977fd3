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
import aitta.server.persistence.state.CheckpointReader;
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

/**
 * Re-imports one orphaned data directory (the data that a node had before it was removed from the
 * cluster) into the current owners of its keys. It blocks and retries for as long as the owners are
 * unavailable.
 */
final class Reimport {
  private static final Logger LOG = LoggerFactory.getLogger(Reimport.class);
  private static final int MAX_KEYS = 200;
  private static final int MAX_BYTES = 1 << 19;
  private static final int REQUEST_TIMEOUT_MILLIS = 5_000;
  static final long RETRY_MILLIS = 2_000;

  /**
   * A response from an owner that has caught up.
   *
   * @param collections the number of the owner's latest round of tombstone garbage collection,
   *     fetched after the response
   */
  private record OwnerResponse<R>(R reply, long collections) {}

  private final SharedContext shared;
  private final Reimporter.Setup setup;
  private final RateLimiter limiter;
  private final CheckpointReader state;
  private final Map<Integer, TableId> replicas = new HashMap<>(); // by range
  // For each range, the number of the last round of tombstone garbage collection that the orphaned
  // replica applied.
  private final Map<Integer, Long> collections = new HashMap<>();
  private final UnclaimedData unclaimed;
  private final int ranges;
  private final Map<Integer, Map<Key, Siblings>> waiting = new TreeMap<>();
  private long waitingBytes;
  private int waitingKeys;
  private long compared;
  private long joined;
  private String lastReason = "";

  /**
   * Prepares the re-import of one orphaned data directory.
   *
   * @param unclaimed receives the keys that are not safe to re-import
   * @param ranges the number of ranges in the ring
   */
  Reimport(
      SharedContext shared,
      Reimporter.Setup setup,
      RateLimiter limiter,
      CheckpointReader state,
      UnclaimedData unclaimed,
      int ranges) {
    this.shared = shared;
    this.setup = setup;
    this.limiter = limiter;
    this.state = state;
    this.unclaimed = unclaimed;
    this.ranges = ranges;
  }

  /**
   * Compares all orphaned hints and replicas with the current owners, and re-imports what the
   * owners lack. Returns once every key has been handled.
   */
  void run() throws InterruptedException {
    for (Map.Entry<TableId, TableMark> replica : state.newest(TableId.RANGE).entrySet()) {
      int range = replica.getKey().range();
      replicas.put(range, replica.getKey());
      collections.put(
          range, RangeReplicaSerializer.decodeState(replica.getValue().note()).collections());
    }
    SavedHints.<InterruptedException>read(state, this::take);
    flush();
    for (TableId replica : replicas.values()) {
      addDifferences(replica);
      flush();
    }
  }

  /**
   * Compares an orphaned replica's Merkle tree with that of a current owner, and queues the keys of
   * each differing leaf for re-import.
   */
  private void addDifferences(TableId replica) throws InterruptedException {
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
    boolean isComparable =
        theirs.length == ours.length && state.get(replica, RowNames.STALE_INDEXES) == null;
    try (TableScan scan = state.scan(replica, RowNames.FIRST_KEY, null)) {
      while (scan.next()) {
        Key key = RowNames.keyOf(scan.row());
        int leaf = MerkleTree.leafOf(key.token(), ranges, ours.length);
        if (!isComparable || ours[leaf] != theirs[leaf]) {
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
      flush();
    }
  }

  private void flush() throws InterruptedException {
    for (Map.Entry<Integer, Map<Key, Siblings>> entry : waiting.entrySet()) {
      while (!entry.getValue().isEmpty()) {
        flush(entry.getKey(), entry.getValue());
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

  /**
   * Fetches an owner's siblings for the keys in {@code open}, and re-imports the keys that need it.
   * The response may cover only some of the keys; those are removed from {@code open}.
   */
  private void flush(int range, Map<Key, Siblings> open) throws InterruptedException {
    List<Key> keys = List.copyOf(open.keySet());
    OwnerResponse<RangeMessage.SiblingsPage> known =
        askOwner(
            range,
            id -> new RangeMessage.FetchSiblings(id, range, keys),
            RangeMessage.SiblingsPage.class);
    List<RestoreBatch.Entry> wanted = new ArrayList<>();
    Map<Key, Siblings> unproven = new HashMap<>();
    for (RangeMessage.KeySiblings one : known.reply().siblings()) {
      Siblings held = open.remove(one.key());
      ReimportDecision offer =
          ReimportDecision.of(
              held,
              one.siblings(),
              collections.getOrDefault(range, 0L),
              known.collections(),
              setup.keptSinceMillis().getAsLong(),
              shared.clock().horizonMillis());
      if (offer == ReimportDecision.WANTED) {
        wanted.add(new RestoreBatch.Entry(one.key(), held));
      } else if (offer == ReimportDecision.UNPROVEN) {
        unproven.put(one.key(), held);
      }
      compared++;
    }
    join(wanted);
    unclaimed.add(unproven);
  }

  /** Merges the siblings into the owners' replicas, retrying until a quorum has persisted them. */
  private void join(List<RestoreBatch.Entry> entries) throws InterruptedException {
    while (await(setup.intake().restoreOwn(entries))
        instanceof RestoreIntake.Outcome.Failed failed) {
      pause(failed.detail());
    }
    joined += entries.size();
  }

  /** Tries the owners of a range one by one, until a caught-up owner responds. */
  private <R> OwnerResponse<R> askOwner(
      int range, LongFunction<PeerMessage.PeerRequest> request, Class<R> type)
      throws InterruptedException {
    while (true) {
      for (NodeId owner : shared.owners().of(range)) {
        if (shared.owners().isReachable(owner)) {
          PeerMessage.PeerResponse reply = ask(owner, request);
          PeerMessage.PeerResponse status =
              ask(owner, id -> new RangeMessage.Compare(id, range, ReplicaStatus.NONE, 0));
          if (type.isInstance(reply)
              && status instanceof RangeMessage.Compared after
              && after.theirs().caughtUp()) {
            return new OwnerResponse<>(type.cast(reply), after.theirs().collections());
          }
        }
      }
      pause("no caught-up owner of range " + range + " is reachable");
    }
  }

  private PeerMessage.PeerResponse ask(NodeId node, LongFunction<PeerMessage.PeerRequest> request)
      throws InterruptedException {
    return await(shared.peers().request(node, request, REQUEST_TIMEOUT_MILLIS));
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
      LOG.info("The re-import of orphaned data is delayed and will be retried: {}", why);
    }
    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
  }

  /** Returns a summary of the work done, for the log. */
  @Override
  public String toString() {
    return "%d keys compared, %d re-imported, %d left"
        .formatted(compared, joined, unclaimed.count());
  }
}
