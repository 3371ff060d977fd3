package aitta.multijvm.workload;

import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that write and read back their own keys with strict quorums while the membership changes.
 * A failed request is retried once through another node. A request that fails twice counts as a
 * failure, and a read that misses the client's last acknowledged write counts as a violation.
 */
public final class SteadyWorkload {
  private static final int KEYS_PER_CLIENT = 200;

  private final String bucket;
  private final Duration timeout;
  private final List<TestNode> serving = new CopyOnWriteArrayList<>();
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  // The paths of the keys whose latest write was retried.
  private final Set<String> writtenTwice = ConcurrentHashMap.newKeySet();
  // The values of failed write attempts, by path.
  private final Map<String, Set<String>> unanswered = new ConcurrentHashMap<>();
  private final AtomicInteger retried = new AtomicInteger();
  // The writes that were read back as siblings although their client did not retry them, each as
  // path and value.
  private final Set<String> doubled = ConcurrentHashMap.newKeySet();
  private final AtomicInteger operations = new AtomicInteger();
  private final AtomicBoolean stopped = new AtomicBoolean();

  /**
   * Creates a workload whose keys no other client may write.
   *
   * @param serving the nodes that the clients use initially
   */
  public SteadyWorkload(String bucket, List<TestNode> serving) {
    this(bucket, serving, TestLimits.REQUEST);
  }

  /**
   * Creates a workload whose requests have a shorter timeout, for a test that tolerates failures.
   */
  public SteadyWorkload(String bucket, List<TestNode> serving, Duration timeout) {
    this.timeout = timeout;
    this.bucket = bucket;
    this.serving.addAll(serving);
  }

  /** Adds a node to those that the clients send requests to. */
  public void use(TestNode node) {
    serving.add(node);
  }

  /** Stops sending requests to a node, for example because it is about to leave. */
  public void avoid(TestNode node) {
    serving.remove(node);
  }

  public Workers.Running<Integer> start(int clients, Random random) {
    long[] seeds = random.longs(clients).toArray();
    return Workers.start(clients, client -> work(client, new Random(seeds[client])));
  }

  public void finish(Workers.Running<Integer> running) {
    stopped.set(true);
    running.join();
    System.out.printf(
        "steady: %s operations, %s tried twice, %s doubled, %s failed, %s keys%n",
        operations, retried, doubled.size(), failures.size(), acknowledged.size());
    if (doubled.size() > 1 + operations.get() / 1_000) {
      violations.add("too many writes were stored twice without a retry: " + doubled);
    }
  }

  /** Describes the requests that failed on both attempts. */
  public List<String> failures() {
    return new ArrayList<>(failures);
  }

  public List<String> violations() {
    return new ArrayList<>(violations);
  }

  public int operations() {
    return operations.get();
  }

  /** Returns the last acknowledged value of each key, by path. */
  public Map<String, String> acknowledged() {
    return new HashMap<>(acknowledged);
  }

  private int work(int client, Random random) throws IOException {
    int done = 0;
    try (Session session = new Session(timeout.multipliedBy(2))) {
      for (; !stopped.get(); done++) {
        Workers.think();
        String path = Paths.key(bucket, client + "-" + random.nextInt(KEYS_PER_CLIENT));
        if (random.nextInt(3) == 0 && acknowledged.containsKey(path)) {
          read(session, path, random);
        } else {
          write(session, path, "value-" + done, random);
          read(session, path, random);
        }
      }
    }
    return done;
  }

  /**
   * Returns whether a read shows the key's last acknowledged value and no other acknowledged value.
   *
   * <p>The value may appear as two siblings if the client retried the write or, rarely, if the
   * coordinator gave up on a slow owner and used the next one. An attempt that got no response may
   * also take effect later, as a sibling of newer writes.
   */
  public boolean isShown(String path, Reply reply) {
    String value = acknowledged.get(path);
    if (reply.status() != 300) {
      return reply.status() == 200 && reply.text().equals(value);
    }
    if (!writtenTwice.contains(path)) {
      doubled.add(path + " " + value);
    }
    Set<String> others = new HashSet<>(reply.siblingTexts());
    boolean isThere = others.remove(value);
    return isThere && unanswered.getOrDefault(path, Set.of()).containsAll(others);
  }

  private void write(Session session, String path, String value, Random random) {
    byte[] body = value.getBytes(StandardCharsets.UTF_8);
    if (tryTwice(session, "PUT", path, body, random) != null) {
      acknowledged.put(path, value);
    } else {
      acknowledged.remove(path); // The write may or may not have been applied.
    }
  }

  private void read(Session session, String path, Random random) {
    String expected = acknowledged.get(path);
    if (expected == null) {
      return;
    }
    Reply reply = tryTwice(session, "GET", path, null, random);
    if (reply != null && !isShown(path, reply)) {
      violations.add("instead of " + expected + ": " + reply);
    }
  }

  /** Sends the request, retrying once through another node. Returns null if both attempts fail. */
  private Reply tryTwice(Session session, String method, String path, byte[] body, Random random) {
    operations.incrementAndGet();
    TestNode first = any(random, null);
    Reply reply = exchange(session, first, method, path, body);
    if (isSuccess(reply)) {
      if (body != null) {
        writtenTwice.remove(path);
      }
      return reply;
    }
    if (body != null) {
      writtenTwice.add(path);
      unanswered
          .computeIfAbsent(path, key -> ConcurrentHashMap.newKeySet())
          .add(new String(body, StandardCharsets.UTF_8));
    }
    retried.incrementAndGet();
    TestNode second = any(random, first);
    Reply again = exchange(session, second, method, path, body);
    if (isSuccess(again)) {
      return again;
    }
    failures.add(first + " said " + reply + ", then " + second + " said " + again);
    return null;
  }

  private static boolean isSuccess(Reply reply) {
    return reply != null && reply.status() < 429;
  }

  /** Sends the request once. Returns null if the node does not respond. */
  private Reply exchange(Session session, TestNode node, String method, String path, byte[] body) {
    try {
      return session.exchange(
          node, method, path + "?strict=true&timeout=" + timeout.toSeconds() + "s", body);
    } catch (IOException e) {
      return null;
    }
  }

  private TestNode any(Random random, TestNode but) {
    List<TestNode> nodes = new ArrayList<>(serving);
    if (nodes.size() > 1) {
      nodes.remove(but);
    }
    return nodes.get(random.nextInt(nodes.size()));
  }
}
