package aitta.server.frontend.redis.channel;

import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.server.frontend.redis.command.Glob;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;

/** The Pub/Sub subscribers on this node, indexed by topic. This class is thread-safe. */
final class Listeners {
  private final Map<PubSubTopic, Set<Listener>> byTopic = new ConcurrentHashMap<>();
  private final Map<PubSubTopic, Glob> patterns = new ConcurrentHashMap<>();
  // the number of subscribed topics in each hash slot
  private final AtomicIntegerArray topics = new AtomicIntegerArray(PubSubTopic.SLOTS);

  void add(PubSubTopic topic, Listener listener) {
    byTopic.compute(
        topic,
        (same, known) -> {
          Set<Listener> all = known;
          if (all == null) {
            all = ConcurrentHashMap.newKeySet();
            topics.incrementAndGet(topic.slot());
            if (topic.kind() == Kind.PATTERN) {
              patterns.put(topic, new Glob(topic.bytes()));
            }
          }
          all.add(listener);
          return all;
        });
  }

  void remove(PubSubTopic topic, Listener listener) {
    byTopic.computeIfPresent(
        topic,
        (same, all) -> {
          all.remove(listener);
          if (!all.isEmpty()) {
            return all;
          }
          topics.decrementAndGet(topic.slot());
          patterns.remove(topic);
          return null;
        });
  }

  /** Delivers a message to every matching subscription, and returns the number of deliveries. */
  long deliver(Notice.Published message) {
    long count = deliver(PubSubTopic.of(message), message);
    if (!message.isSharded()) {
      for (Map.Entry<PubSubTopic, Glob> pattern : patterns.entrySet()) {
        if (pattern.getKey().bucket().equals(message.bucket())
            && pattern.getValue().matches(message.channel())) {
          count += deliver(pattern.getKey(), message);
        }
      }
    }
    return count;
  }

  private long deliver(PubSubTopic topic, Notice.Published message) {
    long count = 0;
    for (Listener listener : byTopic.getOrDefault(topic, Set.of())) {
      listener.take(topic, message);
      count++;
    }
    return count;
  }

  /**
   * Returns the slots ({@link PubSubTopic#slot}) in which at least one topic has a subscriber on
   * this node.
   */
  BitSet slots() {
    BitSet slots = new BitSet(PubSubTopic.SLOTS);
    for (int i = 0; i < PubSubTopic.SLOTS; i++) {
      slots.set(i, topics.get(i) > 0);
    }
    return slots;
  }

  /** Returns the number of subscribed topics of a kind, across all databases. */
  long count(Kind kind) {
    return kind == Kind.PATTERN
        ? patterns.size()
        : byTopic.keySet().stream().filter(topic -> topic.kind() == kind).count();
  }

  /**
   * Returns the number of local subscribers per topic name.
   *
   * @param names the topics to count; empty for all topics that match the pattern
   */
  Map<String, Long> find(String bucket, Kind kind, List<String> names, Glob pattern) {
    Map<String, Long> found = new HashMap<>();
    for (String name : names) {
      found.put(
          name, (long) byTopic.getOrDefault(new PubSubTopic(bucket, kind, name), Set.of()).size());
    }
    if (names.isEmpty()) {
      byTopic.forEach((topic, all) -> {
        if (topic.kind() == kind
            && topic.bucket().equals(bucket)
            && pattern.matches(topic.bytes())) {
          found.put(topic.name(), (long) all.size());
        }
      });
    }
    return found;
  }
}
