package aitta.client.transport;

import aitta.client.ClientBuilder;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client, created by {@link ClientBuilder}.
 *
 * @param nodes the URLs of the seed nodes, without a trailing slash
 * @param followsRing whether to discover the ring and send each request to an owner of its key
 * @param ringInterval how often to refresh the ring while the client is in use
 * @param deadline the time limit of each call, including retries, or null for the default
 * @param networkAllowance the time that is added to the timeout of each attempt
 * @param region the preferred region, or null for that of the first seed node that responds
 * @param nanos the monotonic clock that measures deadlines and the idle time of change feeds
 */
public record ClientSettings(
    List<URI> nodes,
    boolean followsRing,
    Duration ringInterval,
    @Nullable Duration deadline,
    Duration networkAllowance,
    @Nullable String region,
    LongSupplier nanos) {
  public ClientSettings {
    nodes = List.copyOf(nodes);
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a client needs the address of at least one node");
    }
    if (deadline != null && (deadline.isNegative() || deadline.isZero())) {
      throw new IllegalArgumentException("the deadline must be positive, but is " + deadline);
    }
    if (networkAllowance.isNegative()) {
      throw new IllegalArgumentException(
          "the network allowance must not be negative, but is " + networkAllowance);
    }
  }
}
