package aitta.server.cluster.peer;

/**
 * The messages that were in a channel to a node at one moment. A sender uses it to tell a lost
 * message from one that waits behind others on a slow link, which no timeout can do.
 */
@FunctionalInterface
public interface Backlog {
  Backlog NONE = () -> true;

  /**
   * Returns whether all these messages are known to have arrived or to have been lost. Otherwise
   * this method probes the channel, so that a later call can know more. It does not block.
   */
  boolean isCleared();
}
