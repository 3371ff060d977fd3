package aitta.server.frontend.redis.channel;

import aitta.core.strong.row.Notice;

/** Connection that listens. Equal to none but itself. */
public interface Listener {
  /**
   * Takes a message; must not block.
   *
   * @param topic by which it has come: its channel, or a pattern that fits
   */
  void take(Topic topic, Notice.Published message);
}
