package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.strong.GroupRecord;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.StreamId;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.PercentText;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the stored records of a stream's consumer groups to and from text. A page of a stream
 * lists these records after the entries, and a batch can write them. Export and import use this to
 * copy consumer groups.
 *
 * <pre>
 * name                    value
 * group:mail              delivered=7-0&amp;read=3
 * consumer:4:mail:anna    seen=1700000000000
 * pending:7-0:mail        consumer=anna&amp;time=1700000000000&amp;deliveries=1
 * </pre>
 *
 * <p>The 4 in the consumer's record is the length of the group name. The length is needed because a
 * group name may contain colons.
 */
final class GroupText {
  private static final String NUMBER = "(-?[0-9]{1,19})";
  private static final Pattern GROUP = Pattern.compile("delivered=([0-9-]+)&read=" + NUMBER);
  private static final Pattern CONSUMER = Pattern.compile("seen=" + NUMBER);
  private static final Pattern PENDING =
      Pattern.compile("consumer=([^&]*)&time=" + NUMBER + "&deliveries=" + NUMBER);

  private GroupText() {}

  /**
   * Converts the stored name of a consumer group record to the name that clients see, such as
   * {@code group:mail}. The result is not percent-encoded yet.
   */
  static byte[] name(byte[] fieldName) {
    GroupRecord row = GroupRecord.named(fieldName);
    String group = text(row.group());
    if (row instanceof Consumer consumer) {
      return bytes("consumer:" + group.length() + ":" + group + ":" + text(consumer.name()));
    }
    return bytes(
        row instanceof Pending entry ? "pending:" + entry.id() + ":" + group : "group:" + group);
  }

  /**
   * Converts a name such as {@code group:mail} to the stored name of the record; the inverse of
   * {@link #name}. Each character of {@code name} stands for one byte.
   */
  static byte[] fieldName(String name) throws Refusal {
    if (name.startsWith("group:")) {
      return new Group(checked(name.substring("group:".length())), StreamId.ZERO, 0).fieldName();
    }
    String[] words = name.split(":", 3);
    if (words.length == 3 && words[0].equals("pending")) {
      return Pending.fieldName(checked(words[2]), id(words[1]));
    }
    if (words.length == 3 && words[0].equals("consumer") && words[1].matches("[0-9]{1,3}")) {
      int length = Integer.parseInt(words[1]);
      if (words[2].startsWith(":", length)) {
        byte[] group = checked(words[2].substring(0, length));
        return new Consumer(group, checked(words[2].substring(length + 1)), 0).fieldName();
      }
    }
    throw invalid();
  }

  static String form(GroupRecord row) {
    if (row instanceof Group group) {
      return "delivered=" + group.lastDelivered() + "&read=" + group.entriesRead();
    }
    if (row instanceof Pending entry) {
      return "consumer=%s&time=%s&deliveries=%s"
          .formatted(Key.encoded(entry.consumer()), entry.deliveredMillis(), entry.deliveries());
    }
    return "seen=" + ((Consumer) row).seenMillis();
  }

  /** Parses the text value of a consumer group record; the inverse of {@link #form}. */
  static GroupRecord parse(byte[] fieldName, String form) throws Refusal {
    GroupRecord row = GroupRecord.named(fieldName);
    if (row instanceof Consumer consumer) {
      return new Consumer(row.group(), consumer.name(), number(match(CONSUMER, form).group(1)));
    }
    if (row instanceof Pending entry) {
      Matcher fields = match(PENDING, form);
      byte[] consumer = checked(text(PercentText.decodeJson(fields.group(1))));
      return new Pending(
          row.group(), entry.id(), consumer, number(fields.group(2)), number(fields.group(3)));
    }
    Matcher fields = match(GROUP, form);
    return new Group(row.group(), id(fields.group(1)), number(fields.group(2)));
  }

  private static Matcher match(Pattern pattern, String form) throws Refusal {
    Matcher matcher = pattern.matcher(form);
    if (!matcher.matches()) {
      throw invalid();
    }
    return matcher;
  }

  private static long number(String digits) throws Refusal {
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw invalid();
    }
  }

  private static StreamId id(String text) throws Refusal {
    StreamId id = FieldText.id(text);
    if (id == null) {
      throw invalid();
    }
    return id;
  }

  private static byte[] checked(String name) throws Refusal {
    if (name.length() > GroupRecord.MAX_NAME_BYTES) {
      throw Refusal.invalid(
          "the name of a consumer group or consumer may have up to %d bytes, but this one has %d"
              .formatted(GroupRecord.MAX_NAME_BYTES, name.length()));
    }
    return bytes(name);
  }

  private static Refusal invalid() {
    return Refusal.invalid(
        "invalid consumer group record; use a name and value as returned by a read"
            + " of the stream, such as group:mail with delivered=7-0&read=3");
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
