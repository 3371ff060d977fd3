package aitta.server.support.config;

import aitta.core.model.KeyRange;

/**
 * Parameters of the consistent hashing ring, which must be equal on all nodes.
 *
 * @param ranges the number of key ranges (Q in the Dynamo paper), a power of two from 16 to 65536
 * @param replicas the replication factor (N in the Dynamo paper), from 1 to 16
 */
public record RingSettings(int ranges, int replicas) {
  public RingSettings {
    InvalidSettingException.unless(
        Integer.bitCount(ranges) == 1
            && ranges >= KeyRange.MIN_COUNT
            && ranges <= KeyRange.MAX_COUNT,
        "aitta.ring.ranges",
        ranges,
        String.format(
            "must be a power of two from %s to %s, such as 128",
            KeyRange.MIN_COUNT, KeyRange.MAX_COUNT));
  }

  static RingSettings read(SettingReader reader) {
    return new RingSettings(
        reader.integer("aitta.ring.ranges"), reader.integer("aitta.ring.replicas", 1, 16));
  }
}
