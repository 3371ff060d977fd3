package aitta.server.frontend.connection;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a protocol directly on a client's socket. Unlike a {@link StreamTransport}, it needs no
 * actor, so clients that reconnect all the time cost little CPU time.
 */
public final class SocketTransport implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);

  /** After this many tasks, a busy connection yields its dispatcher thread. */
  static final int TASKS_PER_TURN = 32;

  private final ClientConnection connection;
  private final Executor dispatcher;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinishedTasks = new AtomicInteger();

  // Only tasks use the following fields.
  private Protocol protocol;
  private ByteString unsent = ByteString.emptyByteString();
  private boolean wantsInput;
  private boolean hasInputEnded;
  private boolean isClosed;

  private SocketTransport(ClientConnection connection, Executor dispatcher) {
    this.connection = connection;
    this.dispatcher = dispatcher;
  }

  /** Serves a connection on {@code dispatcher}, with the protocol that {@code factory} creates. */
  public static void serve(
      ClientConnection connection, Executor dispatcher, Function<Transport, Protocol> factory) {
    SocketTransport transport = new SocketTransport(connection, dispatcher);
    transport.enqueue(() -> transport.open(factory));
  }

  private void open(Function<Transport, Protocol> factory) {
    protocol = factory.apply(this);
    connection.open(() -> enqueue(this::onSocketReady));
    execute(protocol::onWritable);
    protocol.onOpened();
  }

  @Override
  public void requestInput() {
    wantsInput = true;
    enqueue(this::receive);
  }

  @Override
  public void send(ByteString bytes) {
    unsent = bytes;
    enqueue(this::flush);
  }

  @Override
  public void execute(Runnable task) {
    enqueue(
        () -> {
          if (!isClosed) {
            task.run();
          }
        });
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      enqueue(this::finish);
    }
  }

  @Override
  public void abort() {
    close();
    enqueue(connection::close);
  }

  private void finish() {
    if (protocol != null) {
      protocol.onClosed();
    }
    connection.discard();
    if (unsent.isEmpty()) {
      connection.close();
    }
  }

  private void onSocketReady() {
    flush();
    receive();
  }

  private void receive() {
    if (isClosed || !wantsInput || hasInputEnded) {
      return;
    }
    ByteString bytes = connection.take();
    if (!bytes.isEmpty()) {
      wantsInput = false;
      protocol.onInput(bytes);
    } else if (connection.isAtEnd()) {
      endInput();
    }
  }

  private void endInput() {
    if (!isClosed && !hasInputEnded) {
      hasInputEnded = true;
      protocol.onInputEnded();
    }
  }

  private void flush() {
    if (unsent.isEmpty()) {
      return;
    }
    try {
      unsent = connection.send(unsent);
    } catch (IOException clientIsGone) {
      onWriteFailed();
      return;
    }
    if (unsent.isEmpty() && isClosed) {
      connection.close();
    } else if (unsent.isEmpty()) {
      protocol.onWritable();
    }
  }

  private void onWriteFailed() {
    unsent = ByteString.emptyByteString();
    connection.close();
    if (!isClosed) {
      protocol.onOutputEnded();
    }
    endInput();
  }

  private void enqueue(Runnable task) {
    tasks.add(task);
    if (unfinishedTasks.getAndIncrement() == 0) {
      dispatcher.execute(this::runTasks);
    }
  }

  private void runTasks() {
    for (int i = 0; i < TASKS_PER_TURN; i++) {
      try {
        tasks.remove().run();
      } catch (RuntimeException | AssertionError e) {
        LOG.error(
            "Closing the connection of {} after an unexpected exception; please report this bug",
            connection.address(),
            e);
        close();
        connection.close();
      }
      if (unfinishedTasks.decrementAndGet() == 0) {
        return;
      }
    }
    dispatcher.execute(this::runTasks);
  }
}
