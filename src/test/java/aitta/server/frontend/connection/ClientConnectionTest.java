package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.config.TimeFactor;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.testing.TestLimits;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientConnectionTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Echo WAITS_AN_HOUR = new Echo(Duration.ofHours(1));
  private static final Echo NEVER_WAITS = new Echo(Duration.ZERO);

  /**
   * A stub that lets every request wait in the admission queue for at most {@code maxWait}. To
   * reject a request, it echoes the request line and headers.
   */
  private record Echo(Duration maxWait) implements ConnectionAdmission.Heads {
    @Override
    public Duration maxWait(String head) {
      return maxWait;
    }

    @Override
    public ByteString refusal(String head, Duration waited, boolean isLast) {
      return ByteString.fromString(head);
    }
  }

  private final List<Runnable> sweeps = new ArrayList<>();
  private SocketChannel client;
  private Selector selector;
  private long nowNanos;
  private long processNanos; // advances only when a test pauses the process
  private final PauseDetector pauses = new PauseDetector(() -> processNanos, TimeFactor.ONE);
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
      connection = new ClientConnection(accepted, key, pauses, TimeFactor.ONE);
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

  /**
   * Checks the connection's timeouts as if an hour had passed. Returns whether the server has
   * stopped reading from the client.
   */
  private boolean isEndedAfterAnHour() {
    long later = System.nanoTime() + Duration.ofHours(1).toNanos();
    connection.endIfOverdue(later, SECOND, Duration.ofHours(2));
    return connection.isAtEnd();
  }

  @Test
  void clientThatHalfClosesLongAfterSendingARequestIsAssumedToHaveTimedOut() throws IOException {
    send("SET a 1");
    assertThat(connection.hasNotGivenUp()).isTrue();
    Awaitility.await().pollDelay(ClientConnection.AT_ONCE).until(() -> true);
    assertThat(connection.hasNotGivenUp()).isTrue();
    client.shutdownOutput();
    assertThat(connection.hasNotGivenUp()).isFalse();
  }

  /** Makes the client hold memory for which another request waits, and returns the time. */
  private long holdUpAnotherRequest() {
    Account account = new Account("requests", 1 << 20);
    Permit held = account.newPermit();
    held.forceGrow(account.capacity());
    account.newPermit().acquireOrWait(1, () -> {});
    connection.disableTimeouts();
    connection.setAwaiting(held, true);
    return System.nanoTime();
  }

  private boolean isTooSlowAt(long nanos) {
    connection.endIfOverdue(nanos, SECOND, SECOND);
    return connection.wasTooSlow();
  }

  @Test
  void uploadIsSlowOnlyForTheTimeInWhichTheNodeWaitsForIt() {
    long later = holdUpAnotherRequest() + 10 * ClientPace.PERIOD_NANOS;
    assertThat(isTooSlowAt(later)).as("while the node asks for no input").isFalse();

    connection.take();
    assertThat(isTooSlowAt(later + ClientPace.PERIOD_NANOS - 1)).isFalse();
    assertThat(isTooSlowAt(later + ClientPace.PERIOD_NANOS)).isTrue();
  }

  @Test
  void pauseOfTheNodeDoesNotMakeAnUploadSlow() {
    long start = holdUpAnotherRequest();
    connection.take();
    processNanos += ClientPace.PERIOD_NANOS;
    assertThat(isTooSlowAt(start + ClientPace.PERIOD_NANOS)).isFalse();
  }

  @Test
  void clientThatDoesNotReadIsSlowAndItsWriterIsWoken() throws IOException {
    AtomicInteger wakes = new AtomicInteger();
    connection.open(wakes::incrementAndGet);
    ByteString reply = ByteString.fromArray(new byte[1 << 20]);
    while (connection.send(reply).isEmpty()) {
      // Fill the socket's buffers.
    }
    assertThat(isTooSlowAt(holdUpAnotherRequest() + ClientPace.PERIOD_NANOS)).isTrue();
    assertThat(wakes).hasValue(1);
  }

  private void giveUp() throws IOException {
    client.close();
    processNanos += SECOND.toNanos();
    Awaitility.await().until(() -> !connection.isWaiting());
  }

  @Test
  void protocolLayerSeesTheEndOfAClientThatAbandonsItsQueuedRequest() throws IOException {
    AdmissionQueue queue = new AdmissionQueue(task -> {}, sweeps::add, () -> nowNanos, 1, 1);
    queue.enter();
    AtomicInteger wakes = new AtomicInteger();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
    connection.open(wakes::incrementAndGet);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    Awaitility.await().until(() -> connection.isWaiting() && queue.queued() == 1);

    giveUp();

    assertThat(wakes).hasPositiveValue();
    assertThat(connection.isAtEnd()).as("the request is dropped").isTrue();
  }

  @Test
  void clientThatClosesDuringAPauseHasGivenUp() throws IOException {
    send("SET a 1");
    client.shutdownOutput();
    processNanos += SECOND.toNanos();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(connection.hasNotGivenUp()).isFalse();
  }

  @Test
  void clientThatStaysConnectedDuringAPauseHasNotGivenUp() throws IOException {
    connection.disableTimeouts();
    send("SET a 1");
    processNanos += Duration.ofHours(1).toNanos();
    assertThat(connection.hasNotGivenUp()).isTrue();
  }

  @Test
  void pauseIsRememberedUntilTheSelectorHasCaughtUp() {
    processNanos += SECOND.toNanos();
    for (int i = 0; i < 5; i++) {
      pauses.tick();
      assertThat(pauses.hasJustResumed()).isTrue();
      assertThat(pauses.hasJustResumedFromLongPause()).isFalse();
      processNanos += PauseDetector.TICK.toNanos();
    }
    assertThat(pauses.hasJustResumed()).isFalse();
  }

  @Test
  void pipelineThatCouldHideACloseIsDiscardedAfterALongPause() throws IOException {
    connection.disableTimeouts();
    processNanos += Duration.ofHours(1).toNanos();
    for (int i = 0; i < 64; i++) {
      assertThat(connection.hasNotGivenUp()).isTrue();
      send("x".repeat(1024));
    }
    Awaitility.await().until(() -> !connection.hasNotGivenUp());
    assertThat(connection.isAtEnd()).isTrue();
  }

  @Test
  void tlsAlertBeforeALateCloseIsNotTakenForARequest() throws IOException {
    connection.expectTls();
    send("r".repeat(60));
    assertThat(connection.hasNotGivenUp()).isTrue();
    Awaitility.await().pollDelay(ClientConnection.AT_ONCE).until(() -> true);
    send("a".repeat(24));
    client.shutdownOutput();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(connection.hasNotGivenUp()).isFalse();
  }

  @Test
  void headerTimeoutAppliesOnlyWhileTheServerWaitsForInput() throws IOException {
    assertThat(connection.take().isEmpty()).isTrue();
    assertThat(isEndedAfterAnHour()).isFalse(); // The client has not started a request.
    send("GET ");
    connection.ready();
    assertThat(connection.take().utf8String()).isEqualTo("GET ");
    assertThat(isEndedAfterAnHour()).isFalse(); // The protocol layer has not asked for more input.
    assertThat(connection.take().isEmpty()).isTrue();
    send("/");
    assertThat(isEndedAfterAnHour()).isFalse(); // More input is already in the socket.
    assertThat(connection.take().utf8String()).isEqualTo("/");
    assertThat(connection.take().isEmpty()).isTrue();
    assertThat(isEndedAfterAnHour()).isTrue();
  }

  @Test
  void metricsRequestsBypassTheAdmissionQueueThatDelaysApiRequests() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    AdmissionQueue queue =
        new AdmissionQueue(
            tasks::add, sweeps::add, System::nanoTime, SECOND.toNanos(), Integer.MAX_VALUE);
    List<AdmissionQueue.Slot> running =
        Stream.generate(queue::enter).limit(AdmissionQueue.LEAST).toList();
    AtomicInteger woken = new AtomicInteger();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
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
  void requestWithIncompleteHeadersDoesNotEnterTheAdmissionQueue() throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(
            Runnable::run, sweeps::add, System::nanoTime, SECOND.toNanos(), Integer.MAX_VALUE);
    AtomicInteger woken = new AtomicInteger();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
    connection.open(woken::incrementAndGet);
    connection.take();
    send("GET /v1/buckets HTTP/1.1\r\nHost: a\r\n");
    connection.ready();
    assertThat(woken).hasValue(1);
    assertThat(connection.take().size()).isPositive();
    assertThat(connection.begun()).isNull();
  }

  @Test
  void clientThatDoesNotReadItsResponseIsClosedEvenIfItKeepsSending() throws IOException {
    AtomicInteger ended = new AtomicInteger();
    connection.atEnd(ended::incrementAndGet);
    ByteString part = ByteString.fromArray(new byte[1 << 20]);
    while (connection.send(part).isEmpty()) {
      // Write until the socket's send buffer is full.
    }
    connection.endIfOverdue(System.nanoTime(), SECOND, Duration.ofHours(1));
    assertThat(ended).hasValue(0);

    send("GET /health/live HTTP/1.1\r\n\r\n");
    long later = System.nanoTime() + Duration.ofHours(2).toNanos();
    connection.endIfOverdue(later, SECOND, Duration.ofHours(1));
    assertThat(ended).hasValue(1);
  }

  @Test
  void httpPipelineIsCreatedOnlyAfterTheFirstRequestPassesAdmissionControl() throws IOException {
    AtomicInteger made = new AtomicInteger();
    AdmissionQueue queue =
        new AdmissionQueue(
            Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE, Integer.MAX_VALUE);
    List<AdmissionQueue.Slot> running =
        Stream.generate(queue::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(queue, made::incrementAndGet, WAITS_AN_HOUR);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    assertThat(made).hasValue(0);
    running.get(0).leave();
    assertThat(made).hasValue(1);
    assertThat(connection.take().size()).isPositive();
    assertThat(connection.begun().ageNanos()).isPositive();
  }

  @Test
  void firstRequestIsRejectedWithoutParsingIfItWaitedTooLongInTheAdmissionQueue()
      throws IOException {
    AtomicInteger made = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();
    AdmissionQueue queue =
        new AdmissionQueue(
            Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE, Integer.MAX_VALUE);
    List<AdmissionQueue.Slot> running =
        Stream.generate(queue::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(queue, made::incrementAndGet, NEVER_WAITS);
    connection.atEnd(ended::incrementAndGet);
    String head = "PUT /v1/a HTTP/1.1\r\nContent-Length: 8\r\n\r\n";
    send(head + "half");
    connection.ready();
    running.get(0).leave();
    send("rest");
    connection.ready();
    client.socket().setSoTimeout(TestLimits.WAIT_MILLIS);

    assertThat(client.socket().getInputStream().readAllBytes()).asString().isEqualTo(head);
    assertThat(queue.enter().isDone()).as("the refused request has released its slot").isTrue();
    assertThat(ended).hasValue(0);
    client.close();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(ended).hasValue(1);
    assertThat(made).hasValue(0);
  }

  @Test
  void firstRequestOfAConnectionIsRejectedIfItTimesOutInTheAdmissionQueue() throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(
            Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE, Integer.MAX_VALUE);
    List<AdmissionQueue.Slot> running =
        Stream.generate(queue::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(queue, () -> {}, NEVER_WAITS);
    send("GET /v1/buckets HTTP/1.1\r\nConnection: close\r\n\r\n");
    connection.ready();
    sweeps.remove(0).run();
    client.socket().setSoTimeout(TestLimits.WAIT_MILLIS);
    assertThat(client.socket().getInputStream().readAllBytes())
        .asString()
        .startsWith("GET /v1/buckets");
    running.get(0).leave();
    assertThat(queue.enter().isDone()).as("the refused request has left the queue").isTrue();
  }

  @Test
  void requestOnANewConnectionIsRejectedAfterHalfItsQueueTimeoutIfTheBacklogIsLong()
      throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(
            task -> {}, sweeps::add, () -> nowNanos, Long.MAX_VALUE, Integer.MAX_VALUE);
    Stream.generate(queue::enter).limit(AdmissionQueue.LEAST + AdmissionQueue.USUAL).toList();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
    send("GET /v1/buckets HTTP/1.1\r\nConnection: close\r\n\r\n");
    connection.ready();
    nowNanos += Duration.ofMinutes(29).toNanos();
    sweeps.remove(0).run();
    assertThat(connection.idleNanos(System.nanoTime()))
        .as("idle time while the request is queued")
        .isZero();
    nowNanos += Duration.ofMinutes(2).toNanos();
    sweeps.remove(0).run();
    client.socket().setSoTimeout(TestLimits.WAIT_MILLIS);
    assertThat(client.socket().getInputStream().readAllBytes()).asString().startsWith("GET /v1/");
  }

  @Test
  void httpHandlerIsNotifiedWhenAKeepAliveRequestTimesOutInTheAdmissionQueue() throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(
            Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE, Integer.MAX_VALUE);
    Stream.generate(queue::enter).limit(AdmissionQueue.LEAST).toList();
    AtomicInteger woken = new AtomicInteger();
    connection.queueIn(queue, () -> {}, NEVER_WAITS);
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
  void connectionThatIsRefusedWithoutParsingStaysOpenForItsNextRequest() throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(Runnable::run, sweeps::add, this::slowNanos, Long.MAX_VALUE, 1);
    AdmissionQueue.Slot running = queue.enter();
    AtomicInteger made = new AtomicInteger();
    connection.queueIn(queue, made::incrementAndGet, NEVER_WAITS);
    String head = "PUT /v1/a HTTP/1.1\r\nContent-Length: 4\r\n\r\n";
    send(head + "body");
    connection.ready();
    sweeps.remove(0).run();
    client.socket().setSoTimeout(TestLimits.WAIT_MILLIS);
    assertThat(client.socket().getInputStream().readNBytes(head.length()))
        .asString()
        .isEqualTo(head);
    assertThat(made).hasValue(0);

    running.leave();
    send("GET /v1/b HTTP/1.1\r\n\r\n");
    connection.ready();
    assertThat(made).hasValue(1);
    assertThat(connection.take().utf8String()).startsWith("GET /v1/b ");
  }

  @Test
  void connectionThatClosesWithoutInputGetsNoProtocolLayer() throws IOException {
    AtomicInteger made = new AtomicInteger();
    connection.deferUntilInput(made::incrementAndGet);
    client.close();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(made).hasValue(0);
  }

  @Test
  void disconnectedClientLeavesTheAdmissionQueue() throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(task -> {}, sweeps::add, this::slowNanos, 0, Integer.MAX_VALUE);
    Stream.generate(queue::enter).limit(AdmissionQueue.LEAST).toList();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    connection.ready();
    Awaitility.await().pollDelay(ClientConnection.AT_ONCE).until(() -> true);
    client.close();
    Awaitility.await().until(() -> !connection.isWaiting());
    assertThat(queue.enter().isDone())
        .as("a new request is refused because the abandoned one is still queued")
        .isFalse();
  }

  @Test
  void admissionSlotOfAnUnparsableRequestIsReleased() throws IOException {
    AdmissionQueue queue =
        new AdmissionQueue(
            task -> {}, sweeps::add, this::slowNanos, Long.MAX_VALUE, Integer.MAX_VALUE);
    Stream.generate(queue::enter).limit(AdmissionQueue.LEAST - 1).toList();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
    send("GET /v1/x HTTP/9.9\r\n\r\n");
    connection.ready();
    connection.take();
    connection.endIfOverdue(System.nanoTime(), SECOND, Duration.ofHours(1));
    assertThat(connection.idleNanos(System.nanoTime()))
        .as("idle time while the slot can still be claimed")
        .isZero();
    connection.endIfOverdue(System.nanoTime(), SECOND, Duration.ofHours(1));
    assertThat(queue.enter().isDone()).isTrue();
  }

  /**
   * A fake clock that advances by a second on every read. The admission queue therefore measures
   * long delays and treats the server as overloaded.
   */
  private long slowNanos() {
    nowNanos += SECOND.toNanos();
    return nowNanos;
  }

  private AdmissionQueue stormyQueue(List<Runnable> tasks, List<AdmissionQueue.Slot> running) {
    AdmissionQueue queue = new AdmissionQueue(tasks::add, sweeps::add, () -> nowNanos, 1, 1);
    running.add(queue.enter());
    Stream.generate(queue::enter).limit(RetryStorm.EVIDENCE).forEach(AdmissionQueue.Slot::abandon);
    return queue;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void setupDuringAStormWaitsForAdmissionAndIsSkippedIfTheClientLeaves(boolean leaves)
      throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    List<AdmissionQueue.Slot> running = new ArrayList<>();
    AdmissionQueue queue = stormyQueue(tasks, running);
    AtomicInteger layers = new AtomicInteger();
    new SetupQueue(Runnable::run, queue).addEagerly(connection, layers::incrementAndGet);
    send("PING\r\n");
    Awaitility.await().until(() -> connection.isWaiting() && queue.queued() == 1);
    assertThat(layers).hasValue(0);

    if (leaves) {
      giveUp();
    }
    running.get(0).leave();
    while (!tasks.isEmpty()) {
      tasks.remove(0).run();
    }

    assertThat(layers).hasValue(leaves ? 0 : 1);
    assertThat(queue.usedSlots()).isEqualTo(leaves ? 0 : 1);
    connection.take();
    connection.take();
    assertThat(queue.usedSlots()).as("after the layer has processed its input").isZero();
  }

  @Test
  void clientThatOutwaitsTheSetupDelayGetsItsProtocolLayer() throws IOException {
    AdmissionQueue queue = stormyQueue(new ArrayList<>(), new ArrayList<>());
    AtomicInteger layers = new AtomicInteger();
    new SetupQueue(Runnable::run, queue).addEagerly(connection, layers::incrementAndGet);
    send("PING\r\n");
    Awaitility.await().until(() -> connection.isWaiting() && queue.queued() == 1);

    nowNanos += ConnectionAdmission.MAX_SETUP_DELAY.toNanos() + 1;
    sweeps.remove(0).run();

    assertThat(layers).hasValue(1);
  }

  @Test
  void silentClientWithoutAnIdleTimeoutGetsTheLayerThatEnforcesAuthentication() {
    AtomicInteger layers = new AtomicInteger();
    connection.disableTimeouts();
    new SetupQueue(Runnable::run, stormyQueue(new ArrayList<>(), new ArrayList<>()))
        .addEagerly(connection, layers::incrementAndGet);
    assertThat(isEndedAfterAnHour()).isFalse();
    assertThat(layers).hasValue(1);
  }

  @Test
  void inputThatWouldHideACloseDoesNotWaitForTheSetup() throws IOException {
    AtomicInteger layers = new AtomicInteger();
    new SetupQueue(Runnable::run, stormyQueue(new ArrayList<>(), new ArrayList<>()))
        .addEagerly(connection, layers::incrementAndGet);
    for (int i = 0; i < 64; i++) {
      send("x".repeat(1024));
      connection.ready();
    }
    Awaitility.await().until(() -> connection.isWaiting() && layers.get() == 1);
  }

  @Test
  void incompleteTlsHandshakeHoldsNoSlot() throws IOException {
    AdmissionQueue queue = new AdmissionQueue(task -> {}, sweeps::add, () -> nowNanos, 1, 1);
    connection.expectTls();
    connection.deferUntilInput(() -> connection.setUpWhenAdmitted(queue, () -> {}));
    send("x");
    Awaitility.await().until(() -> connection.isWaiting() && queue.usedSlots() == 1);
    connection.take();
    connection.take();
    assertThat(queue.usedSlots()).isZero();
  }

  @Test
  void firstRequestMayWaitItsWholeTimeDuringAStorm() throws IOException {
    AdmissionQueue queue = stormyQueue(new ArrayList<>(), new ArrayList<>());
    int others = Stream.generate(queue::enter).limit(AdmissionQueue.USUAL).toList().size();
    connection.queueIn(queue, () -> {}, WAITS_AN_HOUR);
    send("GET /v1/buckets HTTP/1.1\r\n\r\n");
    Awaitility.await().until(() -> connection.isWaiting() && queue.queued() > others);
    nowNanos += Duration.ofMinutes(59).toNanos();
    sweeps.remove(0).run();
    assertThat(queue.queued()).isEqualTo(others + 1);
  }
}
