package aitta.server.cluster.settings;

/** The limit on changed buckets or settings is reached, and nothing was changed. */
public final class TooManySettingsException extends RuntimeException {

  private TooManySettingsException(String message) {
    super(message);
  }

  public static TooManySettingsException ofBuckets(int limit) {
    return new TooManySettingsException(
        limit + " buckets already have properties of their own, the limit");
  }

  public static TooManySettingsException ofNodes(int limit) {
    return new TooManySettingsException(
        limit + " runtime settings have already been changed, the limit");
  }
}
