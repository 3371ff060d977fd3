package aitta.server.frontend.redis;

import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.channel.Listener;
import aitta.server.frontend.redis.channel.Topic;
import aitta.server.frontend.redis.channel.Topic.Kind;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.RespWriter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What a connection listens to, and the messages that wait for it. Messages come from any thread;
 * all else is for the thread of the connection.
 */
final class Subscriptions implements Listener {
  /** Bytes of messages that may wait for a client, and those that may do so for a minute. */
  static final long MOST = 32 << 20;

  static final long MUCH = 8 << 20;
  private static final long PATIENCE_SECONDS = 60;

  /** The same, as Redis has it in its settings; these are what it has from the start. */
  static final String LIMITS = "pubsub " + MOST + " " + MUCH + " " + PATIENCE_SECONDS;

  /** Bytes in memory for a topic and for a message that waits, beside their own. */
  private static final int TOPIC = 400;

  private static final int PATTERN_PART = 2 << 10; // for each 64 bytes of a pattern
  private static final int MESSAGE = 64;

  private record Waiting(Topic topic, Notice.Published message) {
    long bytes() {
      return MESSAGE + (long) message.channel().length + message.message().length;
    }
  }

  private final RedisTraffic traffic;
  private final Supplier<HeldMemory.Loan> loans;
  private final Runnable wake;
  private final Map<Topic, Channels> topics = new ConcurrentHashMap<>();
  private int sharded; // how many of them
  private HeldMemory.Loan loan; // null while it listens to nothing
  private final Deque<Waiting> waiting = new ArrayDeque<>(); // like all below, guarded by this
  private long waitingBytes;
  private long muchNanos; // since when much waits; 0 if that is not so
  private boolean isLost;

  /**
   * @param wake has the connection look at what waits; must not block
   */
  Subscriptions(RedisTraffic traffic, Supplier<HeldMemory.Loan> loans, Runnable wake) {
    this.traffic = traffic;
    this.loans = loans;
    this.wake = wake;
  }

  boolean isEmpty() {
    return topics.isEmpty();
  }

  /** Topics of some kinds. */
  List<Topic> of(Set<Kind> kinds) {
    return topics.keySet().stream().filter(topic -> kinds.contains(topic.kind())).toList();
  }

  /** Number of the topics of slots, or of all others. */
  int count(boolean ofSlots) {
    return ofSlots ? sharded : topics.size() - sharded;
  }

  private static long bytes(Topic topic) {
    int length = topic.name().length();
    return TOPIC + length + (topic.kind() == Kind.PATTERN ? PATTERN_PART * (length / 64 + 1) : 0);
  }

  /** Takes the memory for topics, and a place among those who listen. Fails if there is none. */
  void reserve(Collection<Topic> more) {
    Set<Topic> added = new HashSet<>(more);
    added.removeAll(topics.keySet());
    if (loan == null) {
      traffic.holdPlace();
      loan = loans.get();
    }
    try {
      loan.take(added.stream().mapToLong(Subscriptions::bytes).sum());
    } catch (RedisError e) {
      release();
      throw e;
    }
  }

  /** Listens to a topic, for which there is room. */
  void add(Channels channels, Topic topic) {
    if (topics.put(topic, channels) == null) {
      sharded += topic.kind() == Kind.SHARDED ? 1 : 0;
      channels.listen(topic, this);
    }
  }

  /** Does not listen to a topic any more; all are those of one database. */
  void remove(Kind kind, byte[] name) {
    String bucket = topics.isEmpty() ? "" : topics.keySet().iterator().next().bucket();
    Topic topic = new Topic(bucket, kind, name);
    Channels channels = topics.remove(topic);
    if (channels != null) {
      channels.leave(topic, this);
      sharded -= kind == Kind.SHARDED ? 1 : 0;
      loan.take(-bytes(topic));
      release();
    }
  }

  /** Gives back the place once there is nothing left to listen to. */
  private void release() {
    if (topics.isEmpty() && loan != null) {
      loan.giveBack();
      loan = null;
      traffic.givePlace();
    }
  }

  /** Listens to nothing any more. */
  void clear() {
    topics.forEach((topic, channels) -> channels.leave(topic, this));
    topics.clear();
    sharded = 0;
    release();
  }

  @Override
  public void take(Topic topic, Notice.Published message) {
    Waiting next = new Waiting(topic, message);
    synchronized (this) {
      if (isLost) {
        return;
      }
      waiting.add(next);
      waitingBytes += next.bytes();
      long now = System.nanoTime();
      muchNanos = waitingBytes <= MUCH ? 0 : muchNanos == 0 ? now : muchNanos;
      isLost =
          waitingBytes > MOST
              || muchNanos != 0 && now - muchNanos > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
      if (isLost) {
        waiting.clear();
      }
    }
    wake.run();
  }

  /** Bytes of messages that wait. */
  synchronized long waitingBytes() {
    return waitingBytes;
  }

  /** Whether the client reads too slowly, and has to lose its connection. */
  synchronized boolean isLost() {
    return isLost;
  }

  /** Writes the next message; returns false if none waits. */
  boolean writeTo(RespWriter out) {
    Waiting next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        return false;
      }
      waitingBytes -= next.bytes();
      muchNanos = waitingBytes <= MUCH ? 0 : muchNanos;
    }
    Kind kind = next.topic().kind();
    if (topics.containsKey(next.topic())) { // else the client has been told that it does not listen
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
