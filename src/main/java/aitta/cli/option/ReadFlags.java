package aitta.cli.option;

import aitta.client.ReadOptions;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Options of reads. */
public final class ReadFlags {
  @Option(
      names = "--r",
      paramLabel = "N",
      description =
          "Replicas that must answer: a number, one, quorum or all (default: the bucket's).")
  private String r;

  @Option(names = "--strict", description = "Count only owners, no fallback nodes.")
  private Boolean strict;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Time limit of the cluster for a request, 1ms to 60s (default: 2s).")
  private Duration timeout;

  public ReadOptions options() {
    return new ReadOptions(r, strict, timeout);
  }
}
