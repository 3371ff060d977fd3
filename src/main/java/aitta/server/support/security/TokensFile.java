package aitta.server.support.security;

import aitta.api.Json;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Reads and writes tokens files: one JSON object per line, such as
 *
 * <pre>{"id":"shop","sha256":"9f86…","grants":[{"role":"writer","buckets":"shop-"}]}</pre>
 *
 * <p>With {@code "until":"2027-01-31T12:00:00Z"} a token ends then. A token that is being replaced
 * has a second line under its id, the old one with its end.
 *
 * <p>Blank lines and lines that begin with {@code #} are ignored. The file holds no secret, but
 * whoever may write it can admit anybody.
 */
public final class TokensFile {
  private static final int MAX_TOKENS = 10_000;
  private static final int MAX_GRANTS = 32;
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}|");
  private static final Set<String> FIELDS = Set.of("id", "sha256", "grants", "until");
  private static final Set<String> GRANT_FIELDS = Set.of("role", "buckets");
  private static final ObjectReader READER =
      Json.MAPPER
          .readerFor(JsonNode.class)
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

  private TokensFile() {}

  /** Names the invalid line without quoting it, since it may hold a secret by mistake. */
  public static final class MalformedException extends Exception {

    MalformedException(String message) {
      super(message);
    }
  }

  /** Line for one token. */
  public static String line(String id, byte[] hash, List<Grant> grants) {
    ObjectNode line = Json.MAPPER.createObjectNode();
    line.put("id", id).put("sha256", HexFormat.of().formatHex(hash));
    ArrayNode array = line.putArray("grants");
    grants.forEach(
        grant -> array.addObject().put("role", grant.role().word()).put("buckets", grant.prefix()));
    return line.toString();
  }

  /**
   * Ends the tokens of an id.
   *
   * @param text of a valid file
   * @param until when they end, unless they do so earlier; null takes their lines out
   * @return the file's new text
   */
  public static String withdraw(String text, String id, Instant until) {
    StringBuilder kept = new StringBuilder();
    for (String line : text.split("(?<=\n)")) {
      String content = line.strip();
      boolean isToken = !content.isEmpty() && !content.startsWith("#");
      ObjectNode node = isToken ? (ObjectNode) read(content) : Json.MAPPER.createObjectNode();
      if (!node.path("id").asText().equals(id)) {
        kept.append(line);
      } else if (until != null) {
        if (!node.has("until") || until.isBefore(Instant.parse(node.get("until").asText()))) {
          node.put("until", until.toString());
        }
        kept.append(node).append('\n');
      }
    }
    return kept.toString();
  }

  private static JsonNode read(String line) {
    try {
      return READER.readTree(line);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the file was not checked before", e);
    }
  }

  public static TokenTable parse(String text) throws MalformedException {
    List<TokenTable.Entry> found = new ArrayList<>();
    Set<String> endless = new HashSet<>();
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      String content = line.strip();
      if (content.isEmpty() || content.startsWith("#")) {
        continue;
      }
      TokenTable.Entry entry = entry(number, content);
      String id = entry.principal().id();
      if (entry.until().equals(Instant.MAX) && !endless.add(id)) {
        throw wrong(
            number,
            "id '"
                + id
                + "' occurs twice; each token has an id of its own, and `aitta token --replace`"
                + " changes one");
      }
      found.add(entry);
      if (found.size() > MAX_TOKENS) {
        throw wrong(number, "there are more than " + MAX_TOKENS + " tokens");
      }
    }
    if (found.isEmpty()) {
      throw new MalformedException("it holds no token, so nobody would be admitted");
    }
    return new TokenTable(found);
  }

  private static TokenTable.Entry entry(int number, String line) throws MalformedException {
    JsonNode node;
    try {
      node = READER.readTree(line);
    } catch (JsonProcessingException e) {
      throw wrong(number, "is not a JSON object; `aitta token` prints lines as they must be");
    }
    onlyKnown(number, node, FIELDS);
    String id = text(number, node, "id");
    if (!TokenText.isId(id)) {
      throw wrong(number, "field id must be 1 to 64 characters of A-Z a-z 0-9 _ -");
    }
    String hash = text(number, node, "sha256");
    if (!HASH.matcher(hash).matches()) {
      throw wrong(number, "field sha256 must be 64 lower-case hex digits, the hash of the token");
    }
    List<Grant> grants = new ArrayList<>();
    for (JsonNode grant : array(number, node)) {
      grants.add(grant(number, grant));
    }
    if (grants.isEmpty() || grants.size() > MAX_GRANTS) {
      throw wrong(number, "field grants must have 1 to " + MAX_GRANTS + " entries");
    }
    return new TokenTable.Entry(
        new Principal(id, grants), HexFormat.of().parseHex(hash), until(number, node));
  }

  private static Instant until(int number, JsonNode node) throws MalformedException {
    if (!node.has("until")) {
      return Instant.MAX;
    }
    try {
      return Instant.parse(text(number, node, "until"));
    } catch (DateTimeParseException e) {
      throw wrong(number, "field until must be a time, such as 2027-01-31T12:00:00Z");
    }
  }

  private static JsonNode array(int number, JsonNode node) throws MalformedException {
    JsonNode grants = node.path("grants");
    if (!grants.isArray()) {
      throw wrong(number, "field grants must be an array");
    }
    return grants;
  }

  private static Grant grant(int number, JsonNode node) throws MalformedException {
    onlyKnown(number, node, GRANT_FIELDS);
    String word = text(number, node, "role");
    String prefix = text(number, node, "buckets");
    if (!PREFIX.matcher(prefix).matches()) {
      throw wrong(number, "field buckets must be a prefix of bucket names, or empty");
    }
    for (Role role : Role.values()) {
      if (role.word().equals(word)) {
        return new Grant(role, prefix);
      }
    }
    throw wrong(number, "field role must be reader, writer or admin");
  }

  private static void onlyKnown(int number, JsonNode node, Set<String> known)
      throws MalformedException {
    if (!node.isObject()) {
      throw wrong(number, "must be JSON objects; `aitta token` prints lines as they must be");
    }
    // An unknown field is refused: it may have been meant to restrict access.
    Set<String> others = new TreeSet<>();
    node.fieldNames().forEachRemaining(others::add);
    others.removeAll(known);
    if (!others.isEmpty()) {
      throw wrong(number, "has a field other than " + String.join(", ", new TreeSet<>(known)));
    }
  }

  private static String text(int number, JsonNode node, String field) throws MalformedException {
    JsonNode value = node.get(field);
    if (value == null || !value.isTextual()) {
      throw wrong(number, "field " + field + " must be a string");
    }
    return value.textValue();
  }

  private static MalformedException wrong(int number, String what) {
    return new MalformedException("line " + number + ": " + what);
  }
}
