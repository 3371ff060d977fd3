package aitta.server.strong.execution;

import aitta.core.request.Request;
import aitta.server.support.clock.NodeClock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the senders of delayed requests that the leader is making progress, and renews the
 * deadlines of the Redis commands whose senders still wait. Confined to the replica's actor.
 *
 * <p>For example, the leader B reports progress to node A at time 10 on B's clock. A sees that the
 * command has not expired, restarts its timeout, and confirms. That happened at time 10 or later,
 * so B may execute the command until 10 plus the timeout. No delay or pause can stretch that
 * deadline, which keeps the guarantee that there are no late writes.
 */
final class ProgressReports {
  /** The time between reports. It is half the time after which a sender suspects the leader. */
  static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** How long a report can be confirmed. */
  private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * A report that has not been confirmed yet.
   *
   * @param isSuspended whether the request is in no queue until the report is confirmed
   */
  private record Report(LeaderRequest request, long sentNanos, boolean isSuspended) {}

  private final NodeClock clock;
  private final LeaderExecution.Host host;
  private final Map<Long, Report> open = new LinkedHashMap<>(); // oldest first

  ProgressReports(NodeClock clock, LeaderExecution.Host host) {
    this.clock = clock;
    this.host = host;
  }

  /** Reports progress if the request's sender has heard nothing for a while. */
  void reportIfDue(LeaderRequest request, long nowNanos) {
    if (request.silentNanos(nowNanos) >= INTERVAL_NANOS && request.from() != null) {
      report(request, nowNanos, false);
    }
  }

  /**
   * Holds a Redis command whose transfer has used up its time, until its sender renews the
   * deadline. If the sender does not, the request is redirected.
   */
  void suspend(LeaderRequest request) {
    report(request, clock.nanos(), true);
  }

  private void report(LeaderRequest request, long nowNanos, boolean isSuspended) {
    long id = 0;
    if (request.request() instanceof Request.RunCommands) {
      id = host.openConfirmation();
      open.put(id, new Report(request, nowNanos, isSuspended));
    }
    request.reportProgress(id, nowNanos);
  }

  /** Renews a deadline. Returns the request if it was suspended and must now be queued. */
  @Nullable LeaderRequest confirmed(long id) {
    Report report = open.remove(id);
    if (report == null) {
      return null;
    }
    host.closeConfirmation(id);
    report.request().renew(report.sentNanos());
    return report.isSuspended() ? report.request() : null;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Forgets the reports that were not confirmed in time. */
  void expire(long nowNanos) {
    for (Iterator<Map.Entry<Long, Report>> all = open.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, Report> oldest = all.next();
      if (nowNanos - oldest.getValue().sentNanos() < OPEN_NANOS) {
        return;
      }
      host.closeConfirmation(oldest.getKey());
      if (oldest.getValue().isSuspended()) {
        oldest.getValue().request().redirect(null);
      }
      all.remove();
    }
  }

  /** Forgets all reports. */
  void clear() {
    expire(clock.nanos() + OPEN_NANOS);
  }
}
