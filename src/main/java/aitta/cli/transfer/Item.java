package aitta.cli.transfer;

import aitta.api.KeyText;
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
import java.util.zip.Checksum;

/**
 * A key with its versions, or a field of one.
 *
 * @param kind of the object that has the field; null for a key with a value
 * @param field its name; empty for a key with a value
 * @param versions one version, or the siblings of a key with a value
 */
public record Item(byte[] key, PartKind kind, byte[] field, List<Version> versions) {
  public Item {
    if (key.length < 1 || key.length > Key.MAX_NAME_BYTES) {
      throw new IllegalArgumentException("a key has 1 to 1024 bytes, not " + key.length);
    }
    if (field.length > Key.MAX_PART_BYTES) {
      throw new IllegalArgumentException(
          "the name of a field has at most 16 MiB, not " + field.length + " bytes");
    }
    versions = List.copyOf(versions);
    if (versions.isEmpty()) {
      throw new IllegalArgumentException("an item has at least one value");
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

  /**
   * One version of an item.
   *
   * @param expires null without a time to live
   */
  public record Version(Value value, Instant expires) {
    /** Media type of numbers, as the API has it. */
    static final String NUMBER = "text/plain";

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
   * Makes an item of a read; null where the key has no live version. Tombstones among siblings are
   * left out.
   */
  static Item of(byte[] key, ReadResult found) {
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
   * Makes an item of a field.
   *
   * @param expires of its object; null without a time to live
   */
  public static Item of(Field field, Instant expires) {
    Key key = field.key();
    return new Item(
        key.name(), key.kind(), key.part(), List.of(new Version(field.value(), expires)));
  }

  private static Version version(StoredVersion version) {
    return new Version(version.value(), version.expires());
  }

  /** Names the item in a bucket. */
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
   * Percent-encoded name of the key, for a field {@code key/map/field}. No part of it is empty, or
   * means another folder.
   */
  String name() {
    return kind == null ? name(key) : name(key) + "/" + kind.label() + "/" + fieldName();
  }

  /**
   * Abbreviates a long field to its hash, because it would be useless as a file name or message.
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
