package aitta.server.cluster.control;

import aitta.api.MissingNode;
import aitta.core.model.NodeId;

/** The outcome of an administrative request to one node. */
public sealed interface ControlOutcome<R> {
  /** The node has executed the request. */
  record Responded<R>(R value) implements ControlOutcome<R> {}

  /** The handler failed, or its response is malformed. The request may have taken effect. */
  record Failed<R>(String detail) implements ControlOutcome<R> {}

  /** The node has not run the handler, for example because it is starting. */
  record Refused<R>(String detail) implements ControlOutcome<R> {}

  /** The node does not know the topic. No other outcome allows a fallback for older releases. */
  record Unsupported<R>() implements ControlOutcome<R> {}

  /** The request timed out, or a message was dropped. The request may still take effect. */
  record NoResponse<R>() implements ControlOutcome<R> {}

  default boolean isResponse(R expected) {
    return this instanceof Responded<R> responded && responded.value().equals(expected);
  }

  /** Describes any outcome but {@link Responded} for an operator. */
  default MissingNode asMissing(NodeId node) {
    if (this instanceof Unsupported<R>) {
      return new MissingNode(node.value(), MissingNode.Reason.OLD_VERSION);
    } else if (this instanceof Refused<R> refused) {
      return new MissingNode(node.value(), MissingNode.Reason.NO_RESPONSE, refused.detail());
    }
    String failure = this instanceof Failed<R> failed ? failed.detail() : null;
    return new MissingNode(node.value(), MissingNode.Reason.NO_RESPONSE, failure);
  }
}
