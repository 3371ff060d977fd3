package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * A workload of producers that add entries to a Redis stream, and consumers of one group that read
 * and acknowledge the entries. Every node, including the one that will be killed, has a blocking
 * and a polling consumer.
 */
public final class ConsumerGroupWorkload {
  private static final Pattern ID = Pattern.compile("\"([0-9]+-[0-9]+)\"");

  private final String stream = Paths.fresh("stream");
  private final List<TestNode> living;
  private final TestNode dying;
  private final Set<String> added = ConcurrentHashMap.newKeySet();
  private final Map<String, String> consumerById = new ConcurrentHashMap<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean stopped = new AtomicBoolean();

  public ConsumerGroupWorkload(List<TestNode> living, TestNode dying) {
    this.living = living;
    this.dying = dying;
  }

  public Workers.Running<Integer> start() {
    try (ReconnectingRedis client = new ReconnectingRedis(living.get(0)::redis)) {
      assertThat(ask(client, "XGROUP CREATE %s g 0 MKSTREAM", stream)).isEqualTo("+OK");
    }
    int consumers = 2 * (living.size() + 1);
    return Workers.start(
        consumers + living.size(),
        number -> {
          if (number >= consumers) {
            produce(living.get(number - consumers));
          } else {
            TestNode node = number / 2 < living.size() ? living.get(number / 2) : dying;
            consume(node, "consumer" + number, number % 2 == 0 ? "BLOCK 200 COUNT 3" : "COUNT 3");
          }
          return number;
        });
  }

  public int acknowledged() {
    return acknowledged.size();
  }

  private static String ask(ReconnectingRedis client, String format, Object... arguments) {
    return client.ask(format.formatted(arguments).split(" "));
  }

  private static List<String> ids(String reply) {
    return ID.matcher(reply).results().map(match -> match.group(1)).toList();
  }

  private void produce(TestNode node) {
    try (ReconnectingRedis client = new ReconnectingRedis(node::redis)) {
      while (!stopped.get()) {
        Workers.think();
        added.addAll(ids(ask(client, "XADD %s * job x", stream)));
      }
    }
  }

  private void consume(TestNode node, String name, String options) {
    try (ReconnectingRedis client = new ReconnectingRedis(node::redis)) {
      while (!stopped.get()) {
        Workers.think();
        for (String id : read(client, name, options)) {
          // Some entries are never acknowledged, as if their consumer had crashed.
          boolean isAbandoned = id.hashCode() % 10 == 0;
          if (!isAbandoned && ask(client, "XACK %s g %s", stream, id).equals("1")) {
            acknowledged.add(id);
          }
        }
      }
    } catch (UncheckedIOException e) {
      if (node != dying) {
        throw e;
      }
    }
  }

  private List<String> read(ReconnectingRedis client, String name, String options) {
    List<String> ids =
        ids(ask(client, "XREADGROUP GROUP g %s %s STREAMS %s >", name, options, stream));
    for (String id : ids) {
      assertThat(consumerById.putIfAbsent(id, name)).as("earlier consumer of %s", id).isNull();
    }
    return ids;
  }

  /**
   * Stops the clients and claims all pending entries with XAUTOCLAIM. Every added entry must then
   * have reached a consumer, and no acknowledged entry may have been claimed.
   */
  public void finish(Workers.Running<Integer> running) {
    stopped.set(true);
    running.join();
    try (ReconnectingRedis client = new ReconnectingRedis(living.get(0)::redis)) {
      read(client, "last", "COUNT 1000000");
      List<String> reply =
          ids(ask(client, "XAUTOCLAIM %s g heir 0 0 COUNT 1000000 JUSTID", stream));
      assertThat(reply).as("cursor and claimed ids").startsWith("0-0");
      Set<String> claimed = new HashSet<>(reply.subList(1, reply.size()));
      assertThat(claimed).isNotEmpty().noneMatch(acknowledged::contains);
      assertThat(added)
          .allMatch(id -> consumerById.containsKey(id) || claimed.contains(id), "was delivered");
      assertThat(consumerById.keySet())
          .filteredOn(id -> id.hashCode() % 10 == 0)
          .allMatch(claimed::contains, "was claimed after its consumer abandoned it");
    }
  }
}
