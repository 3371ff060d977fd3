package aitta.core.raft;

import aitta.core.raft.Effects.Sending;
import java.util.ArrayList;
import java.util.List;

/** Replies that wait until what they rest on is on disk. Only the last one of a kind is kept. */
record HeldReplies(List<Held> held) {
  static final HeldReplies NONE = new HeldReplies(List.of());

  /**
   * A reply.
   *
   * @param write number of the write that it waits for
   */
  private record Held(long write, Sending sending) {
    boolean isReplacedBy(Sending other) {
      return sending.to().equals(other.to())
          && sending.message().body().getClass() == other.message().body().getClass();
    }
  }

  HeldReplies {
    held = List.copyOf(held);
  }

  HeldReplies with(long write, List<Sending> replies) {
    if (replies.isEmpty()) {
      return this;
    }
    List<Held> more = new ArrayList<>(held);
    for (Sending reply : replies) {
      more.removeIf(one -> one.isReplacedBy(reply));
      more.add(new Held(write, reply));
    }
    return new HeldReplies(more);
  }

  /** Adds those that may be sent after a write to {@code sent}, and returns those that wait on. */
  HeldReplies release(long write, List<Sending> sent) {
    List<Held> left = new ArrayList<>();
    for (Held one : held) {
      if (one.write() <= write) {
        sent.add(one.sending());
      } else {
        left.add(one);
      }
    }
    return new HeldReplies(left);
  }
}
