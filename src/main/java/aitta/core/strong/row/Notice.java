package aitta.core.strong.row;

import aitta.core.model.Key;

/** What others are told of once a request is decided. Nothing of it is stored. */
public sealed interface Notice {
  /**
   * A key has changed.
   *
   * @param kind letter for the kind of event, as the setting {@code notify-keyspace-events} of
   *     Redis has them
   * @param event as Redis names it
   */
  record Changed(Key key, char kind, String event) implements Notice {
    public static Changed expired(Key key) {
      return new Changed(key, 'x', "expired");
    }
  }

  /**
   * A message to those who listen to a channel.
   *
   * @param bucket database to which the channel belongs
   * @param isSharded whether it is a channel of a slot, as clients of a Redis cluster know them
   */
  record Published(String bucket, boolean isSharded, byte[] channel, byte[] message)
      implements Notice {}
}
