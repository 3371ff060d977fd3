package aitta.cli.option;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/** Options that control how long a subcommand waits for a background operation of the cluster. */
public final class WaitOptions {
  private static final long FIRST_PAUSE_MILLIS = 200;
  private static final long LONGEST_PAUSE_MILLIS = 2_000;

  @Option(
      names = "--no-wait",
      description = "Return without waiting for the operation to complete.")
  private boolean noWait;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "1h",
      description =
          "Maximum time to wait for completion (default: ${DEFAULT-VALUE}). The operation"
              + " continues on the cluster afterwards.")
  private Duration limit;

  public boolean isWanted() {
    return !noWait;
  }

  /**
   * Polls {@code done} with exponential backoff until it returns true.
   *
   * @return false if the {@code --wait} timeout expired first
   */
  public boolean until(BooleanSupplier done) throws InterruptedException {
    return until(done, limit);
  }

  /** Like {@link #until(BooleanSupplier)}, with the given timeout. Polls at least once. */
  public static boolean until(BooleanSupplier done, Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(limit);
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
