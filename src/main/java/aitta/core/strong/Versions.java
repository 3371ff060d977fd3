package aitta.core.strong;

import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Newest;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/**
 * Converts the values of strong buckets into the versions and siblings that the HTTP API works
 * with.
 */
public final class Versions {
  private Versions() {}

  static Version version(StoredValue value, long expiresAtMillis) {
    return new Version(
        value.dot(),
        HybridTime.ofMillis(value.millis()),
        false,
        false,
        expiresAtMillis,
        value.contentType(),
        value.contentEncoding(),
        value.bytes());
  }

  public static Siblings of(StoredValue value, long expiresAtMillis) {
    return Siblings.of(version(value, expiresAtMillis));
  }

  /** Returns siblings that have no version, only a causal context that covers the given dot. */
  public static Siblings contextOnly(Dot dot) {
    return new Siblings(Context.upTo(dot.writer(), dot.counter()), List.of(), Newest.NONE);
  }
}
