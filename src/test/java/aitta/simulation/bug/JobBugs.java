package aitta.simulation.bug;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.request.RequestExecutor;
import aitta.simulation.cluster.SimulatedNode;

/** Planted bugs that affect workers blocked on a job list. */
final class JobBugs {
  /**
   * The duration of the planted race, in ms: the time between a worker finding the list empty and
   * being registered as blocked.
   */
  private static final long LATE = 5;

  private JobBugs() {}

  static BugHooks lostWakeup() {
    return new BugHooks() {
      private long lookedMillis;

      @Override
      public RequestExecutor executor(SimulatedNode node, RequestExecutor executor) {
        return (request, objects, n) -> {
          Outcome outcome = executor.run(request, objects, n);
          if (outcome instanceof Outcome.Blocked) {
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
