package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.strong.GroupRecord;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.core.version.Version;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.PercentText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the elements of lists and streams between their stored form and their text form in the
 * API.
 *
 * <p>A list element is named by its zero-based index, and a stream entry by its id. The fields of
 * an entry are form-encoded: {@code sacks=12&kind=rye}. A stream's metadata appears as an extra
 * element with an empty name and the fields {@code last}, {@code deleted} and {@code added}. {@link
 * GroupText} describes how consumer groups appear.
 */
public final class FieldText {
  private static final String FORM = "application/x-www-form-urlencoded";

  private FieldText() {}

  private static boolean isOfStream(Key field) {
    return field.kind() == PartKind.STREAM;
  }

  private static boolean isOfGroup(Key field) {
    return isOfStream(field) && GroupRecord.isNamedBy(field.part());
  }

  /**
   * Returns the percent-encoded name under which clients see a map field, set member, list element
   * or stream entry.
   */
  public static String name(Key field) {
    if (field.kind() == PartKind.LIST) {
      return Long.toString(ByteBuffer.wrap(field.part()).getLong());
    }
    if (isOfGroup(field)) {
      return Key.encoded(GroupText.name(field.part()));
    }
    return isOfStream(field) && field.part().length > 0
        ? StreamId.of(field.part()).toString()
        : field.encodedPart();
  }

  /**
   * Returns the key of the map field, set member, list element or stream entry that a client calls
   * {@code name}.
   */
  static Key fieldKey(Key object, PartKind kind, byte[] name) throws Refusal {
    boolean isNamed = kind == PartKind.LIST || kind == PartKind.STREAM && name.length > 0;
    return FieldHandlers.field(object, kind, isNamed ? binary(kind, name) : name);
  }

  private static byte[] binary(PartKind kind, byte[] name) throws Refusal {
    String text = new String(name, StandardCharsets.ISO_8859_1);
    if (kind == PartKind.LIST && text.matches("[0-9]{1,18}")) {
      return ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(text)).array();
    }
    if (kind == PartKind.STREAM && text.indexOf(':') >= 0) {
      return GroupText.fieldName(text);
    }
    StreamId id = kind == PartKind.STREAM ? id(text) : null;
    if (id == null) {
      throw Refusal.invalid(
          kind == PartKind.LIST
              ? "a list element must be identified by its index, such as 0"
              : "a stream entry must be identified by its id, such as 1700000000000-0");
    }
    return id.bytes();
  }

  /**
   * Parses a stream entry id such as {@code 1700000000000-0}. Returns null if the text is
   * malformed.
   */
  static @Nullable StreamId id(String text) {
    int dash = text.indexOf('-');
    try {
      return dash < 0 || text.indexOf('+') >= 0
          ? null
          : new StreamId(
              Long.parseUnsignedLong(text.substring(0, dash)),
              Long.parseUnsignedLong(text.substring(dash + 1)));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /**
   * Converts the stored value of a stream element to its form-encoded text. The elements of other
   * object types are returned unchanged.
   */
  public static Version shown(Key field, Version stored) {
    if (!isOfStream(field)) {
      return stored;
    }
    return new Version(
        stored.dot(),
        stored.timestamp(),
        stored.latest(),
        stored.deleted(),
        stored.expiresAtMillis(),
        FORM,
        stored.contentEncoding(),
        form(field, stored.value()));
  }

  private static byte[] form(Key field, byte[] value) {
    String form;
    if (isOfGroup(field)) {
      form = GroupText.form(GroupRecord.decode(field.part(), value));
    } else if (field.part().length == 0) {
      StreamHead head = StreamHead.decode(value);
      form = "last=" + head.last() + "&deleted=" + head.deleted() + "&added=" + head.added();
    } else {
      List<String> fields = Entry.decode(value).stream().map(Key::encoded).toList();
      List<String> pairs = new ArrayList<>();
      for (int i = 0; i + 1 < fields.size(); i += 2) {
        pairs.add(fields.get(i) + "=" + fields.get(i + 1));
      }
      form = String.join("&", pairs);
    }
    return form.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Converts a value that a client sent to its stored form. This is the inverse of {@link #shown}.
   */
  static byte[] stored(Key field, byte[] shown) throws Refusal {
    if (!isOfStream(field)) {
      return shown;
    }
    if (isOfGroup(field)) {
      return GroupText.parse(field.part(), new String(shown, StandardCharsets.ISO_8859_1)).encode();
    }
    List<byte[]> fields = new ArrayList<>();
    for (String pair : new String(shown, StandardCharsets.ISO_8859_1).split("&")) {
      int equals = pair.indexOf('=');
      if (equals < 0) {
        throw invalid();
      }
      fields.add(PercentText.decodeJson(pair.substring(0, equals)));
      fields.add(PercentText.decodeJson(pair.substring(equals + 1)));
    }
    return field.part().length > 0 ? Entry.encode(fields) : head(fields).encode();
  }

  private static StreamHead head(List<byte[]> fields) throws Refusal {
    List<String> texts =
        fields.stream().map(one -> new String(one, StandardCharsets.ISO_8859_1)).toList();
    boolean isHead =
        texts.size() == 6
            && texts.get(0).equals("last")
            && texts.get(2).equals("deleted")
            && texts.get(4).equals("added");
    StreamId last = isHead ? id(texts.get(1)) : null;
    StreamId deleted = isHead ? id(texts.get(3)) : null;
    if (last == null || deleted == null) {
      throw invalid();
    }
    try {
      return new StreamHead(StreamId.ZERO, last, deleted, Long.parseLong(texts.get(5)));
    } catch (NumberFormatException e) {
      throw invalid();
    }
  }

  private static Refusal invalid() {
    return Refusal.invalid(
        "the value of a stream entry must be form-encoded, such as"
            + " sacks=12&kind=rye; the stream's metadata (the entry with an empty name)"
            + " must have the form last=1700000000000-0&deleted=0-0&added=7");
  }
}
