package aitta.server.cluster.settings;

/** Properties that only an empty bucket may change were to be changed; nothing was. */
public final class BucketNotEmptyException extends RuntimeException {

  public BucketNotEmptyException(String bucket) {
    super(
        "bucket '" + bucket + "' has keys; 'consistency' and 'together' change while it is empty");
  }
}
