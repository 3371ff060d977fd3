import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.stream.IntStream;

/**
 * A tenant of the soak, which has its own token and buckets, and verifies every acknowledged write.
 *
 * <p>Each key belongs to one worker, which repeats a write until it is acknowledged. The expected state of a key
 * therefore follows from its number of writes, and the program stores no values.
 */
final class SoakTenant {
  static final double MEAN_VALUE_BYTES = 0.5 * 200 + 0.3 * 4096 + 0.17 * 65_536 + 0.03 * 1_000_000;
  /** The name under which the outcomes of all events with both tenants are added up. */
  static final String TOTAL = "total";
  /** The cause of a failure at a node whose port is closed. */
  private static final String DOWN = "down";
  private static final int BULK_WORKERS = 16;
  /** A node runs no more explained reads than this at a time. */
  private static final int EXPLAINING_WORKERS = 4;
  private static final int MAX_UNAVAILABLE_SECONDS = 900;
  /** How many failures are printed for each event and cause. */
  private static final int PRINTED_FAILURES = 2;
  private static final int REQUEST_TIMEOUT_MILLIS = 2000;
  private static final int CLOCK_TOLERANCE_MILLIS = 2000;
  private static final int PAGE_BYTES = 4096;
  private static final int UNIQUE_BYTES_PER_PAGE = 64;
  private static final int PAGES = 18;
  private static final byte[] SHARED_PAGES = Request.randomBytes(PAGES * PAGE_BYTES);

  /** A key's last write. The times are in milliseconds since 1970, and {@code acknowledged} is 0 until then. */
  private record Write(int number, long began, long acknowledged) {}

  private interface Call {
    Http send(String url) throws IOException;
  }

  private interface Check {
    boolean passes(int key) throws Exception;
  }

  final String name;
  final LongAdder writes = new LongAdder();
  final LongAdder reads = new LongAdder();
  final LongAdder wrong = new LongAdder();
  private final Cluster cluster;
  private final String token;
  private final String database;
  private final int ttlSeconds;
  private final Supplier<String> event;
  private final AtomicReferenceArray<Write> lastWrites;
  /** The time until which a failed request can still change a key (guarantee 8). */
  private final long[] unsettledUntil;
  /** The keys whose owners are checked one by one: a sample, and the keys that a restore has rolled back. */
  private final Set<Integer> watched = ConcurrentHashMap.newKeySet();
  private final Map<String, Outcomes> outcomesByEvent = new ConcurrentHashMap<>();
  private volatile boolean isServing;
  private volatile boolean isStopped;

  /** Creates the tenant's buckets. Its requests are counted under the event that is current when they begin. */
  SoakTenant(Cluster cluster, String name, String database, int keys, int ttlSeconds, Supplier<String> event) throws Exception {
    this.cluster = cluster;
    this.name = name;
    this.token = Fairness.token(name);
    this.database = database;
    this.ttlSeconds = ttlSeconds;
    this.event = event;
    this.lastWrites = new AtomicReferenceArray<>(Flood.times(keys, key -> new Write(0, 0, 0)).toArray(Write[]::new));
    this.unsettledUntil = new long[keys];
    new SplittableRandom(0).ints(1000, 0, keys).forEach(watched::add);
    cluster.createBucket(name + "-eventual", false);
    cluster.createBucket(name + "-strong", true);
  }

  Outcomes outcomes(String event) {
    return outcomesByEvent.computeIfAbsent(event, unused -> new Outcomes());
  }

  // The load

  void writeAll() throws Exception {
    forEachKey(this::write);
  }

  void verifyAll() throws Exception {
    forEachKey(this::verify);
  }

  private void forEachKey(Soak.Work work) throws Exception {
    AtomicInteger next = new AtomicInteger();
    Soak.inParallel(BULK_WORKERS, worker -> {
      for (int key = next.getAndIncrement(); key < lastWrites.length(); key = next.getAndIncrement()) {
        work.run(key);
      }
    });
  }

  /**
   * Runs until {@link #stop}. Each worker verifies a random key and then overwrites it, so that no write is replaced before
   * it has been checked. It does that at most once per interval, and only while {@code isActive} is true.
   */
  void serve(int workers, int intervalMillis, BooleanSupplier isActive) throws Exception {
    isServing = true;
    Soak.inParallel(workers, worker -> {
      while (!isStopped) {
        if (!isActive.getAsBoolean()) {
          Thread.sleep(500);
          continue;
        }
        long next = System.currentTimeMillis() + intervalMillis;
        int key = worker + workers * ThreadLocalRandom.current().nextInt(lastWrites.length() / workers);
        verify(key);
        write(key);
        sleepUntil(next);
      }
    });
    isServing = false;
  }

  void stop() {
    isStopped = true;
  }

  private void write(int key) throws Exception {
    sleepUntil(unsettledUntil[key]);
    Write write = new Write(lastWrites.get(key).number + 1, System.currentTimeMillis(), 0);
    lastWrites.set(key, write);
    byte[] value = value(key, write);
    String query = "?strict=true" + (value != null && expires(key) ? "&ttl=" + ttlSeconds + "s" : "");
    request(key, query, value == null ? 0 : value.length,
        url -> value == null ? Http.send(token, "DELETE", url, null) : Http.send(token, "PUT", url, value));
    lastWrites.set(key, new Write(write.number, write.began, System.currentTimeMillis()));
    writes.increment();
  }

  private void verify(int key) throws Exception {
    long before = System.currentTimeMillis();
    Http response = request(key, "?strict=true", 0, url -> Http.send(token, "GET", url, null));
    Write write = lastWrites.get(key);
    boolean hasExpired = expires(key) && before > write.acknowledged + 1000L * ttlSeconds + CLOCK_TOLERANCE_MILLIS;
    reads.increment();
    if (response.status() == 404 ? !mayBeAbsent(key, write) : hasExpired || !Arrays.equals(value(key, write), response.body())) {
      wrong.increment();
      Soak.log("WRONG: a read has status %d and %d bytes; %s", response.status(), response.body().length, describe(key));
    }
  }

  private boolean mayBeAbsent(int key, Write write) {
    return value(key, write) == null
        || expires(key) && System.currentTimeMillis() > write.began + 1000L * ttlSeconds - CLOCK_TOLERANCE_MILLIS;
  }

  /** Sends a request to random nodes, until one neither refuses nor fails it. */
  private Http request(int key, String query, int writtenBytes, Call call) throws Exception {
    long waitingSince = System.nanoTime();
    while (true) {
      Node node = anyNode();
      Outcomes current = outcomes(event.get());
      List<Outcomes> counters = isServing ? List.of(current, outcomes(TOTAL)) : List.of(current);
      long began = System.nanoTime();
      String cause;
      String detail;
      try {
        Http response = call.send(url(node, key) + query);
        if (response.status() / 100 == 2 || response.status() == 404) {
          counters.forEach(outcomes -> outcomes.succeeded(Cluster.secondsSince(began), writtenBytes));
          return response;
        }
        detail = response.text().strip();
        cause = response.status() + Cluster.matches("/problems/([a-z-]+)", detail).map(type -> " " + type.group(1)).findFirst().orElse("");
        if (response.status() < 500 && response.status() != 408 && response.status() != 429) {
          // The request is valid, so the node must not reject it.
          wrong.increment();
          cause += " (WRONG)";
        }
      } catch (IOException e) {
        cause = e instanceof ConnectException ? DOWN : "connection";
        detail = e.toString();
      }
      for (Outcomes outcomes : counters) {
        if (outcomes.failed(cause) <= PRINTED_FAILURES && outcomes == current && !cause.equals(DOWN)) {
          Soak.log("  %s failed %s after %.1f s: %s", node.name, path(key), Cluster.secondsSince(began), detail);
        }
      }
      boolean isRefused = cause.startsWith("429");
      if (!isRefused && !cause.equals(DOWN)) {
        unsettledUntil[key] = System.currentTimeMillis() + REQUEST_TIMEOUT_MILLIS;
      }
      if (isRefused && isServing && !isStopped) {
        // A node may refuse a tenant for as long as that tenant overloads it.
        waitingSince = System.nanoTime();
      } else if (Cluster.secondsSince(waitingSince) > MAX_UNAVAILABLE_SECONDS) {
        throw new IOException(path(key) + " was unavailable for " + MAX_UNAVAILABLE_SECONDS + " s: " + detail);
      } else {
        Thread.sleep(100);
      }
    }
  }

  private Node anyNode() {
    List<Node> nodes = List.copyOf(cluster.nodes);
    return nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
  }

  private static void sleepUntil(long millis) throws InterruptedException {
    Thread.sleep(Math.max(0, millis - System.currentTimeMillis()));
  }

  // The owners' own replicas, which a quorum read would hide or repair

  /** Returns the keys whose last write was made between two times, and includes them in {@link #checkOwners}. */
  List<Integer> watchWrites(long fromMillis, long untilMillis) {
    List<Integer> keys = IntStream.range(0, lastWrites.length()).filter(key -> {
      Write write = lastWrites.get(key);
      return write.began > fromMillis && write.acknowledged > 0 && write.acknowledged < untilMillis;
    }).boxed().toList();
    watched.addAll(keys);
    return keys;
  }

  /**
   * Checks that a node that has caught up holds the writes from before its start. It skips the keys that have been written
   * since. A follower of a strong range may lag, but an eventual replica that counts for strict reads may not (guarantee 5).
   */
  void checkReplicasOf(Node node, long startMillis, List<Integer> keys, double seconds) throws Exception {
    LongAdder found = new LongAdder();
    checkEach(node.name, keys, seconds, key -> {
      if (lastWrites.get(key).began >= startMillis) {
        return true;
      }
      String replica = owners(key).stream().filter(owner -> owner.contains('"' + node.name + '"')).findAny().orElse("");
      Write write = lastWrites.get(key);
      if (write.began >= startMillis) {
        return true;
      }
      if (holds(replica, key, write)) {
        found.increment();
        return true;
      }
      if (isCaughtUp(replica) && bucket(key).endsWith("eventual")) {
        wrong.increment();
        Soak.log("WRONG: a replica has caught up without an acknowledged write: %s; %s", replica, describe(key));
        return true;
      }
      return false;
    });
    Soak.log("%s: %s has regained %d writes; keys that were written again were skipped", name, node.name, found.sum());
  }

  /** Checks that all three owners of each watched key hold its last write, and the same values. */
  void checkOwners(double seconds) throws Exception {
    checkEach("all owners", watched, seconds, key -> {
      List<String> owners = owners(key);
      return owners.size() == 3
          && owners.stream().allMatch(owner -> holds(owner, key, lastWrites.get(key)))
          && owners.stream().map(SoakTenant::liveTags).distinct().count() == 1;
    });
  }

  /** Repeats a check for the keys that fail it. Those that still fail after the given time are wrong. */
  private void checkEach(String where, Collection<Integer> keys, double seconds, Check check) throws Exception {
    Set<Integer> failing = ConcurrentHashMap.newKeySet();
    failing.addAll(keys);
    AtomicInteger reported = new AtomicInteger(-1);
    Cluster.await(seconds, () -> {
      Queue<Integer> round = new ConcurrentLinkedQueue<>(failing);
      Soak.inParallel(EXPLAINING_WORKERS, worker -> {
        for (Integer key = round.poll(); key != null; key = round.poll()) {
          if (check.passes(key)) {
            failing.remove(key);
          }
        }
      });
      if (reported.getAndSet(failing.size()) != failing.size()) {
        Soak.log("%s: %d of %d keys are up to date on %s", name, keys.size() - failing.size(), keys.size(), where);
      }
      return failing.isEmpty();
    });
    wrong.add(failing.size());
    failing.stream().limit(10).forEach(key -> Soak.log("WRONG: the last write is not on %s; %s", where, describe(key)));
  }

  /** Returns whether a replica has a version that is as new as a write, or rightly has no value. */
  private boolean holds(String replica, int key, Write write) {
    boolean hasWrite = Cluster.matches("\"lastModified\":\"([^\"]*)\"", replica)
        .anyMatch(time -> Instant.parse(time.group(1)).toEpochMilli() > write.began - CLOCK_TOLERANCE_MILLIS);
    return isCaughtUp(replica) && (liveTags(replica).isEmpty() ? mayBeAbsent(key, write) : hasWrite);
  }

  private static boolean isCaughtUp(String replica) {
    return replica.contains("\"answered\":true") && replica.contains("\"catchingUp\":false");
  }

  private static List<String> liveTags(String replica) {
    return Cluster.matches("\"etag\":\"([^\"]*)\",\"deleted\":false", replica).map(tag -> tag.group(1)).sorted().toList();
  }

  /** Returns each owner's part of the report on a key. */
  private List<String> owners(int key) {
    return Cluster.matches("\"node\":\"\\w+\",\"role\":\"owner\"[^]]*]", explain(key)).map(MatchResult::group).toList();
  }

  /** Returns the report on a key, or the failure. The administrator asks, so that the request does not count as the tenant's. */
  private String explain(int key) {
    try {
      return Http.get(url(anyNode(), key) + "?explain=true").text().strip();
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String describe(int key) {
    Write write = lastWrites.get(key);
    return String.format("write %d of %s was a %s from %s to %s, and the owners have %s", write.number, path(key),
        value(key, write) == null ? "delete" : expires(key) ? "put with a time to live" : "put",
        Instant.ofEpochMilli(write.began), Instant.ofEpochMilli(write.acknowledged), explain(key));
  }

  // The data. A key's size, bucket and time to live depend on different digits of its number.

  private String url(Node node, int key) {
    return node.url + "/v1/buckets/" + path(key);
  }

  private String path(int key) {
    return bucket(key) + "/keys/" + Cluster.key(key);
  }

  private String bucket(int key) {
    int digit = key / 100 % 10;
    return digit < 6 ? name + "-eventual" : digit < 9 ? name + "-strong" : database;
  }

  private static boolean expires(int key) {
    return (key + key / 1000) % 10 == 0;
  }

  /**
   * Returns the value of a write, or null if the key was never written or the write is a delete, as every twentieth is.
   *
   * <p>Values share most of their bytes, but no page repeats within the 64 KiB window of RocksDB's compression, which
   * treats each large value separately. The nodes therefore store the full size, while the backups compress well.
   * Otherwise the backups would triple the disk space that the soak needs.
   */
  private byte[] value(int key, Write write) {
    SplittableRandom random = new SplittableRandom(((long) key << 32 | write.number) + name.hashCode());
    if (write.number == 0 || random.nextInt(20) == 0) {
      return null;
    }
    int percentile = key % 100;
    ByteBuffer value = ByteBuffer.allocate(percentile < 50 ? 200 : percentile < 80 ? 4096 : percentile < 97 ? 65_536 : 1_000_000);
    byte[] unique = new byte[UNIQUE_BYTES_PER_PAGE];
    for (int page = random.nextInt(PAGES); value.hasRemaining(); page = (page + 1) % PAGES) {
      random.nextBytes(unique);
      value.put(unique);
      value.put(SHARED_PAGES, page * PAGE_BYTES, Math.min(value.remaining(), PAGE_BYTES - unique.length));
    }
    return value.array();
  }
}
