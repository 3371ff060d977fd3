package aitta.core.strong.row;

import aitta.core.model.Key;

/**
 * A notification that subscribers receive once a request is committed. Notifications are never
 * persisted.
 */
public sealed interface Notice {
  /** Returns the size of the key, or of the channel and the message, in bytes. */
  long bytes();

  /**
   * A keyspace notification: a key has changed.
   *
   * @param kind the event's class, as a letter of the Redis setting {@code notify-keyspace-events}
   * @param event the event's name in Redis
   */
  record Changed(Key key, char kind, String event) implements Notice {
    public static Changed expired(Key key) {
      return new Changed(key, 'x', "expired");
    }

    @Override
    public long bytes() {
      return key.name().length;
    }
  }

  /**
   * A pub/sub message for the subscribers of a channel.
   *
   * @param bucket the database to which the channel belongs
   * @param isSharded whether the channel is a shard channel, as in Redis Cluster
   */
  record Published(String bucket, boolean isSharded, byte[] channel, byte[] message)
      implements Notice {
    @Override
    public long bytes() {
      return (long) channel.length + message.length;
    }
  }
}
