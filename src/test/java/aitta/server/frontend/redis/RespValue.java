package aitta.server.frontend.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A reply as {@link RespClient} parses it.
 *
 * @param type the first byte of the reply in RESP
 * @param text the content of a scalar, one character per byte; null for a null or an aggregate
 * @param items the elements of an aggregate, in which the keys and values of a map alternate; null
 *     for a null or a scalar
 */
public record RespValue(char type, String text, List<RespValue> items) {
  public boolean isError() {
    return type == '-';
  }

  @Override
  public String toString() {
    if (text == null && items == null) {
      return type == '*' ? "no array" : "nil";
    }
    return switch (type) {
      case ':' -> text;
      case '$' -> '"' + text + '"';
      case '=' -> "=\"" + text + '"';
      case '*' -> joined("[", "]");
      case '>' -> joined(">[", "]");
      case '~' -> joined("(", ")");
      case '%' -> {
        List<String> pairs = new ArrayList<>();
        for (int i = 0; i < items.size(); i += 2) {
          pairs.add(items.get(i) + ": " + items.get(i + 1));
        }
        yield "{" + String.join(", ", pairs) + "}";
      }
      default -> type + text;
    };
  }

  private String joined(String open, String close) {
    return items.stream().map(RespValue::toString).collect(Collectors.joining(", ", open, close));
  }
}
