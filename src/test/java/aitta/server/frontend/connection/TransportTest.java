package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.frontend.http.TestHttpServer;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks both transports against the contract of {@link Transport}, over a real socket. */
class TransportTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int MORE_THAN_THE_SOCKET_BUFFERS = 32 << 20;

  private enum Kind {
    SOCKET,
    STREAM
  }

  private final List<String> events = new CopyOnWriteArrayList<>();
  private final Socket client = new Socket();
  private ConnectionServer server;
  private volatile ClientConnection connection;
  private volatile Transport transport;
  private int counter; // This field is not synchronized, because the transport orders its tasks.

  private final class Recorder implements Transport.Protocol {
    Recorder(Transport own) {
      transport = own;
    }

    @Override
    public void onOpened() {
      events.add("opened");
    }

    @Override
    public void onInput(ByteString bytes) {
      events.add(bytes.utf8String());
    }

    @Override
    public void onInputEnded() {
      events.add("input ended");
    }

    @Override
    public void onWritable() {
      events.add("writable");
    }

    @Override
    public void onOutputEnded() {
      events.add("output ended");
    }

    @Override
    public void onClosed() {
      events.add("closed");
    }
  }

  private void accept() throws IOException {
    server =
        ConnectionServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new ConnectionServer.Limits(
                1, HOUR, HOUR, TestLimits.FACTOR, new AdmissionQueue(task -> {}, () -> 0, 1, 1)),
            opened -> {
              opened.disableTimeouts();
              connection = opened;
            });
    client.setReceiveBufferSize(64 << 10);
    client.setSoTimeout(TestLimits.WAIT_MILLIS);
    client.connect(server.address());
    await().until(() -> connection != null);
  }

  private void open(Kind kind) throws IOException {
    accept();
    ActorSystem system = TestHttpServer.SYSTEM.classicSystem();
    if (kind == Kind.SOCKET) {
      SocketTransport.serve(connection, system.dispatcher(), Recorder::new);
    } else {
      StreamTransport.flow(Recorder::new).join(connection.bytes()).run(system);
    }
    expect("opened", "writable");
  }

  @AfterEach
  void close() throws IOException {
    if (transport != null) {
      transport.execute(transport::abort);
    }
    client.close();
    server.close();
  }

  /** Waits until exactly these events have occurred since the previous call. */
  private void expect(String... expected) {
    await().untilAsserted(() -> assertThat(events).containsExactly(expected));
    events.subList(0, expected.length).clear();
  }

  private void runAndWait(Runnable task) {
    CompletableFuture<Void> done = CompletableFuture.runAsync(task, transport::execute);
    await().until(done::isDone);
    done.join();
  }

  private void sendTooMuch() {
    runAndWait(
        () -> transport.send(ByteString.fromArrayUnsafe(new byte[MORE_THAN_THE_SOCKET_BUFFERS])));
  }

  @ParameterizedTest
  @EnumSource
  void inputIsDeliveredOnlyOnRequestAndOutputOutlivesIt(Kind kind) throws IOException {
    open(kind);
    runAndWait(transport::requestInput);
    client.getOutputStream().write('a');
    expect("a");

    client.getOutputStream().write('b');
    client.shutdownOutput();
    await().until(() -> !connection.isWaiting());
    connection.wake();
    runAndWait(() -> assertThat(events).isEmpty());
    runAndWait(transport::requestInput);
    expect("b");
    runAndWait(transport::requestInput);
    expect("input ended");

    runAndWait(() -> transport.send(ByteString.fromString("c")));
    assertThat(client.getInputStream().read()).isEqualTo('c');
  }

  @ParameterizedTest
  @EnumSource
  void transportIsWritableAgainOnlyWhenTheClientReads(Kind kind) throws IOException {
    open(kind);
    sendTooMuch();
    runAndWait(() -> assertThat(events).isEmpty());
    client.getInputStream().skipNBytes(MORE_THAN_THE_SOCKET_BUFFERS);
    expect("writable");
  }

  @ParameterizedTest
  @EnumSource
  void closeSendsThePendingOutputAndDropsLaterTasks(Kind kind) throws IOException {
    open(kind);
    sendTooMuch();
    runAndWait(transport::close);
    transport.execute(() -> events.add("late"));
    client.getInputStream().skipNBytes(MORE_THAN_THE_SOCKET_BUFFERS);
    assertThat(client.getInputStream().read()).isEqualTo(-1);
    expect("closed");
  }

  @ParameterizedTest
  @EnumSource
  void abortDoesNotWaitForTheClientToRead(Kind kind) throws IOException {
    open(kind);
    sendTooMuch();
    runAndWait(transport::abort);
    await().until(connection::isClosed);
    expect("closed");
  }

  @ParameterizedTest
  @EnumSource
  void exceptionInATaskAbortsTheConnection(Kind kind) throws IOException {
    open(kind);
    sendTooMuch();
    transport.execute(
        () -> {
          throw new IllegalStateException("This exception is part of a test.");
        });
    await().until(connection::isClosed);
    expect("closed");
  }

  @ParameterizedTest
  @EnumSource
  void failedWriteEndsBothDirectionsButNotTheProtocol(Kind kind) throws IOException {
    open(kind);
    sendTooMuch();
    client.close();
    expect("output ended", "input ended");
    runAndWait(transport::close);
    expect("closed");
  }

  @ParameterizedTest
  @EnumSource
  void tasksFromSeveralThreadsRunOneAtATime(Kind kind) throws IOException {
    open(kind);
    IntStream.range(0, 100_000).parallel().forEach(i -> transport.execute(() -> counter++));
    runAndWait(() -> assertThat(counter).isEqualTo(100_000));
  }

  @Test
  void busyConnectionYieldsItsDispatcherThread() throws IOException {
    accept();
    Queue<Runnable> dispatcher = new ConcurrentLinkedQueue<>();
    SocketTransport.serve(connection, dispatcher::add, Recorder::new);
    dispatcher.remove().run();
    for (int i = 0; i < 2 * SocketTransport.TASKS_PER_TURN; i++) {
      transport.execute(() -> counter++);
    }
    dispatcher.remove().run();
    assertThat(counter).isEqualTo(SocketTransport.TASKS_PER_TURN);
    assertThat(dispatcher).hasSize(1);
  }
}
