package aitta.server.frontend.http.request;

import aitta.server.support.metrics.FailureCause;
import aitta.server.support.metrics.TokenUsage;
import aitta.server.support.security.Principal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Records request metrics and exports the node's metrics. Implementations must be thread-safe. */
public interface Telemetry {
  /** Records nothing. */
  Telemetry NONE =
      new Telemetry() {
        @Override
        public void answered(RequestKind kind, int status, long nanos) {}

        @Override
        public void droppedWrite() {}

        @Override
        public void failed(FailureCause cause) {}

        @Override
        public TokenUsage tokenUsage() {
          return TokenUsage.NONE;
        }

        @Override
        public CompletionStage<String> text(Principal client) {
          return CompletableFuture.completedStage("");
        }

        @Override
        public Duration slowRequest() {
          return Duration.ofNanos(Long.MAX_VALUE);
        }
      };

  /**
   * Records a completed request. This method runs for every request, so it must be cheap and must
   * not block.
   *
   * @param nanos the time from reading the request head until the response was ready
   */
  void answered(RequestKind kind, int status, long nanos);

  /** Records a write that was refused without having started, because it was too late. */
  void droppedWrite();

  /** Records a failure that the store does not classify. */
  void failed(FailureCause cause);

  /**
   * Renders the metrics that a client may see in the Prometheus text format, version 0.0.4.
   * Rendering takes a few milliseconds.
   */
  CompletionStage<String> text(Principal client);

  /** Returns the counters of the token names. */
  TokenUsage tokenUsage();

  /** Returns the latency at or above which a request is logged with its trace. */
  Duration slowRequest();
}
