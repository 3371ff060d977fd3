package aitta.server.cluster.settings;

/**
 * Thrown when a change would exceed the limit on customized buckets or on changed runtime settings.
 * Nothing is changed.
 */
public final class TooManySettingsException extends RuntimeException {

  private TooManySettingsException(String message) {
    super(message);
  }

  public static TooManySettingsException ofBuckets(int limit) {
    return new TooManySettingsException(
        limit
            + " buckets already have custom properties, which is the limit; reset the properties"
            + " of an unused bucket first");
  }

  public static TooManySettingsException ofNodes(int limit) {
    return new TooManySettingsException(
        limit + " different runtime settings have already been changed, which is the limit");
  }
}
