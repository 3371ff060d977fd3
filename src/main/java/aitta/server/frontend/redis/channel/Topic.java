package aitta.server.frontend.redis.channel;

import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.protocol.RedisError;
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

  /** The channel on which Sentinel clients learn the address of a new master. */
  static final String SWITCH_MASTER = "+switch-master";

  /** Number of slots over which the names of channels are spread. */
  static final int SLOTS = 1024;

  /** Slot of all patterns. */
  static final int OF_PATTERNS = 0;

  public Topic(String bucket, Kind kind, byte[] name) {
    this(bucket, kind, new String(name, StandardCharsets.ISO_8859_1));
  }

  /**
   * Refuses the channel that is reserved for the nodes. A client that could publish there could
   * redirect other clients, with their tokens, to any address.
   */
  public static void checkPublishable(byte[] channel) {
    if (SWITCH_MASTER.equals(new String(channel, StandardCharsets.ISO_8859_1))) {
      throw new RedisError(
          "NOPERM the channel " + SWITCH_MASTER + " is reserved for Sentinel announcements");
    }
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
