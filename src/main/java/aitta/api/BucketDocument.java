package aitta.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a bucket, returned by {@code GET /v1/buckets/{bucket}}.
 *
 * @param properties the values by property name ({@link BucketProperty#label}). A newer server may
 *     include properties that this version does not know.
 */
public record BucketDocument(@JsonValue Map<String, Object> properties) {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public BucketDocument {
    properties = Collections.unmodifiableMap(new LinkedHashMap<>(properties));
  }

  /** Returns the JSON value of a property, or null if the property is not set. */
  public @Nullable Object get(BucketProperty property) {
    return properties.get(property.label());
  }

  /** Returns whether the bucket is strong rather than eventual. */
  public boolean isStrong() {
    return "strong".equals(get(BucketProperty.CONSISTENCY));
  }
}
