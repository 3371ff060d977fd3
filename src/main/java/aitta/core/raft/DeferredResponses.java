package aitta.core.raft;

import aitta.core.raft.Effects.OutgoingMessage;
import java.util.ArrayList;
import java.util.List;

/** Replies that wait until what they rest on is on disk. Only the last one of a kind is kept. */
record DeferredResponses(List<Held> held) {
  static final DeferredResponses NONE = new DeferredResponses(List.of());

  /**
   * A reply.
   *
   * @param write number of the write that it waits for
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

  /** Adds those that may be sent after a write to {@code sent}, and returns those that wait on. */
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
