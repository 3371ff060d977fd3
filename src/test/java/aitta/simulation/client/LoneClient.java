package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.fault.StaleOwner;
import aitta.simulation.scenario.Option;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A client that is the only user of its key. It sends one request at a time, each with a strict
 * quorum, through any node. No requests are concurrent, so every read must return what an
 * unreplicated store would, whichever owner has missed a write. The client stops as soon as it
 * cannot know the value; see {@link Exemption#UNKNOWN_VALUE}.
 */
public final class LoneClient {
  public static final Key KEY = Key.of("lone", "value");

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final long MILLI = 1_000_000;
  private static final long NEVER = Long.MAX_VALUE;

  /** The maximum difference between the wall clocks of two nodes, in ns. */
  private static final long SKEW = 101 * MILLI;

  /**
   * A safety margin, in ns. When the stored value is this close to expiring, the client pauses
   * until it has expired, because the result of a request would be unpredictable. {@link
   * Option#WRITE_AT_EXPIRY} makes the client overwrite the value at about its expiry time instead.
   */
  private static final long MARGIN = 400 * MILLI;

  /**
   * Within this many ns of a value's expiry time, clock skew often makes the nodes disagree on
   * whether the value has expired.
   */
  private static final long CLOSE = 40 * MILLI;

  private final SimulatedCluster cluster;
  private final Queue<SplittableRandom> waiting = new ArrayDeque<>();
  private final StaleOwner stale;
  private String value; // the expected value; null if the key is absent
  private long expiry = NEVER; // when the value expires, in simulated ns
  private boolean latest;
  private boolean isBusy; // stays true once the client has stopped
  private int written;
  private SimulatedNode node; // the node that receives the current request

  LoneClient(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.stale = new StaleOwner(cluster);
    this.latest = new SplittableRandom(cluster.seed()).split().nextBoolean();
  }

  /** Queues a request, which is sent as soon as all earlier requests have completed. */
  void act(SplittableRandom random) {
    waiting.add(random);
    if (!isBusy) {
      if (cluster.has(Option.STALE_OWNER)) {
        stale.move(random);
      }
      next();
    }
  }

  private void next() {
    isBusy = !waiting.isEmpty();
    if (!isBusy) {
      return;
    }
    if (!mayHaveExpired(now() + MARGIN)) {
      continueAfter(request(waiting.remove()));
    } else if (cluster.has(Option.WRITE_AT_EXPIRY)) {
      SplittableRandom random = waiting.remove();
      long at = expire() + random.nextLong(-CLOSE, CLOSE);
      cluster.timeline().at(Math.max(at, now()), () -> continueAfter(replaceAtExpiry(random)));
    } else {
      cluster.log(() -> "the client waits until the value has expired");
      cluster.timeline().at(Math.max(expire() + SKEW, now()), this::next);
    }
  }

  private boolean mayHaveExpired(long nanos) {
    return nanos + SKEW >= expiry;
  }

  /** Marks the expected value as expired, and returns its expiry time. */
  private long expire() {
    long at = expiry;
    value = null;
    expiry = NEVER;
    return at;
  }

  private void continueAfter(CompletableFuture<?> request) {
    request.whenComplete((any, failure) -> {
      if (failure != null) {
        cluster.audit().fail(Check.SINGLE_COPY, "the client has failed: " + failure);
      }
      next();
    });
  }

  /**
   * Overwrites the value while the nodes disagree on whether it has expired; the result must be the
   * same either way. The next request follows immediately, often at an owner that has missed the
   * overwrite.
   */
  private CompletableFuture<?> replaceAtExpiry(SplittableRandom random) {
    chooseNode(random);
    return write(random.nextInt(4) == 0, 0, Request.Supersedes.AllKnown.INSTANCE)
        .thenCompose(done -> {
          if (random.nextInt(4) > 0) {
            stale.comeBack();
          }
          return request(random);
        })
        .thenCompose(done -> read());
  }

  /**
   * Reads the key through every node. If the value has an expiry, waits until it has expired and
   * then reads through every node again.
   */
  void checkAtRest() {
    if (cluster.audit().exempts(Exemption.UNKNOWN_VALUE, isBusy)) {
      return;
    }
    if (!mayHaveExpired(now() + MARGIN)) {
      readEverywhere();
    }
    if (expiry != NEVER) {
      cluster.timeline().runUntil(Math.max(expire() + SKEW, now()));
      readEverywhere();
    }
  }

  private void readEverywhere() {
    for (SimulatedNode each : cluster.nodes()) {
      node = each;
      read();
    }
    cluster.timeline().runUntil(now() + TIMEOUT.toNanos());
  }

  private CompletableFuture<?> request(SplittableRandom random) {
    if (!chooseNode(random)) {
      return CompletableFuture.completedFuture(null);
    }
    latest ^= random.nextInt(50) == 0; // Occasionally switch the bucket's conflict policy.
    boolean isDelete = random.nextInt(4) == 0;
    long ttlMillis =
        isDelete || random.nextBoolean()
            ? 0
            : random.nextLong(600, random.nextBoolean() ? 800 : 8_000);
    return switch (random.nextInt(6)) {
      case 0, 1 -> read();
      case 2 ->
          read()
              .thenCompose(
                  seen -> write(isDelete, ttlMillis, new Request.Supersedes.Exactly(seen)));
      default -> write(isDelete, ttlMillis, Request.Supersedes.AllKnown.INSTANCE);
    };
  }

  /**
   * Chooses a node that can reach a quorum for the next request. Returns false if there is no such
   * node.
   */
  private boolean chooseNode(SplittableRandom random) {
    List<SimulatedNode> fit = cluster.nodes().stream().filter(this::reachesQuorum).toList();
    if (!fit.isEmpty()) {
      node = stale.orElse(fit.get(random.nextInt(fit.size())));
    }
    return !fit.isEmpty();
  }

  private boolean reachesQuorum(SimulatedNode from) {
    List<SimulatedNode> owners = cluster.ownersOf(KEY);
    long reached =
        owners.stream()
            .filter(to -> cluster.isReachable(from, to) && from.believesReachable(to.id))
            .count();
    return from.isUp() && !from.isFrozen() && reached > owners.size() / 2;
  }

  /**
   * Writes or deletes the key, and updates the expected value on success.
   *
   * @param ttlMillis the time to live, or 0 if the value never expires
   */
  private CompletableFuture<?> write(
      boolean isDelete, long ttlMillis, Request.Supersedes supersedes) {
    String text = isDelete ? null : "v" + ++written;
    long until = ttlMillis == 0 ? NEVER : now() + ttlMillis * MILLI;
    Request.Content content =
        isDelete
            ? null
            : new Request.Content(
                text.getBytes(StandardCharsets.US_ASCII),
                "text/plain",
                "",
                ttlMillis == 0 ? 0 : node.clock.millis() + ttlMillis);
    Request.Write write =
        new Request.Write(
            KEY, content, supersedes, null, ConsistencyLevel.QUORUM, true, latest, TIMEOUT);
    String description =
        (isDelete ? "delete" : "put " + text)
            + (ttlMillis == 0 ? "" : " for " + ttlMillis + " ms")
            + (latest ? ", latest" : "")
            + (write.replacesAll() ? "" : ", with a context");
    return submit(write, description, Outcome.WriteDone.class)
        .thenRun(() -> {
          value = text;
          expiry = until;
        });
  }

  /** Reads the key, checks the value, and returns the context. */
  private CompletableFuture<ClientContext> read() {
    return submit(
            new Request.Read(KEY, ConsistencyLevel.QUORUM, true, TIMEOUT),
            "read",
            Outcome.ReadDone.class)
        .thenCompose(done -> {
          if (mayHaveExpired(now())) {
            return new CompletableFuture<>();
          }
          ClientView view = ClientView.of(done.siblings(), latest, node.clock.millis());
          String shown =
              view instanceof ClientView.One one
                  ? new String(one.version().value(), StandardCharsets.US_ASCII)
                  : view == ClientView.Nothing.INSTANCE ? null : view.toString();
          cluster
              .audit()
              .require(
                  Check.SINGLE_COPY,
                  Objects.equals(shown, value),
                  () -> "a read of " + KEY + " shows " + shown + " instead of " + value);
          return CompletableFuture.completedFuture(cluster.contextOfRead(done.siblings()));
        });
  }

  /**
   * Sends a request. The returned future completes only if the outcome has the expected type, so
   * any other outcome stops the client.
   */
  private <T> CompletableFuture<T> submit(Request request, String description, Class<T> expected) {
    SimulatedNode asked = node;
    CompletableFuture<T> response = new CompletableFuture<>();
    cluster.log(() -> "client of " + asked.id + ": " + description);
    asked.submit(
        request,
        outcome -> {
          cluster.log(() -> "  " + Clients.describe(outcome));
          if (expected.isInstance(outcome)) {
            response.complete(expected.cast(outcome));
          }
        });
    return response;
  }

  private long now() {
    return cluster.timeline().now();
  }
}
