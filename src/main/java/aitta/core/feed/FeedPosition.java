package aitta.core.feed;

import aitta.core.codec.Hashes;
import aitta.core.model.NodeId;
import java.nio.charset.StandardCharsets;

/**
 * A client's position in the change feed of one range: the client has received all changes numbered
 * below {@code number}. Each owner of the range numbers its changes independently, and can
 * translate positions that other owners issued.
 *
 * <p>The feed holds only the newest change of each key, so a client that lags behind may not have
 * seen every key below its position. For example, key K has number 5 at owner A, changes again, and
 * moves to 90. A client that then reads from 0 to 50 does not see K. If change 90 is lost with A's
 * disk, K is back at its old number on all owners. After a failover or restart, the client
 * therefore resumes from {@link #complete}, the number at which it last reached the end of the
 * feed.
 *
 * <p>In a strong bucket a client always resumes from {@link #complete}. There, {@code number} is
 * the end of the feed at the time of the response, and only serves to detect a rollback.
 *
 * @param start identifies the owner that issued the position, and changes whenever that owner's
 *     replica restarts; 0 if no owner issued the position
 * @param number the number of the next change to read, see {@link #numberOf}
 * @param began during an initial read from {@link #BEGINNING}, the owner's next change number when
 *     that read began; 0 once the client has reached the end of the feed
 * @param provisional {@code number} minus {@link #complete}
 */
public record FeedPosition(long start, long number, long began, long provisional) {
  private static final int POSITION_BITS = 20;

  /**
   * The number of low bits of {@link #start} that are random. The bits above them hold a hash of
   * the node's name.
   */
  private static final int RANDOM_BITS = 40;

  /** The position before all changes. A client that starts here receives every key once. */
  public static final FeedPosition BEGINNING = new FeedPosition(0, 0);

  /**
   * The position after all existing changes. A client that starts here receives only later changes.
   */
  public static final FeedPosition NOW = new FeedPosition(0, Long.MAX_VALUE);

  public FeedPosition(long start, long number) {
    this(start, number, 0);
  }

  public FeedPosition(long start, long number, long began) {
    this(start, number, began, 0);
  }

  /**
   * Returns a new random value for {@link #start}, which identifies one run of a replica. The value
   * embeds a hash of the node's name, so that {@link #isFrom} recognizes the node. Incrementing the
   * value preserves the hash.
   */
  public static long startOf(NodeId node, long random) {
    return (hashOf(node) << RANDOM_BITS) + 1 + Math.floorMod(random, 1L << (RANDOM_BITS - 1));
  }

  /**
   * Returns whether {@code node} issued this change feed position, according to a 24-bit hash of
   * the node's name.
   */
  public boolean isFrom(NodeId node) {
    return start != 0 && start >>> RANDOM_BITS == hashOf(node);
  }

  private static long hashOf(NodeId node) {
    return Hashes.crc32c(node.value().getBytes(StandardCharsets.US_ASCII)) & 0xFFFFFFL;
  }

  /**
   * Returns the change number at which the client last reached the end of the feed. The client
   * resumes from this number after a failover or a restart of the owner.
   */
  public long complete() {
    return number - provisional;
  }

  /**
   * Returns whether the client has read beyond {@link #complete} without reaching the end of the
   * feed. It would receive those changes again after a failover or a restart of the owner.
   */
  public boolean isProvisional() {
    return provisional > 0;
  }

  /**
   * Advances the feed position to {@code next} but leaves {@link #complete} unchanged. Use this
   * method instead of {@link #movedTo} if the feed has further changes that the owner could still
   * lose in a crash.
   */
  public FeedPosition pausedAt(long next) {
    return new FeedPosition(start, next, began, next - complete());
  }

  /**
   * Advances both the feed position and {@link #complete} to {@code next}. Use this method only if
   * the feed has no further changes, or only committed changes that cannot be lost.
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
