package aitta.server.coordinator;

import aitta.core.quorum.LeaderTurn;
import aitta.core.quorum.Request;
import aitta.server.log.ConditionalWrites;
import aitta.server.log.LogRequest;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Passes conditional writes from the log of their range to coordinators.
 *
 * @param strong whether a bucket is strong: its writes belong into the log
 */
public record LedWrites(Predicate<String> strong, Consumer<Coordinators.Lead> coordinators)
    implements ConditionalWrites {
  @Override
  public boolean has(Request request) {
    return request instanceof Request.Write write
        && write.precondition() != null
        && !strong.test(write.key().bucket());
  }

  @Override
  public void begin(LogRequest request, LeaderTurn turn, long nowNanos) {
    coordinators.accept(new Coordinators.Lead(request, turn, nowNanos));
  }
}
