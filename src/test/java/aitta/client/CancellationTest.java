package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.error.AittaException;
import aitta.client.error.NoAnswerException;
import aitta.client.error.RefusedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a call that was given up cannot write later. */
class CancellationTest extends ScriptedClientTestBase {
  static Stream<Named<Function<AsyncAittaClient, CompletionStage<?>>>> writes() {
    List<BatchOperation> batch = List.of(BatchOperation.put(KEY, VALUE));
    return Stream.of(
        Named.of("put", client -> client.put(KEY, VALUE)),
        Named.of("putAndGet", client -> client.putAndGet(KEY, VALUE, WriteOptions.DEFAULT)),
        Named.of("delete", client -> client.delete(KEY)),
        Named.of("add", client -> client.add(KEY, 1)),
        Named.of("update", client -> client.update(KEY, values -> VALUE)),
        Named.of("compareAndUpdate", client -> client.compareAndUpdate(KEY, values -> VALUE)),
        Named.of("batch", client -> client.batch(batch)),
        Named.of("atomically", client -> client.atomically(batch)));
  }

  @ParameterizedTest
  @MethodSource("writes")
  void cancelledCallFinishesWithoutARetryAndFreesItsSlot(
      Function<AsyncAittaClient, CompletionStage<?>> write) {
    node.script(request -> request.method().equals("GET") ? FOUND : ScriptedNode.neverRespond());
    AittaClient client = open(builder().maxInFlight(1));
    CompletionStage<?> call = write.apply(client.async());
    await().until(() -> node.lines().stream().anyMatch(line -> !line.startsWith("GET")));

    call.toCompletableFuture().cancel(false);

    assertThat(failedCall().attempts()).isOne();
    assertThat(failedCall().failure()).hasMessageEndingWith("was cancelled");
    assertThat(client.get(KEY).single()).contains(VALUE);
  }

  private ClientListener.Call failedCall() {
    return await()
        .until(
            () -> calls.stream().filter(call -> call.failure() != null).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void queuedCallThatTheCallerTimesOutIsNeverSent() {
    node.script(request -> ScriptedNode.neverRespond());
    AittaClient client = open(builder().maxInFlight(1));
    client.async().get(KEY);

    client.async().put(KEY, VALUE).toCompletableFuture().orTimeout(1, TimeUnit.MILLISECONDS);

    assertThat(failedCall().attempts()).isZero();
    assertThat(failedCall().failure()).hasMessageEndingWith("was cancelled");
  }

  @Test
  void updateThatIsCancelledDuringItsMergeWritesNothing() {
    Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    AittaClient client = open(builder().executor(steps::add));
    AtomicReference<CompletionStage<?>> call = new AtomicReference<>();
    call.set(
        client
            .async()
            .update(
                KEY,
                values -> {
                  call.get().toCompletableFuture().cancel(false);
                  return VALUE;
                }));

    await().until(steps::poll, Objects::nonNull).run();
    client.close();

    assertThat(node.lines()).containsExactly("GET /v1/buckets/b/keys/k");
  }

  @Test
  void closeStopsTheRetries() {
    node.script(request -> OVERLOADED.with("Retry-After", "30"));
    AittaClient client = open(builder());
    CompletionStage<?> call = client.async().put(KEY, VALUE);
    await().until(() -> node.requests().size() == 1);

    client.close();

    assertThatThrownBy(call.toCompletableFuture()::join).hasCauseInstanceOf(RefusedException.class);
    assertThat(node.requests()).hasSize(1);
  }

  @Test
  void interruptedCloseCancelsTheCalls() {
    node.script(request -> ScriptedNode.neverRespond());
    AittaClient client = open(builder());
    client.async().put(KEY, VALUE);

    Thread.currentThread().interrupt();
    client.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failedCall().failure()).hasMessageEndingWith("was cancelled");
  }

  /** Only a reset makes the kernel drop a request that it has not delivered yet. */
  @Test
  void interruptResetsTheConnection() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        AittaClient client = builder().node("http://127.0.0.1:" + server.getLocalPort()).build()) {
      Thread caller = new Thread(new FutureTask<>(() -> client.put(KEY, VALUE)));
      caller.start();
      try (Socket connection = server.accept()) {
        assertThat(connection.getInputStream().read()).isEqualTo('P');

        caller.interrupt();

        assertThatThrownBy(connection.getInputStream()::readAllBytes)
            .isInstanceOf(SocketException.class);
      }
      assertThat(failedCall().failure())
          .hasMessageEndingWith("was cancelled")
          .isInstanceOfSatisfying(
              AittaException.class, failure -> assertThat(failure.mayHaveTakenEffect()).isTrue());
    }
  }

  @Test
  void updateThatIsInterruptedDuringItsMergeWritesNothing() {
    AittaClient client = open(builder());
    assertThatThrownBy(() ->
            client.update(
                KEY,
                values -> {
                  Thread.currentThread().interrupt();
                  return VALUE;
                }))
        .isInstanceOfSatisfying(
            NoAnswerException.class, failure -> assertThat(failure.mayHaveTakenEffect()).isFalse());
    assertThat(Thread.interrupted()).isTrue();
  }
}
