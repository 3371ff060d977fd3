package aitta.server.persistence.state;

/** Derives the settings of a store for a test. */
public final class TestStateSettings {
  private TestStateSettings() {}

  public static StateSettings withMemtableBytes(StateSettings base, long bytes) {
    return new StateSettings(
        bytes,
        base.blockCacheBytes(),
        base.maxBackgroundJobs(),
        base.maxOpenFiles(),
        base.blobThresholdBytes(),
        base.reserveBytes(),
        base.filesPerTable());
  }
}
