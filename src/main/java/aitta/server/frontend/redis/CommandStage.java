package aitta.server.frontend.redis;

import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespReader;
import aitta.server.frontend.redis.protocol.RespWriter;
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
final class CommandStage extends GraphStage<FlowShape<ByteString, ByteString>> {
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

  /** The time that a new client has to authenticate before its connection is closed. */
  private static final Duration AUTH_TIMEOUT = Duration.ofSeconds(10);

  private final CommandRunner runner;
  private final OpenCommands open;
  private final RedisTraffic traffic;
  private final ClientConnection client;
  private final Protection protection;
  private final Inlet<ByteString> in = Inlet.create("CommandStage.fromClient");
  private final Outlet<ByteString> out = Outlet.create("CommandStage.toClient");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);

  CommandStage(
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
  private record Running(CompletableFuture<Reply> reply, HeldMemory.Loan loan) {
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
    private final HeldMemory memory = traffic.memory();
    private final HeldMemory.Share share = memory.new Share(this::wake);
    private final Session session =
        new Session(
            client, protection, runner.nodes(), traffic, () -> memory.new Loan(share), this::wake);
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
    private long held; // the bytes of buffers and messages that are charged to this connection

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
      if (!share.markActive() || session.subscriptions().isLost()) {
        closeForLackOfMemory();
        return;
      }
      if (session.isKilled() || session.isUnauthorizedSubscriber()) {
        completeStage();
        return;
      }
      isClosing |= session.isDismissed();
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
      if (!count() && !refuse()) {
        closeForLackOfMemory(); // The memory is held by replies, which the client may never read.
        return;
      }
      boolean isIdle =
          pipelines.isEmpty()
              ? running.stream().allMatch(Running::isDone)
              : pipelines.stream().noneMatch(Pipeline::isInFlight);
      boolean works = !isIdle || !session.subscriptions().isEmpty();
      if (works != isWorking) {
        isWorking = works;
        markBusy(works);
      }
      if (isIdle) {
        share.markWaiting();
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
      if (needsMore || isStuck && memory.hasRoom()) {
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

    /**
     * Updates the memory usage that is recorded for this connection. Returns false if the memory
     * limit is exceeded.
     */
    private boolean count() {
      long messages = session.subscriptions().waitingBytes();
      long now = incoming.bytes() + writer.size() + sending + messages;
      boolean hasRoom = share.take(now - held);
      held = now;
      return hasRoom;
    }

    /**
     * Frees memory by rejecting a large command that is waiting to start or is still being parsed.
     *
     * @return false if no memory can be freed and no unparsed input remains, in which case the
     *     connection must close
     */
    private boolean refuse() {
      if (incoming.dropLarge()) {
        fail(memory.refusal());
      } else if (incoming.skipLarge()) {
        lacksMemory = true;
        read();
      } else {
        return incoming.isAhead(); // No further input is read while memory is short.
      }
      count();
      return true;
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
        if (!beginNext()) {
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
          && memory.isLessThanHalfFull()
          && joinable.accepts(range, incoming.next())) {
        isExclusive |= !mayOverlap;
      } else if (running.isEmpty() || mayOverlap && !isExclusive && running.size() < MAX_RUNNING) {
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
      if (held > HeldMemory.SMALL) {
        // Stop counting the command's bytes as buffered input; the command reserves them itself.
        count();
      }
      HeldMemory.Loan loan = memory.new Loan(share);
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
        isClosing |= session.isOver();
      }
    }

    /** Queues an error reply for a command that is rejected before it starts. */
    private void fail(String error) {
      session.failTransaction();
      Reply reply = Reply.error(error);
      running.add(new Running(CompletableFuture.completedFuture(reply), memory.new Loan(share)));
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
          fail(lacksMemory ? memory.refusal() : tooLong());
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
      share.end();
    }
  }
}
