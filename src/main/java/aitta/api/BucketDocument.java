package aitta.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Properties of a bucket: {@code GET /v1/buckets/{bucket}}.
 *
 * @param properties values by {@link BucketProperty#label}, those of later versions, too
 */
public record BucketDocument(@JsonValue Map<String, Object> properties) {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public BucketDocument {
    properties = Collections.unmodifiableMap(new LinkedHashMap<>(properties));
  }

  /** Returns a property as it is in JSON; null for none. */
  public Object get(BucketProperty property) {
    return properties.get(property.label());
  }

  /** Returns whether the bucket is strong rather than eventual. */
  public boolean isStrong() {
    return "strong".equals(get(BucketProperty.CONSISTENCY));
  }
}
