package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.ListRequest.Show;
import aitta.core.strong.row.Layout;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Makes the entries of listings. Rows of buckets and of objects are in the order of the text by
 * which a {@link ListRequest} names them.
 */
public final class RangeListing {

  /** Start of the rows of objects; what follows is the name of a {@link ListEntry}. */
  public static final String OBJECTS = text(Layout.OBJECTS);

  /** Start of the rows of buckets; what follows is the name of a {@link ListEntry}. */
  public static final String SIZES = text(Layout.SIZES);

  private RangeListing() {}

  /**
   * Makes the entry of a row without a transaction, as the table has it; null if that has ended.
   *
   * @param name of the row without {@link #OBJECTS}, or {@link #SIZES} for that show
   * @param millis time of the range's log
   */
  public static ListEntry entry(String name, byte[] value, Show show, long millis) {
    if (show == Show.SIZES) {
      return size(name, value);
    }
    StoredObject object = StoredObject.decode(Layout.keyOf(bytes(OBJECTS + name)), value);
    return object.hasEndedBy(millis) ? null : of(name, object, show);
  }

  private static ListEntry size(String name, byte[] value) {
    BucketSize size = BucketSize.decode(value);
    return new ListEntry(name, List.of(), List.of(size.keys(), size.bytes(), 0L, 0L));
  }

  /** Name of an object in a listing. */
  static String nameOf(Key key) {
    return text(Layout.object(key)).substring(OBJECTS.length());
  }

  public static ListEntry of(String name, StoredObject object, Show show) {
    if (show == Show.KEYS || object.kind() == ObjectType.VALUE) {
      Version version = Versions.version(object.value(), object.expiresAtMillis());
      return ListEntry.of(name, List.of(version), show);
    }
    return ListEntry.ofKind(name, object.kind().part(), object.expiresAtMillis());
  }

  public static String text(byte[] row) {
    return new String(row, StandardCharsets.ISO_8859_1);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
