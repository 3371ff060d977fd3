package aitta.server.frontend.redis.channel;

import aitta.core.strong.row.Notice;

/** A connection that subscribes to Pub/Sub topics. Implementations must use identity equality. */
public interface Listener {
  /**
   * Receives a published message. Must not block.
   *
   * @param topic the subscription that matched: the message's channel, or a pattern
   */
  void take(PubSubTopic topic, Notice.Published message);
}
