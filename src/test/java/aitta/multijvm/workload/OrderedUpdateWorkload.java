package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.core.model.Key;
import aitta.core.model.Spread;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Continuously appends to strings (over Redis) and increments counters (over HTTP) in strong
 * buckets, and measures how long after a fault each object accepts writes again through each node.
 *
 * <p>Each writer uses one node and the objects of one range, so it never waits for the leader of
 * another range.
 */
public final class OrderedUpdateWorkload {
  /** The ports through which a client can connect to a node. */
  public enum Port {
    REDIS,
    REDIS_CLUSTER,
    HTTP
  }

  /** One object, as accessed through one port of one node. */
  public record Access(TestNode node, Port port, String key) implements Comparable<Access> {
    @Override
    public int compareTo(Access other) {
      return toString().compareTo(other.toString());
    }
  }

  private static final int RANGES = 16; // number of ranges in a test cluster
  private static final int WORD_LENGTH = 6;

  /**
   * Every second Redis request is a pipeline of this many commands. That is enough for the Raft
   * leader to store the pipeline's replies in a separate row.
   */
  private static final int PIPELINED = 20;

  // Reported instead of a position in the order of updates if the update may or may not have been
  // applied.
  private static final int UNKNOWN = 0;
  // Reported instead of a position in the order of updates if the update was rejected.
  private static final int REFUSED = -1;

  private final String fresh = Paths.fresh("additions");
  private final List<TestNode> nodes;
  private final Map<Port, Map<String, OrderedUpdateLedger>> ledgers = new TreeMap<>();
  private final Map<Access, Long> recovered = new ConcurrentHashMap<>(); // recovery time in ns
  private final AtomicInteger words = new AtomicInteger((int) Math.pow(36, WORD_LENGTH - 1));
  private final AtomicInteger answered = new AtomicInteger();
  private final Queue<String> unclear = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private volatile String lastError;
  private volatile long faultNanos;
  private volatile boolean isFaulty;

  /**
   * Creates the workload and its strong bucket.
   *
   * @param nodes the nodes that receive the requests
   * @param objects number of objects to write through each port
   */
  public OrderedUpdateWorkload(List<TestNode> nodes, Map<Port, Integer> objects) {
    this.nodes = List.copyOf(nodes);
    objects.forEach((port, count) -> {
      Map<String, OrderedUpdateLedger> its = new TreeMap<>();
      for (int i = 0; i < count; i++) {
        String key = fresh + "-" + i;
        its.put(key, new OrderedUpdateLedger(port + " " + key));
      }
      ledgers.put(port, its);
    });
    nodes.get(0).client().putJson(Paths.bucket(fresh), "{\"consistency\":\"strong\"}").expect(200);
  }

  private String bucketOf(Port port) {
    return switch (port) {
      case REDIS -> "redis-0";
      case REDIS_CLUSTER -> "redis-cluster";
      case HTTP -> fresh;
    };
  }

  private int rangeOf(Port port, String key) {
    Spread spread = port == Port.REDIS ? Spread.TOGETHER : Spread.BY_TAG;
    return spread.rangeOf(Key.of(bucketOf(port), key), RANGES);
  }

  /**
   * Starts the writers. Odd-numbered ranges receive no writes before the fault, so they have no
   * leader when the fault begins.
   */
  public Workers.Running<Integer> start() {
    record Assignment(TestNode node, Port port, int range, List<String> keys) {}
    List<Assignment> assignments = new ArrayList<>();
    ledgers.forEach((port, its) -> {
      Map<Integer, List<String>> byRange = new TreeMap<>();
      its.keySet()
          .forEach(key ->
              byRange.computeIfAbsent(rangeOf(port, key), range -> new ArrayList<>()).add(key));
      for (TestNode node : nodes) {
        byRange.forEach((range, keys) -> assignments.add(new Assignment(node, port, range, keys)));
      }
    });
    return Workers.start(
        assignments.size(),
        worker -> {
          Assignment its = assignments.get(worker);
          Predicate<Boolean> isTime = faulty -> its.range() % 2 == 0 || faulty;
          return write(its.node(), its.port(), its.keys(), isTime);
        });
  }

  /** Starts one reader of the counters on each of the given nodes, which are allowed to fail. */
  public Workers.Running<Integer> startReaders(List<TestNode> through) {
    return Workers.start(through.size(), worker -> read(through.get(worker)));
  }

  private int read(TestNode node) throws IOException {
    List<String> keys = List.copyOf(ledgers.get(Port.HTTP).keySet());
    int checked = 0;
    try (Session session = new Session()) {
      for (int i = 0; !stopped.get(); i++) {
        Workers.think(Duration.ofMillis(100));
        String key = keys.get(i % keys.size());
        long begun = System.nanoTime();
        try {
          Reply reply = session.exchange(node, "GET", Paths.key(fresh, key), null);
          assertThat(reply.status()).as("%s", reply).isIn(200, 404, 429, 503);
          if (reply.status() <= 404) {
            int count = reply.status() == 404 ? 0 : Integer.parseInt(reply.text());
            ledgers.get(Port.HTTP).get(key).read(count, begun, System.nanoTime());
            checked++;
          }
        } catch (IOException e) {
          // The node is down, so there is no response to check.
        }
      }
    }
    return checked;
  }

  private int write(TestNode node, Port port, List<String> keys, Predicate<Boolean> isTime)
      throws IOException {
    int count = 0;
    try (Writer writer = port == Port.HTTP ? new HttpWriter(node) : new RedisWriter(node, port)) {
      while (!stopped.get()) {
        Workers.think();
        if (isTime.test(isFaulty)) {
          int length = port != Port.HTTP && count % 2 == 0 ? PIPELINED : 1;
          add(writer, new Access(node, port, keys.get(count++ % keys.size())), length);
        }
      }
    }
    return count;
  }

  private void add(Writer writer, Access access, int length) throws IOException {
    OrderedUpdateLedger ledger = ledgers.get(access.port()).get(access.key());
    List<String> added =
        Stream.generate(() -> Integer.toString(words.getAndIncrement(), 36)).limit(length).toList();
    long begun = System.nanoTime();
    List<Integer> positions = writer.add(access.key(), added);
    long ended = System.nanoTime();
    for (int i = 0; i < length; i++) {
      if (positions.get(i) > 0) {
        ledger.answered(added.get(i), positions.get(i), begun, ended);
      } else if (positions.get(i) == UNKNOWN) {
        ledger.recordUnknownOutcome(added.get(i));
      }
    }
    assertThat(positions.stream().filter(position -> position > 0).toList())
        .as("positions of the pipelined additions %s to %s", added, access)
        .isSorted();
    boolean isAnswered = positions.get(length - 1) > 0;
    if (isAnswered) {
      answered.incrementAndGet();
    }
    recordRecovery(access, isAnswered, begun, ended);
  }

  private synchronized void recordRecovery(
      Access access, boolean isAnswered, long begun, long ended) {
    boolean isAfter = isFaulty && begun - faultNanos >= 0;
    if (isAfter && isAnswered) {
      recovered.putIfAbsent(access, ended - faultNanos);
    } else if (isAfter) {
      recovered.remove(access);
    }
  }

  public int answered() {
    return answered.get();
  }

  /** Returns the Redis error replies that left it unknown whether the command was applied. */
  public List<String> indeterminateRedisReplies() {
    return List.copyOf(unclear);
  }

  /** Records that a fault begins now, and forgets the recovery from earlier faults. */
  public synchronized void markFaultStart() {
    recovered.clear();
    faultNanos = System.nanoTime();
    isFaulty = true;
  }

  /** Waits until the latest write to every object through every node was acknowledged. */
  public void awaitRecovery(Workers.Running<Integer> running) {
    await("all objects to accept writes")
        .failFast("the writers have ended", running::isDone)
        .untilAsserted(() ->
            assertThat(
                    recoveryMillis().entrySet().stream()
                        .filter(one -> one.getValue() == Long.MAX_VALUE)
                        .map(Map.Entry::getKey)
                        .map(one ->
                            one.node().id()
                                + " "
                                + one.port()
                                + " range "
                                + rangeOf(one.port(), one.key()))
                        .distinct())
                .as("writers without progress; the last error was %s", lastError)
                .isEmpty());
  }

  public void finish(Workers.Running<Integer> running) {
    stopped.set(true);
    running.join();
  }

  /**
   * Returns the milliseconds from the fault until each object accepted writes again, or {@code
   * Long.MAX_VALUE} for an object that has not recovered.
   */
  public Map<Access, Long> recoveryMillis() {
    Map<Access, Long> pauses = new TreeMap<>();
    ledgers.forEach((port, its) -> {
      for (TestNode node : nodes) {
        for (String key : its.keySet()) {
          Access access = new Access(node, port, key);
          Long nanos = recovered.get(access);
          pauses.put(access, nanos == null ? Long.MAX_VALUE : nanos / 1_000_000);
        }
      }
    });
    return pauses;
  }

  /**
   * Reads every object through the first node, and returns the ways in which the values contradict
   * the responses that the writers received.
   */
  public List<String> violations() {
    List<String> all = new ArrayList<>();
    for (Port port : ledgers.keySet()) {
      ledgers.get(port).forEach((key, ledger) -> all.addAll(violations(port, key, ledger)));
    }
    return all;
  }

  private Collection<String> violations(Port port, String key, OrderedUpdateLedger ledger) {
    Reply reply = nodes.get(0).client().get(Paths.key(bucketOf(port), key));
    String text = reply.status() == 404 ? "" : reply.expect(200).text();
    if (port == Port.HTTP) {
      return ledger.violations(text.isEmpty() ? 0 : Integer.parseInt(text), position -> null);
    }
    return ledger.violations(
        text.length() / WORD_LENGTH,
        position -> text.substring((position - 1) * WORD_LENGTH, position * WORD_LENGTH));
  }

  /** The connection of one writer to its node. */
  private interface Writer extends AutoCloseable {
    /**
     * Applies one update per word to the key.
     *
     * @return for each word, its 1-based position in the order of all updates of the key, or {@link
     *     #UNKNOWN} or {@link #REFUSED}
     */
    List<Integer> add(String key, List<String> words) throws IOException;

    @Override
    void close() throws IOException;
  }

  private final class RedisWriter implements Writer {
    private final ReconnectingRedis client;

    RedisWriter(TestNode node, Port port) {
      client = new ReconnectingRedis(port == Port.REDIS ? node::redis : node::redisCluster);
    }

    @Override
    public List<Integer> add(String key, List<String> words) {
      List<String> commands = words.stream().map(word -> "APPEND " + key + " " + word).toList();
      return client.pipeline(commands).stream().map(this::placeIn).toList();
    }

    private int placeIn(String reply) {
      int position =
          reply.matches("[0-9]+") ? Integer.parseInt(reply) / WORD_LENGTH : refusal(reply);
      if (position == UNKNOWN && !reply.equals(ReconnectingRedis.CLOSED)) {
        unclear.add(reply);
      }
      return position;
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private final class HttpWriter implements Writer {
    private final Session session = new Session();
    private final TestNode node;

    HttpWriter(TestNode node) {
      this.node = node;
    }

    @Override
    public List<Integer> add(String key, List<String> words) throws IOException {
      String path = Paths.key(fresh, key) + "/add?number=1";
      Reply reply = session.exchange(node, "POST", path, new byte[0]);
      return List.of(
          reply.status() == 200 ? Integer.parseInt(reply.text()) : refusal(reply.text()));
    }

    @Override
    public void close() throws IOException {
      session.close();
    }
  }

  private int refusal(String why) {
    lastError = why;
    return why.contains("nothing was done") ? REFUSED : UNKNOWN;
  }
}
