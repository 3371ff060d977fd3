package aitta.server.frontend.redis.channel;

import aitta.core.model.NodeId;
import aitta.core.strong.row.Notice;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Messages on their way to one node. What comes while some are under way goes with the next ones,
 * so all stay in order, however large they are. Safe for use by many threads.
 */
final class PeerLink {
  /** Bytes that go together; a larger message goes alone. */
  private static final int MAX_TOGETHER = 64 << 10;

  /** Bytes that may wait; further messages are lost. */
  private static final long MAX_WAITING = 16 << 20;

  private static final int OVERHEAD = 200;

  /** Time after which a node counts as silent, and nobody waits for it until it answers again. */
  private static final int PATIENCE_MILLIS = 500;

  /** Time after which a node drops a message that has come late. */
  private static final int MAX_DELAY_MILLIS = 10_000;

  private record Waiting(Notice.Published message, CompletableFuture<Long> listeners) {
    long bytes() {
      return (long) message.channel().length + message.message().length + OVERHEAD;
    }
  }

  private final Peers peers;
  private final NodeId node;
  private final Deque<Waiting> waiting = new ArrayDeque<>(); // like all below, guarded by this
  private long bytes;
  private boolean isSending;
  private boolean isSilent;

  PeerLink(Peers peers, NodeId node) {
    this.peers = peers;
    this.node = node;
  }

  /** Sends a message. Completes with the number of those who get it, or 0 if that is not known. */
  CompletableFuture<Long> send(Notice.Published message) {
    Waiting next = new Waiting(message, new CompletableFuture<>());
    synchronized (this) {
      if (isSilent) {
        next.listeners().complete(0L);
      }
      if (bytes > 0 && bytes + next.bytes() > MAX_WAITING) {
        return CompletableFuture.completedFuture(0L);
      }
      bytes += next.bytes();
      waiting.add(next);
      if (isSending) {
        return next.listeners();
      }
      isSending = true;
    }
    sendNext();
    return next.listeners();
  }

  private void sendNext() {
    List<Waiting> together = new ArrayList<>();
    synchronized (this) {
      long size = 0;
      while (!waiting.isEmpty()
          && (together.isEmpty() || size + waiting.peek().bytes() <= MAX_TOGETHER)) {
        size += waiting.peek().bytes();
        together.add(waiting.remove());
      }
      bytes -= size;
      isSending = !together.isEmpty();
    }
    if (together.isEmpty()) {
      return;
    }
    CompletableFuture<PeerMessage.Reply> answer = new CompletableFuture<>();
    long id = peers.open((from, reply) -> answer.complete(reply));
    answer
        .completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
        .thenAccept(
            reply -> {
              peers.close(id);
              answered(together, reply);
              sendNext();
            });
    List<Notice.Published> messages = together.stream().map(Waiting::message).toList();
    peers.ask(node, new ChannelMessage.Deliver(id, messages), MAX_DELAY_MILLIS);
  }

  private void answered(List<Waiting> together, PeerMessage.Reply reply) {
    List<Waiting> inVain;
    synchronized (this) {
      isSilent = reply == null;
      inVain = isSilent ? List.copyOf(waiting) : List.of();
    }
    inVain.forEach(one -> one.listeners().complete(0L));
    for (int i = 0; i < together.size(); i++) {
      boolean isKnown = reply instanceof ChannelMessage.Delivered;
      together
          .get(i)
          .listeners()
          .complete(isKnown ? ((ChannelMessage.Delivered) reply).listeners()[i] : 0L);
    }
  }
}
