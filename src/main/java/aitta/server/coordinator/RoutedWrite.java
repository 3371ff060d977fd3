package aitta.server.coordinator;

import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;

/**
 * Plain write that one of the owners on its route is to coordinate.
 *
 * @param earlierAttempts versions of it that owners asked before may have made: later ones replace
 *     them
 */
record RoutedWrite(Request.Write request, ClientContext earlierAttempts, Route route) {
  /** The same write, by the owners of now. */
  static RoutedWrite of(
      Request.Write request, ClientContext earlierAttempts, CoordinatorContext shared) {
    return new RoutedWrite(request, earlierAttempts, shared.routes().of(request.key()));
  }
}
