package aitta.server.node;

import aitta.server.cluster.NodeContext;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.cluster.settings.TransferRates;
import aitta.server.eventual.hint.HintDelivery;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.strong.replica.RaftDiskBudget;
import aitta.server.strong.replica.RaftTransfers;
import aitta.server.support.config.MemoryBudget;
import aitta.server.support.config.Settings;
import aitta.server.support.config.TombstoneSettings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.throttle.Rate;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The sizes, rates and intervals of the storage engines. Production derives them from its settings,
 * and the simulation scales them down so that small runs reach them.
 */
public record EngineLimits(
    Replicas replicas,
    Hints hints,
    Repair repair,
    Requests requests,
    Raft raft,
    Accounts accounts) {
  /**
   * There are more request-handling actors than threads, so one slow actor delays only a few
   * requests.
   */
  private static final int ACTORS_PER_PROCESSOR = 4;

  /** Two pieces of a range and concurrent writes can share one event, which must fit a segment. */
  private static final int PIECES_PER_SEGMENT = 4;

  /** The limits of the replicas of eventual buckets. */
  public record Replicas(
      SiblingLimits siblings, TombstoneSettings tombstones, long rowCacheBytes) {}

  /** The limits of the hint store. The delivery rate may change at runtime. */
  public record Hints(long maxBytes, Duration maxAge, Supplier<HintDelivery.Throttling> delivery) {}

  /**
   * The limits of anti-entropy and of range handoff. The rates and concurrencies may change at
   * runtime.
   *
   * @param movePace how many changes of owners this node may run at once
   * @param pieceBytes the size limit for the pieces in which an empty replica copies its range
   * @param backlogBytes the heap for the tombstones that wait for the settle time
   * @param cleanupsAtOnce the number of ranges that work through a backlog of tombstones at once,
   *     and likewise through one of expired values
   */
  public record Repair(
      Duration interval,
      Rate repairRate,
      IntSupplier repairsAtOnce,
      Rate handoffRate,
      IntSupplier handoffsAtOnce,
      IntSupplier movePace,
      long pieceBytes,
      long backlogBytes,
      int cleanupsAtOnce) {}

  /** The limits of the actors that run clients' requests. */
  public record Requests(
      int maxForwarded,
      int actors,
      long writeWindowBytes,
      Duration hedgeAfter,
      Duration fallbackAfter) {}

  /**
   * The limits of the Raft replicas.
   *
   * @param minBatchBytes see {@link RaftTransfers}
   * @param maxRunTime the time for which a long-running request may occupy its range
   */
  public record Raft(
      RaftDiskBudget diskBudget, int minBatchBytes, int maxBatchBytes, Duration maxRunTime) {
    public static final int MIN_BATCH_BYTES = 16 << 10;
    public static final int MAX_BATCH_BYTES = 4 << 20;

    static Raft of(NodeContext node, NodeStorage storage) {
      long logBytes =
          node.settings().storage().raftLogBytesOn(storage.store().diskSpace().totalBytes());
      int ranges = node.view().get().knownRing().ranges();
      // The six snapshot chunks that a node can hold take less than half of the account.
      long inMemory = node.accounts().storing().capacity() / 16;
      // A batch becomes one event, which must fit into a segment of the journal.
      long inJournal = node.settings().journal().segmentBytes() / 4;
      long batchBytes = Math.min(MAX_BATCH_BYTES, Math.min(inMemory, inJournal));
      return new Raft(
          new RaftDiskBudget(logBytes, ranges, storage::isFull),
          MIN_BATCH_BYTES,
          (int) batchBytes,
          node.timeLimits().requestRunTime());
    }
  }

  static EngineLimits of(NodeContext node, TransferRates rates, NodeStorage storage) {
    Settings settings = node.settings();
    MemoryBudget memory = settings.memory();
    RuntimeSettings runtime = node.runtimeSettings();
    return new EngineLimits(
        new Replicas(
            new SiblingLimits(
                settings.limits().maxSiblings(),
                memory.siblingsBytes(),
                settings.limits().maxSiblingsBytes()),
            settings.tombstone(),
            memory.rowCacheBytes()),
        new Hints(
            settings.hint().maxBytes(),
            settings.hint().maxAge(),
            () ->
                new HintDelivery.Throttling(
                    settings.hint().deliveryInterval(),
                    runtime.number(RuntimeSetting.HINT_BATCH_COUNT),
                    settings.hint().batchBytes(),
                    rates.hints())),
        new Repair(
            settings.repair().interval(),
            rates.repair(),
            () -> runtime.number(RuntimeSetting.REPAIR_CONCURRENCY),
            rates.handoff(),
            () -> rates.handoff().concurrency(runtime.number(RuntimeSetting.HANDOFF_CONCURRENCY)),
            rates.moves()::limit,
            Math.min(
                RangeMessage.MAX_PIECE_BYTES,
                settings.journal().segmentBytes() / PIECES_PER_SEGMENT),
            memory.resources().heapBytes() / 64,
            Math.max(2, memory.resources().cores() / 2)),
        new Requests(
            settings.http().maxRequestsInFlight(),
            ACTORS_PER_PROCESSOR * memory.resources().cores(),
            memory.writeWindowBytes(),
            settings.request().hedgeAfterMin(),
            settings.request().fallbackAfter()),
        Raft.of(node, storage),
        node.accounts());
  }
}
