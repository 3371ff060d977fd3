package aitta.cli.load;

import aitta.cli.option.CredentialOptions;
import aitta.client.TrustedServers;
import aitta.core.model.Key;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The parameters of a load test, as options of the command line. They never change once parsed. */
public final class LoadPlan {
  private static final String DATABASE = "redis-";
  private static final int MAX_VALUE_BYTES = 16 << 20;
  private static final int MAX_KEYS = 200_000_000;
  private static final int MAX_CONNECTIONS = 20_000;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  private enum Protocol {
    HTTP,
    REDIS
  }

  @Option(
      names = "--url",
      paramLabel = "URL",
      defaultValue = "http://127.0.0.1:8080",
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
  Workload workload;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "64",
      description =
          "Total number of connections, each with one request in flight (default:"
              + " ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Fixed rate in operations per second; latency is measured from when an operation"
              + " was due. The default, 0, sends as fast as the connections allow.")
  double rate;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "Duration of the measurement (default: ${DEFAULT-VALUE}).")
  Duration duration;

  @Option(
      names = "--operations",
      paramLabel = "N",
      defaultValue = "1000000000",
      description = "Maximum number of operations to measure (default: ${DEFAULT-VALUE}).")
  long operations;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Duration of the warm-up before the measurement (default: ${DEFAULT-VALUE}).")
  Duration warmup;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of keys (default: ${DEFAULT-VALUE}).")
  int keys;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      defaultValue = "1024",
      description = "Size of a value in bytes, at least 16 (default: ${DEFAULT-VALUE}).")
  int valueBytes;

  @Option(
      names = "--zipf",
      paramLabel = "THETA",
      arity = "0..1",
      defaultValue = "0",
      fallbackValue = "0.99",
      description =
          "Choose keys from a Zipfian distribution with this exponent, or 0.99 if no"
              + " number is given (default: uniform).")
  double theta;

  @Option(names = "--no-fill", description = "Do not write the keys first.")
  boolean noFill;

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
  String r;

  @Option(
      names = "--w",
      paramLabel = "W",
      defaultValue = "",
      description = "Write quorum (default: the bucket's).")
  String w;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Time after which a request counts as failed (default: ${DEFAULT-VALUE}).")
  Duration timeout;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for the sequence of operations (default: ${DEFAULT-VALUE}).")
  long seed;

  /**
   * Validates the parameters.
   *
   * @throws IllegalArgumentException if a parameter is invalid; the message says what is allowed
   */
  void validate() {
    check(!urls.isEmpty(), "at least one --url is required");
    String scheme = isRedis() ? "redis" : "http";
    for (URI url : urls()) {
      check(
          !isRedis() || isRedis(url),
          "--url " + url + ": must be redis://host:port with --protocol redis");
      check(
          List.of(scheme, scheme + "s").contains(String.valueOf(url.getScheme()))
              && url.getHost() != null
              && url.getPort() > 0,
          "--url " + url + ": must be " + scheme + "://host:port or " + scheme + "s://host:port");
    }
    check(
        !isRedis() || bucket().matches(DATABASE + "[0-9]{1,4}") && (r + w + conflicts()).isEmpty(),
        "the Redis protocol does not support --r, --w or --conflicts, and its"
            + " --bucket is redis-0, redis-1, and so on");
    check(
        Key.isLegalBucket(bucket()),
        "--bucket "
            + bucket
            + ": must be 1 to 128 characters of A-Z a-z 0-9 . _ - and not start with a dot");
    within("--keys", keys, 1, MAX_KEYS);
    within("--value-size", valueBytes, TestValues.MIN_BYTES, MAX_VALUE_BYTES);
    within("--connections", connections, 1, MAX_CONNECTIONS);
    check(theta >= 0 && theta < 1, "--zipf " + theta + ": must be at least 0 and less than 1");
    check(rate >= 0 && rate <= 10_000_000, "--rate " + rate + ": must be from 0 to 10000000");
    check(operations >= 1, "--operations " + operations + ": must be at least 1");
    within("--warmup in seconds", warmup.toSeconds(), 0, 3600);
    within("--duration in seconds", duration.toSeconds(), 1, 7 * 24 * 3600);
    within("--timeout in ms", timeout.toMillis(), 1, 60_000);
    check(level(r), "--r " + r + ": must be a number, one, quorum or all");
    check(level(w), "--w " + w + ": must be a number, one, quorum or all");
    check(
        List.of("", "latest", "siblings").contains(conflicts()),
        "--conflicts " + conflicts + ": must be latest or siblings");
  }

  /**
   * Creates the TLS context for encrypted connections.
   *
   * @return the context, or null if no URL uses TLS
   * @throws IllegalArgumentException if the CA file cannot be read
   */
  @Nullable SSLContext encryption() {
    if (urls().stream().noneMatch(LoadPlan::isEncrypted)) {
      return null;
    }
    try {
      return credentials.authorities() == null
          ? SSLContext.getDefault()
          : TrustedServers.in(credentials.authorities());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the default TLS context is unavailable", e);
    }
  }

  static boolean isEncrypted(URI url) {
    return List.of("https", "rediss").contains(url.getScheme());
  }

  private static boolean isRedis(URI url) {
    return String.valueOf(url.getScheme()).startsWith("redis");
  }

  /** Returns whether the test uses the Redis protocol instead of HTTP. */
  boolean isRedis() {
    return protocol == Protocol.REDIS || isRedis(urls.get(0));
  }

  /** Returns the addresses of the nodes. {@code AITTA_URL} applies only to HTTP. */
  List<URI> urls() {
    boolean isGiven = command.commandLine().getParseResult().hasMatchedOption("--url");
    return isGiven || !isRedis() ? urls : List.of(URI.create("redis://127.0.0.1:6379"));
  }

  String bucket() {
    return bucket != null ? bucket : isRedis() ? "redis-0" : "load";
  }

  /** Returns the conflict policy to set on the bucket, or an empty string to leave it unchanged. */
  String conflicts() {
    String policy = conflicts == null && bucket == null && !isRedis() ? "latest" : conflicts;
    return policy == null || policy.equals("keep") ? "" : policy;
  }

  /** Returns the access token, or an empty string to send none. */
  String token() {
    return Objects.requireNonNullElse(credentials.token(), "");
  }

  /** Returns the Redis database number that the bucket name encodes. */
  String database() {
    return bucket().substring(DATABASE.length());
  }

  private static boolean level(String text) {
    return text.matches("|[0-9]{1,2}|one|quorum|all");
  }

  private static void within(String what, long value, long least, long most) {
    check(
        value >= least && value <= most,
        what + " = " + value + ": must be from " + least + " to " + most);
  }

  private static void check(boolean isValid, String message) {
    if (!isValid) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns a one-line summary of the parameters. */
  String describe() {
    String choice = theta == 0 ? "uniform" : "zipf " + theta;
    String targets = urls().size() + (urls().size() == 1 ? " url" : " urls");
    String loop = rate == 0 ? "closed loop" : "open loop at " + Math.round(rate) + "/s";
    return "workload %s (%s %% reads), %s keys %s, "
            .formatted(workload, workload.readPercent(), keys, choice)
        + "values of %s bytes, %s connections over %s, %s"
            .formatted(valueBytes, connections, targets, loop);
  }
}
