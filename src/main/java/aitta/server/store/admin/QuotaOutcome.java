package aitta.server.store.admin;

/** The outcome of setting or removing a quota. */
public enum QuotaOutcome {
  CHANGED,
  /** The cluster may still contain nodes that do not enforce quotas. */
  NEEDS_UPGRADE
}
