package aitta.server.cluster.request;

import org.jspecify.annotations.Nullable;

/**
 * Either the result of an operation, or the reason why a starting or leaving node cannot execute
 * it.
 */
public sealed interface NodeReply<T> {
  record Given<T>(@Nullable T value) implements NodeReply<T> {}

  /** The node is starting or leaving, and did not execute the operation. */
  record NotReady<T>(String detail) implements NodeReply<T> {}
}
