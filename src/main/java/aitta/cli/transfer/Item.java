package aitta.cli.transfer;

import aitta.api.text.KeyText;
import aitta.client.Field;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.Value;
import aitta.core.codec.Hashes;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * The unit of import and export: either a key with a plain value, or one field of an object such as
 * a map or set.
 *
 * @param kind the type of the object that contains the field; null for a plain value
 * @param field the name of the field; empty for a plain value
 * @param versions one version, or the siblings (concurrent versions) of a plain value
 */
public record Item(byte[] key, @Nullable PartKind kind, byte[] field, List<Version> versions) {
  public Item {
    if (key.length < 1 || key.length > Key.MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "a key must be 1 to 1024 bytes long, but this one has " + key.length);
    }
    if (field.length > Key.MAX_PART_BYTES) {
      throw new IllegalArgumentException(
          "a field name must be at most 16 MiB long, but this one has " + field.length + " bytes");
    }
    versions = List.copyOf(versions);
    if (versions.isEmpty()) {
      throw new IllegalArgumentException("an item must have at least one live value");
    }
    if (kind != null && versions.size() > 1) {
      throw new IllegalArgumentException(
          "the field has "
              + versions.size()
              + " siblings, but a field can have only one value; keep one of them");
    }
  }

  Item(byte[] key, List<Version> versions) {
    this(key, null, new byte[0], versions);
  }

  /** One version of an item. */
  public record Version(Value value, @Nullable Instant expires) {
    /** The media type that the API uses for counters and scores. */
    static final String NUMBER = "text/plain";

    /**
     * Creates a version that was read from a file.
     *
     * @throws IllegalArgumentException if its content type or encoding cannot be sent in a header
     */
    static Version fromFile(Value value, @Nullable Instant expires) {
      String headers = value.contentType() + value.contentEncoding();
      if (!headers.chars().allMatch(c -> c == '\t' || c >= ' ' && c <= '~')) {
        throw new IllegalArgumentException(
            "the content type and the content encoding must be printable ASCII");
      }
      return new Version(value, expires);
    }

    boolean isAlive(Instant now) {
      return expires == null || expires.isAfter(now);
    }

    boolean isNumber() {
      return value.contentType().equals(NUMBER)
          && value.contentEncoding() == null
          && isNumber(value.asText());
    }

    static boolean isNumber(String text) {
      return text.length() <= 160 && text.matches("-?\\d+([.]\\d+)?");
    }
  }

  /**
   * Creates an item from a read result, omitting tombstones. Returns null if the key has no live
   * version.
   */
  static @Nullable Item of(byte[] key, ReadResult found) {
    if (found instanceof ReadResult.Found one) {
      return new Item(key, List.of(version(one.version())));
    }
    if (found instanceof ReadResult.Siblings several) {
      List<Version> versions =
          several.versions().stream()
              .filter(version -> !version.isDeleted())
              .map(Item::version)
              .toList();
      return versions.isEmpty() ? null : new Item(key, versions);
    }
    return null;
  }

  /**
   * Creates an item from a field.
   *
   * @param expires the expiry time of the field's object, or null if it does not expire
   */
  public static Item of(Field field, @Nullable Instant expires) {
    Key key = field.key();
    return new Item(
        key.name(), key.kind(), key.part(), List.of(new Version(field.value(), expires)));
  }

  private static Version version(StoredVersion version) {
    return new Version(Objects.requireNonNull(version.value()), version.expires());
  }

  /** Returns the key of this item in the given bucket. */
  Key in(String bucket) {
    Key object = new Key(bucket, key);
    return kind == null ? object : object.part(kind, field);
  }

  long size() {
    long size = key.length + field.length;
    for (Version version : versions) {
      size += version.value().bytes().length;
    }
    return size;
  }

  /** Adds the key and the values to a checksum. */
  void addTo(Checksum sum) {
    sum.update(key);
    sum.update(field);
    versions.forEach(version -> sum.update(version.value().bytes()));
  }

  /**
   * Returns the percent-encoded key, or {@code key/map/field} for a field. The name is safe to use
   * as a relative path, because no segment is empty, {@code .} or {@code ..}.
   */
  String name() {
    return kind == null ? name(key) : name(key) + "/" + kind.label() + "/" + fieldName();
  }

  /**
   * Returns the encoded field name. A long name is replaced by its hash, because it would be
   * unusable in a file name or message.
   */
  private String fieldName() {
    return FieldNames.isLong(field)
        ? "sha256=" + HexFormat.of().formatHex(Hashes.sha256(field))
        : name(field);
  }

  private static String name(byte[] bytes) {
    String name = bytes.length == 0 ? "%" : KeyText.encode(bytes);
    return name.equals(".") || name.equals("..") ? name.replace(".", "%2E") : name;
  }
}
