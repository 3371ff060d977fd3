package aitta.server.backup.format;

import aitta.core.raft.Position;
import java.util.Objects;

/**
 * Says how current a node's copy of the strong buckets of one range is in a one-time backup.
 *
 * @param isWhole false if the replica was still receiving a Raft snapshot, so that the backup has
 *     none of its objects
 * @param last the last entry of the replica's Raft log. The saved objects include all entries
 */
public record LogEnd(int range, boolean isWhole, Position last) {
  public LogEnd {
    Objects.requireNonNull(last);
  }

  /** Returns whether a restore must prefer this copy to another copy of the same range. */
  public boolean isBetterThan(LogEnd other) {
    return isWhole == other.isWhole ? last.compareTo(other.last) > 0 : isWhole;
  }
}
