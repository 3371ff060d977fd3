package aitta.server.cluster.settings;

import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.throttle.QueueDelayProbe;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.ServedTransfers;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/**
 * Rates of background transfers, which are throttled while requests have to wait. Safe for use by
 * many threads.
 */
public final class ThrottlingSources {
  private final LongAdder requests = new LongAdder();
  private final RuntimeSettings runtimeSettings;
  private final Rate handoff;
  private final Rate repair;
  private final Rate hints;
  private final ServedTransfers served;

  public ThrottlingSources(
      ActorSystem<?> system, NodeClock clock, RuntimeSettings runtimeSettings) {
    this.runtimeSettings = runtimeSettings;
    QueueDelayProbe probe =
        new QueueDelayProbe(
            List.of(system.executionContext(), system.dispatchers().lookup(Supervision.STORAGE)),
            requests::sum,
            clock::nanos);
    this.handoff = rateOf(probe, RuntimeSetting.HANDOFF_RATE);
    this.repair = rateOf(probe, RuntimeSetting.REPAIR_RATE);
    this.hints = rateOf(probe, RuntimeSetting.HINT_RATE);
    // The asking node keeps to its own settings; this node only delays the answers.
    Rate given =
        probe.throttling(
            () ->
                Math.max(
                    runtimeSettings.bytesPerSecond(RuntimeSetting.HANDOFF_RATE),
                    runtimeSettings.bytesPerSecond(RuntimeSetting.REPAIR_RATE)));
    this.served =
        new ServedTransfers(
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

  /** Counts a request of a client or of another node's coordinator. */
  public void requested() {
    requests.increment();
  }

  /** Rate of handoff to and from this node. */
  public Rate handoff() {
    return handoff;
  }

  /** Rate of anti-entropy for the ranges of this node. */
  public Rate repair() {
    return repair;
  }

  /** Rate of hint delivery to one target. */
  public Rate hints() {
    return hints;
  }

  /** Throttled answers to other nodes that fetch data. */
  public ServedTransfers served() {
    return served;
  }
}
