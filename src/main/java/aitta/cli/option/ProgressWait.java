package aitta.cli.option;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/** Options for waiting for a change that the cluster makes in the background. */
public final class ProgressWait {
  private static final long FIRST_PAUSE_MILLIS = 200;
  private static final long LONGEST_PAUSE_MILLIS = 2_000;

  @Option(names = "--no-wait", description = "Return without waiting for the end.")
  private boolean noWait;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "1h",
      description =
          "Longest wait for the end (default: ${DEFAULT-VALUE}); the cluster continues afterwards.")
  private Duration limit;

  public boolean isWanted() {
    return !noWait;
  }

  /**
   * Waits until {@code done} holds.
   *
   * @return false if the time ran out before
   */
  public boolean until(BooleanSupplier done) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    long pause = FIRST_PAUSE_MILLIS;
    while (!done.getAsBoolean()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      Thread.sleep(pause);
      pause = Math.min(LONGEST_PAUSE_MILLIS, pause * 3 / 2);
    }
    return true;
  }
}
