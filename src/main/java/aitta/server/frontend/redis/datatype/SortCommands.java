package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * SORT and SORT_RO, which sort a list, set or sorted set by its elements or by the values of other
 * keys.
 */
final class SortCommands {
  private SortCommands() {}

  /**
   * An element and its sort key. The weight is null if the key that the BY pattern names does not
   * exist.
   */
  private record WeightedElement(byte[] element, byte @Nullable [] weight, double number) {}

  static void addTo(DataCommandTable table) {
    table.write("SORT", -2, KeySpec.ONE.andAfterOption("STORE"), call -> sort(call, true));
    table.read("SORT_RO", -2, call -> sort(call, false));
  }

  private static Reply sort(CommandCall call, boolean mayStore) {
    List<byte[]> wanted = new ArrayList<>();
    byte[] by = null;
    Key target = null;
    boolean isDescending = false;
    boolean isAlpha = false;
    long skipped = 0;
    long most = -1;
    for (int i = 2; i < call.size(); i++) {
      switch (call.word(i)) {
        case "ASC", "DESC" -> isDescending = call.word(i).equals("DESC");
        case "ALPHA" -> isAlpha = true;
        case "BY" -> by = call.bytes(++i);
        case "GET" -> wanted.add(call.bytes(++i));
        case "STORE" -> target = call.key(++i);
        case "LIMIT" -> {
          skipped = call.integer(++i);
          most = call.integer(++i);
        }
        default -> throw new RedisError(RedisError.SYNTAX);
      }
    }
    RedisError.syntaxErrorIf(target != null && !mayStore);
    Stream<byte[]> sorted =
        sorted(call, by, isAlpha, isDescending)
            .skip(Math.max(0, skipped))
            .limit(most < 0 ? Long.MAX_VALUE : most);
    List<byte[]> found = new ArrayList<>();
    sorted.forEach(element -> {
      if (wanted.isEmpty()) {
        found.add(element);
      }
      wanted.forEach(pattern -> found.add(lookUp(call, "GET", pattern, element)));
    });
    return target == null ? Reply.values(found) : store(call, target, found);
  }

  private static Reply store(CommandCall call, Key to, List<byte[]> elements) {
    elements.replaceAll(element -> element == null ? CommandCall.EMPTY : element);
    return call.store(to, 'l', "sortstore", elements, one -> call.objects().list(to).addLast(one));
  }

  /**
   * Returns the elements in sorted order.
   *
   * @param by the BY pattern that names the sort keys, or null to sort by the elements themselves.
   *     A pattern without {@code *} keeps the stored order
   */
  private static Stream<byte[]> sorted(
      CommandCall call, byte @Nullable [] by, boolean isAlpha, boolean isDescending) {
    boolean isSorted = by == null || isPattern(by);
    List<byte[]> elements = elements(call, !isSorted && isDescending);
    if (!isSorted) {
      return elements.stream();
    }
    Comparator<byte[]> plain = Arrays::compareUnsigned;

    List<WeightedElement> weighed = new ArrayList<>();
    for (byte[] element : elements) {
      byte[] weight = by == null ? element : lookUp(call, "BY", by, element);
      double number = isAlpha ? 0 : call.meter().discarding(() -> number(weight));
      call.meter().poll(0);
      weighed.add(new WeightedElement(element, weight, number));
    }
    Comparator<WeightedElement> byWeight =
        isAlpha
            ? Comparator.comparing(WeightedElement::weight, Comparator.nullsFirst(plain))
            : Comparator.comparingDouble(WeightedElement::number);
    Comparator<WeightedElement> whole =
        call.polling(byWeight.thenComparing(WeightedElement::element, plain));
    return weighed.stream()
        .sorted(isDescending ? whole.reversed() : whole)
        .map(WeightedElement::element);
  }

  private static List<byte[]> elements(CommandCall call, boolean reversed) {
    StoredObject found = call.objects().find(call.key());
    if (found == null) {
      return List.of();
    }
    List<byte[]> all =
        switch (found.kind()) {
          case LIST -> ListCommands.read(call, call.list(), 0, found.count());
          case SORTED_SET -> call.names(call.sortedSet().byScore(false));
          default -> call.names(call.fields(ObjectType.SET).all());
        };
    if (reversed) {
      Collections.reverse(all);
    }
    return all;
  }

  private static boolean isPattern(byte[] text) {
    return text(text).indexOf('*') >= 0;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1); // maps each byte to one character
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * Looks up the value that a BY or GET pattern names, or returns null if there is none. The
   * element replaces the {@code *} in the pattern, and {@code ->} selects a hash field, as in
   * {@code user:*->age}.
   *
   * @param option {@code BY} or {@code GET}, for the error message
   */
  private static byte @Nullable [] lookUp(
      CommandCall call, String option, byte[] pattern, byte[] element) {
    call.meter().poll(pattern.length);
    byte[] value = call.meter().discarding(() -> find(call, option, pattern, element));
    return value == null || value == element ? value : call.meter().keep(value);
  }

  private static byte @Nullable [] find(
      CommandCall call, String option, byte[] pattern, byte[] element) {
    String name = text(pattern);
    if (name.equals("#")) {
      return element;
    }
    if (call.bucket().equals(DataCommands.CLUSTER_BUCKET)) {
      throw new RedisError("ERR " + option + " option of SORT denied in cluster mode.");
    }

    int star = name.indexOf('*');
    if (star < 0) {
      return null;
    }
    int arrow = name.indexOf("->", star);
    int end = arrow < 0 || arrow + 2 == name.length() ? name.length() : arrow;
    String whole = name.substring(0, star) + text(element) + name.substring(star + 1, end);

    Key key = call.key(bytes(whole));
    StoredObject found = call.objects().find(key);
    ObjectType kind = end == name.length() ? ObjectType.VALUE : ObjectType.MAP;
    if (found == null || found.kind() != kind) {
      return null;
    }
    return kind == ObjectType.VALUE
        ? found.value().bytes()
        : call.objects().fields(key, kind).get(bytes(name.substring(end + 2)));
  }

  /** Parses a weight. Adding zero turns -0 into 0, so that the two are a tie. */
  private static double number(byte @Nullable [] weight) {
    return weight == null || weight.length == 0
        ? 0
        : Score.parse(weight, "ERR One or more scores can't be converted into double") + 0.0;
  }
}
