package aitta.server.strong.execution;

import aitta.core.strong.row.Meter;
import java.time.Duration;

/** Creates meters with the JVM's gauge, for tests that execute requests without a replica. */
public final class Meters {
  private Meters() {}

  /** Returns a meter that has begun a request, and refuses it beyond the given limits. */
  public static Meter running(long maxBytes, Duration time) {
    Meter meter =
        new Meter(ExecutionResources.JVM, new Meter.Limits(maxBytes, time, false), bytes -> true);
    meter.begin(Duration.ZERO);
    return meter;
  }
}
