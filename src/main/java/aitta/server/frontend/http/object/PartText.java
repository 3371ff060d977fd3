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
import java.util.stream.Collectors;

/**
 * How clients of the API see parts of lists and streams. An element of a list is named by its
 * place, from 0 on, an entry of a stream by its id. The value of an entry has its fields as a form
 * does: {@code sacks=12&kind=rye}. What a stream knows beside its entries has an empty name, and
 * the fields {@code last}, {@code deleted} and {@code added}. {@link GroupText} describes the parts
 * of consumer groups.
 */
final class PartText {
  private static final String FORM = "application/x-www-form-urlencoded";

  private PartText() {}

  private static boolean isOfStream(Key part) {
    return part.kind() == PartKind.STREAM;
  }

  private static boolean isOfGroup(Key part) {
    return isOfStream(part) && GroupRecord.isNamedBy(part.part());
  }

  /** Shows the name of a part, percent-encoded. */
  static String name(Key part) {
    if (part.kind() == PartKind.LIST) {
      return Long.toString(ByteBuffer.wrap(part.part()).getLong());
    }
    if (isOfGroup(part)) {
      return Key.encoded(GroupText.name(part.part()));
    }
    return isOfStream(part) && part.part().length > 0
        ? StreamId.of(part.part()).toString()
        : part.encodedPart();
  }

  /** Names a part of an object, as a client does. */
  static Key part(Key object, PartKind kind, byte[] name) throws Refusal {
    boolean isNamed = kind == PartKind.LIST || kind == PartKind.STREAM && name.length > 0;
    return ObjectHandlers.field(object, kind, isNamed ? binary(kind, name) : name);
  }

  private static byte[] binary(PartKind kind, byte[] name) throws Refusal {
    String text = new String(name, StandardCharsets.ISO_8859_1);
    if (kind == PartKind.LIST && text.matches("[0-9]{1,18}")) {
      return ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(text)).array();
    }
    if (kind == PartKind.STREAM && text.indexOf(':') >= 0) {
      return GroupText.partName(text);
    }
    StreamId id = kind == PartKind.STREAM ? id(text) : null;
    if (id == null) {
      throw Refusal.invalid(
          kind == PartKind.LIST
              ? "an element of a list is named by its place, such as 0"
              : "an entry of a stream is named by its id, such as 1700000000000-0");
    }
    return id.bytes();
  }

  /** Reads an id; null if it is none. */
  static StreamId id(String text) {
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

  /** Converts a version of a stream's part to its text form. Other versions stay as they are. */
  static Version shown(Key part, Version stored) {
    if (!isOfStream(part)) {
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
        form(part, stored.value()));
  }

  private static byte[] form(Key part, byte[] value) {
    String form;
    if (isOfGroup(part)) {
      form = GroupText.form(GroupRecord.decode(part.part(), value));
    } else if (part.part().length == 0) {
      StreamHead head = StreamHead.decode(value);
      form = "last=" + head.last() + "&deleted=" + head.deleted() + "&added=" + head.added();
    } else {
      List<String> fields = Entry.decode(value).stream().map(Key::encoded).toList();
      List<String> pairs = new ArrayList<>();
      for (int i = 0; i + 1 < fields.size(); i += 2) {
        pairs.add(fields.get(i) + "=" + fields.get(i + 1));
      }
      form = pairs.stream().collect(Collectors.joining("&"));
    }
    return form.getBytes(StandardCharsets.US_ASCII);
  }

  /** Reads a value as it is stored. */
  static byte[] stored(Key part, byte[] shown) throws Refusal {
    if (!isOfStream(part)) {
      return shown;
    }
    if (isOfGroup(part)) {
      return GroupText.parse(part.part(), new String(shown, StandardCharsets.ISO_8859_1)).encode();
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
    return part.part().length > 0 ? Entry.encode(fields) : head(fields).encode();
  }

  private static StreamHead head(List<byte[]> fields) throws Refusal {
    List<String> texts =
        fields.stream().map(one -> new String(one, StandardCharsets.ISO_8859_1)).toList();
    boolean isHead =
        texts.size() == 6
            && texts.get(0).equals("last")
            && texts.get(2).equals("deleted")
            && texts.get(4).equals("added")
            && texts.get(5).matches("[0-9]{1,18}");
    StreamId last = isHead ? id(texts.get(1)) : null;
    StreamId deleted = isHead ? id(texts.get(3)) : null;
    if (last == null || deleted == null) {
      throw invalid();
    }
    return new StreamHead(StreamId.ZERO, last, deleted, Long.parseLong(texts.get(5)));
  }

  private static Refusal invalid() {
    return Refusal.invalid(
        "an entry of a stream has a value such as sacks=12&kind=rye, percent-encoded; that with an"
            + " empty name last=1700000000000-0&deleted=0-0&added=7");
  }
}
