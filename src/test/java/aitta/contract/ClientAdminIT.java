package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import aitta.api.BucketProperty;
import aitta.api.DeletionReport;
import aitta.api.ProblemType;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchOptions;
import aitta.client.BatchResult;
import aitta.client.BucketChange;
import aitta.client.ListOptions;
import aitta.client.ListOptions.Include;
import aitta.client.ListedKey;
import aitta.client.ReadOptions;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.error.AnswerTooLargeException;
import aitta.client.error.RefusedException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the bucket and cluster operations of the Java client, and each of its settings, against
 * real nodes.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ClientAdminIT {

  private final AittaClient client;
  private final String url;
  private final String bucket = Paths.fresh("admin");

  ClientAdminIT(TestCluster cluster) {
    this.url = cluster.node(1).url();
    this.client =
        TestClients.builder()
            .node(url)
            .followRing(true)
            .ringInterval(Duration.ofSeconds(1))
            .connectTimeout(TestLimits.WAIT)
            .deadline(TestLimits.WAIT)
            .maxInFlight(8)
            .maxWaiting(10_000)
            .build();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private void fill(int keys) {
    List<BatchOperation> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      puts.add(BatchOperation.put(Key.of(bucket, "k%04d".formatted(i)), Value.text("v" + i)));
    }
    // Each listing may read from a different owner, so all owners must have the keys.
    List<BatchResult> done =
        client.batch(puts, BatchOptions.DEFAULT.w("all").timeout(TestLimits.REQUEST));
    assertThat(((BatchResult.Done) done.get(0)).written().context()).isNotEmpty();
    awaitListed(keys);
  }

  private void awaitListed(int keys) {
    await().until(() -> client.buckets().scan(bucket, ListOptions.DEFAULT).count() == keys);
  }

  @Test
  void listsKeysInPagesAndDeletesThemByPrefix() {
    fill(1000);
    ListOptions some =
        ListOptions.DEFAULT
            .prefix("k00".getBytes(StandardCharsets.UTF_8))
            .include(Include.VALUES)
            .timeout(TestLimits.REQUEST);
    try (Stream<ListedKey> keys = client.buckets().scan(bucket, some)) {
      List<ListedKey> found = keys.toList();
      assertThat(found).hasSize(100);
      assertThat(found.get(42).key()).isEqualTo(Key.of(bucket, "k0042"));
      assertThat(found.get(42).versions().get(0).value()).isEqualTo("v42".getBytes());
    }
    try (Stream<ListedKey> keys = client.buckets().keys(bucket, some.pageSize(60))) {
      assertThat(keys).hasSize(100);
    }
    assertThat(client.buckets().list(bucket)).containsExactly(bucket);

    String place = client.buckets().deleteKeys(bucket, "k0".getBytes(StandardCharsets.UTF_8));
    await().until(() -> client.buckets().deletion(place).state() == DeletionReport.State.DONE);
    assertThat(client.buckets().deletion(place).deleted()).isEqualTo(1000);
    assertThat(client.buckets().deleteAllKeys(bucket)).contains("/deletions/");
    awaitListed(0);
  }

  @Test
  void callsRepairMembershipAndBackupOperations() {
    assertThat(client.cluster().scrub().nodes()).isNotEmpty();
    assertThat(client.cluster().scrubs().nodes()).allMatch(node -> node.found().isEmpty());
    assertThat(client.cluster().finalizeUpgrade()).isEqualTo(client.cluster().status().upgrade());
    client.cluster().repair(3);
    assertThat(client.cluster().lostRanges().ranges()).isEmpty();
    // No range has lost data, so there is no loss to accept.
    assertThat(client.cluster().acceptLoss(5).accepted()).isZero();
    assertThat(client.cluster().repairs().ranges()).hasSize(16);
    RefusedException refused =
        catchThrowableOfType(RefusedException.class, () -> client.cluster().leave("n2", false));
    assertThat(refused.type()).contains(ProblemType.MEMBERSHIP_CONFLICT);
    refused =
        catchThrowableOfType(RefusedException.class, () -> client.cluster().remove("n2", false));
    assertThat(refused.status()).isEqualTo(409);
    assertThat(refused.mayHaveTakenEffect()).isFalse();
    refused =
        catchThrowableOfType(RefusedException.class, () -> client.cluster().backupStatus("none"));
    assertThat(refused.type()).contains(ProblemType.NOT_FOUND);
    String name = Paths.fresh("client-backup");
    assertThat(client.cluster().backup(name).nodes()).hasSize(3);
    await().until(() -> client.cluster().backupStatus(name).state().name().equals("DONE"));
  }

  @Test
  void supportsTimeoutsJsonValuesTombstoneSiblingsAndConflictModes() {
    Key key = Key.of(bucket, "times");
    Value json = Value.json("{\"a\":1}".getBytes(StandardCharsets.UTF_8));
    client.put(key, json, WriteOptions.DEFAULT.timeout(TestLimits.REQUEST));
    ReadResult.Found found =
        (ReadResult.Found) client.get(key, ReadOptions.DEFAULT.timeout(TestLimits.REQUEST).r(3));
    assertThat(found.value().contentType()).isEqualTo("application/json");
    // A delete with an empty context supersedes nothing, so its tombstone becomes a sibling.
    client.delete(key, WriteOptions.DEFAULT.beside());
    ReadResult.Siblings both = (ReadResult.Siblings) client.get(key);
    assertThat(both.versions()).extracting(StoredVersion::isDeleted).containsOnlyOnce(true);
    client.buckets().change(bucket, BucketChange.nothing().latestWins());
    assertThat(
            client
                .buckets()
                .change(bucket, BucketChange.nothing().keepSiblings())
                .get(BucketProperty.CONFLICTS))
        .isEqualTo("siblings");
  }

  @Test
  void enforcesTheLimitsOnResponseSizeAndCallsInFlight() {
    Key key = Key.of(bucket, "large");
    client.put(key, Value.of(new byte[200_000]));
    try (AittaClient small =
        TestClients.builder().node(url).maxAnswerBytes(100_000).maxInFlight(1).build()) {
      AnswerTooLargeException refusal =
          catchThrowableOfType(AnswerTooLargeException.class, () -> small.get(key));
      assertThat(refusal.limit()).isEqualTo(100_000);
      List<CompletableFuture<ReadResult>> many = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        many.add(small.async().get(Key.of(bucket, "none")).toCompletableFuture());
      }
      assertThat(many).allSatisfy(one -> assertThat(one.join().values()).isEmpty());
    }
  }
}
