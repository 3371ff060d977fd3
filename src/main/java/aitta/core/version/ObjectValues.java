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
   * A value without an expiry ends with the fields that hide it, if these got theirs later. Else it
   * would show again when they end, with no change that a feed could tell.
   */
  static Version withFields(Version value, List<Version> beside) {
    if (value.deleted() || value.expiresAtMillis() != 0) {
      return value;
    }
    long expires = 0;
    for (Version other : beside) {
      boolean isOfAll = other.isTimeToLive() && value.timestamp() < ObjectLife.askedAt(other);
      expires = isOfAll ? Math.max(expires, other.expiresAtMillis()) : expires;
    }
    return value.expiringAt(expires);
  }

  /**
   * Leaves out what the store has written beside the versions of clients. An expiry stands for the
   * write that it has ended, so it goes only beside a later one. A sets 10:00 at 9:00, and B puts a
   * value at 9:30. C has missed that, and writes down the end at 10:00: that is no sibling of the
   * value, nor newer.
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
        .toList();
  }
}
