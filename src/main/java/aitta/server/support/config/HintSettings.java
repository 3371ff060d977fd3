package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings for hinted handoff, in which a node stores writes on behalf of unreachable owners.
 *
 * @param maxBytes the maximum total size of the hints on this node
 * @param maxAge the age after which a hint is dropped in favor of anti-entropy, provided that an
 *     owner holds its version
 * @param batchBytes the maximum size of a delivery batch; a larger version is sent in a batch of
 *     its own
 * @param batchCount the maximum number of versions in a delivery batch
 * @param rateBytesPerSecond the maximum delivery rate to one owner
 * @param deliveryInterval the time between delivery attempts while hints remain
 */
public record HintSettings(
    long maxBytes,
    Duration maxAge,
    int batchBytes,
    int batchCount,
    long rateBytesPerSecond,
    Duration deliveryInterval) {

  static HintSettings read(SettingReader reader) {
    return new HintSettings(
        reader.size("aitta.hint.max-size", "1MiB", "1TiB"),
        reader.duration("aitta.hint.max-age", "1s", "30d"),
        reader.smallSize("aitta.hint.batch-bytes", "64KiB", "64MiB"),
        reader.integer("aitta.hint.batch-count", 1, 10_000),
        reader.size("aitta.hint.rate", "64KiB", "10GiB"),
        reader.duration("aitta.hint.delivery-interval", "100ms", "10m"));
  }
}
