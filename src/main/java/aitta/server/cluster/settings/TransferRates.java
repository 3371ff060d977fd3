package aitta.server.cluster.settings;

import aitta.server.support.clock.NodeClock;
import aitta.server.support.throttle.LoadSensor;
import aitta.server.support.throttle.Pace;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.ResponseThrottle;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Provides the rate limits for background transfers, which are lowered while client requests are
 * delayed. This class is thread-safe.
 *
 * @param repair the limit for anti-entropy
 * @param hints the limit for delivering hints to one node
 * @param served throttles the data that other nodes fetch from this one
 * @param moves how many changes of owners this node may run at once
 * @param bulk how many operations of one batch or deletion by prefix may run concurrently
 */
public record TransferRates(
    Rate handoff,
    Rate repair,
    Rate hints,
    ResponseThrottle served,
    Pace moves,
    Pace bulk,
    LoadSensor load,
    LongAdder requests,
    LongAdder ordinaryRequests) {
  /** A batch may always run this many operations concurrently. */
  public static final int MIN_BULK_CONCURRENCY = 8;

  public static TransferRates start(
      ActorSystem<?> system, NodeClock clock, RuntimeSettings settings, LoadSensor load) {
    LongAdder requests = new LongAdder();
    Pace transfers = load.pacing(1, requests::sum);
    Rate handoff = transfers.throttling(() -> settings.bytesPerSecond(RuntimeSetting.HANDOFF_RATE));
    Rate repair = transfers.throttling(() -> settings.bytesPerSecond(RuntimeSetting.REPAIR_RATE));
    Rate hints = transfers.throttling(() -> settings.bytesPerSecond(RuntimeSetting.HINT_RATE));
    // A node that fetches data enforces its own configured rate. The node that serves the data only
    // delays its responses while it is busy.
    Rate given =
        transfers.throttling(() ->
            Math.max(
                settings.bytesPerSecond(RuntimeSetting.HANDOFF_RATE),
                settings.bytesPerSecond(RuntimeSetting.REPAIR_RATE)));
    ResponseThrottle served =
        new ResponseThrottle(
            given,
            clock::nanos,
            (wait, answer) ->
                system.scheduler().scheduleOnce(wait, answer, system.executionContext()));
    LongAdder ordinary = new LongAdder();
    Pace moves = load.pacing(1, requests::sum);
    Pace bulk = load.pacing(MIN_BULK_CONCURRENCY, ordinary::sum);
    return new TransferRates(handoff, repair, hints, served, moves, bulk, load, requests, ordinary);
  }

  /** Counts a request from a client or from another node's coordinator. */
  public void countRequest() {
    requests.increment();
  }

  /** Counts a request from a client of this node. Bulk operations do not yield to each other. */
  public void countClientRequest(boolean isBulk) {
    countRequest();
    if (!isBulk) {
      ordinaryRequests.increment();
    }
  }
}
