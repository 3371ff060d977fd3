package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.error.PreconditionFailedException;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests retries of writes that carry a causal context. A strong bucket rejects such a write if the
 * key has changed since the context was read.
 */
class RepeatedWriteTest {
  private static final Key KEY = Key.of("b", "k");
  private static final Value VALUE = Value.text("2");
  private static final ScriptedResponse REFUSED =
      ScriptedResponse.problem(412, "precondition-failed");

  private final MemoryCluster cluster = new MemoryCluster(3);
  private final AittaClient client = TestClients.of(cluster.urls());
  private WriteOptions afterRead;

  @BeforeEach
  void read() {
    client.put(KEY, Value.text("1"));
    afterRead = WriteOptions.DEFAULT.after(client.get(KEY));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private void answerWrites(ScriptedResponse... responses) {
    Queue<ScriptedResponse> left = new ArrayDeque<>(List.of(responses));
    cluster.intercept(request -> request.method().equals("GET") ? null : left.poll());
  }

  private boolean mayHaveTakenEffect(Runnable write) {
    return catchThrowableOfType(PreconditionFailedException.class, write::run).mayHaveTakenEffect();
  }

  @Test
  void writeIsReportedAsPossiblyAppliedIfItsRetryFailsThePrecondition() {
    answerWrites(REFUSED);
    assertThat(mayHaveTakenEffect(() -> client.put(KEY, VALUE, afterRead))).isFalse();
    answerWrites(ScriptedResponse.DISCONNECT, REFUSED);
    assertThat(mayHaveTakenEffect(() -> client.put(KEY, VALUE, afterRead))).isTrue();
    answerWrites(ScriptedResponse.DISCONNECT, REFUSED);
    assertThat(mayHaveTakenEffect(() -> client.put(KEY, VALUE, afterRead.once("id")))).isFalse();
  }

  @Test
  void batchWriteIsReportedAsPossiblyAppliedIfItsRetryFailsThePrecondition() {
    for (ScriptedResponse first :
        List.of(ScriptedResponse.DISCONNECT, inBatch(503, "quorum-not-met"))) {
      answerWrites(first, inBatch(412, "precondition-failed"));
      BatchResult result =
          client.batch(List.of(new BatchOperation.Put(KEY, VALUE, afterRead))).get(0);
      assertThat(((BatchResult.Failed) result).problem())
          .isInstanceOfSatisfying(
              PreconditionFailedException.class,
              failed -> assertThat(failed.mayHaveTakenEffect()).isTrue());
    }
  }

  private static ScriptedResponse inBatch(int status, String problem) {
    return ScriptedResponse.json(
        200,
        "{\"results\":[{\"status\":%d,\"problem\":{\"type\":\"/problems/%s\",\"status\":%d}}]}"
            .formatted(status, problem, status));
  }

  @Test
  void readModifyWriteRestartsAfterAConflictOnlyIfItsWriteWasCertainlyNotApplied() {
    answerWrites(REFUSED, REFUSED);
    assertThat(client.update(KEY, found -> VALUE).single().map(Value::asText)).contains("2");
    answerWrites(ScriptedResponse.DISCONNECT, REFUSED);
    assertThat(mayHaveTakenEffect(() -> client.update(KEY, found -> VALUE))).isTrue();
  }
}
