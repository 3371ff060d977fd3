package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings of hinted handoff: versions kept for owners that cannot be reached.
 *
 * @param maxBytes of all hints of this node
 * @param maxAge past which a hint is left to anti-entropy, if an owner holds its version
 * @param batchBytes delivered at once; a larger version is sent alone
 * @param batchCount versions delivered at once
 * @param rateBytesPerSecond to one owner
 * @param deliveryInterval between attempts while hints are left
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
