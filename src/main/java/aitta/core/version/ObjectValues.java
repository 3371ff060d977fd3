package aitta.core.version;

import java.util.List;

/** What clients see of the values in an object's row, given what {@link ObjectEnd} finds there. */
final class ObjectValues {
  private ObjectValues() {}

  /**
   * Gives values {@linkplain #withFields the expiry of the fields} beside them. Numbers have a rule
   * of their own, see {@link NumberLife}. Leaves out conditional writes that a newer version of a
   * {@code latest} bucket hides.
   */
  static Siblings shown(Siblings object) {
    List<Version> versions = object.versions();
    if (versions.size() < 2) {
      return object; // nearly always
    }
    if (object.isNumber()) {
      return new Siblings(
          object.context(), NumberLife.shown(versions), object.newest(), object.related());
    }
    List<Version> left = versions.stream().filter(one -> !hasLost(one, versions)).toList();
    boolean endWithFields = left.stream().anyMatch(Version::isTimeToLive);
    return new Siblings(
        object.context(),
        endWithFields ? left.stream().map(version -> withFields(version, left)).toList() : left,
        object.newest(),
        object.related());
  }

  /** No join drops a conditional write by its time, as it is not marked {@code latest}. */
  private static boolean hasLost(Version value, List<Version> beside) {
    return value.dot().writer() == Dot.CONDITIONAL && Numbers.isBeaten(value, beside);
  }

  /**
   * A value ends with the fields beside it if these got their time to live during its life, unless
   * its own is longer. Else the one that is hidden would show when the other ends, with no change
   * that a feed could tell. A puts a value until 9:10, which hides a field of B, and C touches that
   * field until 10:00: both end at 10:00.
   */
  static Version withFields(Version value, List<Version> beside) {
    if (value.deleted()) {
      return value;
    }
    long own = value.expiresAtMillis();
    long expires = own;
    for (Version other : beside) {
      long askedAt = other.isTimeToLive() ? ObjectLife.askedAt(other) : 0;
      if (value.timestamp() < askedAt && (own == 0 || HybridTime.millis(askedAt) < own)) {
        expires = Math.max(expires, other.expiresAtMillis());
      }
    }
    return value.expiringAt(expires);
  }

  /**
   * Leaves out what the store has written beside the versions of clients. An expiry stands for the
   * write that it has ended, so it goes only beside a later one. A sets 10:00 at 9:00, and B puts a
   * value at 9:30. C has missed that, and writes down the end at 10:00: that is no sibling of the
   * value, nor newer.
   *
   * <p>Also leaves out conditional writes that have lost: {@link ObjectEnd} keeps them in a field.
   */
  static List<Version> ofClients(List<Version> versions) {
    long lastWrite =
        versions.stream()
            .filter(Version::isClientWrite)
            .mapToLong(Version::lastModifiedMillis)
            .reduce(0, Math::max);
    return versions.stream()
        .filter(
            one -> one.isClientWrite() || one.isExpiry() && one.lastEnd().sinceMillis() > lastWrite)
        .filter(one -> !hasLost(one, versions))
        .toList();
  }
}
