package aitta.client.transport;

import aitta.api.text.KeyText;
import aitta.core.model.Key;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Builds the target of an HTTP request: a path followed by query parameters. */
public final class TargetBuilder {
  private final StringBuilder text;
  private boolean hasQuery;

  private TargetBuilder(String path) {
    text = new StringBuilder(path);
  }

  public static TargetBuilder at(String path) {
    return new TargetBuilder(path);
  }

  public static TargetBuilder bucket(String bucket) {
    if (!Key.isLegalBucket(bucket)) {
      throw new IllegalArgumentException(
          "bucket '"
              + bucket
              + "' must be 1 to 128 characters of A-Z a-z 0-9 . _ - and not start with a dot");
    }
    return new TargetBuilder("/v1/buckets/" + bucket);
  }

  /**
   * Starts a target with the path of a key or field. The names {@code .} and {@code ..} are
   * percent-encoded, because proxies would otherwise resolve them as relative path segments.
   */
  public static TargetBuilder key(Key key) {
    TargetBuilder object = bucket(key.bucket()).then("/keys/" + segment(key.encodedName()));
    return key.isPart()
        ? object.then("/" + key.partKind().label() + "/" + segment(key.encodedPart()))
        : object;
  }

  private static String segment(String name) {
    boolean dots = name.equals(".") || name.equals("..");
    return dots ? name.replace(".", "%2E") : name;
  }

  public TargetBuilder then(String more) {
    text.append(more);
    return this;
  }

  /** Adds a query parameter, unless the value is null. */
  public TargetBuilder with(String name, @Nullable Object value) {
    return value == null ? this : with(name, value.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a query parameter with a percent-encoded binary value, unless the value is null. */
  public TargetBuilder with(String name, byte @Nullable [] bytes) {
    if (bytes != null) {
      text.append(hasQuery ? '&' : '?').append(name).append('=').append(KeyText.encode(bytes));
      hasQuery = true;
    }
    return this;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
