package aitta.core.raft;

import java.util.Optional;

/**
 * A follower's confirmation that, at some moment, it followed the leader of this term and knew of
 * no newer term or epoch.
 *
 * <p>A read is linearizable if a majority, including the leader, was still in the leader's term at
 * some time after the read began. No later leader can then have committed an entry before the read
 * began. Ongaro, section 6.4. It does not matter whether the leader asked for the confirmations,
 * and no clock is involved.
 *
 * <p>For example, A leads B and C in term 5. A client sends a read to B, which forwards it to A
 * together with a confirmation of term 5. A and B are a majority, so A responds without sending a
 * {@link Message.Confirm}.
 */
public record Confirmation(int epoch, long term) {
  /** Returns whether {@code request} asks for exactly this confirmation. */
  public boolean isRequestedBy(Message request) {
    return request.body() instanceof Message.Confirm
        && request.epoch() == epoch
        && request.term() == term;
  }

  /** Returns the response to a request for which {@link #isRequestedBy} holds. */
  public Message responseTo(Message request) {
    long read = ((Message.Confirm) request.body()).read();
    return new Message(epoch, term, new Message.Confirmed(read));
  }

  /**
   * Returns an immediate response if {@code request} is a probe of this leader. It confirms no
   * read, but keeps the leader from stepping down while its followers merely wait for their disks.
   */
  public Optional<Message> signOfLife(Message request) {
    boolean isProbe = request.body() instanceof Message.Append append && append.entries().isEmpty();
    return isProbe && request.epoch() == epoch && request.term() == term
        ? Optional.of(new Message(epoch, term, new Message.Confirmed(0)))
        : Optional.empty();
  }
}
