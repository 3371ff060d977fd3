package aitta.server.cluster.peer.message;

/** Messages between nodes for clients that follow buckets. */
public final class FeedMessage {
  private FeedMessage() {}

  /** Question to a node about all that changes there. */
  public sealed interface OfFeeds extends PeerMessage.Question {}

  /**
   * Asks a node to tell when something has changed in its replicas. Takes the place of the earlier
   * question of the same node. Answered by {@link Noticed}, as soon as there is something to tell,
   * and at least every other second.
   *
   * @param heard number of the last answer that has come; 0 for none
   * @param slots bits of the slots with buckets that are followed
   */
  public record Watch(long id, long heard, long[] slots) implements OfFeeds {}

  /**
   * Tells in which ranges something has changed since the answer before this one.
   *
   * @param number of this answer
   * @param lost whether there may have been more than is told here
   * @param changes for each the slot of the bucket in the upper half, and the range in the lower
   */
  public record Noticed(long id, long number, boolean lost, long[] changes)
      implements PeerMessage.Reply {}
}
