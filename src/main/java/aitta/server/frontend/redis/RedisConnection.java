package aitta.server.frontend.redis;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespReader;
import aitta.server.frontend.redis.protocol.RespWriter;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.memory.Permit;
import aitta.server.support.metrics.TokenUsage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one connection and replies to them in order.
 *
 * <p>Consecutive commands for the same key range are batched in a {@link Pipeline}. A command that
 * cannot be batched waits for all earlier commands, and later commands wait for it. The exception
 * is reads on the Redis Cluster port, which run concurrently. Replies that are ready at the same
 * time are sent in one socket write.
 *
 * <p>The commands that were received run even if the client has closed. A close cancels only a
 * blocking command, together with the commands that wait for it, as in Redis. If the node closes
 * the connection because its token has lost a permission, no further command runs.
 */
final class RedisConnection extends TimerGraphStageLogic {
  /**
   * A read may start concurrently with earlier commands only while fewer than this many are
   * running.
   */
  private static final int MAX_RUNNING = 32;

  /**
   * The backpressure threshold. While this many bytes of replies are unsent, the connection encodes
   * no further reply and starts no further command.
   */
  private static final int MAX_UNSENT = 64 << 10;

  /**
   * If the client reads no reply for this long, the connection buffers further commands despite the
   * backpressure. Some clients write a whole pipeline before they read the first reply, and would
   * otherwise deadlock.
   */
  private static final Duration READ_AHEAD_DELAY = Duration.ofMillis(100);

  /** The size in bytes of the input that a connection may keep when it passes the turn on. */
  private static final int MAX_INPUT_WITHOUT_TURN = 256 << 10;

  /** A subscriber may have this many bytes of messages waiting even if memory has run out. */
  private static final int TOLERATED_MESSAGES = 256 << 10;

  /**
   * While the node has memory to spare, the connection reads this many bytes ahead. If a client
   * closes without reading its replies, TCP resets the connection and discards the unread input.
   */
  private static final int READ_AHEAD = 192 << 10;

  private static final Reply DISPLACED =
      new Reply.Error(
          "TRYAGAIN this node is overloaded with connections or subscribers, and your tenant has"
              + " the most; nothing was done, reconnect later or use another node",
          true);

  private enum State {
    /** Commands are parsed and started. */
    SERVING,
    /** The rest of a command for which there is no memory is being discarded. */
    SKIPPING,
    /** No further command starts, and the connection closes after the last reply. */
    CLOSING
  }

  /** What the running commands allow the next command to do. */
  private enum Concurrency {
    /** One batch of reads runs. Any command may join it, and a read may run concurrently. */
    READS,
    /** Several batches of reads run, so only a read may start. */
    CONCURRENT_READS,
    /** A command that may write runs, so the next command must join its batch or wait. */
    EXCLUSIVE
  }

  private enum Timer {
    AUTHENTICATION,
    UNREAD_REPLIES
  }

  /**
   * A command that has started and whose reply has not been written yet.
   *
   * @param usage the counters of the token that the client had when the command started
   * @param bytes the size of the command's arguments
   */
  private record Running(
      CompletableFuture<Reply> reply,
      ConnectionMemory.Loan loan,
      TokenUsage.Counters usage,
      long bytes) {}

  private final CommandRunner runner;
  private final RedisTraffic traffic;
  private final TimeLimits timeLimits;
  private final ClientConnection client;
  private final Inlet<ByteString> in;
  private final Outlet<ByteString> out;
  private final AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);
  private final ConnectionMemory memory;
  private final Session session;
  private final IncomingCommands incoming = new IncomingCommands();
  private final RespWriter writer = new RespWriter();
  private final Deque<Running> running = new ArrayDeque<>();
  // holds several pipelines only while reads run concurrently
  private final Deque<Pipeline> pipelines = new ArrayDeque<>();
  private @Nullable Pipeline joinable; // the pipeline of the last started command, or null
  private final AtomicBoolean isWoken = new AtomicBoolean();
  // Pays for the last command that needed no admission, and delays the next such command. Other
  // commands must not wait for it, because that time would not count towards their deadline.
  private AdmissionQueue.@Nullable Slot owed;
  private State state = State.SERVING;
  private Concurrency concurrency = Concurrency.READS;
  private long replies; // the number of replies that have been encoded
  private long sending; // the number of bytes that were pushed but are not sent yet
  private long pushedNanos = System.nanoTime();
  private ClientConnection.@Nullable Transfer upload; // a large command, until it has its reply
  private long repliesBeforeUpload; // the number of replies that precede that one
  private ClientConnection.@Nullable Transfer download; // large output that is being sent

  /** Returns the flow from a client's commands to its replies. Materialize it only once. */
  static Flow<ByteString, ByteString, NotUsed> flow(CommandRunner runner, ClientConnection client) {
    FlowShape<ByteString, ByteString> ends =
        FlowShape.of(Inlet.create("RedisConnection.in"), Outlet.create("RedisConnection.out"));
    return Flow.fromGraph(
        new GraphStage<FlowShape<ByteString, ByteString>>() {
          @Override
          public FlowShape<ByteString, ByteString> shape() {
            return ends;
          }

          @Override
          public GraphStageLogic createLogic(Attributes attributes) {
            return new RedisConnection(ends, runner, client);
          }
        });
  }

  private RedisConnection(
      FlowShape<ByteString, ByteString> shape, CommandRunner runner, ClientConnection client) {
    super(shape);
    this.in = shape.in();
    this.out = shape.out();
    this.runner = runner;
    this.traffic = runner.traffic();
    this.timeLimits = runner.settings().request().timeLimits();
    this.client = client;
    this.memory = new ConnectionMemory(traffic, this::wake);
    this.session = new Session(client, runner, memory, this::wake);
    Handler handler = new Handler();
    setHandler(in, handler);
    setHandler(out, handler);
  }

  @Override
  public void preStart() {
    setKeepGoing(true); // Commands may still be waiting when both directions have ended.
    traffic.opened(session);
    if (session.requiresToken()) {
      scheduleOnce(Timer.AUTHENTICATION, timeLimits.redisAuthentication());
    }
    client.whenInputEnds(() -> inStage.invoke(this::onClientEnded));
    client.whenClosed(this::wake);
    client.whenDismissed(session::displace);
    pull(in);
  }

  private final class Handler extends AbstractInOutHandler {
    @Override
    public void onPush() {
      ByteString bytes = grab(in);
      traffic.received(bytes.size());
      incoming.add(bytes);
      resume();
    }

    @Override
    public void onUpstreamFinish() {
      onClientEnded();
    }

    @Override
    public void onUpstreamFailure(Throwable tlsFailure) {
      onClientEnded();
    }

    @Override
    public void onPull() {
      sending = 0;
      if (download != null) {
        download.end();
        download = null;
      }
      resume();
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      writer.take(); // The client will not read these replies.
      onPull();
    }
  }

  private void onClientEnded() {
    session.blockingState().clientEnded();
    resume();
  }

  @Override
  public void onTimer(Object timer) {
    if (timer == Timer.AUTHENTICATION && session.principal() == null) {
      abort();
    } else {
      resume();
    }
  }

  /** Closes the connection without waiting for running commands or unsent replies. */
  private void abort() {
    client.close();
    completeStage();
  }

  private void closeForLackOfMemory() {
    traffic.closedForLackOfMemory(client.address());
    abort();
  }

  /** Does whatever has become possible. Every event ends in this method. */
  private void resume() {
    if (client.wasTooSlow() || session.subscriptions().isLost()) {
      closeForLackOfMemory();
      return;
    }
    if (session.isKilled() || client.wasRevoked()) {
      abort();
      return;
    }
    if (session.isDisplaced()) {
      giveWay();
    }
    if (session.isDismissed() || traffic.isStopping()) {
      state = State.CLOSING;
    }
    long earlierReplies = replies;
    boolean needsInput = begin();
    if (writer.size() > 0 && isAvailable(out)) {
      sending = writer.size();
      pushedNanos = System.nanoTime();
      traffic.sent(sending);
      push(out, takeReplies());
    }
    count();
    if (hasUnaffordableMessages()) {
      closeForLackOfMemory();
      return;
    }
    endTurnIfDone(replies > earlierReplies);
    reportActivity();
    reportTransfers(needsInput);
    if (running.isEmpty() && writer.size() + sending == 0) {
      session.allRepliesSent();
    }
    if (isDone()
        && (state == State.CLOSING || (needsInput && (isClosed(in) || session.isExpired())))) {
      completeStage();
    } else if (state != State.CLOSING && !isClosed(in) && !hasBeenPulled(in)) {
      pullIfNeeded(needsInput);
    }
  }

  /**
   * Ends whatever would keep a displaced connection open. The error follows the replies of the
   * running commands, so the client reads it as the reply to the first command that did not run.
   */
  private void giveWay() {
    session.blockingState().end(BlockingState.Reason.DISPLACED);
    session.subscriptions().clear();
    if (state != State.CLOSING) {
      state = State.CLOSING;
      reject(DISPLACED);
    }
  }

  /** Returns whether all replies are sent. A stopping node gives up the rest of a pipeline. */
  private boolean isDone() {
    return writer.size() + sending == 0
        && (running.isEmpty() || (traffic.isStopping() && !pipelines.isEmpty() && isIdle()));
  }

  /** Lets the port decide whether the client is idle, or holds memory that others need. */
  private void reportActivity() {
    boolean isIdle = isIdle();
    client.begun(); // This covers commands that were answered at once.
    if (isIdle && session.subscriptions().isEmpty()) {
      client.answered();
    }
    boolean isCharged = memory.isCharged();
    client.setAwaiting(
        memory.requestPermit(), isCharged && (isIdle || session.blockingState().isBlocked()));
    client.setAwaiting(memory.replyPermit(), isCharged && sending > 0);
  }

  /** Lets a stop wait for a large command or reply, but not for a blocked or subscribed client. */
  private void reportTransfers(boolean needsInput) {
    boolean isBlocked = session.blockingState().isBlocked();
    if (upload != null && (replies > repliesBeforeUpload || isBlocked)) {
      upload.end();
      upload = null;
    }
    if (upload == null && needsInput && !isBlocked && incoming.bytes() > ConnectionMemory.SMALL) {
      upload = client.beginTransfer();
      repliesBeforeUpload = replies + running.size();
    }
    if (download == null && sending > ConnectionMemory.SMALL && session.subscriptions().isEmpty()) {
      download = client.beginTransfer();
    }
  }

  private ByteString takeReplies() {
    ByteString bytes = ByteString.emptyByteString();
    for (byte[] chunk : writer.take()) {
      bytes = bytes.concat(ByteString.fromArrayUnsafe(chunk));
    }
    return bytes;
  }

  /** Returns whether no command is waiting for the store. */
  private boolean isIdle() {
    if (pipelines.isEmpty()) {
      return running.isEmpty() || running.stream().allMatch(one -> one.reply().isDone());
    }
    for (Pipeline pipeline : pipelines) {
      if (pipeline.isInFlight()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reads more input if all received commands have started, or if reading ahead is cheap. As far as
   * memory allows, it also looks for the close of a blocked client, and serves a client that writes
   * a long pipeline before it reads any reply.
   */
  private void pullIfNeeded(boolean needsInput) {
    long unreadNanos = sending > 0 ? System.nanoTime() - pushedNanos : 0;
    if (needsInput) {
      // A connection that has the turn finishes its commands first, so that the turn can end.
      if ((running.isEmpty() || !memory.hasTurn()) && mayTakeInput()) {
        pull(in);
      }
    } else if (incoming.bytes() < READ_AHEAD && memory.hasSpareRoom()) {
      pull(in);
    } else if ((session.blockingState().isBlocked() || unreadNanos >= READ_AHEAD_DELAY.toNanos())
        && memory.continueOrWait() == Permit.Progress.CONTINUE) {
      pull(in);
    } else if (unreadNanos >= timeLimits.redisUnreadReply().toNanos()) {
      closeForLackOfMemory();
    } else if (sending > 0 && !isTimerActive(Timer.UNREAD_REPLIES)) {
      scheduleOnce(Timer.UNREAD_REPLIES, READ_AHEAD_DELAY);
    }
  }

  private void count() {
    long messages = session.subscriptions().waitingBytes();
    memory.assignTo(session.tenant());
    memory.count(incoming.bytes(), writer.size() + sending + messages);
  }

  private Permit.Progress progress() {
    count();
    return memory.continueOrWait();
  }

  /**
   * Returns whether more input may be read now. A large command for which there is no memory is
   * rejected, and the rest of it is read only to be skipped.
   */
  private boolean mayTakeInput() {
    boolean isGrowing =
        incoming.bytes() > ConnectionMemory.SMALL || session.transactions().isOpen();
    Permit.Progress progress = isGrowing ? memory.continueOrWait() : Permit.Progress.CONTINUE;
    if (progress == Permit.Progress.REFUSED && incoming.skipLarge()) {
      state = State.SKIPPING;
      wake(); // The next round discards the received part.
    }
    return progress != Permit.Progress.WAIT;
  }

  /** Lets the next connection finish its large command once this one has finished its own. */
  private void endTurnIfDone(boolean hasAnswered) {
    int mayKeep = hasAnswered ? MAX_INPUT_WITHOUT_TURN : ConnectionMemory.SMALL;
    if (running.isEmpty()
        && !session.transactions().isOpen()
        && incoming.bytes() <= mayKeep
        && memory.hasTurn()) {
      memory.requestPermit().endTurn();
    }
  }

  /** Publishers cannot be made to wait, so their messages must not outgrow the account. */
  private boolean hasUnaffordableMessages() {
    return sending > 0
        && memory.replyPermit().isAccountFull()
        && session.subscriptions().waitingBytes() > TOLERATED_MESSAGES;
  }

  /**
   * Starts every command that may run now, and writes the replies that are ready.
   *
   * @return whether all received bytes have been parsed
   */
  private boolean begin() {
    pipelines.removeIf(Pipeline::removeAnswered);
    write();
    boolean needsInput = false;
    while (state != State.CLOSING
        && running.size() < Pipeline.MAX_COMMANDS
        && mayProduceReplies()) {
      if (!read()) {
        needsInput = !incoming.isAhead();
        break;
      }
      Permit.Progress progress = incoming.isNextLarge() ? progress() : Permit.Progress.CONTINUE;
      if (progress == Permit.Progress.REFUSED) {
        incoming.take();
        fail(String.valueOf(memory.refusal().getMessage()));
      } else if (progress == Permit.Progress.WAIT || !beginNext()) {
        break;
      }
      write();
    }
    pipelines.removeIf(Pipeline::removeAnswered);
    write();
    for (Pipeline pipeline : pipelines) {
      // Only the oldest pipeline may send a follow-up request, because the replies of later
      // pipelines cannot be written to the client yet.
      if (mayProduceReplies() && (pipeline == pipelines.peek() || !pipeline.hasBegun())) {
        pipeline.sendNext();
      }
    }
    return needsInput;
  }

  private boolean mayProduceReplies() {
    return writer.size() < MAX_UNSENT && !traffic.isStopping();
  }

  /**
   * Starts the most recently parsed command. Returns false if it must wait for earlier commands.
   */
  private boolean beginNext() {
    List<byte[]> next = Objects.requireNonNull(incoming.next());
    boolean owes = owed != null && !owed.isDone();
    if (owes && !runner.needsAdmission(session, next)) {
      return false;
    }
    boolean mayOverlap = runner.mayOverlap(session, next);
    int range = runner.rangeOf(session, next);
    if (joinable != null
        && joinable == pipelines.peekLast()
        && (mayOverlap || concurrency != Concurrency.CONCURRENT_READS)
        && memory.hasSpareRoom()
        && joinable.accepts(range, next)) {
      concurrency = mayOverlap ? concurrency : Concurrency.EXCLUSIVE;
    } else if (running.isEmpty()
        || mayOverlap
            && concurrency != Concurrency.EXCLUSIVE
            && running.size() < MAX_RUNNING
            && memory.hasSpareRoom()) {
      Concurrency ofRead = running.isEmpty() ? Concurrency.READS : Concurrency.CONCURRENT_READS;
      concurrency = mayOverlap ? ofRead : Concurrency.EXCLUSIVE;
      joinable = null;
      if (range != CommandRunner.NOT_PIPELINED) {
        joinable = new Pipeline(range);
        pipelines.add(joinable);
      }
    } else {
      return false;
    }
    List<byte[]> command = Objects.requireNonNull(incoming.take());
    memory.inputShrank(incoming.bytes());
    ConnectionMemory.Loan loan = memory.new Loan();
    TokenUsage.Counters usage = traffic.usageOf(session);
    CompletableFuture<Reply> reply =
        runner.run(session, command, loan, joinable).toCompletableFuture();
    if (joinable == null && !reply.isDone()) {
      reply.whenComplete((done, failure) -> wake());
    } else if (reply.isDone() && !owes) {
      payForCommandWithoutData();
    }
    running.add(new Running(reply, loan, usage, CommandActivity.sizeOf(command)));
    return true;
  }

  /** The reply is not delayed, because clients and Sentinels take a late PONG for a failure. */
  private void payForCommandWithoutData() {
    AdmissionQueue.Slot slot = runner.admissionQueue().enterWithoutData(session.tenant());
    owed = slot;
    if (slot != null) {
      slot.thenRun(() -> {
        slot.leave();
        wake();
      });
    }
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      inStage.invoke(() -> {
        isWoken.set(false);
        resume();
      });
    }
  }

  /**
   * Encodes pending Pub/Sub messages and then completed replies in command order, until the output
   * buffer is full.
   */
  private void write() {
    while (writer.size() < MAX_UNSENT) {
      writer.version(session.protocol());
      long before = writer.size();
      if (!isClosed(out) && session.subscriptions().writeTo(writer)) {
        runner.store().activity().traffic().sent(session::clientName, null, writer.size() - before);
        traffic.usageOf(session).sent(writer.size() - before);
        continue;
      }
      if (running.isEmpty() || !running.peek().reply().isDone()) {
        return;
      }
      Running first = running.poll();
      Reply reply = first.reply().join();
      reply.writeTo(writer);
      first.usage().answered(first.bytes(), CommandStatistics.refusalOf(reply));
      first.usage().sent(writer.size() - before);
      if (isClosed(out)) {
        writer.take();
      }
      first.loan().release();
      replies++;
      if (session.isOver()) {
        state = State.CLOSING;
      }
    }
  }

  /** Queues an error reply for a command that is rejected before it starts. */
  private void fail(String error) {
    session.transactions().fail();
    reject(Reply.error(error));
  }

  private void reject(Reply reply) {
    running.add(
        new Running(
            CompletableFuture.completedFuture(reply),
            memory.new Loan(),
            traffic.usageOf(session),
            0));
    write();
  }

  /** Parses the next command. Returns false if no complete, valid command is available. */
  private boolean read() {
    while (true) {
      try {
        boolean isRead = incoming.read(session.principal() != null);
        if (isRead && incoming.isHttp()) {
          // Drop HTTP requests, because a web page could use them to send commands to this port.
          state = State.CLOSING;
          forget();
          return false;
        }
        return isRead;
      } catch (RespReader.TooLongException e) {
        String error = state == State.SKIPPING ? memory.refusal().getMessage() : tooLong();
        state = State.SERVING;
        fail(String.valueOf(error));
      } catch (RespReader.MalformedException e) {
        state = State.CLOSING;
        fail("ERR Protocol error: " + e.getMessage());
        return false;
      }
    }
  }

  private String tooLong() {
    return String.format(
        "ERR string exceeds maximum allowed size (%d bytes), or the command exceeds %d bytes",
        runner.settings().limits().maxValueBytes(), IncomingCommands.MAX_COMMAND);
  }

  private void forget() {
    running.forEach(one -> one.loan().release());
    running.clear();
    pipelines.clear();
  }

  @Override
  public void postStop() {
    client.answered();
    traffic.closed(session);
    session.subscriptions().clear();
    session.blockingState().clientEnded();
    forget();
    memory.close();
  }
}
