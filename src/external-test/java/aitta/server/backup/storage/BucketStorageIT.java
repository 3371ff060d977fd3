package aitta.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.cluster.SeaweedFs;
import aitta.server.support.config.BackupLocation.Bucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Runs the contract of the backup storage against a real object store. */
@Tag("external")
class BucketStorageIT extends BackupStorageContractTest {
  private static SeaweedFs store;

  @TempDir Path scratch;
  private final String prefix = "tests/" + UUID.randomUUID() + "/";
  private BackupStorage storage;

  @BeforeAll
  static void startStore(@TempDir Path home) throws IOException {
    store = new SeaweedFs(home);
  }

  @AfterAll
  static void stopStore() throws IOException {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    storage = TestBuckets.open(store, prefix, scratch);
  }

  @AfterEach
  void noPartsAreLeft() {
    assertThat(store.openUploads(prefix)).isEmpty();
    assertThat(scratch).isEmptyDirectory();
  }

  @Override
  BackupStorage storage() {
    return storage;
  }

  @Test
  void uploadThatTheStoresCrashInterruptsStaysInvisibleAndIsAbortedLater() throws IOException {
    storage.discardAbandonedFiles("n1");
    BackupStorage share = storage.folder("shop").folder("n1");
    try {
      try (BackupStorage.NewFile file = share.create("base.zst")) {
        file.write(random(PART + 1));
        store.kill();
        assertThatThrownBy(file::commit).isInstanceOf(StorageFailedException.class);
      }
      assertThatThrownBy(() -> storage.discardAbandonedFiles("n1"))
          .isInstanceOf(StorageFailedException.class);
    } finally {
      store.kill();
      store.start();
    }
    assertThat(share.list().files()).isEmpty();
    assertThat(store.openUploads(prefix)).hasSize(1);

    storage.discardAbandonedFiles("n1");
  }

  @Test
  void restartedNodeAbortsOnlyItsOwnUploads() throws IOException {
    List<String> others = List.of(prefix + "shop/n2/base.zst", prefix + "films/n1/film.mp4");
    for (String key : List.of(others.get(0), others.get(1), prefix + "shop/n1/base.zst")) {
      store.client().createMultipartUpload(create -> create.bucket(SeaweedFs.BUCKET).key(key));
    }

    storage.discardAbandonedFiles("n1");

    assertThat(store.openUploads(prefix)).containsExactlyInAnyOrderElementsOf(others);
    store
        .client()
        .listMultipartUploads(list -> list.bucket(SeaweedFs.BUCKET).prefix(prefix))
        .uploads()
        .forEach(upload ->
            store
                .client()
                .abortMultipartUpload(abort ->
                    abort.bucket(SeaweedFs.BUCKET).key(upload.key()).uploadId(upload.uploadId())));
  }

  @Test
  void wrongCredentialsAndAMissingBucketAreExplained() {
    BackupStorage refused =
        TestBuckets.open(
            store,
            new Bucket(SeaweedFs.BUCKET, prefix),
            () -> AwsBasicCredentials.create(SeaweedFs.KEY_ID, "wrong-secret"),
            scratch);
    BackupStorage missing =
        TestBuckets.open(store, new Bucket("none", ""), SeaweedFs.CREDENTIALS, scratch);

    assertThatThrownBy(() -> write(refused, "file", random(10)))
        .hasMessageContainingAll("403", "check the credentials")
        .hasMessageNotContainingAny(SeaweedFs.KEY_ID, "wrong-secret");
    assertThatThrownBy(missing::list).hasMessageContaining("create the bucket");
  }
}
