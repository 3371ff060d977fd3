package aitta.cli;

import aitta.api.text.Json;
import aitta.cli.load.LoadPlan;
import aitta.cli.load.LoadReport;
import aitta.cli.load.LoadRun;
import aitta.cli.load.Workload;
import aitta.cli.option.CredentialOptions;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.Subcommand;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.HistogramLogWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code aitta load}: generates load on a running cluster, verifies the values that it reads, and
 * reports latency and CPU time.
 */
@Command(
    name = "load",
    description = {
      "Run a load test and report latency and CPU time.",
      "The test writes all keys, warms up, and then measures until --duration or"
          + " --operations is reached. Every read is verified."
    })
final class LoadCommand extends Subcommand {
  private enum Protocol {
    HTTP,
    REDIS
  }

  @Option(
      names = "--url",
      paramLabel = "URL",
      defaultValue = "${env:AITTA_URL:-http://127.0.0.1:8080}",
      split = ",",
      description =
          "URL of a node; repeat the option or use commas for several (default: AITTA_URL,"
              + " or http://127.0.0.1:8080).")
  private List<URI> urls;

  @Option(
      names = "--protocol",
      paramLabel = "http|redis",
      defaultValue = "http",
      description =
          "Protocol to use (default: ${DEFAULT-VALUE}). With redis, URLs have the form"
              + " redis://host:port and the default bucket is redis-0.")
  private Protocol protocol;

  @Mixin private CredentialOptions credentials;

  @Option(
      names = "--workload",
      paramLabel = "A|B|C|W",
      defaultValue = "A",
      description =
          "Ratio of reads to writes: A is 50/50, B is 95/5, C only reads, W only writes"
              + " (default: ${DEFAULT-VALUE}).")
  private Workload workload;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "64",
      description =
          "Total number of connections, each with one request in flight (default:"
              + " ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Fixed rate in operations per second; latency is measured from when an operation"
              + " was due. The default, 0, sends as fast as the connections allow.")
  private double rate;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "Duration of the measurement (default: ${DEFAULT-VALUE}).")
  private Duration duration;

  @Option(
      names = "--operations",
      paramLabel = "N",
      defaultValue = "1000000000",
      description = "Maximum number of operations to measure (default: ${DEFAULT-VALUE}).")
  private long operations;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Duration of the warm-up before the measurement (default: ${DEFAULT-VALUE}).")
  private Duration warmup;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of keys (default: ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      defaultValue = "1024",
      description = "Size of a value in bytes, at least 16 (default: ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--zipf",
      paramLabel = "THETA",
      arity = "0..1",
      defaultValue = "0",
      fallbackValue = "0.99",
      description =
          "Choose keys from a Zipfian distribution with this exponent, or 0.99 if no"
              + " number is given (default: uniform).")
  private double theta;

  @Option(names = "--no-fill", description = "Do not write the keys first.")
  private boolean noFill;

  @Option(names = "--bucket", paramLabel = "NAME", description = "Bucket to use (default: load).")
  private @Nullable String bucket;

  @Option(
      names = "--conflicts",
      paramLabel = "POLICY",
      description =
          "Conflict policy to set on the bucket: latest, siblings, or keep to leave it"
              + " unchanged (default: keep with --bucket, otherwise latest).")
  private @Nullable String conflicts;

  @Option(
      names = "--r",
      paramLabel = "R",
      defaultValue = "",
      description = "Read quorum (default: the bucket's).")
  private String r;

  @Option(
      names = "--w",
      paramLabel = "W",
      defaultValue = "",
      description = "Write quorum (default: the bucket's).")
  private String w;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Time after which a request counts as failed (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for the sequence of operations (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the result to this file, as JSON.")
  private @Nullable Path json;

  @Option(
      names = "--hdr",
      paramLabel = "FILE",
      description =
          "Write the latency histograms to this file as an HdrHistogram log, in nanoseconds.")
  private @Nullable Path hdr;

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadPlan plan = plan();
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    LoadRun.Result result;
    try {
      result = new LoadRun(plan, quiet ? line -> {} : err::println).run();
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    } catch (LoadRun.CannotRunException | IOException e) {
      err.println("aitta: " + e.getMessage());
      return e instanceof IOException ? ExitCodes.UNAVAILABLE : ExitCodes.FAILED;
    }
    LoadReport report = result.report();
    report.table().forEach(out::println);
    write(result);
    return result.isCorrect() && report.operations() > report.failed()
        ? spec.exitCodeOnSuccess()
        : spec.exitCodeOnExecutionException();
  }

  private LoadPlan plan() {
    boolean isRedis = protocol == Protocol.REDIS || isRedis(urls.get(0));
    String policy = conflicts == null && bucket == null && !isRedis ? "latest" : conflicts;
    try {
      return new LoadPlan(
          isRedis ? redisPorts() : urls,
          workload,
          bucket != null ? bucket : isRedis ? "redis-0" : "load",
          keys,
          valueBytes,
          theta,
          connections,
          rate,
          r,
          w,
          policy == null || policy.equals("keep") ? "" : policy,
          !noFill,
          warmup,
          duration,
          operations,
          timeout,
          seed,
          access());
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
  }

  private List<URI> redisPorts() {
    boolean isGiven = spec.commandLine().getParseResult().hasMatchedOption("--url");
    List<URI> ports = isGiven ? urls : List.of(URI.create("redis://127.0.0.1:6379"));
    for (URI url : ports) {
      if (!isRedis(url)) {
        throw new IllegalArgumentException(
            "--url " + url + ": must be redis://host:port with --protocol redis");
      }
    }
    return ports;
  }

  private static boolean isRedis(URI url) {
    return String.valueOf(url.getScheme()).startsWith("redis");
  }

  private LoadPlan.Access access() {
    String token = credentials.token();
    return new LoadPlan.Access(token == null ? "" : token, credentials.authorities());
  }

  private void write(LoadRun.Result result) throws IOException {
    if (json != null) {
      Files.write(json, List.of(Json.text(result.report())));
    }
    if (hdr != null) {
      try (PrintStream file = new PrintStream(Files.newOutputStream(hdr), false, "UTF-8")) {
        result.statistics().writeLog(new HistogramLogWriter(file));
      }
    }
  }
}
