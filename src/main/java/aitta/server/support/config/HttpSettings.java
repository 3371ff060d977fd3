package aitta.server.support.config;

import aitta.api.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Limits of the HTTP server.
 *
 * @param maxFeeds clients that follow a bucket at the same time
 * @param maxBytesInFlight bytes of request and answer bodies held at once
 * @param bodyTimeout without a byte of a body, before 408
 * @param minBodyRate bytes a second of a body over longer times, before 408; 0 for any
 * @param streamTimeout without a line sent of a streamed listing, before its connection is cut
 * @param idleTimeout without a byte on a connection, before it is closed
 * @param maxUriLength bytes
 * @param serverNames names of this node beside {@code aitta.cluster.host}, in lower case
 */
public record HttpSettings(
    int port,
    int maxConnections,
    int maxRequestsInFlight,
    int maxFeeds,
    long maxBytesInFlight,
    Duration bodyTimeout,
    int minBodyRate,
    Duration streamTimeout,
    Duration idleTimeout,
    int maxUriLength,
    Set<String> serverNames) {
  private static final long LARGEST_BODY = 16L << 20;
  private static final Pattern NAME = Pattern.compile("[a-z0-9_][a-z0-9_.-]{0,252}");

  public HttpSettings {
    InvalidSettingException.unless(
        idleTimeout.compareTo(bodyTimeout) > 0,
        "aitta.http.idle-timeout",
        DurationText.format(idleTimeout),
        "must be longer than aitta.http.body-timeout = "
            + DurationText.format(bodyTimeout)
            + ", or a connection is closed before the 408 is sent");
  }

  /**
   * Bytes that bodies may hold on a heap of this size: no more than a quarter, whatever the
   * setting, but enough for the largest one.
   */
  public long maxBytesInFlight(long heapBytes) {
    return Math.min(maxBytesInFlight, Math.max(LARGEST_BODY, heapBytes / 4));
  }

  static HttpSettings read(SettingReader reader) {
    return new HttpSettings(
        reader.port("aitta.http.port"),
        reader.integer("aitta.http.max-connections", 1, 100_000),
        reader.integer("aitta.http.max-requests-in-flight", 1, 100_000),
        reader.integer("aitta.http.max-feeds", 1, 100_000),
        reader.size("aitta.http.max-bytes-in-flight", "16MiB", "64GiB"),
        reader.duration("aitta.http.body-timeout", "1s", "10m"),
        reader.smallSize("aitta.http.min-body-rate", "0B", "1MiB"),
        reader.duration("aitta.http.stream-timeout", "1s", "10m"),
        reader.duration("aitta.http.idle-timeout", "61s", "1h"),
        reader.smallSize("aitta.http.max-uri-length", "4KiB", "64KiB"),
        names(reader.words("aitta.http.server-names")));
  }

  private static Set<String> names(List<String> words) {
    Set<String> names = new TreeSet<>();
    for (String word : words) {
      String name = word.toLowerCase(Locale.ROOT);
      InvalidSettingException.unless(
          NAME.matcher(name).matches(),
          "aitta.http.server-names",
          word,
          "must be names alone, such as aitta.example.com, without scheme and port");
      names.add(name);
    }
    return names;
  }
}
