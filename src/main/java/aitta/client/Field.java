package aitta.client;

import aitta.core.model.Key;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;

/**
 * One field of a map, or one member of a set or sorted set. Fields exist only in strong buckets.
 *
 * @param key the key by which the field is read, written, deleted and incremented
 * @param etag the ETag of the field, without quotes
 * @param value the value of the field; empty for a member of a set
 */
public record Field(Key key, String etag, Value value) {

  /** Decodes the name of the field as UTF-8. */
  public String name() {
    return new String(key.part(), StandardCharsets.UTF_8);
  }

  /**
   * Returns the score of a member of a sorted set, or the value of a counter field.
   *
   * @throws NumberFormatException if the value is something else
   */
  public BigDecimal number() {
    return new BigDecimal(value().asText());
  }
}
