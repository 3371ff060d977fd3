package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.LogTime;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of strong buckets into listing entries. Bucket rows and object rows sort in the
 * same order as the names in a {@link ListRequest}.
 */
public final class RangeListing {

  /** The prefix of object rows. The rest of the row name is the name of a {@link ListEntry}. */
  public static final String OBJECTS = text(Layout.OBJECTS);

  /**
   * The prefix of bucket size rows. The rest of the row name is the name of a {@link ListEntry}.
   */
  public static final String SIZES = text(Layout.SIZES);

  private RangeListing() {}

  /**
   * Builds a listing entry directly from a stored row, without a transaction.
   *
   * @param name the row name without its prefix, which is {@link #OBJECTS} or, when listing sizes,
   *     {@link #SIZES}
   * @param time the current time of the range's Raft log
   * @return null if the object has expired
   */
  public static @Nullable ListEntry entry(String name, byte[] value, Show show, LogTime time) {
    if (show == Show.SIZES) {
      return size(name, value);
    }
    StoredObject object = StoredObject.decode(Layout.keyOf(bytes(OBJECTS + name)), value);
    return object.isExpiredAt(time.millis()) ? null : of(name, object, show, time);
  }

  private static ListEntry size(String name, byte[] value) {
    BucketSize size = BucketSize.decode(value);
    return new ListEntry(name, List.of(), List.of(size.keys(), size.bytes(), 0L, 0L));
  }

  /** Returns the name that an object has in a listing. */
  static String nameOf(Key key) {
    return text(Layout.object(key)).substring(OBJECTS.length());
  }

  public static ListEntry of(String name, StoredObject object, Show show, LogTime time) {
    long expires = time.toWall(object.expiresAtMillis());
    if (show == Show.KEYS || object.kind() == ObjectType.VALUE) {
      Version version = Versions.version(object.value(), expires);
      return ListEntry.of(name, List.of(version), show);
    }
    return ListEntry.ofKind(name, Objects.requireNonNull(object.kind().fieldKind()), expires);
  }

  public static String text(byte[] row) {
    return new String(row, StandardCharsets.ISO_8859_1);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
