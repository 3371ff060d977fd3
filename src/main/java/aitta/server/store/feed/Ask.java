package aitta.server.store.feed;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.FetchChanges;

/** Question to the owner of a range. Equal to none but itself. */
final class Ask {
  /**
   * Maximum number of changes in a response. A cursor can only point between two responses, so this
   * must not exceed the number of changes between two cursors.
   */
  private static final int MAX_CHANGES = Reader.CURSOR_CHANGES;

  /** The same while a feed opens, when it requests all of its ranges. */
  private static final int FEW_CHANGES = 16;

  private static final byte[] ANY = new byte[0];

  /** Size of a change without its value, and of a large answer with values. */
  private static final long USUAL_BYTES = 256;

  private static final long LARGE_BYTES = 512 << 10;

  private final Course course;
  private final NodeId owner;
  private final int max;

  /**
   * @param isTrial whether to ask only for the place where the reader goes on
   */
  Ask(Course course, NodeId owner, boolean isTrial) {
    this.course = course;
    this.owner = owner;
    this.max = isTrial ? 0 : course.isKnown() ? MAX_CHANGES : FEW_CHANGES;
  }

  Course course() {
    return course;
  }

  NodeId owner() {
    return owner;
  }

  int range() {
    return course.range();
  }

  /** Makes the message that asks it. */
  FetchChanges message(
      long id, int epoch, String bucket, boolean strong, boolean latest, boolean values) {
    return new FetchChanges(
        id, range(), epoch, strong, bucket, prefix(), after(), max(), latest, values);
  }

  Place after() {
    return course.at();
  }

  byte[] prefix() {
    return course.reader() == null ? ANY : course.reader().request().prefix();
  }

  /** Size of the answer, about. */
  long bytes(boolean values) {
    return max == 0 ? 0 : values ? LARGE_BYTES : max * USUAL_BYTES;
  }

  /** Most changes in the answer. */
  int max() {
    return max;
  }
}
