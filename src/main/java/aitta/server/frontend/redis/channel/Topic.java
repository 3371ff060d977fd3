package aitta.server.frontend.redis.channel;

import aitta.core.strong.row.Notice;
import java.nio.charset.StandardCharsets;

/**
 * What a client can listen to.
 *
 * @param bucket database to which it belongs
 * @param name of the channel, or the pattern; one character per byte
 */
public record Topic(String bucket, Kind kind, String name) {
  /** Kinds of topics. Their order is part of the messages between nodes. */
  public enum Kind {
    CHANNEL,
    PATTERN,
    /** Channel of a slot, as clients of a Redis cluster know them. */
    SHARDED
  }

  /** Number of slots over which the names of channels are spread. */
  static final int SLOTS = 1024;

  /** Slot of all patterns. */
  static final int OF_PATTERNS = 0;

  public Topic(String bucket, Kind kind, byte[] name) {
    this(bucket, kind, new String(name, StandardCharsets.ISO_8859_1));
  }

  static Topic of(Notice.Published message) {
    return new Topic(
        message.bucket(), message.isSharded() ? Kind.SHARDED : Kind.CHANNEL, message.channel());
  }

  public byte[] bytes() {
    return name.getBytes(StandardCharsets.ISO_8859_1);
  }

  int slot() {
    return kind == Kind.PATTERN ? OF_PATTERNS : 1 + Math.floorMod(name.hashCode(), SLOTS - 1);
  }
}
