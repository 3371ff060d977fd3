package aitta.server.cluster.request;

/**
 * A response from a local actor to a coordinator. It never leaves the node, so it needs no wire
 * format.
 */
public interface LocalResponse {
  /** Returns the request id that {@link RunningRequest#open} assigned. */
  long id();
}
