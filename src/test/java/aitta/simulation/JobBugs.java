package aitta.simulation;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.request.RequestExecutor;

/** Planted bugs with clients that wait for jobs. */
final class JobBugs {
  /** Time in ms from looking for a job until a client counts as waiting. */
  private static final long LATE = 5;

  private JobBugs() {}

  static BugHooks lostWakeup() {
    return new BugHooks() {
      private long lookedMillis;

      @Override
      RequestExecutor judge(SimulatedNode node, RequestExecutor judge) {
        return (request, objects, n) -> {
          Outcome outcome = judge.run(request, objects, n);
          if (outcome instanceof Outcome.NothingYet) {
            lookedMillis = objects.millis();
          } else if (isOfProducer(request) && objects.millis() - lookedMillis < LATE) {
            objects.takeChanged();
          }
          return outcome;
        };
      }
    };
  }

  private static boolean isOfProducer(Request request) {
    return request instanceof Request.RunCommands run && run.waiter() == null;
  }
}
