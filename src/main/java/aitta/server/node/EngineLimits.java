package aitta.server.node;

import aitta.server.cluster.NodeContext;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.cluster.settings.TransferRates;
import aitta.server.eventual.hint.HintDelivery;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.strong.replica.RaftCapacity;
import aitta.server.support.config.MemoryBudget;
import aitta.server.support.config.Settings;
import aitta.server.support.config.TombstoneSettings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.throttle.Rate;
import java.time.Duration;
import java.util.function.BooleanSupplier;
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
    RaftCapacity raft,
    Accounts accounts) {
  /**
   * There are more request-handling actors than threads, so one slow actor delays only a few
   * requests.
   */
  private static final int ACTORS_PER_PROCESSOR = 4;

  /** The limits of the replicas of eventual buckets. */
  public record Replicas(
      SiblingLimits siblings,
      TombstoneSettings tombstones,
      long journalQueueBytes,
      long rowCacheBytes) {}

  /** The limits of the hint store. The delivery rate may change at runtime. */
  public record Hints(long maxBytes, Duration maxAge, Supplier<HintDelivery.Throttling> delivery) {}

  /** The limits of anti-entropy and of range handoff, which may change at runtime. */
  public record Repair(
      Duration interval,
      Rate repairRate,
      IntSupplier repairsAtOnce,
      Rate handoffRate,
      IntSupplier handoffsAtOnce) {}

  /** The limits of the actors that run clients' requests. */
  public record Requests(
      int maxInFlight,
      int actors,
      long writeWindowBytes,
      long readBytes,
      long lingeringBytes,
      Duration hedgeAfter,
      Duration fallbackAfter) {}

  static EngineLimits of(NodeContext node, TransferRates rates, BooleanSupplier isDiskFull) {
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
            memory.journalQueueBytes(),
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
            () -> rates.handoff().concurrency(runtime.number(RuntimeSetting.HANDOFF_CONCURRENCY))),
        new Requests(
            settings.http().maxRequestsInFlight(),
            ACTORS_PER_PROCESSOR * memory.resources().cores(),
            memory.writeWindowBytes(),
            memory.readBytes(),
            memory.lingeringBytes(),
            settings.request().hedgeAfterMin(),
            settings.request().fallbackAfter()),
        new RaftCapacity(
            memory.raftLogBytes(),
            memory.raftLogBytes() / 4 / node.view().get().knownRing().ranges(),
            isDiskFull),
        node.accounts());
  }
}
