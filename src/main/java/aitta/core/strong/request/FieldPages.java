package aitta.core.strong.request;

import aitta.core.model.Key;
import aitta.core.quorum.PartOrder;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.PartRange;
import aitta.core.strong.Fields;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StoredSortedSet;
import aitta.core.strong.Versions;
import aitta.core.strong.row.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads pages of an object's fields, in each {@link PartOrder}. Where the highest number comes
 * first, the position of a member is that of its number, then its name as it is.
 */
final class FieldPages {
  private static final byte[] NOTHING = new byte[0];

  private FieldPages() {}

  static PartPage read(ObjectStore objects, Key key, PartRange range) {
    StoredObject object = objects.find(key);
    List<PartPage.Part> parts = new ArrayList<>();
    byte[] last = NOTHING;
    if (object == null || object.kind().part() == null) {
      return new PartPage(parts, last);
    }
    long bytes = 0;
    for (Field field : from(range, objects, object)) {
      Key part = key.part(object.kind().part(), field.name());
      byte[] position = position(range.order(), part, field);
      if (range.to().length > 0 && Arrays.compareUnsigned(position, range.to()) >= 0) {
        break;
      }
      if (parts.size() == range.limit() || bytes > PartRange.MAX_BYTES) {
        return new PartPage(parts, last);
      }
      last = position;
      bytes += field.name().length + field.value().bytes().length;
      parts.add(new PartPage.Part(part, Versions.of(field.value(), object.expiresAtMillis())));
    }
    return new PartPage(parts, NOTHING);
  }

  private static byte[] position(PartOrder order, Key part, Field field) {
    return switch (order) {
      case NAME -> PartOrder.ofName(part);
      case LOWEST -> PartOrder.ofMember(StoredSortedSet.scoreOf(field.value()), field.name());
      case HIGHEST ->
          Layout.joined(order.from(StoredSortedSet.scoreOf(field.value())), field.name());
    };
  }

  /** All fields from the beginning of a range on, in its order. */
  private static Iterable<Field> from(PartRange range, ObjectStore objects, StoredObject object) {
    byte[] from = range.from();
    if (range.order() == PartOrder.NAME) {
      int before = from.length == 0 ? -1 : from[0] - object.kind().part().code();
      byte[] name = before < 0 ? NOTHING : Arrays.copyOfRange(from, 1, from.length);
      return before > 0
          ? List.of()
          : switch (object.kind()) {
            case LIST -> objects.list(object.key()).parts(name);
            case STREAM -> objects.stream(object.key()).parts(name);
            default -> objects.fields(object.key(), object.kind()).range(name, null, false);
          };
    }
    if (!object.kind().part().isField()) {
      return List.of();
    }
    Fields fields = objects.fields(object.key(), object.kind());
    if (!(fields instanceof StoredSortedSet ranking)) {
      return List.of();
    }
    return range.order() == PartOrder.LOWEST
        ? ranking.byScore(from, null, false)
        : ranking.byScore(NOTHING, endOfLowest(from), true);
  }

  /**
   * Returns where members end, lowest number first, that do not come before a position with the
   * highest number first.
   *
   * @param from a number alone, or the lowest position behind that of a member; empty for all
   */
  private static byte[] endOfLowest(byte[] from) {
    if (from.length == 0) {
      return null;
    }
    byte[] end = Arrays.copyOf(from, Math.max(Long.BYTES, from.length - 1));
    for (int i = 0; i < Long.BYTES; i++) {
      end[i] = (byte) ~end[i];
    }
    return from.length == Long.BYTES ? Layout.behind(end) : end;
  }
}
