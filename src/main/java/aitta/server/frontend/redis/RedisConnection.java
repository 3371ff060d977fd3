package aitta.server.frontend.redis;

import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespReader;
import aitta.server.frontend.redis.protocol.RespWriter;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.server.support.security.Protection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * The stream stage that runs the commands of one connection and replies to them in order.
 *
 * <p>Consecutive commands for the same key range are batched in a {@link Pipeline}. A command that
 * cannot be batched waits for all earlier commands, and later commands wait for it. The exception
 * is reads on the Redis Cluster port, which run concurrently. Replies that are ready at the same
 * time are sent in one socket write.
 */
final class RedisConnection extends GraphStage<FlowShape<ByteString, ByteString>> {
  /**
   * A read may start concurrently with earlier commands only while fewer than this many are
   * running.
   */
  private static final int MAX_RUNNING = 32;

  /**
   * The backpressure threshold. While this many bytes of replies are unsent, the stage encodes no
   * further reply and starts no further command.
   */
  private static final int MAX_UNSENT = 64 << 10;

  /**
   * If the client reads no reply for this long, the stage buffers further commands despite the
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

  private final CommandRunner runner;
  private final OpenCommands open;
  private final RedisTraffic traffic;
  private final ClientConnection client;
  private final Protection protection;
  private final Inlet<ByteString> in = Inlet.create("RedisConnection.fromClient");
  private final Outlet<ByteString> out = Outlet.create("RedisConnection.toClient");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);

  RedisConnection(
      CommandRunner runner,
      OpenCommands open,
      RedisTraffic traffic,
      ClientConnection client,
      Protection protection) {
    this.runner = runner;
    this.open = open;
    this.traffic = traffic;
    this.client = client;
    this.protection = protection;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** A command that has started and whose reply has not been written yet. */
  private record Running(CompletableFuture<Reply> reply, ConnectionMemory.Loan loan) {
    boolean isDone() {
      return reply.isDone();
    }
  }

  /** The timer keys: the authentication deadline, and the check for unread replies. */
  private enum Timer {
    TOKEN,
    UNREAD
  }

  private final class Logic extends TimerGraphStageLogic {
    private final ConnectionMemory memory = new ConnectionMemory(traffic, this::wake);
    private final Session session =
        new Session(
            client, protection, runner.nodes(), traffic, () -> memory.new Loan(), this::wake);
    private final IncomingCommands incoming = new IncomingCommands();
    private final RespWriter writer = new RespWriter();
    private final Deque<Running> running = new ArrayDeque<>();
    // holds several pipelines only while reads run concurrently
    private final Deque<Pipeline> pipelines = new ArrayDeque<>();
    private Pipeline joinable; // the pipeline of the last started command, or null
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private boolean isWorking; // A command is running, or the client has subscriptions.
    private AsyncCallback<Done> wake;
    private boolean needsMore; // All received bytes have been parsed.
    private boolean readsAhead; // Input is buffered although the client reads no replies.
    private boolean isExclusive; // The last started command may write.
    private boolean overlaps; // The newest pipeline was created while other commands were running.
    private boolean isClosing; // The connection is closing, so no further command starts.
    private boolean lacksMemory; // The command being skipped was rejected for lack of memory.
    private long sending; // the number of bytes pushed downstream but not yet sent
    private long sentNanos = System.nanoTime(); // when the socket last accepted replies
    private boolean hasAnswered; // A reply was written since the last call of resume().
    private boolean isWatched; // The connection has told its socket about a permit.

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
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
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              sending = 0;
              readsAhead = false;
              sentNanos = System.nanoTime();
              resume();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) throws Exception {
              if (!client.hasNotGivenUp()) {
                super.onDownstreamFinish(cause);
                return;
              }
              writer.take(); // Discard the replies, because the client will not read them.
              sending = 0;
              resume();
            }
          });
    }

    @Override
    public void preStart() {
      setKeepGoing(true); // Received commands still run if the client stops reading replies.
      traffic.opened(session);
      if (session.requiresToken()) {
        scheduleOnce(Timer.TOKEN, AUTH_TIMEOUT);
      }
      wake =
          createAsyncCallback(
              done -> {
                isWoken.set(false);
                resume();
              });
      AsyncCallback<Done> ended = createAsyncCallback(done -> onClientEnded());
      client.atEnd(
          () -> {
            if (client.wasTooSlow()) {
              wake();
            }
          });
      // This also fires while the stage is not pulling input.
      client.whenClientEnds(() -> ended.invoke(Done.getInstance()));
      pull(in);
    }

    private void onClientEnded() {
      if (client.isAbandoned()) {
        completeStage();
        return;
      }
      session.blockingState().clientEnded(!client.hasNotGivenUp());
      resume(); // Continue with the commands that arrived before the client closed.
    }

    @Override
    public void onTimer(Object timer) {
      if (timer == Timer.UNREAD) {
        readsAhead = !isAvailable(out) && sinceSent() >= READ_AHEAD_DELAY.toNanos();
        resume();
      } else if (session.principal() == null) {
        failStage(new IOException("the Redis client did not authenticate in time"));
      }
    }

    private long sinceSent() {
      return System.nanoTime() - sentNanos;
    }

    private void closeForLackOfMemory() {
      traffic.closedForLackOfMemory(client.address());
      failStage(new IOException("the Redis client exceeded the memory limit for its buffers"));
    }

    private void resume() {
      if (client.wasTooSlow() || session.subscriptions().isLost()) {
        closeForLackOfMemory();
        return;
      }
      if (session.isKilled() || session.isUnauthorizedSubscriber()) {
        completeStage();
        return;
      }
      isClosing |= session.isDismissed();
      hasAnswered = false;
      begin();
      if (writer.size() > 0 && isAvailable(out)) {
        sending = writer.size();
        traffic.sent(sending);
        push(
            out,
            writer.take().stream()
                .map(ByteString::fromArrayUnsafe)
                .reduce(ByteString.emptyByteString(), ByteString::concat));
      }
      count();
      if (hasUnaffordableMessages()) {
        closeForLackOfMemory();
        return;
      }
      endTurnIfDone();
      boolean isIdle =
          pipelines.isEmpty()
              ? running.stream().allMatch(Running::isDone)
              : pipelines.stream().noneMatch(Pipeline::isInFlight);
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
      if (isDone && (isClosing || needsMore && isClosed(in))) {
        completeStage();
      } else if (!isClosing && !isClosed(in) && !hasBeenPulled(in)) {
        requestInput();
      }
    }

    /**
     * Reads more input in two cases: when all received commands have started, and when the client
     * seems to be blocked in writing a long pipeline, so that it cannot read its replies.
     */
    private void requestInput() {
      boolean isStuck = readsAhead && !isAvailable(out);
      if (needsMore) {
        // A connection that has the turn finishes its commands first, so that the turn can end.
        if ((running.isEmpty() || !memory.hasTurn()) && mayTakeInput()) {
          pull(in);
        }
      } else if (isStuck && memory.continueOrWait() == Permit.Progress.CONTINUE) {
        pull(in);
      } else if (isStuck && sinceSent() >= UNREAD_REPLY_TIMEOUT.toNanos()) {
        closeForLackOfMemory();
      } else if (!isAvailable(out) && !isTimerActive(Timer.UNREAD)) {
        scheduleOnce(Timer.UNREAD, READ_AHEAD_DELAY);
      }
    }

    /**
     * Marks the connection as busy or idle. An idle connection may be closed to admit a new one.
     */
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
        wake.invoke(Done.getInstance());
      }
    }

    /**
     * Encodes pending Pub/Sub messages and then completed replies in command order, until the
     * output buffer is full.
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
        if (isClosed(out)) {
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
    public void postStop() {
      traffic.closed(session);
      session.subscriptions().clear();
      session.blockingState().clientEnded(true);
      forget();
      memory.close();
    }
  }
}
