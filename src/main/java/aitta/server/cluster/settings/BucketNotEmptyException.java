package aitta.server.cluster.settings;

/**
 * Thrown on an attempt to change a property that can change only while the bucket is empty. The
 * bucket is left unchanged.
 */
public final class BucketNotEmptyException extends RuntimeException {

  public BucketNotEmptyException(String bucket) {
    super(
        "bucket '"
            + bucket
            + "' has keys; 'consistency' and 'together' can change only while it is empty");
  }
}
