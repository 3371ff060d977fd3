package aitta.server.eventual.hint;

import org.slf4j.Logger;

/**
 * Drops hints that tombstone garbage collection did not see, because they were in a copied
 * directory or a damaged table. Say A is restored from a copy with a hint x = 1 for C, and x was
 * deleted and its tombstone collected since: delivery would bring x back. So hints older than the
 * grace period go.
 */
record OutdatedHints(HintSetup setup, Logger log) {
  /** Drops the outdated hints of a copied directory. */
  void dropFrom(HintState state, HintRows rows) {
    if (setup.outdated().isCopied()) {
      long[] dropped = new long[1];
      rows.walk(
          new byte[0],
          null,
          (id, hint, bytes) -> {
            if (!hint.isDeleted() && isOutdated(hint)) {
              dropped[0]++;
              state.delete(id, hint, hint.siblings());
            }
            return true;
          });
      report(dropped[0], "this data directory is a copy");
    }
  }

  /** Moves the next few hints out of a damaged table, without the outdated ones. */
  void salvage(HintState state, HintTables tables, HintLookup lookup) {
    if (setup.disk().refusal() != null) {
      return;
    }
    long[] dropped = new long[1];
    tables.salvage(
        state.unwrittenBytes() == 0,
        (id, hint) -> {
          if (isOutdated(hint)) {
            dropped[0]++;
          } else {
            state.store(id, lookup.newest(id), hint.siblings(), hint.sinceMillis());
          }
        });
    report(dropped[0], "their table was damaged after they may have been delivered");
  }

  private boolean isOutdated(Hint hint) {
    return hint.sinceMillis() < setup.outdated().beforeMillis().getAsLong();
  }

  private void report(long count, String why) {
    if (count > 0) {
      String detail = "and their versions may have been deleted since";
      log.warn("{} old hints are dropped: {}, {}", count, why, detail);
    }
  }
}
