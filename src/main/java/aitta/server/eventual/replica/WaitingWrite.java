package aitta.server.eventual.replica;

import aitta.core.version.NextVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.LocalResponse;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Identifies the write for which a coordinator requests a version from its replica or hint store.
 *
 * @param id repeated in the responses
 * @param untilNanos time on the monotonic clock from which no version may be assigned
 * @param caller cancellation token of the client
 */
public record WaitingWrite(long id, long untilNanos, Caller caller, ActorRef<Response> replyTo) {
  /** An {@link Assignment}, followed by {@link Stored} if the version was to be stored. */
  public sealed interface Response extends LocalResponse {}

  /** The version, or why there is none. Sent before anything is on disk. */
  public sealed interface Assignment extends Response {}

  public record Assigned(long id, NextVersion outcome) implements Assignment {}

  public record Refused(long id, PeerMessage.Reason reason, String detail) implements Assignment {}

  /** The acknowledgement that the version is on this node's disk, or why it will not be. */
  public record Stored(long id, PeerMessage.Reply reply) implements Response {}

  /**
   * Whether the client still waits. To be checked after it is known which versions the write will
   * replace: a write that was given up must not replace what was written since (guarantee 8).
   */
  public boolean isWanted(long nowNanos) {
    return nowNanos - untilNanos < 0 && caller.isWaiting().getAsBoolean();
  }

  public void assigned(NextVersion outcome) {
    replyTo.tell(new Assigned(id, outcome));
  }

  public void refuse(PeerMessage.Reason reason, String detail) {
    replyTo.tell(new Refused(id, reason, detail));
  }

  public void stored(PeerMessage.Reply reply) {
    replyTo.tell(new Stored(id, reply));
  }
}
