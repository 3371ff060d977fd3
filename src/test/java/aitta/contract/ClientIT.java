package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import aitta.api.BucketDocument;
import aitta.api.ClusterReport;
import aitta.api.ProblemType;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.BucketChange;
import aitta.client.ClientListener;
import aitta.client.Examples;
import aitta.client.Field;
import aitta.client.FieldOptions;
import aitta.client.Quorum;
import aitta.client.ReadOptions;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.WriteResult;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import java.math.BigDecimal;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the data operations of the Java client against real nodes. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ClientIT {
  private static final WriteOptions PLAIN = WriteOptions.DEFAULT;

  private final TestCluster cluster;
  private final AittaClient client;
  private final String bucket = Paths.fresh("client");

  ClientIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = TestClients.of(cluster.node(0).url(), cluster.node(1).url());
  }

  @AfterEach
  void close() {
    client.close();
  }

  private Key key(String name) {
    return Key.of(bucket, name);
  }

  @Test
  void arbitraryKeysAndValuesRoundTripThroughEveryNode() {
    byte[] large = new byte[1024 * 1024];
    new Random(5).nextBytes(large);
    List<Key> keys =
        List.of(
            key("plain"),
            key(".."),
            key("a/b c+ä%"),
            new Key(bucket, new byte[] {0, (byte) 0xff, '/'}),
            new Key(bucket, new byte[1024]));
    for (Key key : keys) {
      for (Value value :
          List.of(
              Value.of(new byte[0]),
              Value.text("rye"),
              new Value(new byte[] {1, 2, 3}, "application/x-test; charset=\"a b\"", "gzip"),
              Value.of(large))) {
        WriteResult written = client.put(key, value);
        for (TestNode node : cluster.nodes()) {
          try (AittaClient other = TestClients.of(node.url())) {
            ReadResult.Found found = (ReadResult.Found) other.get(key);
            assertThat(found.value()).isEqualTo(value);
            assertThat(found.version().etag()).isEqualTo(written.etag());
            assertThat(found.version().lastModified()).isNotNull();
          }
        }
      }
      client.delete(key);
      assertThat(client.get(key)).isInstanceOf(ReadResult.Missing.class);
    }
  }

  @Test
  void updateVersionsShowsAConcurrentDelete() {
    Key key = key("deleted");
    client.put(key, Value.text("old"), PLAIN.w("all"));
    WriteOptions concurrent = PLAIN.after(client.get(key)).w("all");
    client.put(key, Value.text("new"), concurrent);
    client.delete(key, concurrent);
    ReadResult merged =
        client.updateVersions(
            key,
            versions ->
                versions.stream().anyMatch(StoredVersion::isDeleted) ? Value.text("gone") : null,
            ReadOptions.DEFAULT,
            PLAIN);
    assertThat(merged.single()).contains(Value.text("gone"));
  }

  @Test
  void emptyContextCreatesSiblingsAndReadContextReconcilesThem() {
    Key key = key("siblings");
    WriteResult first = client.put(key, Value.text("one"), PLAIN.beside());
    client.put(key, Value.text("two"), PLAIN.beside());
    ReadResult.Siblings siblings = (ReadResult.Siblings) client.get(key);
    assertThat(siblings.values()).containsExactlyInAnyOrder(Value.text("one"), Value.text("two"));
    StoredVersion one =
        siblings.versions().stream()
            .filter(version -> version.etag().equals(first.etag()))
            .findFirst()
            .orElseThrow();
    ReadResult oneSibling = client.getSibling(key, one.etag(), ReadOptions.DEFAULT);
    assertThat(oneSibling.single()).contains(Value.text("one"));
    client.delete(key, PLAIN.after(oneSibling));
    assertThat(client.get(key).values()).containsExactly(Value.text("two"));
    ReadResult now = client.putAndGet(key, Value.text("three"), PLAIN.beside());
    assertThat(now.values()).contains(Value.text("three"));
    client.put(key, Value.text("four"), PLAIN.after(client.get(key)).w("all").strictly());
    assertThat(client.get(key, ReadOptions.DEFAULT.r("all").strictly()).single())
        .contains(Value.text("four"));
  }

  @Test
  void eventualBucketRejectsOperationsThatNeedAStrongBucket() {
    Key key = key("plain");
    client.put(key, Value.text("1"));
    List<Runnable> calls =
        List.of(
            () -> client.put(key, Value.text("2"), PLAIN.ifMatch()),
            () -> client.delete(key, PLAIN.ifAbsent()),
            () -> client.compareAndUpdate(key, found -> Value.text("2")),
            () -> client.add(key, 1),
            () -> client.touch(key, Duration.ofHours(1)),
            () -> client.put(key.inMap("field"), Value.text("2")),
            () -> client.page(key, FieldOptions.highest(1)));
    for (Runnable call : calls) {
      assertThatThrownBy(call::run).isInstanceOf(StrongBucketRequiredException.class);
    }
    assertThat(client.get(key).single()).contains(Value.text("1"));
    assertThatThrownBy(() -> client.buckets().createStrong(bucket))
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.type()).contains(ProblemType.BUCKET_NOT_EMPTY));
  }

  @Test
  void conditionalWriteSucceedsOrFailsWithTheCurrentEtag() {
    client.buckets().createStrong(bucket);
    Key key = key("conditions");
    WriteResult first = client.put(key, Value.text("1"), PLAIN.ifAbsent());
    PreconditionFailedException failed =
        catchThrowableOfType(
            PreconditionFailedException.class,
            () -> client.put(key, Value.text("2"), PLAIN.ifAbsent()));
    assertThat(failed.etag()).isEqualTo(first.etag());
    client.put(key, Value.text("3"), PLAIN.ifMatch("other", first.etag()));
    assertThatThrownBy(() -> client.delete(key, PLAIN.ifMatch(first.etag())))
        .isInstanceOf(PreconditionFailedException.class);
    client.delete(key, PLAIN.ifMatch());
    assertThatThrownBy(() -> client.delete(key, PLAIN.ifMatch()))
        .isInstanceOf(PreconditionFailedException.class);
  }

  @Test
  void keyExpiresAfterTheTtlSetByItsLastWriteOrTouch() {
    client.buckets().createStrong(bucket);
    Key key = key("brief");
    client.put(key, Value.text("x"), PLAIN.ttl(Duration.ofMinutes(9)));
    ReadResult.Found found = (ReadResult.Found) client.get(key);
    assertThat(found.version().expires()).isNotNull();
    client.touch(key, Duration.ofHours(1));
    ReadResult.Found touched = (ReadResult.Found) client.get(key);
    assertThat(touched.version().expires()).isAfter(found.version().expires().plusSeconds(3000));
    client.put(key, Value.text("x"), PLAIN.ttl(Duration.ofSeconds(1)));
    await().until(() -> client.get(key) instanceof ReadResult.Missing);
    RefusedException gone =
        catchThrowableOfType(RefusedException.class, () -> client.touch(key, Duration.ofHours(1)));
    assertThat(gone.status()).isEqualTo(404);
  }

  @Test
  void cartWithConcurrentWritersLosesNoItem() {
    Examples examples = new Examples();
    Key cart = key("cart");
    try (Workers.Running<Integer> writing =
        Workers.start(
            6,
            writer -> {
              for (int i = 0; i < 10; i++) {
                examples.addToCart(client, cart, "article-" + writer + "-" + i);
              }
              return 10;
            })) {
      writing.join();
    }
    examples.addToCart(client, cart, "last");
    assertThat(client.get(cart).single().orElseThrow().asText().lines()).hasSize(61);
  }

  @Test
  void documentedSessionExampleStoresAndFindsSessions() {
    Examples examples = new Examples();
    examples.prepareSessions(client);
    String id = Paths.fresh("session");
    await("the bucket properties to propagate")
        .until(() -> {
          examples.saveSession(client, id, "anna");
          return ((ReadResult.Found) client.get(Key.of("sessions", id))).version().expires()
              != null;
        });
    assertThat(examples.useSession(client, id)).contains("anna");
    client.delete(Key.of("sessions", id));
    assertThat(examples.useSession(client, id)).isEmpty();
  }

  @Test
  void sortedSetMembersCanBeReadByPageOrAsOneStream() {
    client.buckets().createStrong(bucket);
    Key scores = key("scores");
    List<BatchOperation> increments = new ArrayList<>();
    for (int i = 0; i < 1100; i++) {
      increments.add(BatchOperation.add(scores.inRanking("player " + i), i));
    }
    assertThat(client.batch(increments.subList(0, 1000), TestClients.BATCH))
        .noneMatch(BatchResult.Failed.class::isInstance);
    assertThat(client.batch(increments.subList(1000, 1100), TestClients.BATCH))
        .noneMatch(BatchResult.Failed.class::isInstance);
    assertThat(client.fields(scores).map(Field::number)).hasSize(1100).doesNotHaveDuplicates();

    FieldOptions top = FieldOptions.highest(2).between(BigDecimal.ZERO, BigDecimal.valueOf(1000));
    ReadResult.Fields first = client.page(scores, top);
    assertThat(first.kind()).isEqualTo(PartKind.RANKING);
    assertThat(first.fields()).extracting(Field::name).containsExactly("player 1000", "player 999");
    assertThat(first.next()).isNotNull();
    assertThat(client.page(scores, top.after(first)).fields())
        .extracting(Field::name)
        .containsExactly("player 998", "player 997");
    assertThat(client.get(scores)).isInstanceOf(ReadResult.Fields.class);
    client.delete(scores);
    assertThat(client.fields(scores)).isEmpty();
  }

  @Test
  void concurrentCompareAndUpdateLosesNoIncrement() {
    client.buckets().createStrong(bucket);
    Key key = key("exact");
    List<CompletableFuture<WriteResult>> racing = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      racing.add(
          client
              .async()
              .compareAndUpdate(
                  key,
                  found ->
                      Value.text(
                          "" + (found.isEmpty() ? 1 : Integer.parseInt(found.get(0).asText()) + 1)))
              .toCompletableFuture());
    }
    racing.forEach(CompletableFuture::join);
    assertThat(client.get(key).single().map(Value::asText)).contains("10");
  }

  @Test
  void retriedWriteWithIdempotencyKeyIsAppliedOnce() {
    client.buckets().createStrong(bucket);
    WriteOptions once = PLAIN.once("order-7");
    assertThat(client.add(key("sold"), BigDecimal.TEN, once)).isEqualTo(BigDecimal.TEN);
    assertThat(client.add(key("sold"), BigDecimal.TEN, once)).isEqualTo(BigDecimal.TEN);
    assertThat(client.add(key("sold"), BigDecimal.ONE, PLAIN.once()))
        .isEqualTo(new BigDecimal("11"));
  }

  @Test
  void batchReturnsAResultForEachOperation() {
    List<BatchOperation> puts = new ArrayList<>();
    List<BatchOperation> gets = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      puts.add(BatchOperation.put(key("batch/" + i), Value.text("value " + i)));
      gets.add(BatchOperation.get(key("batch/" + i)));
    }
    assertThat(client.batch(puts, TestClients.BATCH.w("all")))
        .allMatch(BatchResult.Done.class::isInstance);
    List<BatchResult> found = client.batch(gets, TestClients.BATCH.r("1").strictly());
    for (int i = 0; i < 300; i++) {
      assertThat(((BatchResult.Read) found.get(i)).result().single())
          .contains(Value.text("value " + i));
    }
    List<BatchResult> mixed =
        client.batch(
            List.of(
                new BatchOperation.Put(key("batch/1"), Value.text("x"), PLAIN.ifAbsent()),
                new BatchOperation.Put(key("batch/1"), Value.text("y"), PLAIN.beside()),
                new BatchOperation.Put(
                    key("batch/new"), Value.text("z"), PLAIN.ttl(Duration.ofDays(1))),
                BatchOperation.delete(key("batch/2"))),
            TestClients.BATCH);
    assertThat(((BatchResult.Failed) mixed.get(0)).problem())
        .isInstanceOf(StrongBucketRequiredException.class);
    assertThat(mixed.subList(1, 4)).allMatch(BatchResult.Done.class::isInstance);
    assertThat(client.get(key("batch/1")).values()).hasSize(2);
    assertThat(client.get(key("batch/2"))).isInstanceOf(ReadResult.Missing.class);
  }

  @Test
  void changesAndResetsBucketProperties() {
    BucketDocument defaults = client.buckets().properties(bucket);
    BucketChange change =
        BucketChange.nothing().r("one").w("2").strict(true).latestWins().ttl(Duration.ofDays(7));
    BucketDocument changed = client.buckets().change(bucket, change);
    assertThat(changed.properties())
        .containsAllEntriesOf(
            Map.of("r", "one", "w", 2, "strict", true, "conflicts", "latest", "ttl", "7d"));
    assertThatThrownBy(
            () -> client.buckets().change(bucket, BucketChange.nothing().with("no", "such")))
        .isInstanceOf(RefusedException.class);
    client.buckets().reset(bucket);
    await().until(() -> client.buckets().properties(bucket).equals(defaults));
  }

  @Test
  void reportsClusterStatusRingAndKeyLocation() {
    cluster.awaitAllUp();
    ClusterReport report = client.cluster().status();
    assertThat(report.nodes())
        .extracting(ClusterReport.Node::id)
        .containsExactlyInAnyOrder("n1", "n2", "n3");
    assertThat(client.cluster().ring().ranges()).hasSize(report.ranges());
    Key key = key("located");
    assertThat(client.cluster().locate(key).hash()).isEqualTo(key.token().toString());
    assertThat(client.cluster().locate(key).owners()).hasSize(3);
  }

  record Session(String user, int visits) {}

  @Test
  void updatesKeepTheExpiryInBothEngines() {
    Key strong = Key.of(Paths.fresh("sessions"), "anna");
    client.buckets().createStrong(strong.bucket());
    for (Key key : List.of(key("anna"), strong)) {
      client.putJson(key, new Session("anna", 0), PLAIN.ttl(Duration.ofHours(1)).w(Quorum.QUORUM));
      Instant expires = ((ReadResult.Found) client.get(key)).version().expires();

      for (int i = 0; i < 5; i++) {
        client.updateJson(key, Session.class, all -> new Session("anna", all.get(0).visits() + 1));
      }
      if (key.equals(strong)) {
        client.compareAndUpdate(key, all -> Value.ofJson(all.get(0).asJson(Session.class)));
      }

      assertThat(client.getJson(key, Session.class)).contains(new Session("anna", 5));
      assertThat(((ReadResult.Found) client.get(key)).version().expires())
          .isNotNull()
          .isEqualTo(expires);
    }
  }

  @Test
  void repeatedWriteWithAContextLeavesOneValue() {
    Key key = key("repeated");
    WriteOptions afterRead = PLAIN.after(client.get(key));
    client.put(key, Value.text("rye"), afterRead);
    client.put(key, Value.text("rye"), afterRead);

    ReadResult both = client.get(key);

    assertThat(both.single()).contains(Value.text("rye"));
    assertThat(client.putAndGet(key, Value.text("oats"), PLAIN.after(both)).single())
        .contains(Value.text("oats"));
  }

  @Test
  void listenerRunsOnTheGivenExecutorAndSeesTheAttempt() throws NoSuchAlgorithmException {
    CompletableFuture<String> seen = new CompletableFuture<>();
    CompletableFuture<Integer> attempts = new CompletableFuture<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void onAttempt(Attempt attempt) {
            seen.complete(
                Thread.currentThread().getName()
                    + " "
                    + attempt.number()
                    + " "
                    + attempt.isHedge());
          }

          @Override
          public void onCall(Call call) {
            attempts.complete(call.attempts());
          }
        };
    try (AittaClient own =
        TestClients.builder()
            .node(cluster.node(0).url())
            .tokenSupplier(() -> null)
            .sslContext(SSLContext.getDefault())
            .executor(task -> new Thread(task, "own").start())
            .listener(listener)
            .build()) {
      own.withHeaders(Map.of("X-Request-Id", "7")).async().get(key("missing"));
      assertThat(seen).succeedsWithin(TestLimits.WAIT).isEqualTo("own 1 false");
      assertThat(attempts).succeedsWithin(TestLimits.WAIT).isEqualTo(1);
    }
  }
}
