package aitta.server.frontend.redis;

import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.channel.Listener;
import aitta.server.frontend.redis.channel.PubSubTopic;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.RespWriter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Pub/Sub subscriptions of one connection, and the messages that are queued for that
 * connection. Messages may arrive on any thread, but only the connection's {@link RedisConnection}
 * may change the subscriptions.
 */
final class Subscriptions implements Listener {
  /**
   * A client is disconnected as soon as its queued messages exceed this many bytes. It is also
   * disconnected if they exceed {@link #SOFT_LIMIT_BYTES} for more than a minute.
   */
  static final long HARD_LIMIT_BYTES = 32 << 20;

  static final long SOFT_LIMIT_BYTES = 8 << 20;
  private static final long SOFT_LIMIT_SECONDS = 60;

  /**
   * The limits in the format of Redis's {@code client-output-buffer-limit} setting. The values
   * equal Redis's defaults.
   */
  static final String LIMITS =
      "pubsub " + HARD_LIMIT_BYTES + " " + SOFT_LIMIT_BYTES + " " + SOFT_LIMIT_SECONDS;

  /** The estimated heap overhead of a subscription, in bytes. */
  private static final int TOPIC = 400;

  private static final int PATTERN_PART = 2 << 10; // bytes of overhead per 64 bytes of a pattern
  private static final int MESSAGE = 64;

  private record PendingMessage(PubSubTopic topic, Notice.Published message) {
    long bytes() {
      return MESSAGE + (long) message.channel().length + message.message().length;
    }
  }

  private final Session session;
  private final Map<PubSubTopic, Channels> topics = new ConcurrentHashMap<>();
  private int sharded; // the number of sharded channels among the topics
  private ConnectionMemory.@Nullable Loan loan; // null while there are no subscriptions
  private RedisTraffic.@Nullable WaiterSlot slot; // null whenever the loan is

  // The following fields are guarded by this object's monitor.
  private final Deque<PendingMessage> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long overSoftLimitSinceNanos; // meaningful only while the soft limit is exceeded
  private boolean isLost;

  Subscriptions(Session session) {
    this.session = session;
  }

  boolean isEmpty() {
    return topics.isEmpty();
  }

  /** Returns the subscribed topics of one kind. */
  List<PubSubTopic> of(Kind kind) {
    return topics.keySet().stream().filter(topic -> topic.kind() == kind).toList();
  }

  /**
   * Returns the number of subscribed sharded channels if {@code isSharded} is true. Otherwise
   * returns the number of ordinary channels and patterns.
   */
  int count(boolean isSharded) {
    return isSharded ? sharded : topics.size() - sharded;
  }

  private static long bytes(PubSubTopic topic) {
    int length = topic.name().length();
    return TOPIC + length + (topic.kind() == Kind.PATTERN ? PATTERN_PART * (length / 64 + 1) : 0);
  }

  /**
   * Reserves memory for new subscriptions. With its first subscription, the client also starts to
   * count against the node's limit on subscribed and blocked clients.
   *
   * @throws RedisError if there is not enough memory, or if that limit is reached
   */
  void reserve(Collection<PubSubTopic> more) {
    Set<PubSubTopic> added = new HashSet<>(more);
    added.removeAll(topics.keySet());
    if (loan == null) {
      slot = session.runner().traffic().reserveWaiterSlot(session.tenant());
      slot.whenDisplaced(session::displace);
      loan = session.memory().new Loan();
    }
    try {
      loan.take(added.stream().mapToLong(Subscriptions::bytes).sum());
    } catch (RedisError e) {
      release();
      throw e;
    }
  }

  /** Subscribes to a topic. The caller must have called {@link #reserve} for it. */
  void add(Channels channels, PubSubTopic topic) {
    if (topics.put(topic, channels) == null) {
      sharded += topic.kind() == Kind.SHARDED ? 1 : 0;
      channels.listen(topic, this);
    }
  }

  /** Unsubscribes from a topic. All topics of a connection belong to the same database. */
  void remove(Kind kind, byte[] name) {
    String bucket = topics.isEmpty() ? "" : topics.keySet().iterator().next().bucket();
    PubSubTopic topic = new PubSubTopic(bucket, kind, name);
    Channels channels = topics.remove(topic);
    if (channels != null) {
      channels.leave(topic, this);
      sharded -= kind == Kind.SHARDED ? 1 : 0;
      Objects.requireNonNull(loan).take(-bytes(topic));
      release();
    }
  }

  /**
   * If the last subscription is gone, releases the reserved memory and stops counting the client as
   * a subscriber.
   */
  private void release() {
    if (topics.isEmpty() && loan != null) {
      loan.release();
      loan = null;
      Objects.requireNonNull(slot).release();
      slot = null;
    }
  }

  /** Unsubscribes from all topics. */
  void clear() {
    topics.forEach((topic, channels) -> channels.leave(topic, this));
    topics.clear();
    sharded = 0;
    release();
  }

  @Override
  public void take(PubSubTopic topic, Notice.Published message) {
    PendingMessage next = new PendingMessage(topic, message);
    synchronized (this) {
      if (isLost) {
        return;
      }
      long now = System.nanoTime();
      overSoftLimitSinceNanos = waitingBytes > SOFT_LIMIT_BYTES ? overSoftLimitSinceNanos : now;
      waiting.add(next);
      waitingBytes += next.bytes();
      isLost =
          waitingBytes > HARD_LIMIT_BYTES
              || now - overSoftLimitSinceNanos > TimeUnit.SECONDS.toNanos(SOFT_LIMIT_SECONDS);
      if (isLost) {
        waiting.clear();
      }
    }
    session.wake();
  }

  /** Returns the estimated size of the queued messages in bytes. */
  synchronized long waitingBytes() {
    return waitingBytes;
  }

  /** Returns whether the client has exceeded its output buffer limit and must be disconnected. */
  synchronized boolean isLost() {
    return isLost;
  }

  /** Writes the next queued message. Returns false if the queue is empty. */
  boolean writeTo(RespWriter out) {
    PendingMessage next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        return false;
      }
      waitingBytes -= next.bytes();
    }
    Kind kind = next.topic().kind();
    // Drop the message if the client has unsubscribed since it was queued.
    if (topics.containsKey(next.topic())) {
      out.push(kind == Kind.PATTERN ? 4 : 3);
      switch (kind) {
        case CHANNEL -> out.bulk("message");
        case SHARDED -> out.bulk("smessage");
        case PATTERN -> {
          out.bulk("pmessage");
          out.bulk(next.topic().bytes());
        }
      }
      out.bulk(next.message().channel());
      out.bulk(next.message().message());
    }
    return true;
  }
}
