package aitta.server.support.config;

/** Determines when a write counts as durable and may be acknowledged. */
public enum Durability {
  /** A write is acknowledged after it has been fsynced. */
  SYNC,
  /**
   * A write is acknowledged once the operating system has it. An fsync follows within the sync
   * interval.
   */
  PERIODIC
}
