package aitta.server.cluster.request;

/** Reply of a node, or the reason why it cannot give one while it starts or leaves. */
public sealed interface NodeReply<T> {
  record Given<T>(T value) implements NodeReply<T> {}

  /** The node is starting or leaving; nothing was done. */
  record NotReady<T>(String detail) implements NodeReply<T> {}
}
