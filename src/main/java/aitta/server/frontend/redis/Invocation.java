package aitta.server.frontend.redis;

import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.RequestScope;
import aitta.server.store.Store;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.ReplySizes;
import aitta.server.support.security.Principal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a command on the node that received it. It gives the command's handler access to
 * the arguments, the session and the store.
 */
final class Invocation extends Arguments {
  private static final byte[] ANY = "0".getBytes(StandardCharsets.US_ASCII);
  private static final Reply DISPLACED =
      new Reply.Error(
          "TRYAGAIN this node is overloaded with blocked clients or connections, and your tenant"
              + " has the most; nothing was done",
          true);

  /** Storing a megabyte takes about 20 ms of CPU time, which converts time into bytes. */
  private static final int NANOS_PER_BYTE = 20;

  private final Session session;
  private final CommandRunner runner;
  private final @Nullable Principal principal;
  private final Tenant tenant;
  private final ConnectionMemory.Loan loan;
  private volatile boolean hasWritten;
  private volatile Transactions.@Nullable QueuedCommands transaction;
  private final AtomicReference<AdmissionQueue.Slot> slot =
      new AtomicReference<>(); // null unless admitted
  private volatile OptionalLong startNanos = OptionalLong.empty();
  private volatile boolean hasWaited;
  private volatile RequestTrace trace = RequestTrace.NONE; // until the first request to a leader
  private volatile long replyBytes;
  private int batchSize;
  private long batchBytes;
  private final @Nullable Pipeline pipeline; // null unless the command is batched in a pipeline

  /**
   * Creates an invocation.
   *
   * @param loan accounts for the command's memory until its reply is sent
   */
  Invocation(
      Session session,
      ConnectionMemory.Loan loan,
      List<byte[]> arguments,
      @Nullable Pipeline pipeline) {
    super(arguments);
    this.session = session;
    this.runner = session.runner();
    this.principal = session.principal();
    this.tenant = Principal.tenantOf(principal, session.client().address());
    this.loan = loan;
    this.pipeline = pipeline;
    this.batchSize = pipeline == null ? 1 : 0;
  }

  Session session() {
    return session;
  }

  /** Returns the tenant to which the client belonged when it sent the command. */
  Tenant tenant() {
    return tenant;
  }

  /** Returns the Pub/Sub channels. Must be called only while the node is ready. */
  Channels channels() {
    return runner.channels().get();
  }

  CommandRunner runner() {
    return runner;
  }

  /** Returns whether a Sentinel client must leave this node; see {@link Sentinel#isDeposed}. */
  boolean isOnDeposedMaster() {
    if (session.isClusterPort() || !runner.sentinel().isDeposed()) {
      return false;
    }
    runner.sentinel().refresh(); // The node may have reached a majority again.
    return runner.sentinel().isDeposed();
  }

  Store store() {
    return runner.store();
  }

  /** Fails with {@code LOADING} unless the node is ready. */
  void requireReady() {
    String reason = store().notReadyBecause();
    if (reason != null) {
      throw new RedisError("LOADING " + reason);
    }
  }

  /**
   * Returns the transaction that this {@code EXEC} has started to run, or null if there is none.
   */
  Transactions.@Nullable QueuedCommands transaction() {
    return transaction;
  }

  void transaction(Transactions.QueuedCommands begun) {
    transaction = begun;
  }

  /** Runs a nested command, such as a queued command of a transaction, in the same session. */
  CompletionStage<Reply> runOther(List<byte[]> command) {
    return runner.runWithin(new Invocation(session, loan, command, null));
  }

  /** Returns whether the command has changed data or may have done so. */
  boolean hasWritten() {
    return hasWritten;
  }

  /** Stores the admission slot of the command. Its timeout counts from the first such slot. */
  void holdSlot(AdmissionQueue.Slot granted) {
    slot.set(granted);
    startNanos = OptionalLong.of(startNanos.orElse(granted.arrivalNanos()));
  }

  /** Records that a leader has made progress, so that the next request gets a new timeout. */
  void restartTimeout() {
    startNanos = OptionalLong.empty();
  }

  /** Releases the command's admission slot. Idempotent. */
  void releaseSlot() {
    AdmissionQueue.Slot mine = slot.getAndSet(null);
    if (mine != null) {
      mine.leave();
    }
  }

  /**
   * Returns whether this is a blocking command, such as {@code BLPOP}, that was allowed to block.
   */
  boolean hasWaited() {
    return hasWaited;
  }

  /** Rejects an argument above the value size limit without a round trip to the leader. */
  void checkSize(byte[] argument) {
    RedisError.checkSize(argument.length, runner.settings().limits().maxValueBytes());
  }

  /**
   * Builds a request for a range leader, which will encode the replies in the client's protocol.
   */
  CommandRequest request(List<List<byte[]>> commands) {
    return request(session.bucket(), commands);
  }

  /** Builds a request for a database that need not be the selected one. */
  CommandRequest request(String bucket, List<List<byte[]>> commands) {
    return request(bucket, session.protocol(), commands);
  }

  private CommandRequest request(String bucket, int protocol, List<List<byte[]>> commands) {
    Duration ttl = store().properties(bucket).ttl();
    return new CommandRequest(
        protocol,
        ttl == null ? 0 : ttl.toMillis(),
        runner.settings().limits().maxValueBytes(),
        runner.traffic().accounts().replies().capacity(),
        false,
        List.of(),
        commands,
        channels().emitsMissAndNewEvents(bucket),
        0,
        session.scriptOwner(),
        null);
  }

  /**
   * Returns the key that determines the key range to which a command on the given keys is sent.
   *
   * @throws RedisError if a Redis Cluster client names keys in different hash slots
   */
  byte[] routingKeyOf(List<byte[]> keys) {
    if (session.isClusterPort()) {
      long slots = keys.stream().map(Spread::slotOf).distinct().count();
      if (slots > 1) {
        throw new RedisError("CROSSSLOT Keys in request don't hash to the same slot");
      }
    }
    return keys.isEmpty() ? ANY : keys.get(0);
  }

  boolean isPipelined() {
    return pipeline != null;
  }

  /** Records that this is the first of {@code size} pipelined commands that are sent together. */
  void startsBatch(int size, long bytes) {
    batchSize = size;
    batchBytes = bytes;
  }

  /** Returns the size of the commands for which this one stands. */
  long requestBytes() {
    return pipeline == null ? ConnectionMemory.sizeOf(arguments()) : batchBytes;
  }

  /** Charges the tenant for a leader's outcome, whose cost was not known on admission. */
  void charge(Outcome outcome, long leaderNanos) {
    AdmissionQueue.Slot mine = slot.get();
    if (mine != null) {
      long replied = outcome instanceof Outcome.CommandsDone done ? done.reply().length : 0;
      mine.charge(replied + leaderNanos / NANOS_PER_BYTE);
    }
  }

  /** Returns the number of commands for which this one stands, or 0 if it follows in a batch. */
  int batchSize() {
    return batchSize;
  }

  /**
   * Returns the scope of the next request that this command sends to the store.
   *
   * @throws RedisError if the command is no longer authorized
   */
  RequestScope scope() {
    session.readmit();
    if (trace == RequestTrace.NONE) {
      trace = RequestTrace.withoutSteps();
    }
    // Like a command, the leader's response that restarted the timeout may have waited in a pause.
    return new RequestScope(trace, null)
        .by(principal, tenant)
        .since(startNanos.orElseGet(runner.admissionQueue()::arrivalNanos));
  }

  RequestTrace trace() {
    return trace;
  }

  /** Returns the size of the last reply that this command received from a leader. */
  long replyBytes() {
    return replyBytes;
  }

  /**
   * Sends one command on the selected database to the leader of its keys' range.
   *
   * @param routingKey the routing key, which is any of the command's keys
   * @return the reply, encoded for the client
   */
  CompletionStage<byte[]> forward(byte[] routingKey, boolean isRead, List<byte[]> command) {
    if (pipeline == null) {
      return ask(session.bucket(), routingKey, isRead, request(List.of(command)));
    }
    return pipeline
        .add(this, key(session.bucket(), routingKey), isRead, command)
        .thenApply(this::hold);
  }

  /** Counts a reply until it is sent. */
  private byte[] hold(byte[] reply) {
    replyBytes = reply.length;
    loan.holdReply(reply.length);
    return reply;
  }

  /**
   * Runs a command whose reply is parsed on this node rather than passed to the client. The reply
   * is always in RESP2. An error reply fails the returned stage with a {@link RedisError}.
   */
  CompletionStage<EncodedReply> ask(
      String bucket, byte[] routingKey, boolean isRead, List<byte[]> command) {
    return ask(bucket, routingKey, isRead, request(bucket, 2, List.of(command)))
        .thenApply(reply -> {
          if (reply[0] == '-') {
            throw new RedisError(new String(reply, 1, reply.length - 3, StandardCharsets.UTF_8));
          }
          return new EncodedReply(reply);
        });
  }

  /**
   * Sends commands to the leader of their keys' range.
   *
   * @param routingKey the routing key, which is any key in that range
   * @return the reply, encoded for the client
   */
  CompletionStage<byte[]> ask(
      String bucket, byte[] routingKey, boolean isRead, CommandRequest commands) {
    Key key = key(bucket, routingKey);
    return ReservedRequest.submit(this, key, isRead, commands, outcome -> replyOf(outcome, isRead));
  }

  /**
   * Returns a key that routes to the same range as {@code routingKey}. If {@code routingKey} is not
   * a valid key, for example because it is too long, a substitute with the same hash slot is
   * returned.
   */
  private static Key key(String bucket, byte[] routingKey) {
    Key key = Key.ofAnyLength(bucket, routingKey);
    return key.isStorable()
        ? key
        : Key.confidential(bucket, KeyspaceRequests.SlotNames.of(Spread.slotOf(routingKey)));
  }

  /**
   * Runs a blocking command such as {@code BLPOP}, which completes once data is available.
   *
   * @param routingKey the routing key, which is any of the command's keys
   * @param maxMillis how long the command may block before it returns a null reply
   */
  CompletionStage<Reply> await(
      byte[] routingKey, boolean isRead, CommandRequest commands, long maxMillis) {
    Key key = key(session.bucket(), routingKey);
    RequestScope scope = scope();
    RedisTraffic.WaiterSlot waiterSlot = runner.traffic().reserveWaiterSlot(tenant);
    hasWaited = true;
    releaseSlot();
    Request.Waiter waiter = session.blockingState().next(maxMillis);
    Request request =
        new Request.RunCommands(key, commands.encode(), isRead, runner.timeout(), waiter);
    // A blocked client reserves nothing, because it would keep the reservation while it is blocked.
    CompletionStage<byte[]> answer =
        store()
            .submit(request, scope)
            .thenApply(outcome -> replyOf(isRead ? affordable(outcome) : outcome, isRead));
    session.blockingState().begin(store());
    waiterSlot.whenDisplaced(() -> session.blockingState().end(BlockingState.Reason.DISPLACED));
    session.wake();
    return answer
        .whenComplete((reply, failure) -> {
          waiterSlot.release();
          session.blockingState().end();
        })
        .handle(this::replyAfterWaiting);
  }

  /**
   * Refuses the large reply to a read that has arrived without a reservation, if the account is
   * full. The reply to a write is never refused, because the write has already happened. For
   * example, the reply to {@code LPOP} holds the only copy of the popped element.
   */
  private Outcome affordable(Outcome outcome) {
    Account replies = runner.traffic().accounts().replies();
    if (outcome instanceof Outcome.CommandsDone done
        && done.reply().length > Math.max(ReplySizes.USUAL, replies.capacity() / 4)
        && session.memory().replyPermit().isAccountFull()) {
      throw ReservedRequest.noRoom();
    }
    return outcome;
  }

  private Reply replyAfterWaiting(byte[] reply, @Nullable Throwable failure) {
    boolean isNothing = failure == null && (reply[0] == '_' || reply[1] == '-');
    if ((isNothing || failure != null) && session.blockingState().hasClientEnded()) {
      session.end(); // Redis closes the connection of a blocked client without a reply
      return out -> {};
    }
    if (failure != null) {
      throw new CompletionException(Stages.cause(failure));
    }
    BlockingState.Reason reason =
        isNothing ? session.blockingState().reason() : BlockingState.Reason.TIME;
    if (reason == BlockingState.Reason.STOP) {
      session.kill(); // The client will reconnect to another node.
    } else if (reason == BlockingState.Reason.UNBLOCKED) {
      throw new RedisError("UNBLOCKED client unblocked via CLIENT UNBLOCK");
    } else if (reason == BlockingState.Reason.DISPLACED) {
      return DISPLACED; // An exception would make this node retry the command.
    }
    return Reply.encoded(reply);
  }

  private byte[] replyOf(Outcome outcome, boolean isRead) {
    if (!isRead
        && (outcome instanceof Outcome.CommandsDone done && done.reply()[0] != '-'
            || outcome.failedWithPossibleEffect())) {
      hasWritten = true;
    }
    if (outcome instanceof Outcome.CommandsDone done) {
      restartTimeout();
      return hold(done.reply());
    }
    throw RedisError.of(outcome, isRead);
  }
}
