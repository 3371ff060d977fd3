package aitta.client;

import static aitta.client.ScriptedNode.ScriptedResponse.DISCONNECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.error.NoAnswerException;
import aitta.core.model.Key;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a call lasts until its abandoned attempts have expired. The client's clock moves only
 * when a test moves it, so a call that waits needlessly never returns.
 */
class AbandonedWriteTest extends ScriptedClientTestBase {
  private static final Duration EXPIRY = TestLimits.WAIT.plusSeconds(2);
  private static final ScriptedResponse NO_QUORUM = ScriptedResponse.problem(503, "quorum-not-met");
  private static final String DONE = "{\"status\":204,\"context\":\"c\"}";
  private static final String UNKNOWN =
      "{\"status\":503,\"problem\":{\"type\":\"/problems/quorum-not-met\",\"status\":503}}";
  private static final WriteOptions OPTIONS = WriteOptions.DEFAULT;
  private static final List<BatchOperation> PUT = List.of(BatchOperation.put(KEY, VALUE));

  private final AtomicLong nanos = new AtomicLong();
  private final AittaClient client = open(waiting());

  private ClientBuilder waiting() {
    return builder().awaitAbandonedWrites(true).clock(nanos::get);
  }

  @AfterEach
  void expireEverything() {
    nanos.addAndGet(Duration.ofDays(1).toNanos());
  }

  private void answerWrites(ScriptedResponse... responses) {
    Queue<ScriptedResponse> left = new ConcurrentLinkedQueue<>(List.of(responses));
    node.script(
        request -> request.method().equals("GET") || left.isEmpty() ? serve(request) : left.poll());
  }

  private static ScriptedResponse results(String... results) {
    return ScriptedResponse.json(200, "{\"results\":[" + String.join(",", results) + "]}");
  }

  private long writes() {
    return node.lines().stream().filter(line -> !line.startsWith("GET")).count();
  }

  /** Waits for the last response to the call, and checks that it returns only at the expiry. */
  private void assertLastsUntilExpiry(CompletionStage<?> call, int requests) {
    await().until(() -> writes() == requests && calls.stream().anyMatch(this::isWrite));
    nanos.set(EXPIRY.toNanos() - 1);
    client.get(KEY); // Other calls continue, and give this one time to return.
    assertThat(call.toCompletableFuture()).isNotDone();
    nanos.set(EXPIRY.toNanos());
    await().until(call.toCompletableFuture()::isDone);
  }

  private boolean isWrite(ClientListener.Call call) {
    return !call.operation().equals("get");
  }

  static Stream<Named<ScriptedResponse>> unknownOutcomes() {
    return Stream.of(
        Named.of("lost response", DISCONNECT),
        Named.of("early quorum-not-met", NO_QUORUM),
        Named.of("internal error", ScriptedResponse.problem(500, "internal-error")),
        Named.of("502", ScriptedResponse.of(502)),
        Named.of("503 of a proxy", ScriptedResponse.of(503)),
        Named.of("504", ScriptedResponse.of(504)));
  }

  @ParameterizedTest
  @MethodSource("unknownOutcomes")
  void writeIsRetriedAtOnceButReturnsOnlyAfterItsFirstAttemptHasExpired(ScriptedResponse first) {
    answerWrites(first);
    CompletionStage<WriteResult> put = client.async().put(KEY, VALUE);
    assertLastsUntilExpiry(put, 2);
    assertThat(put).isCompleted();
  }

  /** A late write with a causal context gets the newest timestamp in a last-write-wins bucket. */
  static Stream<Named<Function<AsyncAittaClient, CompletionStage<?>>>> retriedWrites() {
    return Stream.of(
        Named.of("delete", client -> client.delete(KEY)),
        Named.of("touch", client -> client.touch(KEY, null)),
        Named.of("put with a context", client -> client.put(KEY, VALUE, OPTIONS.after("c"))),
        Named.of("update", client -> client.update(KEY, values -> VALUE)),
        Named.of("batch", client -> client.batch(PUT)));
  }

  @ParameterizedTest
  @MethodSource("retriedWrites")
  void everyRetriedWriteWaits(Function<AsyncAittaClient, CompletionStage<?>> write) {
    answerWrites(DISCONNECT);
    assertLastsUntilExpiry(write.apply(client.async()), 2);
  }

  /** Each condition can hold again after the caller's next write or delete. */
  static Stream<WriteOptions> unrepeatableWrites() {
    return Stream.of(OPTIONS.ifAbsent(), OPTIONS.ifMatch(), OPTIONS.beside());
  }

  @ParameterizedTest
  @MethodSource("unrepeatableWrites")
  void failureIsReportedOnlyAfterTheAttemptHasExpired(WriteOptions options) {
    answerWrites(DISCONNECT);
    CompletionStage<WriteResult> put = client.async().put(KEY, VALUE, options);
    assertLastsUntilExpiry(put, 1);
    assertThat(put).isCompletedExceptionally();
  }

  @Test
  void writeThatNamesTheVersionToReplaceDoesNotWait() {
    answerWrites(DISCONNECT);
    assertThatThrownBy(() -> client.put(KEY, VALUE, OPTIONS.ifMatch("v1")))
        .isInstanceOf(NoAnswerException.class);
  }

  @Test
  void unknownErrorOfAProxyWaits() {
    answerWrites(ScriptedResponse.of(524));
    assertLastsUntilExpiry(client.async().put(KEY, VALUE), 1);
  }

  @Test
  void attemptThatTheDeadlineCutsShortWaits() {
    node.script(request -> request.method().equals("GET") ? FOUND : ScriptedNode.neverRespond());
    AittaClient brief = open(waiting().deadline(Duration.ofMillis(50)));
    CompletionStage<WriteResult> put = brief.async().put(KEY, VALUE, OPTIONS.ifAbsent());
    await().until(() -> !calls.isEmpty());
    // On a slow machine, the attempt can time out before it is sent.
    if (calls.get(0).failure() instanceof NoAnswerException none && none.mayHaveTakenEffect()) {
      client.get(KEY);
      assertThat(put).isNotDone();
    }
  }

  @Test
  void writeWithAnIdempotencyKeyWaitsOnlyIfItFails() {
    answerWrites(DISCONNECT, results(DONE), DISCONNECT);
    client.atomically(PUT);
    client.put(KEY, VALUE, OPTIONS.once());
    calls.clear();

    answerWrites(DISCONNECT, ScriptedResponse.problem(412, "precondition-failed"));
    assertLastsUntilExpiry(client.async().put(KEY, VALUE, OPTIONS.ifAbsent().once()), 6);
  }

  @Test
  void readsAndAttemptsThatWereRefusedOrNeverSentDoNotWait() {
    answerWrites(OVERLOADED, ScriptedResponse.problem(503, "not-ready"));
    client.put(KEY, VALUE);

    other.script(request -> other.requests().size() == 1 ? DISCONNECT : FOUND);
    try (AittaClient reader = waiting().node(other.url()).build()) {
      reader.get(KEY);
    }
    try (AittaClient refused = waiting().node("http://127.0.0.1:1").build()) {
      assertThatThrownBy(() -> refused.put(KEY, VALUE)).isInstanceOf(NoAnswerException.class);
    }
  }

  @Test
  void batchRetriesAnOperationWithAnUnknownOutcomeAtOnceAndThenWaits() {
    answerWrites(results(UNKNOWN), results(DONE));
    assertLastsUntilExpiry(client.async().batch(PUT), 2);
  }

  static Stream<ScriptedResponse> unknownBatchOutcomes() {
    return Stream.of(DISCONNECT, results(UNKNOWN, UNKNOWN));
  }

  /** The first attempt expires after the call's deadline, so there is no time for a retry. */
  @ParameterizedTest
  @MethodSource("unknownBatchOutcomes")
  void batchThatWritesAKeyTwiceIsNotRetriedWhileAnAttemptMayRun(ScriptedResponse first) {
    answerWrites(first, results(DONE, DONE));
    List<BatchOperation> both = List.of(PUT.get(0), BatchOperation.delete(KEY));
    assertLastsUntilExpiry(client.async().batch(both), 1);
    assertThat(writes()).isOne();
  }

  @Test
  void changeOfABucketWaitsOnlyIfItsResponseIsLost() {
    answerWrites(NO_QUORUM);
    client.buckets().reset("b");

    answerWrites(DISCONNECT);
    CompletableFuture<?> reset = inThread(() -> client.buckets().reset("b"));
    await().until(() -> calls.size() == 2);
    client.get(KEY);
    assertThat(reset).isNotDone();
    expireEverything();
    reset.join();
  }

  private static CompletableFuture<?> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, work -> new Thread(work).start());
  }

  private void hangFirstWrite() {
    node.script(request ->
        !request.method().equals("GET") && writes() == 1
            ? ScriptedNode.neverRespond()
            : serve(request));
  }

  @Test
  void interruptedWriteWaits() {
    hangFirstWrite();
    CompletableFuture<Thread> caller = new CompletableFuture<>();
    CompletableFuture<?> put =
        inThread(() -> {
          caller.complete(Thread.currentThread());
          assertThatThrownBy(() -> client.put(KEY, VALUE)).hasMessageContaining("interrupted");
          assertThat(Thread.interrupted()).isTrue();
        });
    await().until(() -> writes() == 1);

    caller.join().interrupt();

    assertLastsUntilExpiry(put, 1);
    assertThat(put).isCompleted();
  }

  @Test
  void cancelledWriteHoldsBackOnlyWritesToTheSameObject() {
    hangFirstWrite();
    CompletionStage<?> first = client.async().batch(PUT);
    await().until(() -> writes() == 1);

    first.toCompletableFuture().cancel(false);

    assertNextWriteIsHeldBack(1);
  }

  @Test
  void writeThatIsCancelledWhileItWaitsHoldsBackTheNextOne() {
    answerWrites(DISCONNECT);
    CompletionStage<?> first = client.async().put(KEY, VALUE);
    await().until(() -> calls.size() == 1);

    first.toCompletableFuture().cancel(false);

    assertNextWriteIsHeldBack(2);
  }

  private void assertNextWriteIsHeldBack(int earlierWrites) {
    nanos.set(EXPIRY.toNanos() - 1);
    CompletionStage<?> next = client.async().delete(KEY.inMap("field"));
    client.put(Key.of("b", "other"), VALUE);
    client.get(KEY);
    assertThat(writes()).isEqualTo(earlierWrites + 1);
    nanos.set(EXPIRY.toNanos());
    next.toCompletableFuture().join();
  }

  @Test
  void closeWaits() {
    answerWrites(DISCONNECT);
    AittaClient closing = open(waiting());
    CompletionStage<?> put = closing.async().put(KEY, VALUE);
    await().until(() -> calls.size() == 1);

    assertLastsUntilExpiry(inThread(closing::close), 2);

    assertThat(put.toCompletableFuture().join()).isNotNull();
  }
}
