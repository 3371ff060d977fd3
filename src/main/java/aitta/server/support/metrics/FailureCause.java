package aitta.server.support.metrics;

/** Whose fault it is that a request has failed. The names are label values of a metric. */
public enum FailureCause {
  /** The cluster could not serve a request that asked for nothing unusual. */
  UNAVAILABLE,
  /** The request met a bug or damaged data. */
  INTERNAL,
  /** Long requests of clients kept the range busy until the timeout. */
  BUSY,
  /** The request asked for more replicas, memory or speed than the cluster promises. */
  DEMANDING
}
