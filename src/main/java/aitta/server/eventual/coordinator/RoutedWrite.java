package aitta.server.eventual.coordinator;

import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.eventual.replica.WaitingWrite;

/**
 * Plain write with the route of its key, and the choice of who coordinates it. Say A, B and C own
 * the key. At A, a {@link WriteCoordinator} does. At D, a {@link WriteForwarder} sends it to A,
 * where it is a {@link ForwardedWrite}; then to B and C. If none of them takes it, D coordinates as
 * a fallback node. So does A for a sloppy write if its own replica stays sealed.
 *
 * @param earlierAttempts versions of it that owners asked before may have made: later ones replace
 *     them
 */
record RoutedWrite(Request.Write request, ClientContext earlierAttempts, Route route) {
  /**
   * Starts a plain write with the present owners: coordinates it as one of them, or forwards it. It
   * is also forwarded if this node's replica cannot assign a version.
   */
  static Coordinator start(
      CoordinatorContext shared,
      Request.Write write,
      ClientContext earlierAttempts,
      RunningRequest running) {
    RoutedWrite task = new RoutedWrite(write, earlierAttempts, shared.routes().of(write.key()));
    if (!task.route().isOwner(shared.self())) {
      return WriteForwarder.create(shared, task, running);
    }
    return WriteCoordinator.create(
        shared,
        task,
        running,
        (latest, refused) -> latest.afterOwnRefusal(shared, running, refused));
  }

  private Coordinator afterOwnRefusal(
      CoordinatorContext shared, RunningRequest running, WaitingWrite.Refused refused) {
    if (Retry.isReplicaSetChanging(refused.reason())) {
      if (Retry.hasWaitedEnough(shared, request, running)) {
        return WriteCoordinator.createAtSealedOwner(
            shared,
            this,
            running,
            (latest, ofHints) -> WriteForwarder.create(shared, latest, running, ofHints));
      }
      if (Retry.isTime(shared, running.deadlineNanos())) {
        return Retry.create(
            shared, running, () -> start(shared, request, earlierAttempts, running));
      }
    }
    return WriteForwarder.create(shared, this, running, refused);
  }

  /** Returns the write after a version of it may have been stored. */
  RoutedWrite after(ClientContext made) {
    return new RoutedWrite(request, earlierAttempts.join(made), route);
  }

  /**
   * Whether an owner asked before may have stored it. Then no refusal says that nothing was done.
   */
  boolean mayBeStored() {
    return !earlierAttempts.context().isEmpty();
  }
}
