package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.QuorumNotMetException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ReadMergeWriteTest {
  private static final Key KEY = Key.of("b", "k");

  private final MemoryCluster cluster = new MemoryCluster(3);
  private final AittaClient client = TestClients.of(cluster.urls());

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private static Function<List<Value>, Value> adding(String item) {
    return versions ->
        Value.text(
            Stream.concat(
                    versions.stream().flatMap(version -> version.asText().lines()), Stream.of(item))
                .distinct()
                .sorted()
                .collect(Collectors.joining("\n")));
  }

  @Test
  void resultOfTheMergeFunctionReplacesAllConcurrentVersions() {
    client.put(KEY, Value.text("a"), WriteOptions.DEFAULT.beside());
    client.put(KEY, Value.text("b"), WriteOptions.DEFAULT.beside());
    List<Integer> found = new ArrayList<>();
    ReadResult now =
        client.update(
            KEY,
            versions -> {
              found.add(versions.size());
              return adding("c").apply(versions);
            });
    assertThat(now.single().map(Value::asText)).contains("a\nb\nc");
    assertThat(client.get(KEY).single().map(Value::asText)).contains("a\nb\nc");
    assertThat(found).containsExactly(2);
  }

  @Test
  void updateVersionsShowsADeleteThatCameBetweenItsReadAndItsWrite() {
    client.put(KEY, Value.text("a"));
    List<Long> deletesSeen = new ArrayList<>();
    ReadResult now =
        client.updateVersions(
            KEY,
            versions -> {
              long deletes = versions.stream().filter(StoredVersion::isDeleted).count();
              deletesSeen.add(deletes);
              if (deletes > 0) {
                return null;
              }
              client.delete(KEY);
              return Value.text("b");
            },
            ReadOptions.DEFAULT,
            WriteOptions.DEFAULT);
    assertThat(deletesSeen).containsExactly(0L, 1L);
    assertThat(now).isInstanceOf(ReadResult.Siblings.class);
    assertThatThrownBy(client.get(KEY)::single).isInstanceOf(IllegalStateException.class);

    client.update(KEY, adding("c"));
    assertThat(client.get(KEY).single().map(Value::asText)).contains("b\nc");
  }

  @Test
  void updateCreatesAMissingKey() {
    client.update(KEY, adding("a"));
    assertThat(client.get(KEY).single().map(Value::asText)).contains("a");
    client.delete(KEY);
    client.update(KEY, adding("b"));
    assertThat(client.get(KEY).single().map(Value::asText)).contains("b");
  }

  @Test
  void updateMergesAConcurrentWriteThatLandsBetweenItsReadAndItsWrite() {
    AtomicInteger writes = new AtomicInteger();
    cluster.intercept(request -> {
      if (request.method().equals("PUT") && writes.incrementAndGet() == 1) {
        client.put(KEY, Value.text("other"), WriteOptions.DEFAULT.beside());
      }
      return null;
    });
    ReadResult now = client.update(KEY, adding("mine"));
    assertThat(now.single().map(Value::asText)).contains("mine\nother");
    assertThat(writes).hasValue(3);
  }

  @Test
  void updateReturnsSiblingsIfConcurrentWritesNeverStop() {
    AtomicInteger others = new AtomicInteger();
    cluster.intercept(request -> {
      if (request.target().contains("return=body")) {
        others.incrementAndGet();
        client.put(KEY, Value.text("o" + others), WriteOptions.DEFAULT.beside());
      }
      return null;
    });
    ReadResult now = client.update(KEY, adding("mine"));
    assertThat(now).isInstanceOf(ReadResult.Siblings.class);
    assertThat(others).hasValue(8);
  }

  @Test
  void updateReadsAgainAfterATooManySiblingsError() {
    AtomicInteger refused = new AtomicInteger();
    cluster.intercept(request ->
        request.method().equals("PUT") && refused.incrementAndGet() <= 2
            ? ScriptedResponse.problem(409, "too-many-siblings")
            : null);
    assertThat(client.update(KEY, adding("a")).single()).isPresent();
    assertThat(cluster.requests("GET /v1/buckets")).hasSize(3);
  }

  @Test
  void updateWritesNothingIfTheMergeFunctionReturnsNull() {
    client.put(KEY, Value.text("a"));
    assertThat(client.update(KEY, versions -> null).single().map(Value::asText)).contains("a");
    assertThat(cluster.requests("PUT")).hasSize(1);
  }

  @Test
  void exceptionsFromTheMergeFunctionReachTheCaller() {
    assertThatThrownBy(() ->
            client.update(
                KEY,
                versions -> {
                  throw new ArithmeticException("mine");
                }))
        .isInstanceOf(ArithmeticException.class)
        .hasMessage("mine");
    cluster.intercept(request -> ScriptedResponse.problem(400, "invalid-request"));
    assertThatThrownBy(() -> client.update(KEY, adding("a"))).isInstanceOf(RefusedException.class);
  }

  @Test
  void concurrentCompareAndUpdateCallsAreEachAppliedExactlyOnce() {
    cluster.createStrong("b");
    int writers = 12;
    CompletableFuture<?>[] racing = new CompletableFuture<?>[writers];
    for (int i = 0; i < writers; i++) {
      racing[i] =
          client
              .async()
              .compareAndUpdate(
                  KEY,
                  found ->
                      Value.text(
                          "" + (found.isEmpty() ? 1 : Integer.parseInt(found.get(0).asText()) + 1)))
              .toCompletableFuture();
    }
    CompletableFuture.allOf(racing).join();
    assertThat(client.get(KEY).single().map(Value::asText)).contains("" + writers);
    assertThat(client.compareAndUpdate(KEY, found -> null).etag()).isNotNull();
  }

  @Test
  void compareAndUpdateIsRejectedInAnEventuallyConsistentBucket() {
    client.put(KEY, Value.text("3"), WriteOptions.DEFAULT.beside());
    client.put(KEY, Value.text("4"), WriteOptions.DEFAULT.beside());
    assertThatThrownBy(() -> client.compareAndUpdate(KEY, found -> Value.text("7")))
        .isInstanceOf(StrongBucketRequiredException.class);
    assertThat(client.get(KEY).values()).containsExactly(Value.text("3"), Value.text("4"));
  }

  @Test
  void compareAndUpdateIsNotRetriedIfItMayHaveTakenEffect() {
    cluster.intercept(request ->
        request.method().equals("PUT") ? ScriptedResponse.problem(503, "quorum-not-met") : null);
    assertThatThrownBy(() -> client.compareAndUpdate(KEY, found -> Value.text("1")))
        .isInstanceOfSatisfying(
            QuorumNotMetException.class, e -> assertThat(e.mayHaveTakenEffect()).isTrue());
    assertThat(cluster.requests("PUT")).extracting(RecordedRequest::method).hasSize(1);
  }

  @Test
  void compareAndUpdateGivesUpAfterTooManyConflicts() {
    cluster.intercept(request ->
        request.method().equals("PUT")
            ? ScriptedResponse.problem(412, "precondition-failed")
            : null);
    assertThatThrownBy(() -> client.compareAndUpdate(KEY, found -> Value.text("1")))
        .isInstanceOf(PreconditionFailedException.class);
    assertThat(cluster.requests("PUT")).hasSize(32);
  }
}
