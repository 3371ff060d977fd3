package aitta.server.eventual.replica.table;

import aitta.core.codec.MalformedException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Records how complete a replica's table is known to be. It determines the replica's {@link
 * RecoveryState} at startup.
 */
public sealed interface Completeness {
  /**
   * The replica was caught up when it ran in the data directory with this id, while its replica set
   * had this epoch.
   */
  record CaughtUp(String directoryId, int epoch) implements Completeness {}

  /** The table may lack acknowledged writes, so the replica must catch up. */
  enum Partial implements Completeness {
    /**
     * The table was created empty and has received only new writes since. It therefore holds no key
     * that an earlier round of tombstone garbage collection removed.
     */
    ONLY_NEW_WRITES,
    /** The table may have data from another replica, or from before it was damaged. */
    MAY_HAVE_OLD_DATA
  }

  /**
   * Encodes this value for storage: {@code directory@epoch} if caught up, an empty array for {@code
   * ONLY_NEW_WRITES}, and null (no row) otherwise.
   */
  default byte @Nullable [] toRow() {
    return switch (this) {
      case CaughtUp caughtUp ->
          (caughtUp.directoryId() + '@' + caughtUp.epoch()).getBytes(StandardCharsets.UTF_8);
      case Partial.ONLY_NEW_WRITES -> new byte[0];
      case Partial.MAY_HAVE_OLD_DATA -> null;
    };
  }

  /**
   * Decodes the result of {@link #toRow}.
   *
   * @throws MalformedException if the row has any other content
   */
  static Completeness ofRow(byte @Nullable [] row) {
    if (row == null || row.length == 0) {
      return row == null ? Partial.MAY_HAVE_OLD_DATA : Partial.ONLY_NEW_WRITES;
    }
    String text = new String(row, StandardCharsets.UTF_8);
    int at = text.lastIndexOf('@');
    try {
      return new CaughtUp(text.substring(0, at), Integer.parseInt(text.substring(at + 1)));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new MalformedException(
          "the replica's stored recovery state is malformed: expected directory@epoch, but found '"
              + text
              + "'");
    }
  }
}
