package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The busiest keys, buckets, ranges and clients of the last ten seconds, returned by {@code GET
 * /v1/cluster/top}. All rates are estimated from a sample. A request with several keys counts once
 * for each key. Each list begins with its busiest entry.
 *
 * @param bytesPerSecond the size of the keys and values that clients sent and received
 */
public record TopReport(
    double requestsPerSecond,
    double bytesPerSecond,
    List<Entry> keys,
    List<Entry> buckets,
    List<Entry> ranges,
    List<Entry> clients,
    List<MissingNode> missing) {

  /** The maximum length of each list. */
  public static final int MAX_ENTRIES = 100;

  public TopReport {
    requestsPerSecond = rounded(requestsPerSecond);
    bytesPerSecond = rounded(bytesPerSecond);
    keys = List.copyOf(keys);
    buckets = List.copyOf(buckets);
    ranges = List.copyOf(ranges);
    clients = List.copyOf(clients);
    missing = List.copyOf(missing);
  }

  private static double rounded(double rate) {
    return Math.round(100 * rate) / 100.0;
  }

  /** The rate by which the lists are sorted and cut off. */
  public enum Order {
    REQUESTS,
    BYTES
  }

  /**
   * The traffic of one key, bucket, range or client. A key also has its bucket and range; other
   * components that do not apply are null.
   *
   * @param key a {@link aitta.api.text.KeyText#label}
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Entry(
      @Nullable String bucket,
      @Nullable String key,
      @Nullable Integer range,
      @Nullable ClientName client,
      double requestsPerSecond,
      double bytesPerSecond) {

    /** Returns a copy with other rates, rounded to two decimals. */
    public Entry at(double requests, double bytes) {
      return new Entry(bucket, key, range, client, rounded(requests), rounded(bytes));
    }
  }
}
