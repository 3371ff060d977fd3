package aitta.server.frontend.redis;

import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.Store;
import aitta.server.support.concurrent.Stages;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** A command at the node that has got it from its client. */
final class Invocation extends Arguments {
  private static final byte[] ANY = "0".getBytes(StandardCharsets.US_ASCII);

  private final Session session;
  private final CommandRunner runner;
  private final HeldMemory.Loan loan;
  private final AtomicBoolean hasWritten = new AtomicBoolean();
  private volatile Transactions.Waiting transaction;
  private final AtomicReference<AdmissionQueue.Permit> turn =
      new AtomicReference<>(); // null for none
  private volatile boolean hasWaited;
  private volatile Duration timeout;
  private Pipeline pipeline; // null unless the command has joined one

  /**
   * @param loan counts what the command takes until its reply is sent
   */
  Invocation(Session session, CommandRunner runner, HeldMemory.Loan loan, List<byte[]> arguments) {
    super(arguments);
    this.session = session;
    this.runner = runner;
    this.loan = loan;
    this.timeout = runner.timeout();
  }

  Session session() {
    return session;
  }

  /** The Pub/Sub channels. To be called only while the node is ready. */
  Channels channels() {
    return runner.channels().get();
  }

  Sentinel sentinel() {
    return runner.sentinel();
  }

  Store store() {
    return runner.store();
  }

  /** Time for each request that it needs. */
  Duration timeout() {
    return timeout;
  }

  /** Leaves its requests the time until then, on the clock of {@link System#nanoTime}. */
  void endBy(long nanos) {
    timeout = Duration.ofNanos(Math.max(1_000_000, nanos - System.nanoTime()));
  }

  /** The transaction that this command has begun to run; null for none. */
  Transactions.Waiting transaction() {
    return transaction;
  }

  void transaction(Transactions.Waiting begun) {
    transaction = begun;
  }

  /** Runs another command of this connection. */
  CompletionStage<Reply> runOther(List<byte[]> command) {
    return runner.runWithin(new Invocation(session, runner, loan, command));
  }

  /** Whether the command has, or may have, changed something. */
  boolean hasWritten() {
    return hasWritten.get();
  }

  /** Notes that it runs in its turn. */
  void takeTurn(AdmissionQueue.Permit come) {
    turn.set(come);
  }

  /** Lets others run, if that was not done. */
  void endTurn() {
    AdmissionQueue.Permit mine = turn.getAndSet(null);
    if (mine != null) {
      mine.leave();
    }
  }

  /** Whether it has waited for other commands. */
  boolean hasWaited() {
    return hasWaited;
  }

  /** Refuses at once what the leader would refuse. */
  void checkSize(byte[] argument) {
    RedisError.checkSize(argument.length, runner.maxValueBytes());
  }

  /** Makes a request for the leader of some keys, which replies as the client understands it. */
  CommandRequest request(List<List<byte[]>> commands) {
    return request(session.protocol(), commands);
  }

  private CommandRequest request(int protocol, List<List<byte[]>> commands) {
    Duration ttl = store().properties(session.bucket()).ttl();
    return new CommandRequest(
        protocol,
        ttl == null ? 0 : ttl.toMillis(),
        runner.maxValueBytes(),
        session.traffic().memory().maxBytes(),
        false,
        List.of(),
        commands,
        channels().hasSeldomEvents(session.bucket()));
  }

  /** Finds any key for a command on some. Those of a cluster client have to share a slot. */
  byte[] placeOf(List<byte[]> keys) {
    if (session.isOfCluster()) {
      long slots = keys.stream().map(Spread::slotOf).distinct().count();
      if (slots > 1) {
        throw new RedisError("CROSSSLOT Keys in request don't hash to the same slot");
      }
    }
    return keys.isEmpty() ? ANY : keys.get(0);
  }

  /** Makes {@link #forward} add the command to a pipeline. */
  void join(Pipeline joined) {
    pipeline = joined;
  }

  /**
   * Has one command on the selected database run by the leader of its keys.
   *
   * @param place any of the keys
   * @return the reply, encoded for the client
   */
  CompletionStage<byte[]> forward(byte[] place, boolean isRead, List<byte[]> command) {
    if (pipeline == null) {
      return ask(session.bucket(), place, isRead, request(List.of(command)));
    }
    return pipeline
        .add(this, key(session.bucket(), place), isRead, command)
        .thenApply(reply -> hold(reply, isRead));
  }

  /**
   * Counts a reply against the memory limit until it is sent. The reply of a write is never
   * refused, because the write has happened and its reply may be the only copy of a popped job.
   */
  private byte[] hold(byte[] reply, boolean isRead) {
    if (isRead) {
      loan.take(reply.length);
    } else {
      loan.takeRegardless(reply.length);
    }
    return reply;
  }

  /** Has a command run whose reply is for this node: in version 2 of the protocol. */
  CompletionStage<EncodedReply> ask(
      String bucket, byte[] place, boolean isRead, List<byte[]> command) {
    return ask(bucket, place, isRead, request(2, List.of(command)))
        .thenApply(
            reply -> {
              if (reply[0] == '-') {
                throw new RedisError(
                    new String(reply, 1, reply.length - 3, StandardCharsets.UTF_8));
              }
              return new EncodedReply(reply);
            });
  }

  /**
   * Has commands run where their keys are led.
   *
   * @param place any of the keys, or another one in their range
   * @return the reply, as it is for the client
   */
  CompletionStage<byte[]> ask(
      String bucket, byte[] place, boolean isRead, CommandRequest commands) {
    return ask(new Request.RunCommands(key(bucket, place), commands.encode(), isRead, timeout));
  }

  /** Returns a key that routes to the leader of {@code place}, even if no object can have it. */
  private static Key key(String bucket, byte[] place) {
    Key key = Key.ofAnyLength(bucket, place);
    return key.isStorable()
        ? key
        : new Key(bucket, KeyspaceRequests.SlotNames.of(Spread.slotOf(place)));
  }

  /**
   * Has a command run as soon as there is something for it.
   *
   * @param place any of the keys
   * @param maxMillis time after which the reply is that there is nothing
   */
  CompletionStage<Reply> await(
      byte[] place, boolean isRead, CommandRequest commands, long maxMillis) {
    Key key = key(session.bucket(), place);
    session.traffic().holdPlace();
    hasWaited = true;
    endTurn();
    Request.Waiter waiter = session.rest().next(maxMillis);
    Request request = new Request.RunCommands(key, commands.encode(), isRead, timeout, waiter);
    CompletionStage<byte[]> answer = ask(request);
    session.rest().begin(store());
    return answer
        .whenComplete(
            (reply, failure) -> {
              session.traffic().givePlace();
              session.rest().end();
            })
        .handle(this::replyAfterWaiting);
  }

  private Reply replyAfterWaiting(byte[] reply, Throwable failure) {
    boolean isNothing = failure == null && (reply[0] == '_' || reply[1] == '-');
    if ((isNothing || failure != null) && session.rest().hasClientEnded()) {
      session.end(); // Redis closes the connection of a blocked client without a reply
      return out -> {};
    }
    if (failure != null) {
      throw new CompletionException(Stages.cause(failure));
    }
    Waiting.Reason reason = isNothing ? session.rest().reason() : Waiting.Reason.TIME;
    if (reason == Waiting.Reason.STOP) {
      session.kill(); // it will go to another node
    } else if (reason == Waiting.Reason.UNBLOCKED) {
      throw new RedisError("UNBLOCKED client unblocked via CLIENT UNBLOCK");
    }
    return Reply.encoded(reply);
  }

  private CompletionStage<byte[]> ask(Request request) {
    boolean isRead = request.isRead();
    return store()
        .submit(request, session.caller())
        .thenApply(
            outcome -> {
              if (!isRead
                  && (outcome instanceof Outcome.CommandsDone
                      || outcome instanceof Outcome.QuorumNotMet)) {
                hasWritten.set(true);
              }
              if (outcome instanceof Outcome.CommandsDone done) {
                return hold(done.reply(), isRead);
              }
              throw RedisError.of(outcome, isRead);
            });
  }
}
