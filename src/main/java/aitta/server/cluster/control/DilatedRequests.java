package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.config.TimeLimits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Sends requests whose timeouts are extended to {@link TimeLimits#whileReachable}. The extra time
 * is for slow nodes only: once a node has been unreachable, the original timeout applies.
 * Thread-safe.
 */
public record DilatedRequests(Peers peers, Owners owners, TimeLimits timeLimits) {
  private static final int CHECK_INTERVAL_MILLIS = 100;

  /** Sends a request like {@link Peers#request}. */
  public CompletableFuture<PeerMessage.PeerResponse> request(
      NodeId node, LongFunction<PeerMessage.PeerRequest> request, int millis) {
    Duration timeout = timeLimits.whileReachable(Duration.ofMillis(millis));
    int dilated = (int) Math.min(Integer.MAX_VALUE, timeout.toMillis());
    CompletableFuture<PeerMessage.PeerResponse> response = peers.request(node, request, dilated);
    if (dilated > millis) {
      response = response.copy(); // Completing the original would skip its cleanup.
      expireIfUnreachable(node, response, millis);
    }
    return response;
  }

  private void expireIfUnreachable(NodeId node, CompletableFuture<?> response, int millisLeft) {
    if (!owners.isReachable(node)) {
      response.completeOnTimeout(null, millisLeft, TimeUnit.MILLISECONDS);
    } else if (!response.isDone()) {
      CompletableFuture.delayedExecutor(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> expireIfUnreachable(node, response, millisLeft - CHECK_INTERVAL_MILLIS));
    }
  }
}
