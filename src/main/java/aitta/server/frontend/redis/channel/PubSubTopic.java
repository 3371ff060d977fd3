package aitta.server.frontend.redis.channel;

import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.charset.StandardCharsets;

/**
 * A Pub/Sub channel or pattern to which a client can subscribe.
 *
 * @param bucket the database to which the topic belongs
 * @param name the channel name or pattern, with one character per byte
 */
public record PubSubTopic(String bucket, Kind kind, String name) {
  /** The kinds of topics. Ordinals are sent between nodes, so the order must not change. */
  public enum Kind {
    CHANNEL,
    PATTERN,
    /** A sharded channel ({@code SSUBSCRIBE}), which belongs to a Redis Cluster hash slot. */
    SHARDED
  }

  /** The channel on which Sentinel clients learn the address of a new master. */
  static final String SWITCH_MASTER = "+switch-master";

  /**
   * The number of slots into which channel names are hashed. Nodes announce their subscriptions to
   * each other as one bit per slot. These slots are unrelated to Redis Cluster's hash slots.
   */
  static final int SLOTS = 1024;

  /** The slot reserved for all pattern subscriptions. */
  static final int OF_PATTERNS = 0;

  public PubSubTopic(String bucket, Kind kind, byte[] name) {
    this(bucket, kind, new String(name, StandardCharsets.ISO_8859_1));
  }

  /**
   * Rejects a client's message on {@code +switch-master}, where only nodes may publish. A client
   * that could publish there could redirect other clients to any address and so steal their tokens.
   */
  public static void checkPublishable(byte[] channel) {
    if (SWITCH_MASTER.equals(new String(channel, StandardCharsets.ISO_8859_1))) {
      throw new RedisError(
          "NOPERM the channel " + SWITCH_MASTER + " is reserved for Sentinel announcements");
    }
  }

  static PubSubTopic of(Notice.Published message) {
    return new PubSubTopic(
        message.bucket(), message.isSharded() ? Kind.SHARDED : Kind.CHANNEL, message.channel());
  }

  public byte[] bytes() {
    return name.getBytes(StandardCharsets.ISO_8859_1);
  }

  int slot() {
    return kind == Kind.PATTERN ? OF_PATTERNS : 1 + Math.floorMod(name.hashCode(), SLOTS - 1);
  }
}
