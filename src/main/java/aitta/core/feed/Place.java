package aitta.core.feed;

import aitta.core.codec.Hashes;
import aitta.core.model.NodeId;
import java.nio.charset.StandardCharsets;

/**
 * Where a reader is in the changes of one range: it has been told all that are numbered below
 * {@code number}. Only owners make places, and know what one of another owner means here.
 *
 * <p>Short of the end, that is less than all that the owner had at that number. Key K has number 5
 * at A, changes again, and moves to 90. A reader that has come from 0 to 50 knows nothing of K. If
 * 90 is lost with the disk of A, K is where it was, at all owners. So only the place at which the
 * reader was last at the end, {@link #complete}, counts under another start.
 *
 * <p>In a strong bucket a reader always continues from {@link #complete}, and {@code number} is the
 * end of the history at the time of the response. It only serves to detect a rollback.
 *
 * @param start id of the log start under which the owner has told the number; 0 for no owner
 * @param number of the next change there, see {@link #numberOf}
 * @param began of a first read, from {@link #BEGINNING} on: the next number when that began; 0 once
 *     it has reached the end
 * @param provisional distance from {@link #complete} to {@code number}
 */
public record Place(long start, long number, long began, long provisional) {
  private static final int POSITION_BITS = 20;

  /** Bits of a start id below the hash of the node's name. */
  private static final int RANDOM_BITS = 40;

  /** Before everything there is: who goes on from here is told of each key once. */
  public static final Place BEGINNING = new Place(0, 0);

  /** Behind everything there is: who goes on from here is told what changes later. */
  public static final Place NOW = new Place(0, Long.MAX_VALUE);

  public Place(long start, long number) {
    this(start, number, 0);
  }

  public Place(long start, long number, long began) {
    this(start, number, began, 0);
  }

  /**
   * Returns a start id from which {@link #isFrom} recognizes the node. The ids that follow it have
   * the same property.
   */
  public static long startOf(NodeId node, long random) {
    return (hashOf(node) << RANDOM_BITS) + 1 + Math.floorMod(random, 1L << (RANDOM_BITS - 1));
  }

  /** Whether this node issued the position, according to a 24-bit hash of its name. */
  public boolean isFrom(NodeId node) {
    return start != 0 && start >>> RANDOM_BITS == hashOf(node);
  }

  private static long hashOf(NodeId node) {
    return Hashes.crc32c(node.value().getBytes(StandardCharsets.US_ASCII)) & 0xFFFFFFL;
  }

  /** Number at which the owner had nothing that is newer than what the reader was told. */
  public long complete() {
    return number - provisional;
  }

  /** Whether the reader would have to go back at another owner, or after a restart of this one. */
  public boolean isProvisional() {
    return provisional > 0;
  }

  /** As {@link #movedTo}, where changes follow that the owner may yet lose. */
  public Place pausedAt(long next) {
    return new Place(start, next, began, next - complete());
  }

  /**
   * Returns where the reader is once it has been told everything below {@code next}, and nothing
   * follows, or only what is decided.
   */
  public Place movedTo(long next) {
    return new Place(start, next, next < began ? began : 0);
  }

  /**
   * Numbers a change.
   *
   * @param event number of the event that has it
   * @param position of the change in that event, from 0; below 2^20
   */
  public static long numberOf(long event, int position) {
    return (event << POSITION_BITS) + position;
  }

  /** Number of the next change once an event has been told as a whole. */
  public static long behind(long event) {
    return numberOf(event + 1, 0);
  }
}
