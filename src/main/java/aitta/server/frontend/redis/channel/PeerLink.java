package aitta.server.frontend.redis.channel;

import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Shares;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.strong.row.Notice;
import aitta.server.cluster.peer.ArteryTransport;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.config.TimeLimits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards published messages to one other node, in batches. Only one batch is in flight at a time,
 * so a small message cannot overtake a large message. Messages that are published meanwhile form
 * the next batch. This class is thread-safe.
 */
final class PeerLink {
  /**
   * The maximum size of a batch in bytes, and so the most that the link carries per round trip. A
   * larger message is sent as a batch of its own. With its envelope, a batch fits the ordinary
   * channel. On the channel for large messages, a batch that has timed out could be overtaken by
   * the next one.
   */
  private static final int MAX_BATCH_BYTES = ArteryTransport.MAX_WHOLE_BYTES - 1024;

  /**
   * The maximum size of the queue in bytes. Beyond it, the database with the most queued bytes
   * loses messages. The databases stand in for tenants, because keyspace notifications have none.
   */
  private static final long MAX_WAITING = 16 << 20;

  private static final int OVERHEAD = 200;

  private record OutgoingMessage(Notice.Published message, CompletableFuture<Long> listeners) {
    long bytes() {
      return (long) message.channel().length + message.message().length + OVERHEAD;
    }
  }

  private final Peers peers;
  private final TimeLimits timeLimits;
  private final NodeId node;
  private final ShareStatistics statistics = new ShareStatistics();
  // This field and all fields below are guarded by this object's monitor.
  private final Set<OutgoingMessage> waiting = new LinkedHashSet<>();
  private final Shares<OutgoingMessage> shares = new Shares<>(MAX_WAITING, statistics);
  private boolean isSending;
  private boolean isUnresponsive;

  PeerLink(Peers peers, TimeLimits timeLimits, NodeId node) {
    this.peers = peers;
    this.timeLimits = timeLimits;
    this.node = node;
  }

  /**
   * Queues a message. The future completes with the number of subscribers on the other node that
   * received the message, or with 0 if that number is unknown.
   */
  CompletableFuture<Long> send(Notice.Published message) {
    OutgoingMessage next = new OutgoingMessage(message, new CompletableFuture<>());
    Tenant database = new Tenant(message.bucket());
    List<OutgoingMessage> dropped = new ArrayList<>();
    boolean isFirst;
    synchronized (this) {
      if (isUnresponsive) {
        next.listeners().complete(0L);
      }
      if (!shares.claim(database, next, Math.min(next.bytes(), MAX_WAITING), dropped::add)) {
        return CompletableFuture.completedFuture(0L);
      }
      dropped.forEach(waiting::remove);
      waiting.add(next);
      isFirst = !isSending;
      isSending = true;
    }
    dropped.forEach(one -> one.listeners().complete(0L));
    if (isFirst) {
      sendNext();
    }
    return next.listeners();
  }

  ShareStatistics statistics() {
    return statistics;
  }

  private void sendNext() {
    List<OutgoingMessage> batch = new ArrayList<>();
    synchronized (this) {
      long size = 0;
      for (OutgoingMessage next : waiting) {
        size += next.bytes();
        if (!batch.isEmpty() && size > MAX_BATCH_BYTES) {
          break;
        }
        batch.add(next);
      }
      batch.forEach(waiting::remove);
      batch.forEach(shares::release);
      isSending = !batch.isEmpty();
    }
    if (batch.isEmpty()) {
      return;
    }
    CompletableFuture<PeerMessage.PeerResponse> response = new CompletableFuture<>();
    long id = peers.open((from, reply) -> response.complete(reply));
    response
        .completeOnTimeout(null, timeLimits.publishAck().toMillis(), TimeUnit.MILLISECONDS)
        .thenAccept(reply -> {
          peers.close(id);
          answered(batch, reply);
          sendNext();
        });
    List<Notice.Published> messages = batch.stream().map(OutgoingMessage::message).toList();
    peers.ask(
        node,
        new ChannelMessage.Deliver(id, messages),
        (int) timeLimits.publishTransit().toMillis());
  }

  private void answered(List<OutgoingMessage> batch, PeerMessage.@Nullable PeerResponse reply) {
    List<OutgoingMessage> unconfirmed;
    synchronized (this) {
      isUnresponsive = reply == null;
      unconfirmed = isUnresponsive ? List.copyOf(waiting) : List.of();
    }
    unconfirmed.forEach(one -> one.listeners().complete(0L));
    for (int i = 0; i < batch.size(); i++) {
      long count = reply instanceof ChannelMessage.Delivered known ? known.listeners()[i] : 0;
      batch.get(i).listeners().complete(count);
    }
  }
}
