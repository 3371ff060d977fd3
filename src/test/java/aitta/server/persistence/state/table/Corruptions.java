package aitta.server.persistence.state.table;

import java.util.Set;

/** Makes what only the store can throw, for disks that stand in for it. */
public final class Corruptions {
  private Corruptions() {}

  /** Failure of a read that has met a damaged block. */
  public static CorruptionException of(TableId table) {
    return new CorruptionException(
        "a block of " + table + " is damaged", null, Set.of(table), null);
  }
}
