package aitta.core.raft;

import aitta.core.raft.Effects.OutgoingMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages that are held back until the state they depend on is on disk. Only the latest message of
 * each type is kept for each recipient.
 */
record DeferredResponses(List<Held> held) {
  static final DeferredResponses NONE = new DeferredResponses(List.of());

  /**
   * A message that is held back.
   *
   * @param write number of the disk write that must complete first
   */
  private record Held(long write, OutgoingMessage sending) {
    boolean isReplacedBy(OutgoingMessage other) {
      return sending.to().equals(other.to())
          && sending.message().body().getClass() == other.message().body().getClass();
    }
  }

  DeferredResponses {
    held = List.copyOf(held);
  }

  DeferredResponses with(long write, List<OutgoingMessage> replies) {
    if (replies.isEmpty()) {
      return this;
    }
    List<Held> more = new ArrayList<>(held);
    for (OutgoingMessage reply : replies) {
      more.removeIf(one -> one.isReplacedBy(reply));
      more.add(new Held(write, reply));
    }
    return new DeferredResponses(more);
  }

  /**
   * Adds the messages that may be sent now that {@code write} is on disk to {@code sent}, and
   * returns the messages that must keep waiting.
   */
  DeferredResponses release(long write, List<OutgoingMessage> sent) {
    List<Held> left = new ArrayList<>();
    for (Held one : held) {
      if (one.write() <= write) {
        sent.add(one.sending());
      } else {
        left.add(one);
      }
    }
    return new DeferredResponses(left);
  }
}
