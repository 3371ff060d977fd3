package aitta.server.cluster.request;

/** Response to a coordinator that never leaves this node, and so needs no wire format. */
public interface LocalResponse {
  /** The id of the request, from {@link RunningRequest#open}. */
  long id();
}
