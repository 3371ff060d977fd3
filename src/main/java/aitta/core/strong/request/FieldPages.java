package aitta.core.strong.request;

import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.StoredFieldPage;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StoredSortedSet;
import aitta.core.strong.Versions;
import aitta.core.strong.row.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Reads pages of the fields of an object, in each {@link FieldOrder}.
 *
 * <p>A page boundary contains a field's {@linkplain FieldNames sort key} instead of its full name,
 * so that it fits into a URL. In score order, a boundary consists of the encoded score followed by
 * the sort key. Descending order inverts only the bits of the score.
 */
final class FieldPages {
  private static final byte[] NOTHING = new byte[0];

  private FieldPages() {}

  static StoredFieldPage read(ObjectStore objects, Key key, FieldRange range) {
    StoredObject object = objects.find(key);
    List<StoredFieldPage.Field> page = new ArrayList<>();
    byte[] last = NOTHING;
    if (object == null || object.kind().fieldKind() == null) {
      return new StoredFieldPage(page, last);
    }
    long bytes = 0;
    for (Field field : from(range, objects, object)) {
      Key fieldKey = key.part(object.kind().fieldKind(), field.name());
      byte[] position = position(range.order(), fieldKey, field);
      if (range.to().length > 0 && Arrays.compareUnsigned(position, range.to()) >= 0) {
        break;
      }
      if (page.size() == range.limit() || bytes > FieldRange.MAX_BYTES) {
        return new StoredFieldPage(page, last);
      }
      last = position;
      bytes += field.name().length + field.value().bytes().length;
      page.add(
          new StoredFieldPage.Field(
              fieldKey, Versions.of(fieldKey, field.value(), object, objects.time())));
    }
    return new StoredFieldPage(page, NOTHING);
  }

  private static byte[] position(FieldOrder order, Key fieldKey, Field field) {
    return switch (order) {
      case NAME -> FieldOrder.ofName(fieldKey);
      case LOWEST -> FieldOrder.ofMember(StoredSortedSet.scoreOf(field.value()), field.sortKey());
      case HIGHEST ->
          Layout.joined(order.from(StoredSortedSet.scoreOf(field.value())), field.sortKey());
    };
  }

  /**
   * Returns the object's fields from the range's lower bound onwards, in the order that the range
   * requests.
   */
  private static Iterable<Field> from(FieldRange range, ObjectStore objects, StoredObject object) {
    byte[] from = range.from();
    if (range.order() == FieldOrder.NAME) {
      int before =
          from.length == 0
              ? -1
              : from[0] - Objects.requireNonNull(object.kind().fieldKind()).code();
      byte[] name = before < 0 ? NOTHING : Arrays.copyOfRange(from, 1, from.length);
      return before > 0 ? List.of() : objects.parts(object.key(), object.kind()).from(name);
    }
    if (object.kind() != ObjectType.SORTED_SET) {
      return List.of();
    }
    StoredSortedSet sortedSet = objects.sortedSet(object.key());
    return range.order() == FieldOrder.LOWEST
        ? sortedSet.byScore(withFullName(sortedSet, from, true), null, false)
        : sortedSet.byScore(
            NOTHING,
            from.length == 0 ? null : withFullName(sortedSet, endOfLowest(from), false),
            true);
  }

  /**
   * Converts a page boundary into a bound for the score index. A boundary contains only the
   * {@linkplain FieldNames sort key} of a long member name, whereas the index needs the full name.
   * If that member has been removed, the bound widens to all members with the same score and name
   * prefix. The next page may then repeat some members, but misses none.
   *
   * @param isLower whether the result is a lower bound, which sorts directly after the member; an
   *     upper bound equals the member's index key
   */
  private static byte[] withFullName(StoredSortedSet members, byte[] bound, boolean isLower) {
    int end = Long.BYTES + FieldNames.LONG_SORT_KEY_BYTES;
    if (bound.length < end) {
      return bound;
    }
    Field member = members.withSortKey(Arrays.copyOfRange(bound, Long.BYTES, end));
    if (member == null) {
      byte[] prefix = Arrays.copyOf(bound, Long.BYTES + FieldNames.MAX_SHORT_BYTES);
      return isLower ? Layout.next(prefix) : Layout.prefixEnd(prefix);
    }
    byte[] position = Layout.joined(Arrays.copyOf(bound, Long.BYTES), member.name());
    return isLower ? Layout.next(position) : position;
  }

  /**
   * Converts the start of a page in descending score order into an exclusive upper bound in the
   * ascending score index.
   *
   * @param from either an encoded score, or the {@linkplain FieldOrder#next successor} of the
   *     previous page's last position
   */
  private static byte[] endOfLowest(byte[] from) {

    byte[] end = Arrays.copyOf(from, Math.max(Long.BYTES, from.length - 1));
    for (int i = 0; i < Long.BYTES; i++) {
      end[i] = (byte) ~end[i];
    }
    return from.length == Long.BYTES ? Layout.prefixEnd(end) : end;
  }
}
