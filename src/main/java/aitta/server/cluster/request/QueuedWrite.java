package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The first phase of a large write, in which it waits for the {@link WriteWindow}. The write is
 * refused after half of its timeout, so that a write that starts has time to complete.
 */
final class QueuedWrite implements Coordinator {
  private static final Outcome OVERLOADED =
      new Outcome.Overloaded(
          "this node is still replicating earlier large writes, so nothing was done; retry later"
              + " or send fewer large values at once");

  private record Granted(long id) implements LocalResponse {}

  private final RunningRequest running;
  private final Supplier<Coordinator> nextPhase;
  private final long id;

  QueuedWrite(
      WriteWindow window, Request write, RunningRequest running, Supplier<Coordinator> nextPhase) {
    this.running = running;
    this.nextPhase = nextPhase;
    this.id = running.open();
    ActorRef<LocalResponse> replyTo = running.localReplyTo();
    Granted granted = new Granted(id);
    running.hold(window.request(write.writtenBytes(), () -> replyTo.tell(granted)));
    running.wakeAt(running.deadlineNanos() - write.timeout().toNanos() / 2);
  }

  @Override
  public Coordinator onLocalResponse(LocalResponse granted) {
    running.wakeAt(RunningRequest.NEVER);
    return nextPhase.get();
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
