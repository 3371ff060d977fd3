package aitta.cli.option;

import aitta.client.ReadOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The quorum and timeout options of read requests. */
public final class ReadFlags {
  @Option(
      names = "--r",
      paramLabel = "N",
      description =
          "Replicas that must respond to a read: a number, one, quorum or all (default:"
              + " the bucket's).")
  private @Nullable String r;

  @Option(
      names = "--strict",
      description = "Count only owners towards the quorum, not fallback nodes.")
  private @Nullable Boolean strict;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Server-side timeout of a request, 1ms to 60s (default: 2s).")
  private @Nullable Duration timeout;

  public ReadOptions options() {
    return new ReadOptions(r, strict, timeout);
  }
}
