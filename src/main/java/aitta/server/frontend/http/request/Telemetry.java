package aitta.server.frontend.http.request;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Counts requests and reports the node's metrics. Called from many threads. */
public interface Telemetry {

  /**
   * Counts an answered request. Runs for every request, so it must be cheap and not block.
   *
   * @param nanos from when the request's head was read to when its answer was made
   */
  void answered(RequestKind kind, int status, long nanos);

  /** All metrics in Prometheus' text format, version 0.0.4; takes some milliseconds. */
  CompletionStage<String> text();

  /** Requests that take at least this long are logged with their trace. */
  Duration slowRequest();
}
