package aitta.server.backup.storage;

import aitta.cluster.SeaweedFs;
import aitta.server.support.config.BackupLocation.Bucket;
import java.nio.file.Path;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/** Connects the bucket storage to a test's own store, as a newly started process would. */
public final class TestBuckets {
  private TestBuckets() {}

  public static BackupStorage open(SeaweedFs store, String prefix, Path scratch) {
    return open(store, new Bucket(SeaweedFs.BUCKET, prefix), SeaweedFs.CREDENTIALS, scratch);
  }

  static BackupStorage open(
      SeaweedFs store, Bucket location, AwsCredentialsProvider credentials, Path scratch) {
    S3Connection.Target target = new S3Connection.Target(store.endpoint(), credentials);
    return new BucketStorage(
        location, new S3Connection(Duration.ofSeconds(30), target), new OpenUploads(), scratch);
  }
}
