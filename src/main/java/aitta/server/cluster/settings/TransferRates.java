package aitta.server.cluster.settings;

import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.throttle.QueueDelayProbe;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.ResponseThrottle;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/**
 * Provides the rate limits for background transfers, which are lowered while client requests are
 * delayed. This class is thread-safe.
 */
public final class TransferRates {
  private final LongAdder requests = new LongAdder();
  private final RuntimeSettings runtimeSettings;
  private final Rate handoff;
  private final Rate repair;
  private final Rate hints;
  private final ResponseThrottle served;

  public TransferRates(ActorSystem<?> system, NodeClock clock, RuntimeSettings runtimeSettings) {
    this.runtimeSettings = runtimeSettings;
    QueueDelayProbe probe =
        new QueueDelayProbe(
            List.of(system.executionContext(), system.dispatchers().lookup(Supervision.STORAGE)),
            requests::sum,
            clock::nanos);
    this.handoff = rateOf(probe, RuntimeSetting.HANDOFF_RATE);
    this.repair = rateOf(probe, RuntimeSetting.REPAIR_RATE);
    this.hints = rateOf(probe, RuntimeSetting.HINT_RATE);
    // A node that fetches data enforces its own configured rate. The node that serves the data only
    // delays its responses while it is busy.
    Rate given =
        probe.throttling(
            () ->
                Math.max(
                    runtimeSettings.bytesPerSecond(RuntimeSetting.HANDOFF_RATE),
                    runtimeSettings.bytesPerSecond(RuntimeSetting.REPAIR_RATE)));
    this.served =
        new ResponseThrottle(
            given,
            clock::nanos,
            (wait, answer) ->
                system.scheduler().scheduleOnce(wait, answer, system.executionContext()));
    system
        .scheduler()
        .scheduleWithFixedDelay(
            QueueDelayProbe.INTERVAL,
            QueueDelayProbe.INTERVAL,
            probe::tick,
            ExecutionContext.fromExecutor(Runnable::run));
  }

  private Rate rateOf(QueueDelayProbe probe, RuntimeSetting setting) {
    return probe.throttling(() -> runtimeSettings.bytesPerSecond(setting));
  }

  /** Counts a request from a client or from another node's coordinator. */
  public void countRequest() {
    requests.increment();
  }

  /** Returns the rate limit for range handoff to and from this node. */
  public Rate handoff() {
    return handoff;
  }

  /** Returns the rate limit for anti-entropy on this node's ranges. */
  public Rate repair() {
    return repair;
  }

  /** Returns the rate limit for delivering hints to one node. */
  public Rate hints() {
    return hints;
  }

  /** Returns the throttle for responses to nodes that fetch data from this node. */
  public ResponseThrottle served() {
    return served;
  }
}
