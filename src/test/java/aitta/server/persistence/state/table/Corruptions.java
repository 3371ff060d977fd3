package aitta.server.persistence.state.table;

import java.util.Set;

/** Creates corruption exceptions for fake stores in tests. */
public final class Corruptions {
  private Corruptions() {}

  /** Returns the exception that a read throws when it encounters a corrupt block. */
  public static CorruptionException of(TableId table) {
    return new CorruptionException(
        "a block of " + table + " is damaged", null, Set.of(table), null);
  }
}
