package aitta.server.eventual.coordinator;

import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.eventual.replica.VersionRequester;

/**
 * A write together with the route of its key. This class chooses the node that coordinates the
 * write.
 *
 * <p>Suppose that A, B and C own the key. If the write arrives at A, a {@link WriteCoordinator}
 * runs there. If the write arrives at D, a {@link WriteForwarder} sends it to A, which runs a
 * {@link ForwardedWrite}. If A fails, D tries B and C. If no owner accepts the write, D coordinates
 * it as a fallback node. An owner also acts as a fallback node for a sloppy write if a pending
 * change of owners blocks its replica for too long.
 *
 * @param earlierAttempts versions that earlier attempts at this write may have created, which the
 *     next attempt supersedes
 */
record RoutedWrite(Request.Write request, ClientContext earlierAttempts, Route route) {
  /**
   * Starts a write with the current owners. This node coordinates the write if it is an owner. It
   * forwards the write if it is not an owner, if its disk is slow, or if its replica cannot assign
   * a version.
   */
  static Coordinator start(
      CoordinatorContext shared,
      Request.Write write,
      ClientContext earlierAttempts,
      RunningRequest running) {
    RoutedWrite task = new RoutedWrite(write, earlierAttempts, shared.routes().of(write.key()));
    return task.route().isOwner(shared.self()) && !shared.peers().phases().hasSlowDisk()
        ? task.coordinateAsOwner(shared, running)
        : WriteForwarder.create(shared, task, running);
  }

  Coordinator coordinateAsOwner(CoordinatorContext shared, RunningRequest running) {
    return WriteCoordinator.create(
        shared,
        this,
        running,
        (latest, refused) -> latest.afterOwnRefusal(shared, running, refused));
  }

  private Coordinator afterOwnRefusal(
      CoordinatorContext shared, RunningRequest running, VersionRequester.Refused refused) {
    if (Retry.isReplicaSetChanging(refused.reason())) {
      if (Retry.hasWaitedEnough(shared, request, running)) {
        return WriteCoordinator.createAtSealedOwner(
            shared,
            this,
            running,
            (latest, ofHints) -> WriteForwarder.create(shared, latest, running, ofHints));
      }
      if (Retry.hasTimeToRetry(shared, running.deadlineNanos())) {
        return Retry.create(
            shared, running, () -> start(shared, request, earlierAttempts, running));
      }
    }
    return WriteForwarder.create(shared, this, running, refused);
  }

  /**
   * Returns a copy that also supersedes the given versions, which an earlier attempt may have
   * stored.
   */
  RoutedWrite after(ClientContext made) {
    return new RoutedWrite(request, earlierAttempts.join(made), route);
  }

  /**
   * Returns whether an earlier attempt may have stored the write. If so, an error response must not
   * claim that the write had no effect.
   */
  boolean mayBeStored() {
    return !earlierAttempts.context().isEmpty();
  }
}
