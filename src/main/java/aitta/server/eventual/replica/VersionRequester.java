package aitta.server.eventual.replica;

import aitta.core.version.NextVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.LocalResponse;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The sender of an {@code AssignVersion} command. A replica or the hint store uses this record to
 * send its responses, and to check the deadline of the write.
 *
 * @param id the request id, which is repeated in the responses
 * @param deadlineNanos the deadline for assigning a version, on the monotonic clock
 */
public record VersionRequester(long id, long deadlineNanos, ActorRef<Response> replyTo) {
  /**
   * A response to the coordinator. An {@link Assignment} comes first, followed by {@link Stored} if
   * the version is being stored.
   */
  public sealed interface Response extends LocalResponse {}

  /**
   * Carries the new version, or the reason why none was created. It is sent before the version is
   * durable.
   */
  public sealed interface Assignment extends Response {}

  public record Assigned(long id, NextVersion outcome) implements Assignment {}

  public record Refused(long id, PeerMessage.Reason reason, String detail) implements Assignment {}

  /** Reports that the version is durable on this node, or why storing it failed. */
  public record Stored(long id, PeerMessage.PeerResponse reply) implements Response {}

  /**
   * Returns whether the deadline has passed. Check this only after determining which versions the
   * write replaces, so that a delayed write cannot replace data written later (the "no late writes"
   * guarantee).
   */
  public boolean isLate(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  public void assigned(NextVersion outcome) {
    replyTo.tell(new Assigned(id, outcome));
  }

  public void refuse(PeerMessage.Reason reason, String detail) {
    replyTo.tell(new Refused(id, reason, detail));
  }

  public void stored(PeerMessage.PeerResponse reply) {
    replyTo.tell(new Stored(id, reply));
  }
}
