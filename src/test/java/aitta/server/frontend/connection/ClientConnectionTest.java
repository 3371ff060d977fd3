package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientConnectionTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Echo PATIENT = new Echo(Duration.ofHours(1));
  private static final Echo HASTY = new Echo(Duration.ZERO);

  /** Refuses a request with its own head. */
  private record Echo(Duration maxWait) implements ConnectionAdmission.Heads {
    @Override
    public Duration maxWait(String head) {
      return maxWait;
    }

    @Override
    public ByteString refusal(String head, Duration waited) {
      return ByteString.fromString(head);
    }
  }

  private final List<Runnable> sweeps = new ArrayList<>();
  private SocketChannel client;
  private Selector selector;
  private long nowNanos;
  private ClientConnection connection;

  @BeforeEach
  void connect() throws IOException {
    selector = Selector.open();
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      client = SocketChannel.open(listener.getLocalAddress());
      SocketChannel accepted = listener.accept();
      accepted.configureBlocking(false);
      SelectionKey key = accepted.register(selector, SelectionKey.OP_READ);
      connection = new ClientConnection(accepted, key);
    }
  }

  @AfterEach
  void close() throws IOException {
    connection.close();
    client.close();
    selector.close();
  }

  private void send(String text) throws IOException {
    client.write(StandardCharsets.US_ASCII.encode(text));
  }

  /** Looks for overdue heads after an hour in which this process stood still. */
  private boolean isEndedAfterAnHour() {
    long later = System.nanoTime() + Duration.ofHours(1).toNanos();
    connection.endIfOverdue(later, SECOND, Duration.ofHours(2));
    return connection.isAtEnd();
  }

  @Test
  void aClientThatEndsItsSideLaterThanItsLastBytesHasGivenUp() throws IOException {
    send("SET a 1");
    assertThat(connection.hasNotGivenUp()).isTrue();
    Awaitility.await().pollDelay(ClientConnection.AT_ONCE).until(() -> true);
    assertThat(connection.hasNotGivenUp()).isTrue();
    client.shutdownOutput();
    assertThat(connection.hasNotGivenUp()).isFalse();
  }

  @Test
  void aClientIsLateOnlyWhileItIsWaitedFor() throws IOException {
    assertThat(connection.take().isEmpty()).isTrue();
    assertThat(isEndedAfterAnHour()).isFalse(); // it has not begun to speak
    send("GET ");
    connection.ready();
    assertThat(connection.take().utf8String()).isEqualTo("GET ");
    assertThat(isEndedAfterAnHour()).isFalse(); // nobody has asked for more
    assertThat(connection.take().isEmpty()).isTrue();
    send("/");
    assertThat(isEndedAfterAnHour()).isFalse(); // it is there
    assertThat(connection.take().utf8String()).isEqualTo("/");
    assertThat(connection.take().isEmpty()).isTrue();
    assertThat(isEndedAfterAnHour()).isTrue();
  }

  @Test
  void aRequestForDataWaitsForItsTurnAndOthersDoNot() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    AdmissionQueue line =
        new AdmissionQueue(tasks::add, sweeps::add, System::nanoTime, SECOND.toNanos());
    List<AdmissionQueue.Permit> running =
        Stream.generate(line::enter).limit(AdmissionQueue.LEAST).toList();
    AtomicInteger woken = new AtomicInteger();
    connection.queueIn(line, () -> {}, PATIENT);
    connection.open(woken::incrementAndGet);
    connection.take();
    send("GET /metrics HTTP/1.1\r\n\r\n");
    connection.ready();
    assertThat(woken).hasValue(1);
    assertThat(connection.take().size()).isPositive();
    assertThat(connection.begun()).isNull();
    connection.answered();

    connection.take();
    send("GET /v1/buckets HTTP/1.1\r\nHost: a\r\n\r\n");
    connection.ready();
    assertThat(woken).hasValue(1);
    assertThat(connection.idleNanos(System.nanoTime())).isZero();
    running.get(0).leave();
    tasks.forEach(Runnable::run);
    assertThat(woken).hasValue(2);
    assertThat(connection.take().size()).isPositive();
    assertThat(connection.begun().join()).isTrue();
  }

  @Test
  void aHeadThatComesInPiecesTakesNoPlaceInTheLine() throws IOException {
    AdmissionQueue line =
        new AdmissionQueue(Runnable::run, sweeps::add, System::nanoTime, SECOND.toNanos());
    AtomicInteger woken = new AtomicInteger();
    connection.queueIn(line, () -> {}, PATIENT);
    connection.open(woken::incrementAndGet);
    connection.take();
    send("GET /v1/buckets HTTP/1.1\r\nHost: a\r\n");
    connection.ready();
    assertThat(woken).hasValue(1);
    assertThat(connection.take().size()).isPositive();
    assertThat(connection.begun()).isNull();
  }

  @Test
  void aClientThatTakesNothingOfItsAnswerIsEndedThoughItGoesOnSending() throws IOException {
    AtomicInteger ended = new AtomicInteger();
    connection.atEnd(ended::incrementAndGet);
    ByteString part = ByteString.fromArray(new byte[1 << 20]);
    while (connection.send(part).isEmpty()) {
      // until the socket takes no more
    }
    connection.endIfOverdue(System.nanoTime(), SECOND, Duration.ofHours(1));
    assertThat(ended).hasValue(0);

    send("GET /health/live HTTP/1.1\r\n\r\n");
    long later = System.nanoTime() + Duration.ofHours(2).toNanos();
    connection.endIfOverdue(later, SECOND, Duration.ofHours(1));
    assertThat(ended).hasValue(1);
  }

  @Test
  void theHttpLayerIsMadeInTheTurnOfTheFirstRequest() throws IOException {
    AtomicInteger made = new AtomicInteger();
    AdmissionQueue line =
        new AdmissionQueue(Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE);
    List<AdmissionQueue.Permit> running =
        Stream.generate(line::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(line, made::incrementAndGet, PATIENT);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    assertThat(made).hasValue(0);
    running.get(0).leave();
    assertThat(made).hasValue(1);
    assertThat(connection.take().size()).isPositive();
    assertThat(connection.begun().ageNanos()).isPositive();
  }

  @Test
  void aFirstRequestThatIsLateIsAnsweredWithoutTheHttpLayer() throws IOException {
    AtomicInteger made = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();
    AdmissionQueue line =
        new AdmissionQueue(Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE);
    List<AdmissionQueue.Permit> running =
        Stream.generate(line::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(line, made::incrementAndGet, HASTY);
    connection.atEnd(ended::incrementAndGet);
    String head = "PUT /v1/a HTTP/1.1\r\nContent-Length: 8\r\n\r\n";
    send(head + "half");
    connection.ready();
    running.get(0).leave();
    send("rest");
    connection.ready();
    client.socket().setSoTimeout(30_000);

    assertThat(client.socket().getInputStream().readAllBytes()).asString().isEqualTo(head);
    assertThat(line.enter().isDone()).as("its place is free").isTrue();
    assertThat(ended).hasValue(0);
    client.close();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(ended).hasValue(1);
    assertThat(made).hasValue(0);
  }

  @Test
  void aFirstRequestIsRefusedAlsoIfItsTurnNeverComes() throws IOException {
    AdmissionQueue line =
        new AdmissionQueue(Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE);
    List<AdmissionQueue.Permit> running =
        Stream.generate(line::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(line, () -> {}, HASTY);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    sweeps.remove(0).run();
    client.socket().setSoTimeout(30_000);
    assertThat(client.socket().getInputStream().readAllBytes())
        .asString()
        .startsWith("GET /v1/buckets");
    running.get(0).leave();
    assertThat(line.enter().isDone()).as("it has left the line").isTrue();
  }

  @Test
  void aFirstRequestInACrowdWaitsHalfAsLong() throws IOException {
    AdmissionQueue line =
        new AdmissionQueue(task -> {}, sweeps::add, () -> nowNanos, Long.MAX_VALUE);
    Stream.generate(line::enter).limit(AdmissionQueue.LEAST + AdmissionQueue.USUAL).toList();
    connection.queueIn(line, () -> {}, PATIENT);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    nowNanos += Duration.ofMinutes(29).toNanos();
    sweeps.remove(0).run();
    assertThat(connection.idleNanos(System.nanoTime())).as("as it waits").isZero();
    nowNanos += Duration.ofMinutes(2).toNanos();
    sweeps.remove(0).run();
    client.socket().setSoTimeout(30_000);
    assertThat(client.socket().getInputStream().readAllBytes()).asString().startsWith("GET /v1/");
  }

  @Test
  void aLaterRequestIsHandedOnAsRefusedIfItsTurnNeverComes() throws IOException {
    AdmissionQueue line =
        new AdmissionQueue(Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE);
    Stream.generate(line::enter).limit(AdmissionQueue.LEAST).toList();
    AtomicInteger woken = new AtomicInteger();
    connection.queueIn(line, () -> {}, HASTY);
    connection.open(woken::incrementAndGet);
    send("GET /metrics HTTP/1.1\r\n\r\n");
    connection.ready();
    connection.take();
    connection.begun();
    connection.answered();
    connection.take();
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    assertThat(woken).hasValue(1);
    sweeps.remove(0).run();
    assertThat(woken).hasValue(2);
    assertThat(connection.begun().join()).isFalse();
  }

  @Test
  void aClientThatGivesUpLeavesTheLine() throws IOException {
    AdmissionQueue line = new AdmissionQueue(task -> {}, sweeps::add, this::slowNanos, 0);
    Stream.generate(line::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(line, () -> {}, PATIENT);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    Awaitility.await().pollDelay(ClientConnection.AT_ONCE).until(() -> true);
    client.close();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(line.enter().isDone()).as("is refused, as if somebody were late").isFalse();
  }

  @Test
  void aTurnThatNoRequestClaimsIsLeft() throws IOException {
    AdmissionQueue line =
        new AdmissionQueue(task -> {}, sweeps::add, this::slowNanos, Long.MAX_VALUE);
    Stream.generate(line::enter).limit(AdmissionQueue.LEAST - 1).toList();
    connection.queueIn(line, () -> {}, PATIENT);
    send("GET /v1/x HTTP/9.9\r\n\r\n");
    connection.ready();
    connection.take();
    connection.endIfOverdue(System.nanoTime(), SECOND, Duration.ofHours(1));
    assertThat(connection.idleNanos(System.nanoTime())).as("it may still be claimed").isZero();
    connection.endIfOverdue(System.nanoTime(), SECOND, Duration.ofHours(1));
    assertThat(line.enter().isDone()).isTrue();
  }

  /** Clock of a processor that is always behind. */
  private long slowNanos() {
    nowNanos += SECOND.toNanos();
    return nowNanos;
  }
}
