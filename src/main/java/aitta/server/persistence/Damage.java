package aitta.server.persistence;

import aitta.core.codec.MalformedException;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.CorruptionException;
import org.jspecify.annotations.Nullable;

/** Distinguishes corrupt data, which must be replaced, from failures that a retry may overcome. */
public final class Damage {
  private Damage() {}

  /**
   * Returns whether the failure means that a table or its journal events are corrupt or malformed.
   */
  public static boolean isDamage(@Nullable Throwable failure) {
    return isDamage(failure, true);
  }

  /**
   * Returns whether the failure means that this node's disk has corrupted a table or its journal
   * events. Malformed data does not count, because a bug may have caused it on all nodes.
   */
  public static boolean isDamageOfDisk(@Nullable Throwable failure) {
    return isDamage(failure, false);
  }

  private static boolean isDamage(@Nullable Throwable failure, boolean includesMalformed) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CorruptionException corruption) {
        // Corruption that stops writes was found by compaction and may be in another table. This
        // table may be intact once the store is reopened.
        return !corruption.stopsWrites();
      }
      if (includesMalformed && cause instanceof MalformedException
          || cause instanceof JournalCorruptException) {
        return true;
      }
    }
    return false;
  }
}
