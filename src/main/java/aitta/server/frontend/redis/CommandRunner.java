package aitta.server.frontend.redis;

import aitta.core.model.Spread;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.Store;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.Settings;
import aitta.server.support.metrics.AdmissionRefusal;
import aitta.server.support.security.Protection;
import aitta.server.support.security.RequiredAccess;
import aitta.server.support.security.Role;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of all connections on one port. It checks arity and permissions, applies
 * admission control and retries, and converts every failure into an error reply.
 *
 * @param admissionQueue the queue in which data commands wait while the CPU is saturated
 * @param nodes the topology shown to Redis Cluster clients; null on the non-cluster port
 * @param executor runs the retries
 */
record CommandRunner(
    CommandTable table,
    Settings settings,
    Store store,
    Supplier<Channels> channels,
    AdmissionQueue admissionQueue,
    Protection protection,
    RedisTraffic traffic,
    @Nullable Supplier<ClusterNodes> nodes,
    Sentinel sentinel,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);
  private static final int MAX_ECHOED_BYTES = 128;

  // Wrapped in advance, because a stage would otherwise record a stack trace for each refusal.
  private static final Map<AdmissionRefusal, CompletionException> NOT_ADMITTED =
      Stream.of(AdmissionRefusal.values())
          .collect(Collectors.toUnmodifiableMap(cause -> cause, CommandRunner::notAdmitted));

  /** The backoff before the first retry. It doubles with each further retry. */
  private static final long INITIAL_BACKOFF_MILLIS = 25;

  /**
   * The error codes that guarantee that the command had no effect. Some clients retry automatically
   * when they receive these codes.
   */
  private static final Set<String> NOTHING_DONE =
      Set.of("TRYAGAIN", "CLUSTERDOWN", "LOADING", "BUSY");

  /** The result of {@link #rangeOf} for a command that cannot be batched in a {@link Pipeline}. */
  static final int NOT_PIPELINED = -1;

  /** Returns the time limit for a command, which restarts whenever a leader makes progress. */
  Duration timeout() {
    return settings.request().timeout();
  }

  /**
   * Returns whether a command may run concurrently with other reads of its connection. Reads run
   * concurrently only on the Redis Cluster port. There, consecutive commands usually address
   * different key ranges and so cannot be batched.
   */
  boolean mayOverlap(Session session, List<byte[]> arguments) {
    Command command = session.isClusterPort() ? table.find(arguments.get(0)) : null;
    return command != null && command.mayOverlap();
  }

  /** Returns whether a command would enter the admission queue if it started now. */
  boolean needsAdmission(Session session, List<byte[]> arguments) {
    Command command = table.find(arguments.get(0));
    if (command == null || !command.takes(arguments) || session.isInSubscriberMode()) {
      return false;
    }
    if (session.transactions().isOpen()) {
      return command.name().equals("EXEC");
    }
    Role role = command.access().role();
    return role != null && session.permissions().may(role, session.bucket());
  }

  /**
   * Returns the key range that a command addresses. Consecutive commands for the same range are
   * batched in one {@link Pipeline}.
   *
   * @return the index of the range, which is always 0 on the non-cluster port; or {@link
   *     #NOT_PIPELINED} if the command cannot be batched
   */
  int rangeOf(Session session, List<byte[]> arguments) {
    Command command = table.find(arguments.get(0));
    if (command == null
        || !(command.handler() instanceof Command.Forwarding)
        || session.transactions().isOpen()) {
      return NOT_PIPELINED;
    }
    if (!session.isClusterPort()) {
      return 0;
    }
    List<byte[]> keys = command.keys().of(arguments);
    return keys.isEmpty() || store.notReadyBecause() != null
        ? NOT_PIPELINED
        : (int) ((long) Spread.slotOf(keys.get(0)) * store.ranges() / Spread.SLOTS);
  }

  /**
   * Runs a command. The returned stage never fails; a failure becomes an error reply.
   *
   * @param pipeline the pipeline to which the command is added after validation; null to send the
   *     command in a request of its own
   */
  CompletionStage<Reply> run(
      Session session,
      List<byte[]> arguments,
      ConnectionMemory.Loan loan,
      @Nullable Pipeline pipeline) {
    Command command = table.find(arguments.get(0));
    long begunNanos = System.nanoTime();
    session.begins(command, begunNanos);
    Invocation call = new Invocation(session, loan, arguments, pipeline);
    return run(call, command, loan)
        .thenApply(reply -> {
          long nanos = call.hasWaited() ? -1 : System.nanoTime() - begunNanos;
          traffic.ended(command, reply, nanos);
          CommandActivity.ended(call, command, reply, nanos);
          if (reply instanceof Reply.Error error && error.isFailure() && call.isOnDeposedMaster()) {
            // Another Sentinel may have sent the client here before it noticed the failure.
            session.end();
          }
          return reply;
        });
  }

  private CompletionStage<Reply> run(
      Invocation call, @Nullable Command found, ConnectionMemory.Loan loan) {
    Session session = call.session();
    List<byte[]> arguments = call.arguments();
    String refusal = refusal(session, found, arguments);
    if (refusal != null) {
      session.transactions().fail();
      return new Reply.Error(refusal, refusal.startsWith("LOADING ")).now();
    }
    Command command = Objects.requireNonNull(found);
    try {
      loan.takeCommand(arguments); // Count the memory now, because the command may be queued.
    } catch (RedisError e) {
      session.transactions().fail();
      return Reply.error(String.valueOf(e.getMessage())).now();
    }
    if (session.transactions().isOpen() && !Transactions.isOfTransaction(command)) {
      return session.transactions().queue(call).now();
    }
    Supplier<CompletionStage<Reply>> handler = () -> command.handler().run(call);
    CompletionStage<Reply> reply;
    if (call.isPipelined()) {
      // The pipeline does admission control and retries for its commands.
      reply = Stages.start(handler);
    } else if (command.access().role() == null) {
      reply = attempt(call, handler, lastRetryNanos(), INITIAL_BACKOFF_MILLIS);
    } else {
      reply =
          admit(
              call, command.access() == Access.READ || command.access() == Access.LISTEN, handler);
    }
    return reply.exceptionally(failure -> failed(command, call, Stages.cause(failure)));
  }

  /**
   * Runs a command that was queued in a transaction. Permissions were checked when the command was
   * queued. The returned stage never fails.
   */
  CompletionStage<Reply> runWithin(Invocation call) {
    Command command = Objects.requireNonNull(table.find(call.bytes(0)));
    return Stages.start(() -> command.handler().run(call))
        .exceptionally(failure -> failed(command, call, Stages.cause(failure)));
  }

  /**
   * Runs {@code work}. If it fails with a transient error and has written nothing, it is retried
   * with exponential backoff until {@code untilNanos}.
   */
  private <T> CompletionStage<T> attempt(
      Invocation call, Supplier<CompletionStage<T>> work, long untilNanos, long pauseMillis) {
    return Stages.start(work)
        .exceptionallyCompose(failure -> {
          Throwable cause = Stages.cause(failure);
          long next = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
          return next - untilNanos < 0 && isRetryable(call, cause)
              ? CompletableFuture.supplyAsync(
                      () -> attempt(call, work, untilNanos, 2 * pauseMillis),
                      CompletableFuture.delayedExecutor(
                          pauseMillis, TimeUnit.MILLISECONDS, executor))
                  .thenCompose(again -> again)
              : CompletableFuture.failedStage(cause);
        });
  }

  /**
   * Returns whether a failed command can be retried: the error is transient, and the command has
   * not written anything.
   */
  private static boolean isRetryable(Invocation call, Throwable cause) {
    return cause instanceof RedisError
        // A command that was not admitted has had its wait.
        && NOT_ADMITTED.values().stream().noneMatch(refusal -> refusal.getCause() == cause)
        && (String.valueOf(cause.getMessage()).startsWith("TRYAGAIN ")
            || String.valueOf(cause.getMessage()).startsWith("CLUSTERDOWN "))
        && !call.hasWritten();
  }

  private static Reply failed(Command command, Invocation call, Throwable cause) {
    if (cause instanceof RedisError) {
      String text = String.valueOf(cause.getMessage());
      int space = text.indexOf(' ');
      boolean saysNothingDone =
          NOTHING_DONE.contains(text.substring(0, space)) || text.contains("; nothing was done");
      return new Reply.Error(
          saysNothingDone && call.hasWritten()
              ? "ERR the command was only partially applied: "
                  + text.substring(space + 1).replace("; nothing was done", "")
              : text,
          ((RedisError) cause).isFailure());
    }
    LOG.error(
        "Redis command {} failed with an unexpected exception; please report this bug",
        command.name(),
        cause);
    return new Reply.Error("ERR internal error; see this node's log for details", true);
  }

  /** Like a queued request, a retry must start within three quarters of the timeout. */
  private long lastRetryNanos() {
    return System.nanoTime() - admissionQueue.unseenNanos() + timeout().toNanos() / 4 * 3;
  }

  /** Runs {@code work} once the command is admitted, and retries it after transient failures. */
  <T> CompletionStage<T> admit(Invocation call, boolean isRead, Supplier<CompletionStage<T>> work) {
    long untilNanos = lastRetryNanos();
    return admitOnce(
        call,
        isRead,
        call.requestBytes(),
        () -> attempt(call, work, untilNanos, INITIAL_BACKOFF_MILLIS));
  }

  /** Acts like {@link #admit}, but does not retry. The work has the given size. */
  <T> CompletionStage<T> admitOnce(
      Invocation call, boolean isRead, long bytes, Supplier<CompletionStage<T>> work) {
    if (call.session().isExpired()) {
      return drop(isRead, AdmissionRefusal.PAUSE);
    }
    AdmissionQueue.Slot slot =
        admissionQueue.enter(
            call.tenant(), bytes, timeout(), call.session().client()::hasInputEnded);
    if (slot.isExpiredOnEntry()) {
      call.session().expire();
    }
    return slot.thenCompose(mayRun -> {
      if (!mayRun) {
        return drop(isRead, slot.refusal());
      }
      call.holdSlot(slot);
      return Stages.start(
              () -> {
                call.session().readmit();
                return work.get();
              })
          .whenComplete((done, failure) -> {
            if (failure == null && !call.hasWaited()) {
              slot.succeeded();
            }
            call.releaseSlot();
          });
    });
  }

  private <T> CompletionStage<T> drop(boolean isRead, AdmissionRefusal cause) {
    if (!isRead) {
      traffic.droppedWrite();
    }
    return CompletableFuture.failedStage(NOT_ADMITTED.get(cause));
  }

  private static CompletionException notAdmitted(AdmissionRefusal cause) {
    return new CompletionException(
        new RedisError("TRYAGAIN " + cause.detail() + ", retry later; nothing was done"));
  }

  /** Returns the error text that rejects the command, or null if the command may run. */
  private @Nullable String refusal(
      Session session, @Nullable Command command, List<byte[]> arguments) {
    String name = Arguments.word(arguments.get(0));
    if (command == null) {
      return unknown(name, arguments);
    }
    if (!command.takes(arguments)) {
      return new Arguments(arguments).wrongArity().getMessage();
    }
    if (command.access() == Access.OPEN) {
      return null;
    }
    if (!session.permissions().permits(RequiredAccess.Plain.ANY_TOKEN, null)) {
      return Session.NO_TOKEN;
    }
    if (session.isInSubscriberMode() && !ChannelCommands.isForListeners(command)) {
      return String.format(
          "ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are"
              + " allowed in this context",
          name.toLowerCase(Locale.ROOT));
    }
    if (command.access().role() == null) {
      return null;
    }
    if (!session.permissions().may(command.access().role(), session.bucket())) {
      return session.forbid(command.access().role(), name);
    }
    String reason = store.notReadyBecause();
    return reason == null ? null : "LOADING " + reason;
  }

  private static String unknown(String name, List<byte[]> arguments) {
    String instead = RefusedCommands.instead(name);
    if (instead != null) {
      return "ERR " + name + " is not supported: " + instead;
    }
    StringBuilder shown = new StringBuilder();
    for (byte[] argument : arguments.subList(1, arguments.size())) {
      if (shown.length() < MAX_ECHOED_BYTES) {
        shown.append('\'').append(cut(argument, MAX_ECHOED_BYTES - shown.length())).append("' ");
      }
    }
    return String.format(
        "ERR unknown command '%s', with args beginning with: %s",
        cut(arguments.get(0), MAX_ECHOED_BYTES), shown);
  }

  private static String cut(byte[] text, int length) {
    return new String(text, 0, Math.min(text.length, length), StandardCharsets.UTF_8);
  }

  /** The Redis commands that Aitta does not support, each with a hint on what to use instead. */
  static final class RefusedCommands {
    private static final Map<String, String> INSTEAD = new HashMap<>();

    static {
      add("send the function as a script with EVAL instead", "FCALL FCALL_RO FUNCTION");
      add(
          "to observe changes, enable notifications with CONFIG SET notify-keyspace-events",
          "MONITOR");
      add("read both values and compare them in the application", "LCS");
      add("it inspects Redis internals; use GET to read a raw HyperLogLog", "PFDEBUG PFSELFTEST");
      add(
          "compute geohashes in the application and store them as sorted set scores",
          "GEOADD GEODIST GEOHASH GEOPOS GEORADIUS GEORADIUS_RO GEORADIUSBYMEMBER"
              + " GEORADIUSBYMEMBER_RO GEOSEARCH GEOSEARCHSTORE");
      add("databases may have different leaders; use COPY with the DB option, then DEL", "MOVE");
      add("databases may have different leaders; use SELECT to switch databases", "SWAPDB");
      add("read the values and write them to the other server instead", "MIGRATE");
      add(
          "acknowledged writes are already on disk; use 'aitta backup' to make a backup",
          "SAVE BGSAVE BGREWRITEAOF LASTSAVE");
      add(
          "Aitta handles replication and failover automatically",
          "REPLICAOF SLAVEOF REPLCONF PSYNC SYNC FAILOVER");
      add(
          "it administers a Redis server; use the 'aitta' command to manage nodes and tokens",
          "ACL DEBUG LATENCY LOLWUT MODULE SHUTDOWN");
    }

    private RefusedCommands() {}

    private static void add(String instead, String names) {
      for (String name : names.split(" ")) {
        INSTEAD.put(name, instead);
      }
    }

    /** Returns the hint for an unsupported Redis command, or null for any other name. */
    static @Nullable String instead(String name) {
      return INSTEAD.get(name);
    }
  }
}
