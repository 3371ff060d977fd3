package aitta.client;

import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key.
 *
 * @param value the value, or null for a sibling that is deleted or has expired
 * @param etag the ETag that identifies the version, without quotes
 * @param lastModified the time of the write, by the clock of the node that coordinated it
 * @param expires the expiry time, or null if the version does not expire
 */
public record StoredVersion(
    @Nullable Value value,
    @Nullable String etag,
    @Nullable Instant lastModified,
    @Nullable Instant expires) {
  static final Comparator<StoredVersion> BY_EXPIRY =
      Comparator.comparing(version -> Objects.requireNonNullElse(version.expires(), Instant.MAX));

  /** Returns whether this sibling is a concurrent delete or has expired. The two look the same. */
  public boolean isDeleted() {
    return value == null;
  }
}
