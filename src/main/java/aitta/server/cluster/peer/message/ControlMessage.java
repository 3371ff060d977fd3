package aitta.server.cluster.peer.message;

/** Messages for operators' requests, which are rare: JSON documents with a topic. */
public final class ControlMessage {
  private ControlMessage() {}

  /**
   * Question with a JSON document.
   *
   * @param topic names the handler on the receiving node
   */
  public record Ask(long id, String topic, String document) implements PeerMessage.Question {}

  /** Answer with a JSON document. */
  public record Told(long id, String document) implements PeerMessage.Reply {}
}
