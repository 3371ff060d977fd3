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
 * Answers the commands of one connection in their order. Consecutive commands for one range form a
 * {@link Pipeline}. Any other command waits for all earlier ones, and later ones wait for it; only
 * reads on the cluster port run concurrently. Replies that are ready together are sent together.
 */
final class CommandStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  /** Number of running commands at which no further concurrent read begins. */
  private static final int MAX_RUNNING = 32;

  /** Bytes of replies that are not sent, after which no further one is written or begun. */
  private static final int MAX_UNSENT = 64 << 10;

  /**
   * Time without a byte taken by the client after which it is read ahead: some write a whole
   * pipeline before they read the first reply.
   */
  private static final Duration PATIENCE = Duration.ofMillis(100);

  /** Time after which a client ends that takes nothing while there is no room to read ahead. */
  private static final Duration LAST_PATIENCE = Duration.ofSeconds(10);

  /** Time for a client to show a token: connections are few, and others may need them. */
  private static final Duration GREETING = Duration.ofSeconds(10);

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

  /** A command that has begun, until its reply is written. */
  private record Running(CompletableFuture<Reply> reply, HeldMemory.Loan loan) {
    boolean isDone() {
      return reply.isDone();
    }
  }

  /** Timers of a connection. */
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
    private final Deque<Pipeline> pipelines = new ArrayDeque<>(); // several only if they just read
    private Pipeline joinable; // of the last command that began; null if it has none
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private boolean isWorking; // whether commands are under way, or the client listens
    private AsyncCallback<Done> wake;
    private boolean needsMore; // whether all that has come was read
    private boolean readsAhead; // whether more is read though replies wait for the client
    private boolean isAlone; // whether the last command that began may change something
    private boolean overlaps; // whether the joinable pipeline began while other commands ran
    private boolean isOver; // whether no further command begins
    private boolean lacksMemory; // whether the command that is passed over would have had no room
    private long sending; // bytes
    private long sentNanos = System.nanoTime(); // when the client took something last
    private long held; // bytes that are counted for this connection, but for its loans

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
              goOn();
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
              goOn();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) throws Exception {
              if (!client.hasNotGivenUp()) {
                super.onDownstreamFinish(cause);
                return;
              }
              writer.take(); // as nobody reads it
              sending = 0;
              goOn();
            }
          });
    }

    @Override
    public void preStart() {
      setKeepGoing(true); // commands that have come are carried out, whoever reads the replies
      traffic.opened(session);
      if (session.asksForTokens()) {
        scheduleOnce(Timer.TOKEN, GREETING);
      }
      wake =
          createAsyncCallback(
              done -> {
                isWoken.set(false);
                goOn();
              });
      AsyncCallback<Done> ended = createAsyncCallback(done -> onClientEnded());
      client.whenClientEnds(() -> ended.invoke(Done.getInstance())); // also while nothing is pulled
      pull(in);
    }

    private void onClientEnded() {
      session.rest().clientEnded(!client.hasNotGivenUp());
      goOn(); // with what has come before
    }

    @Override
    public void onTimer(Object timer) {
      if (timer == Timer.UNREAD) {
        readsAhead = !isAvailable(out) && sinceSent() >= PATIENCE.toNanos();
        goOn();
      } else if (session.principal() == null) {
        failStage(new IOException("no valid token came in time"));
      }
    }

    private long sinceSent() {
      return System.nanoTime() - sentNanos;
    }

    private void endForWantOfMemory() {
      traffic.endedForWantOfMemory(client.address());
      failStage(new IOException("no memory for more commands and replies"));
    }

    private void goOn() {
      if (!share.goOn() || session.subscriptions().isLost()) {
        endForWantOfMemory();
        return;
      }
      if (session.isKilled() || session.listensWithoutRight()) {
        completeStage();
        return;
      }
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
        endForWantOfMemory(); // it holds replies alone, which its client may never take
        return;
      }
      boolean isIdle =
          pipelines.isEmpty()
              ? running.stream().allMatch(Running::isDone)
              : pipelines.stream().noneMatch(Pipeline::isInFlight);
      boolean works = !isIdle || !session.subscriptions().isEmpty();
      if (works != isWorking) {
        isWorking = works;
        note(works);
      }
      if (isIdle) {
        share.await();
      }
      boolean isDone = running.isEmpty() && writer.size() == 0;
      if (isDone && (isOver || needsMore && isClosed(in))) {
        completeStage();
      } else if (!isOver && !isClosed(in) && !hasBeenPulled(in)) {
        readOn();
      }
    }

    /** Reads more once all that has come has begun, or if the client may else never read. */
    private void readOn() {
      boolean isStuck = readsAhead && !isAvailable(out);
      if (needsMore || isStuck && memory.hasRoom()) {
        pull(in);
      } else if (isStuck && sinceSent() >= LAST_PATIENCE.toNanos()) {
        endForWantOfMemory();
      } else if (!isAvailable(out) && !isTimerActive(Timer.UNREAD)) {
        scheduleOnce(Timer.UNREAD, PATIENCE);
      }
    }

    /** Tells whether the client waits: else the connection may have to make room for others. */
    private void note(boolean works) {
      if (works) {
        client.begun();
      } else {
        client.answered();
      }
    }

    /** Counts what the connection holds; returns whether there is room for it. */
    private boolean count() {
      long messages = session.subscriptions().waitingBytes();
      long now = incoming.bytes() + writer.size() + sending + messages;
      boolean hasRoom = share.take(now - held);
      held = now;
      return hasRoom;
    }

    /** Keeps nothing of a large command that waits, or is being read; false if there is none. */
    private boolean refuse() {
      if (incoming.dropLarge()) {
        fail(memory.refusal());
      } else if (incoming.passOverLarge()) {
        lacksMemory = true;
        read();
      } else {
        return incoming.isAhead(); // no more is read then
      }
      count();
      return true;
    }

    /** Begins the commands that may run now. */
    private void begin() {
      pipelines.removeIf(Pipeline::removeAnswered);
      write();
      needsMore = false;
      while (!isOver && running.size() < Pipeline.MAX_COMMANDS && mayProduceReplies()) {
        if (!read()) {
          needsMore = !isOver && !incoming.isAhead();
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
        // Only the oldest pipeline continues, because the replies of the others cannot be sent yet.
        if (mayProduceReplies() && (pipeline == pipelines.peek() || !pipeline.hasBegun())) {
          pipeline.sendNext();
        }
      }
    }

    private boolean mayProduceReplies() {
      return writer.size() < MAX_UNSENT && !open.isClosing();
    }

    /** Begins the command that was read last; returns false if it has to wait for earlier ones. */
    private boolean beginNext() {
      boolean mayOverlap = runner.mayOverlap(session, incoming.next());
      int range = runner.rangeOf(session, incoming.next());
      if (joinable != null
          && joinable == pipelines.peekLast()
          && (mayOverlap || !overlaps)
          && memory.isLessThanHalfFull()
          && joinable.accepts(range, incoming.next())) {
        isAlone |= !mayOverlap;
      } else if (running.isEmpty() || mayOverlap && !isAlone && running.size() < MAX_RUNNING) {
        isAlone = !mayOverlap;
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
        count(); // as the loan takes its bytes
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
     * Writes the messages that have come and the replies whose turn it is, until the client has to
     * take some.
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
        first.loan().giveBack();
        isOver |= session.isOver();
      }
    }

    /** Replies with an error to a command that does not begin. */
    private void fail(String error) {
      session.failTransaction();
      Reply reply = Reply.error(error);
      running.add(new Running(CompletableFuture.completedFuture(reply), memory.new Loan(share)));
      write();
    }

    /** Reads the next command, if it is complete. */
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
          isOver = true;
          fail("ERR Protocol error: " + e.getMessage());
          return false;
        }
      }
      if (incoming.isHttp()) {
        isOver = true; // a web page could otherwise make its reader's browser write here
        forget();
        return false;
      }
      return true;
    }

    private String tooLong() {
      return String.format(
          "ERR string exceeds maximum allowed size (%d bytes), or all arguments together do (%d)",
          runner.maxValueBytes(), IncomingCommands.MAX_COMMAND);
    }

    private void forget() {
      running.forEach(one -> one.loan().giveBack());
      running.clear();
      pipelines.clear();
    }

    @Override
    public void postStop() {
      traffic.closed(session);
      session.subscriptions().clear();
      session.rest().clientEnded(true);
      forget();
      share.end();
    }
  }
}
