package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.strong.row.LogTime;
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

  /** Converts a value whose expiry time is already in epoch milliseconds. */
  public static Siblings of(StoredValue value, long expiresAtMillis) {
    return Siblings.of(version(value, expiresAtMillis));
  }

  /**
   * Converts the value of an object or of one of its fields, and its times from log time to
   * wall-clock time.
   *
   * @param key the key of the object or the field
   */
  public static Siblings of(Key key, StoredValue value, StoredObject object, LogTime time) {
    StoredValue shown = value;
    if (key.kind() == PartKind.STREAM && GroupRecord.isNamedBy(key.part())) {
      shown =
          value.with(GroupRecord.decode(key.part(), value.bytes()).mapTime(time::toWall).encode());
    }
    return of(shown, time.toWall(object.expiresAtMillis()));
  }

  /** Returns siblings that have no version, only a causal context that covers the given dot. */
  public static Siblings contextOnly(Dot dot) {
    return new Siblings(Context.upTo(dot.writer(), dot.counter()), List.of(), Newest.NONE);
  }
}
