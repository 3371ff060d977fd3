package aitta.server.strong.routing;

import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.StoredFieldPage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Coordinator;
import aitta.server.cluster.request.LocalResponse;
import aitta.server.cluster.request.RunningRequest;
import aitta.server.support.memory.Permit;
import aitta.server.support.memory.ReplySizes;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The phase of a large HTTP read whose result found no room in the account for replies. The result
 * is dropped, and the read waits for a permit of that size and is then repeated. It is refused
 * after three quarters of its timeout, so that a repeated read has time to complete.
 */
final class QueuedRead implements Coordinator {
  /** The approximate size in bytes of a field in a response, without its name and value. */
  private static final int FIELD_OVERHEAD_BYTES = 320;

  private static final Outcome OVERLOADED =
      new Outcome.Overloaded(
          "this node has no memory for a large response while it sends other large responses");

  private record Granted(long id) implements LocalResponse {}

  private final RoutingContext shared;
  private final Request request;
  private final RunningRequest running;
  private final long id;
  private final long untilNanos;

  private QueuedRead(RoutingContext shared, Request request, RunningRequest running) {
    this.shared = shared;
    this.request = request;
    this.running = running;
    this.id = running.open();
    this.untilNanos = running.deadlineNanos() - request.timeout().toNanos() / 4;
  }

  /**
   * Answers a read, unless its result has to wait for memory. The memory is taken with the caller's
   * permit, which the caller releases whatever the outcome is.
   *
   * @return the coordinator of the next phase
   */
  static Coordinator answerOrWait(
      RoutingContext shared, Request request, RunningRequest running, Outcome outcome) {
    Permit room = running.replyMemory();
    long bytes = room == null ? 0 : sizeOf(outcome);
    if (room == null || bytes <= ReplySizes.FREE) {
      running.answer(outcome);
      return ENDED;
    }
    if (room.bytes() > 0) {
      // A read waits only once, even if its result has grown since.
      running.answer(room.tryOverdraw(Math.max(0, bytes - room.bytes())) ? outcome : OVERLOADED);
      return ENDED;
    }
    QueuedRead queued = new QueuedRead(shared, request, running);
    ActorRef<LocalResponse> replyTo = running.localReplyTo();
    Granted granted = new Granted(queued.id);
    if (!room.acquireOrWait(bytes, () -> replyTo.tell(granted))) {
      running.wakeAt(queued.untilNanos);
      return queued;
    }
    queued.close();
    running.answer(outcome);
    return ENDED;
  }

  private static long sizeOf(Outcome outcome) {
    long bytes = 0;
    if (outcome instanceof Outcome.ReadDone read) {
      bytes = read.siblings().valueBytes();
    } else if (outcome instanceof Outcome.FieldsRead read) {
      for (StoredFieldPage.Field field : read.page().fields()) {
        bytes += FIELD_OVERHEAD_BYTES + field.key().part().length + field.siblings().valueBytes();
      }
    } else if (outcome instanceof Outcome.BatchDone batch) {
      bytes = batch.outcomes().stream().mapToLong(QueuedRead::sizeOf).sum();
    }
    return bytes;
  }

  @Override
  public Coordinator onLocalResponse(LocalResponse granted) {
    return shared.clock().nanos() - untilNanos < 0
        ? new LeaderCoordinator(shared, request, running)
        : onWake();
  }

  @Override
  public Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    return this;
  }

  @Override
  public Coordinator onWake() {
    running.answer(OVERLOADED);
    return ENDED;
  }

  @Override
  public void close() {
    running.close(id);
  }
}
