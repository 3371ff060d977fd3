package aitta.server.frontend.redis;

import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Notice;
import aitta.core.strong.row.RangePages;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.strong.execution.Meters;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An in-memory store for tests. It executes Redis commands as if this node were the Raft leader of
 * every key range.
 */
public final class CommandStore {
  /** The number of key ranges over which the keys of Redis Cluster clients are spread. */
  static final int RANGES = 16;

  private static final long MAX_BYTES = 128 << 20;

  /** The time limit of a script after {@link #limitScripts}, in checks of its meter. */
  private static final long MAX_SCRIPT_CHECKS = 5_000;

  private static final LuaScripts SCRIPTS = new LuaScripts();

  private final RedisCommandExecutor executor = new RedisCommandExecutor(new Random(7), SCRIPTS);
  private final Map<Integer, DecidedRows> ranges = new HashMap<>();
  private final List<PendingRequest> waiting = new ArrayList<>();
  private boolean limitsScripts;

  /**
   * A submitted request whose outcome is not known yet, such as a {@code BLPOP} on an empty list.
   */
  private record PendingRequest(Request.RunCommands request, CompletableFuture<Outcome> outcome) {}

  /** Receives the Pub/Sub messages and key changes of each committed request. */
  volatile Consumer<List<Notice>> noticeListener = notices -> {};

  synchronized void clear() {
    ranges.clear();
    limitsScripts = false;
  }

  synchronized void limitScripts() {
    limitsScripts = true;
  }

  /**
   * Advances the clock of the Raft log that stores the non-cluster databases. That clock then stays
   * at the given time until the wall clock catches up.
   */
  synchronized void advanceLogTo(long millis) {
    ranges.computeIfAbsent(-1, one -> new DecidedRows()).passTo(millis);
  }

  synchronized Outcome done(Request request) {
    return done(request, executor);
  }

  /** Runs a request, and then retries all blocked requests in their order of arrival. */
  synchronized CompletionStage<Outcome> submit(Request request) {
    Request.RunCommands run = (Request.RunCommands) request;
    PendingRequest pending = new PendingRequest(run, new CompletableFuture<>());
    List<PendingRequest> before = List.copyOf(waiting);
    waiting.add(pending);
    answer(pending, false);
    before.forEach(one -> answer(one, true));
    return pending.outcome();
  }

  private void answer(PendingRequest one, boolean hasWaited) {
    Request.Waiter client = one.request().waiter();
    Request.Waiter now =
        client == null
            ? null
            : new Request.Waiter(client.id(), 1, client.maxMillis(), hasWaited ? 1 : 0, 1);
    Outcome outcome = done(one.request().with(now));
    if (outcome instanceof Outcome.Blocked nothing) {
      PendingRequest again =
          new PendingRequest(one.request().with(nothing.commands()), one.outcome());
      waiting.set(waiting.indexOf(one), again);
    } else {
      waiting.remove(one);
      one.outcome().complete(outcome);
    }
  }

  /** Unblocks the blocked requests of a client. */
  synchronized void release(long client) {
    for (PendingRequest one : List.copyOf(waiting)) {
      if (one.request().waiter().id() == client) {
        waiting.remove(one);
        one.outcome().complete(done(one.request().with((Request.Waiter) null)));
      }
    }
  }

  private Outcome done(Request request, RedisCommandExecutor leader) {
    boolean isOfCluster = request.key().bucket().equals("redis-cluster");
    int range = isOfCluster ? Spread.BY_TAG.rangeOf(request.key(), RANGES) : -1;
    return decide(range, objects -> leader.run((Request.RunCommands) request, objects));
  }

  /**
   * Runs a request on a fresh executor, to simulate a new leader whose cache of scan cursors is
   * empty.
   */
  synchronized Outcome doneByAnother(Request request) {
    return done(request, new RedisCommandExecutor(new Random(8), SCRIPTS));
  }

  <T> T decide(Function<ObjectStore, T> work) {
    return decide(-1, work);
  }

  /** Executes a listing on the key range that stores the non-cluster databases. */
  ListOutcome list(ListRequest request) {
    return decide(objects -> RangePages.page(objects, request));
  }

  private synchronized <T> T decide(int range, Function<ObjectStore, T> work) {
    DecidedRows rows = ranges.computeIfAbsent(range, one -> new DecidedRows());
    rows.passTo(System.currentTimeMillis());
    List<Notice> notices = new ArrayList<>();
    T result =
        rows.decide(
            limitsScripts
                ? new WatchedMeter(MAX_BYTES, MAX_SCRIPT_CHECKS).meter()
                : Meters.running(MAX_BYTES, TestLimits.WAIT),
            objects -> {
              objects.meter().begin(TestLimits.WAIT);
              T done = work.apply(objects);
              notices.addAll(objects.takeNotices());
              return done;
            });
    noticeListener.accept(notices);
    return result;
  }

  boolean has(String bucket, String name) {
    return decide(objects -> objects.find(Key.of(bucket, name)) != null);
  }

  boolean isEmpty(String bucket) {
    return decide(objects -> objects.bucket(bucket).size().keys() == 0);
  }

  /** Runs a command on database 0. */
  Outcome run(String... words) {
    List<byte[]> command =
        Arrays.stream(words).map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toList();
    CommandRequest commands = CommandRequests.of(false, List.of(command));
    Key key = Key.of("redis-0", "any");
    return done(new Request.RunCommands(key, commands.encode(), false, Duration.ofSeconds(1)));
  }
}
