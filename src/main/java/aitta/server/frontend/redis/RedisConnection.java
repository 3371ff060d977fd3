package aitta.server.frontend.redis;

import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.Transport;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespReader;
import aitta.server.frontend.redis.protocol.RespWriter;
import aitta.server.support.config.TimeFactor;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.server.support.security.Protection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.util.ByteString;

/**
 * Runs the commands of one connection and replies to them in order.
 *
 * <p>Consecutive commands for the same key range are batched in a {@link Pipeline}. A command that
 * cannot be batched waits for all earlier commands, and later commands wait for it. The exception
 * is reads on the Redis Cluster port, which run concurrently. Replies that are ready at the same
 * time are sent in one socket write.
 */
final class RedisConnection implements Transport.Protocol {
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

  /**
   * The connection is closed if the client reads no reply for this long and there is no memory to
   * buffer further commands.
   */
  private static final Duration UNREAD_REPLY_TIMEOUT = Duration.ofSeconds(10);

  /** The size in bytes of the input that a connection may keep when it passes the turn on. */
  private static final int MAX_INPUT_WITHOUT_TURN = 256 << 10;

  /** A subscriber may have this many bytes of messages waiting even if memory has run out. */
  private static final int TOLERATED_MESSAGES = 256 << 10;

  /** The time that a new client has to authenticate before its connection is closed. */
  private static final Duration AUTH_TIMEOUT = Duration.ofSeconds(10);

  /** A command that has started and whose reply has not been written yet. */
  private record Running(CompletableFuture<Reply> reply, ConnectionMemory.Loan loan) {
    boolean isDone() {
      return reply.isDone();
    }
  }

  /** What all connections of one Redis port share. */
  record Port(
      CommandRunner runner,
      OpenCommands open,
      RedisTraffic traffic,
      Protection protection,
      TimeFactor timeFactor) {}

  private final CommandRunner runner;
  private final OpenCommands open;
  private final RedisTraffic traffic;
  private final TimeFactor timeFactor;
  private final ClientConnection client;
  private final Transport transport;
  private final ConnectionMemory memory;
  private final Session session;
  private final IncomingCommands incoming = new IncomingCommands();
  private final RespWriter writer = new RespWriter();
  private final Deque<Running> running = new ArrayDeque<>();
  // holds several pipelines only while reads run concurrently
  private final Deque<Pipeline> pipelines = new ArrayDeque<>();
  private Pipeline joinable; // the pipeline of the last started command, or null
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private boolean isWorking; // A command is running, or the client has subscriptions.
  private Future<?> authTimer; // null if the port requires no token
  private boolean isUnreadCheckScheduled;
  private boolean isInputRequested;
  private boolean hasInputEnded;
  private boolean isWritable;
  private boolean hasOutputEnded;
  private boolean needsMore; // All received bytes have been parsed.
  private boolean readsAhead; // Input is buffered although the client reads no replies.
  private boolean isExclusive; // The last started command may write.
  private boolean overlaps; // The newest pipeline was created while other commands were running.
  private boolean isClosing; // The connection is closing, so no further command starts.
  private boolean lacksMemory; // The command being skipped was rejected for lack of memory.
  private long sending; // the number of bytes passed to the transport but not yet sent
  private long sentNanos = System.nanoTime(); // when the socket last accepted replies
  private boolean hasAnswered; // A reply was written since the last call of resume().
  private boolean isWatched; // The connection has told its socket about a permit.

  RedisConnection(Port port, ClientConnection client, Transport transport) {
    this.runner = port.runner();
    this.open = port.open();
    this.traffic = port.traffic();
    this.timeFactor = port.timeFactor();
    this.client = client;
    this.transport = transport;
    this.memory = new ConnectionMemory(traffic, this::wake);
    this.session =
        new Session(
            client,
            port.protection(),
            runner.nodes(),
            traffic,
            () -> memory.new Loan(),
            this::wake);
  }

  @Override
  public void onOpened() {
    traffic.opened(session);
    if (session.requiresToken()) {
      authTimer = schedule(timeFactor.dilate(AUTH_TIMEOUT), this::abortIfUnauthenticated);
    }
    client.atEnd(
        () -> {
          if (open.isClosing()) {
            transport.execute(transport::abort);
          } else if (client.wasTooSlow()) {
            wake();
          }
        });
    // This also fires while no input is requested.
    client.whenClientEnds(() -> transport.execute(this::onClientEnded));
    requestInput();
  }

  @Override
  public void onInput(ByteString bytes) {
    isInputRequested = false;
    traffic.received(bytes.size());
    incoming.add(bytes);
    resume();
  }

  @Override
  public void onInputEnded() {
    hasInputEnded = true;
    onClientEnded();
  }

  @Override
  public void onWritable() {
    isWritable = true;
    sending = 0;
    readsAhead = false;
    sentNanos = System.nanoTime();
    resume();
  }

  @Override
  public void onOutputEnded() {
    isWritable = false;
    hasOutputEnded = true;
    if (!client.hasNotGivenUp()) {
      transport.close();
      return;
    }
    writer.take(); // The received commands still run, but the client will not read their replies.
    sending = 0;
    resume();
  }

  private void onClientEnded() {
    if (client.isAbandoned()) {
      transport.close();
      return;
    }
    session.blockingState().clientEnded(!client.hasNotGivenUp());
    resume(); // Continue with the commands that arrived before the client closed.
  }

  private Future<?> schedule(Duration delay, Runnable task) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    timer.thenRun(() -> transport.execute(task));
    return timer.completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void abortIfUnauthenticated() {
    if (session.principal() == null) {
      transport.abort();
    }
  }

  private void checkUnreadReplies() {
    isUnreadCheckScheduled = false;
    readsAhead = !isWritable && sinceSent() >= READ_AHEAD_DELAY.toNanos();
    resume();
  }

  private long sinceSent() {
    return System.nanoTime() - sentNanos;
  }

  private void closeForLackOfMemory() {
    traffic.closedForLackOfMemory(client.address());
    transport.abort();
  }

  private void resume() {
    if (client.wasTooSlow() || session.subscriptions().isLost()) {
      closeForLackOfMemory();
      return;
    }
    if (session.isKilled() || session.isUnauthorizedSubscriber()) {
      transport.close();
      return;
    }
    isClosing |= session.isDismissed();
    hasAnswered = false;
    begin();
    if (writer.size() > 0 && isWritable) {
      sending = writer.size();
      traffic.sent(sending);
      isWritable = false;
      transport.send(takeReplies());
    }
    count();
    if (hasUnaffordableMessages()) {
      closeForLackOfMemory();
      return;
    }
    endTurnIfDone();
    boolean isIdle = isIdle();
    boolean works = !isIdle || !session.subscriptions().isEmpty();
    if (works != isWorking) {
      isWorking = works;
      markBusy(works);
    }
    if (isWatched || memory.isCharged()) {
      isWatched = memory.isCharged();
      boolean awaitsClient = isIdle || session.blockingState().isBlocked();
      client.setAwaiting(memory.requestPermit(), isWatched && awaitsClient);
      client.setAwaiting(memory.replyPermit(), isWatched && sending > 0);
    }
    boolean isDone = running.isEmpty() && writer.size() == 0;
    if (isDone && (isClosing || needsMore && hasInputEnded)) {
      transport.close();
    } else if (!isClosing && !hasInputEnded && !isInputRequested) {
      requestInputIfNeeded();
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
      return running.isEmpty() || running.stream().allMatch(Running::isDone);
    }
    for (Pipeline pipeline : pipelines) {
      if (pipeline.isInFlight()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reads more input in two cases: when all received commands have started, and when the client
   * seems to be blocked in writing a long pipeline, so that it cannot read its replies.
   */
  private void requestInputIfNeeded() {
    boolean isStuck = readsAhead && !isWritable;
    if (needsMore) {
      // A connection that has the turn finishes its commands first, so that the turn can end.
      if ((running.isEmpty() || !memory.hasTurn()) && mayTakeInput()) {
        requestInput();
      }
    } else if (isStuck && memory.continueOrWait() == Permit.Progress.CONTINUE) {
      requestInput();
    } else if (isStuck && sinceSent() >= timeFactor.dilate(UNREAD_REPLY_TIMEOUT).toNanos()) {
      closeForLackOfMemory();
    } else if (!isWritable && !isUnreadCheckScheduled) {
      isUnreadCheckScheduled = true;
      schedule(READ_AHEAD_DELAY, this::checkUnreadReplies);
    }
  }

  private void requestInput() {
    isInputRequested = true;
    transport.requestInput();
  }

  /** Marks the connection as busy or idle. An idle connection may be closed to admit a new one. */
  private void markBusy(boolean works) {
    if (works) {
      client.begun();
    } else {
      client.answered();
    }
  }

  private void count() {
    long messages = session.subscriptions().waitingBytes();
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
        incoming.bytes() > ConnectionMemory.SMALL || session.queuedCommands() != null;
    Permit.Progress progress = isGrowing ? memory.continueOrWait() : Permit.Progress.CONTINUE;
    if (progress == Permit.Progress.REFUSED && incoming.skipLarge()) {
      lacksMemory = true;
      wake(); // The next round discards the received part.
    }
    return progress != Permit.Progress.WAIT;
  }

  /** Lets the next connection finish its large command once this one has finished its own. */
  private void endTurnIfDone() {
    int mayKeep = hasAnswered ? MAX_INPUT_WITHOUT_TURN : ConnectionMemory.SMALL;
    if (running.isEmpty()
        && session.queuedCommands() == null
        && incoming.bytes() <= mayKeep
        && memory.hasTurn()) {
      memory.requestPermit().endTurn();
    }
  }

  /** Publishers cannot be made to wait, so their messages must not outgrow the account. */
  private boolean hasUnaffordableMessages() {
    Account replies = traffic.accounts().replies();
    return sending > 0
        && replies.used() > replies.capacity()
        && session.subscriptions().waitingBytes() > TOLERATED_MESSAGES;
  }

  /** Starts every command that may run now, and writes the replies that are ready. */
  private void begin() {
    pipelines.removeIf(Pipeline::removeAnswered);
    write();
    needsMore = false;
    while (!isClosing && running.size() < Pipeline.MAX_COMMANDS && mayProduceReplies()) {
      if (!read()) {
        needsMore = !isClosing && !incoming.isAhead();
        break;
      }
      Permit.Progress progress = incoming.isNextLarge() ? progress() : Permit.Progress.CONTINUE;
      if (progress == Permit.Progress.REFUSED) {
        incoming.take();
        fail(memory.refusal().getMessage());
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
  }

  private boolean mayProduceReplies() {
    return writer.size() < MAX_UNSENT && !open.isClosing();
  }

  /**
   * Starts the most recently parsed command. Returns false if it must wait for earlier commands.
   */
  private boolean beginNext() {
    boolean mayOverlap = runner.mayOverlap(session, incoming.next());
    int range = runner.rangeOf(session, incoming.next());
    if (joinable != null
        && joinable == pipelines.peekLast()
        && (mayOverlap || !overlaps)
        && memory.hasSpareRoom()
        && joinable.accepts(range, incoming.next())) {
      isExclusive |= !mayOverlap;
    } else if (running.isEmpty()
        || mayOverlap && !isExclusive && running.size() < MAX_RUNNING && memory.hasSpareRoom()) {
      isExclusive = !mayOverlap;
      overlaps = !running.isEmpty();
      joinable = null;
      if (range != CommandRunner.NOT_PIPELINED) {
        joinable = new Pipeline(runner, open, range, this::wake);
        pipelines.add(joinable);
      }
    } else {
      return false;
    }
    List<byte[]> command = incoming.take();
    memory.inputShrank(incoming.bytes());
    ConnectionMemory.Loan loan = memory.new Loan();
    CompletableFuture<Reply> reply =
        runner.run(session, command, loan, joinable).toCompletableFuture();
    if (joinable == null && !reply.isDone()) {
      open.count(reply).whenComplete((done, failure) -> wake());
    }
    running.add(new Running(reply, loan));
    return true;
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      transport.execute(
          () -> {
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
      if (session.subscriptions().writeTo(writer)) {
        continue;
      }
      if (running.isEmpty() || !running.peek().isDone()) {
        return;
      }
      Running first = running.poll();
      first.reply().join().writeTo(writer);
      if (hasOutputEnded) {
        writer.take();
      }
      first.loan().release();
      hasAnswered = true;
      isClosing |= session.isOver();
    }
  }

  /** Queues an error reply for a command that is rejected before it starts. */
  private void fail(String error) {
    session.failTransaction();
    Reply reply = Reply.error(error);
    running.add(new Running(CompletableFuture.completedFuture(reply), memory.new Loan()));
    write();
  }

  /** Parses the next command. Returns false if no complete, valid command is available. */
  private boolean read() {
    boolean isRead = false;
    while (!isRead) {
      try {
        if (!incoming.read(session.principal() != null)) {
          return false;
        }
        isRead = true;
      } catch (RespReader.TooLongException e) {
        fail(lacksMemory ? memory.refusal().getMessage() : tooLong());
        lacksMemory = false;
      } catch (RespReader.MalformedException e) {
        isClosing = true;
        fail("ERR Protocol error: " + e.getMessage());
        return false;
      }
    }
    if (incoming.isHttp()) {
      // Drop HTTP requests, because a web page could use them to send commands to this port.
      isClosing = true;
      forget();
      return false;
    }
    return true;
  }

  private String tooLong() {
    return String.format(
        "ERR string exceeds maximum allowed size (%d bytes), or the command exceeds %d bytes",
        runner.maxValueBytes(), IncomingCommands.MAX_COMMAND);
  }

  private void forget() {
    running.forEach(one -> one.loan().release());
    running.clear();
    pipelines.clear();
  }

  @Override
  public void onClosed() {
    if (authTimer != null) {
      authTimer.cancel(false);
    }
    traffic.closed(session);
    session.subscriptions().clear();
    session.blockingState().clientEnded(true);
    forget();
    memory.close();
  }
}
