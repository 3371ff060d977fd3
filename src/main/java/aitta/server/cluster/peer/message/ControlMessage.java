package aitta.server.cluster.peer.message;

/** Messages for infrequent administrative requests, which carry JSON documents with a topic. */
public final class ControlMessage {
  private ControlMessage() {}

  /**
   * An administrative request with a JSON body.
   *
   * @param topic selects the handler on the receiving node
   */
  public record ControlRequest(long id, String topic, String document)
      implements PeerMessage.PeerRequest {}

  /** The response to {@link ControlRequest}, with a JSON body. */
  public record ControlResponse(long id, String document) implements PeerMessage.PeerResponse {}
}
