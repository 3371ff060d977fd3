package aitta.core.feed;

import aitta.core.codec.Hashes;
import aitta.core.model.NodeId;
import java.nio.charset.StandardCharsets;

/**
 * A reader's position in the change feed of one range: the reader has received all changes numbered
 * below {@code number}. Only owners create positions and translate those of other owners.
 *
 * <p>A reader that has not reached the end of the feed may lack keys that the owner already had at
 * that number. For example, key K has number 5 at owner A, changes again, and moves to 90. A reader
 * that has then read from 0 to 50 has not seen K. If change 90 is lost with A's disk, K is back at
 * its old number on all owners. So at another owner, or after a restart, the reader resumes from
 * {@link #complete}, the number at which it last reached the end.
 *
 * <p>In a strong bucket a reader always resumes from {@link #complete}. There, {@code number} is
 * the end of the history at the time of the response and only serves to detect a rollback.
 *
 * @param start the id of the log incarnation that issued the position, or 0 if no owner issued it
 * @param number the number of the next change to read, see {@link #numberOf}
 * @param began during an initial read from {@link #BEGINNING}, the owner's next change number when
 *     that read began; 0 once the reader has reached the end
 * @param provisional the distance from {@link #complete} to {@code number}
 */
public record FeedPosition(long start, long number, long began, long provisional) {
  private static final int POSITION_BITS = 20;

  /**
   * The number of low bits in an incarnation id that are random. The bits above them hold a hash of
   * the node's name.
   */
  private static final int RANDOM_BITS = 40;

  /** The position before all changes. A reader that starts here receives every key once. */
  public static final FeedPosition BEGINNING = new FeedPosition(0, 0);

  /**
   * The position after all existing changes. A reader that starts here receives only later changes.
   */
  public static final FeedPosition NOW = new FeedPosition(0, Long.MAX_VALUE);

  public FeedPosition(long start, long number) {
    this(start, number, 0);
  }

  public FeedPosition(long start, long number, long began) {
    this(start, number, began, 0);
  }

  /**
   * Returns a random incarnation id that embeds a hash of the node's name, so that {@link #isFrom}
   * recognizes the node. Incrementing the id preserves the hash.
   */
  public static long startOf(NodeId node, long random) {
    return (hashOf(node) << RANDOM_BITS) + 1 + Math.floorMod(random, 1L << (RANDOM_BITS - 1));
  }

  /** Returns whether {@code node} issued this position, according to a 24-bit hash of its name. */
  public boolean isFrom(NodeId node) {
    return start != 0 && start >>> RANDOM_BITS == hashOf(node);
  }

  private static long hashOf(NodeId node) {
    return Hashes.crc32c(node.value().getBytes(StandardCharsets.US_ASCII)) & 0xFFFFFFL;
  }

  /** Returns the change number at which the reader was last fully caught up with the owner. */
  public long complete() {
    return number - provisional;
  }

  /**
   * Returns whether the reader has not caught up yet, so that it would have to re-read changes at
   * another owner or after a restart of this one.
   */
  public boolean isProvisional() {
    return provisional > 0;
  }

  /**
   * Advances the position to {@code next} but leaves {@link #complete} unchanged. Use this instead
   * of {@link #movedTo} when unread changes follow that the owner could still lose.
   */
  public FeedPosition pausedAt(long next) {
    return new FeedPosition(start, next, began, next - complete());
  }

  /**
   * Advances the position to {@code next} for a reader that has received every change below it. Use
   * this only if no changes follow, or only committed ones that cannot be lost.
   */
  public FeedPosition movedTo(long next) {
    return new FeedPosition(start, next, next < began ? began : 0);
  }

  /**
   * Returns the change number for a change within a journal event.
   *
   * @param event the sequence number of the event that contains the change
   * @param position the index of the change within the event, from 0 to 2^20 - 1
   */
  public static long numberOf(long event, int position) {
    return (event << POSITION_BITS) + position;
  }

  /** Returns the first change number after all changes of the given event. */
  public static long firstNumberAfter(long event) {
    return numberOf(event + 1, 0);
  }
}
