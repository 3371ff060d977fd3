package aitta.cli;

import aitta.api.Json;
import aitta.cli.load.LoadPlan;
import aitta.cli.load.LoadReport;
import aitta.cli.load.LoadRun;
import aitta.cli.load.Workload;
import aitta.cli.option.CredentialOptions;
import aitta.cli.option.ExitCodes;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.HistogramLogWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code aitta load}: puts load on running nodes, checks what it reads, and reports latency and CPU
 * time.
 */
@Command(
    name = "load",
    description = {
      "Put load on running nodes, check all reads, and report latency and CPU time.",
      "Writes the keys first, warms up, then measures. Ends by --duration or --operations."
    })
final class LoadCommand extends Verb {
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
          "URL of a node; repeat it, or use commas, for several (default: AITTA_URL, else"
              + " http://127.0.0.1:8080).")
  private List<URI> urls;

  @Option(
      names = "--protocol",
      paramLabel = "http|redis",
      defaultValue = "http",
      description =
          "redis: speak to the ports for clients of Redis; then URLs are redis://host:port, and the"
              + " bucket is redis-0 (default: ${DEFAULT-VALUE}).")
  private Protocol protocol;

  @Mixin private CredentialOptions credentials;

  @Option(
      names = "--workload",
      paramLabel = "A|B|C|W",
      defaultValue = "A",
      description =
          "Reads to writes: A 50/50, B 95/5, C reads, W writes (default: ${DEFAULT-VALUE}).")
  private Workload workload;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "64",
      description =
          "Connections over all nodes, each with one request at a time (default:"
              + " ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description = {
        "Operations per second, whether the nodes keep up or not; latency counts from when one"
            + " was due. 0: as fast as the connections allow (default)."
      })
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
      description =
          "Number of operations after which it ends, if earlier (default: ${DEFAULT-VALUE}).")
  private long operations;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Duration of the same load before the measurement (default: ${DEFAULT-VALUE}).")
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
          "Exponent of Zipf's law, by which some keys are hot (default: uniform; without a number:"
              + " 0.99).")
  private double theta;

  @Option(names = "--no-fill", description = "Do not write the keys first.")
  private boolean noFill;

  @Option(names = "--bucket", paramLabel = "NAME", description = "Bucket to use (default: load).")
  private String bucket;

  @Option(
      names = "--conflicts",
      paramLabel = "POLICY",
      description = "Conflict policy to set, latest or siblings; keep leaves it (default: latest).")
  private String conflicts;

  @Option(
      names = "--r",
      paramLabel = "R",
      defaultValue = "",
      description = "Replicas that must answer (default: the bucket's).")
  private String r;

  @Option(
      names = "--w",
      paramLabel = "W",
      defaultValue = "",
      description = "Replicas that must answer (default: the bucket's).")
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
      description = "Seed of the order of operations (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the result to this file, as JSON.")
  private Path json;

  @Option(
      names = "--hdr",
      paramLabel = "FILE",
      description =
          "Write the histograms to this file, as an HdrHistogram log (ns), which its plotter"
              + " draws.")
  private Path hdr;

  @Option(names = "--quiet", description = "Print no line of progress each second.")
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
      throw wrong(e.getMessage());
    } catch (LoadRun.CannotRunException | IOException e) {
      err.println("aitta: " + e.getMessage());
      return e instanceof IOException ? ExitCodes.UNAVAILABLE : ExitCodes.FAILED;
    }
    LoadReport report = result.report();
    report.table().forEach(out::println);
    write(result);
    return report.isRight() && report.operations() > report.failed()
        ? spec.exitCodeOnSuccess()
        : spec.exitCodeOnExecutionException();
  }

  private LoadPlan plan() {
    boolean isRedis = protocol == Protocol.REDIS || isRedis(urls.get(0));
    String policy = conflicts == null && !isRedis ? "latest" : conflicts;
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
      throw wrong(e.getMessage());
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
