package aitta.cli.load;

import aitta.client.TrustedServers;
import java.net.URI;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a load test.
 *
 * @param urls the addresses of the nodes, either all HTTP or all Redis
 * @param bucket the bucket to use; with the Redis protocol, {@code redis-n} selects database n
 * @param theta the exponent of the Zipfian key distribution, or 0 for a uniform distribution
 * @param connections the total number of connections across all URLs
 * @param rate the operations per second, or 0 for a closed loop
 * @param r the read quorum, or empty for the bucket's default
 * @param w the write quorum, or empty for the bucket's default
 * @param conflicts the conflict policy to set on the bucket, or empty to leave it unchanged
 * @param fill whether every key is written once before the test
 * @param access the credentials
 */
public record LoadPlan(
    List<URI> urls,
    Workload workload,
    String bucket,
    int keys,
    int valueBytes,
    double theta,
    int connections,
    double rate,
    String r,
    String w,
    String conflicts,
    boolean fill,
    Duration warmup,
    Duration duration,
    long operations,
    Duration timeout,
    long seed,
    Access access) {
  /**
   * The credentials for a cluster.
   *
   * @param token the access token, or empty to send none
   * @param authorities the PEM file of trusted CA certificates, or null for the JDK's trust store
   */
  public record Access(String token, @Nullable Path authorities) {}

  /**
   * The minimum value size. A generated value starts with a header that holds a key index, a
   * sequence number and a checksum.
   */
  public static final int MIN_VALUE_BYTES = TestValues.MIN_BYTES;

  private static final String DATABASE = "redis-";
  private static final int MAX_VALUE_BYTES = 16 << 20;
  private static final int MAX_KEYS = 200_000_000;
  private static final int MAX_CONNECTIONS = 20_000;

  /**
   * Validates the parameters.
   *
   * @throws IllegalArgumentException if a parameter is invalid; the message says what is allowed
   */
  public LoadPlan {
    urls = List.copyOf(urls);
    check(!urls.isEmpty(), "at least one --url is required");
    boolean isRedis = isRedis(urls.get(0));
    String scheme = isRedis ? "redis" : "http";
    for (URI url : urls) {
      check(
          List.of(scheme, scheme + "s").contains(String.valueOf(url.getScheme()))
              && url.getHost() != null
              && url.getPort() > 0,
          "--url " + url + ": must be " + scheme + "://host:port or " + scheme + "s://host:port");
    }
    check(
        !isRedis || bucket.matches(DATABASE + "[0-9]{1,4}") && (r + w + conflicts).isEmpty(),
        "the Redis protocol does not support --r, --w or --conflicts, and its"
            + " --bucket is redis-0, redis-1, and so on");
    check(
        bucket.matches("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}"),
        "--bucket "
            + bucket
            + ": must be 1 to 128 characters of A-Z a-z 0-9 . _ - and not start with a dot");
    within("--keys", keys, 1, MAX_KEYS);
    within("--value-size", valueBytes, MIN_VALUE_BYTES, MAX_VALUE_BYTES);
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
        List.of("", "latest", "siblings").contains(conflicts),
        "--conflicts " + conflicts + ": must be latest or siblings");
  }

  /**
   * Creates the TLS context for encrypted connections.
   *
   * @return the context, or null if no URL uses TLS
   * @throws IllegalArgumentException if the CA file cannot be read
   */
  @Nullable SSLContext encryption() {
    if (urls.stream().noneMatch(LoadPlan::isEncrypted)) {
      return null;
    }
    try {
      return access.authorities() == null
          ? SSLContext.getDefault()
          : TrustedServers.in(access.authorities());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the default TLS context is unavailable", e);
    }
  }

  static boolean isEncrypted(URI url) {
    return List.of("https", "rediss").contains(url.getScheme());
  }

  private static boolean isRedis(URI url) {
    return List.of("redis", "rediss").contains(String.valueOf(url.getScheme()));
  }

  /** Returns whether the test uses the Redis protocol instead of HTTP. */
  boolean isRedis() {
    return isRedis(urls.get(0));
  }

  /** Returns the Redis database number that the bucket name encodes. */
  String database() {
    return bucket.substring(DATABASE.length());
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
    String targets = urls.size() + (urls.size() == 1 ? " url" : " urls");
    String loop = rate == 0 ? "closed loop" : "open loop at " + Math.round(rate) + "/s";
    return "workload %s (%s %% reads), %s keys %s, "
            .formatted(workload, workload.readPercent(), keys, choice)
        + "values of %s bytes, %s connections over %s, %s"
            .formatted(valueBytes, connections, targets, loop);
  }
}
