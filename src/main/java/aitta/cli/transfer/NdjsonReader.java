package aitta.cli.transfer;

import aitta.api.BucketProperty;
import aitta.api.text.DurationText;
import aitta.api.text.Json;
import aitta.api.text.KeyText;
import aitta.client.Value;
import aitta.core.model.PartKind;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON objects with a key and a value, as written by {@link NdjsonWriter} and by listings. It
 * accepts one object per line, arrays of objects, and objects that span several lines.
 */
final class NdjsonReader implements ItemReader {
  /** The maximum length of a JSON string, which is enough for the largest value in base64. */
  private static final int LONGEST_TEXT = 32 * 1024 * 1024;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(LONGEST_TEXT).build())
          .build();

  private static final ObjectReader OBJECTS =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

  private static final List<String> OF_VALUE =
      List.of("value", "number", "contentType", "contentEncoding", "expires", "ttl");

  /**
   * The JSON fields that a record may have besides those in {@link #OF_VALUE}. Most of them are
   * metadata from key listings, which an import ignores.
   */
  private static final Set<String> IGNORED =
      Set.of("key", "siblings", "etag", "lastModified", "size", "deleted");

  private final JsonParser parser;
  private int line; // The 1-based line on which the current object begins.

  NdjsonReader(InputStream in) throws IOException {
    parser = JSON.createParser(in);
  }

  @Override
  public @Nullable Item read() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
        token = parser.nextToken(); // Skip array brackets, so that each element is read as an item.
      }
      line = parser.currentTokenLocation().getLineNr();
      return token == null ? null : item(OBJECTS.readTree(parser));
    } catch (JsonProcessingException e) {
      line = e.getLocation() == null ? line : e.getLocation().getLineNr();
      String hint =
          line > 1 ? "" : "; JSON is expected; for other input use --format tar, csv or tsv";
      throw new IOException("line " + line + " can't be read: " + e.getOriginalMessage() + hint, e);
    } catch (IOException | IllegalArgumentException | DateTimeException e) {
      throw new IOException("line " + line + " can't be read: " + e.getMessage(), e);
    }
  }

  private static Item item(JsonNode json) throws IOException {
    if (!json.path("key").isTextual()) {
      throw new IllegalArgumentException("the record has no \"key\" field with a string value");
    }
    if (json.has("kind")) {
      throw new IllegalArgumentException(
          "the record comes from a key listing and lacks the fields of its object; import the output of aitta export instead");
    }
    List<PartKind> kinds =
        Stream.of(PartKind.values()).filter(kind -> json.has(kind.label())).toList();
    if (kinds.size() > 1) {
      throw new IllegalArgumentException(
          "a record may have only one of map, set, ranking, list and stream");
    }
    PartKind kind = kinds.isEmpty() ? null : kinds.get(0);
    refuseUnknown(json, kind);
    byte[] key = KeyText.decode(json.path("key").asText());
    byte[] field = kind == null ? new byte[0] : KeyText.decode(json.path(kind.label()).asText());
    if (!json.has("siblings")) {
      return new Item(key, kind, field, List.of(version(json, kind)));
    }
    if (json.has("value") || json.has("number") || json.has("ttl")) {
      throw new IllegalArgumentException("value, number and ttl belong inside each sibling");
    }
    List<Item.Version> versions = new ArrayList<>();
    for (JsonNode sibling : json.path("siblings")) {
      refuseUnknown(sibling, null);
      if (!sibling.path("deleted").asBoolean()) {
        versions.add(version(sibling, kind));
      }
    }
    return new Item(key, kind, field, versions);
  }

  private static void refuseUnknown(JsonNode json, @Nullable PartKind kind) {
    for (Iterator<String> names = json.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      boolean isField = kind != null && kind.label().equals(name);
      JsonNode value = json.get(name);
      if (value.isContainerNode() && !name.equals("siblings") || isField && value.isNull()) {
        throw new IllegalArgumentException("'" + name + "' must be a string");
      }
      if (!OF_VALUE.contains(name) && !IGNORED.contains(name) && !isField) {
        throw new IllegalArgumentException(
            "'"
                + name
                + "' is unknown; the valid fields are key, map, set, ranking, list, stream, siblings, "
                + String.join(", ", OF_VALUE));
      }
    }
  }

  private static Item.Version version(JsonNode json, @Nullable PartKind kind) throws IOException {
    return Item.Version.fromFile(
        value(json, kind),
        expires(json.path("expires").asText(null), json.path("ttl").asText(null)));
  }

  private static Value value(JsonNode json, @Nullable PartKind kind) throws IOException {
    if (json.has("number")) {
      String number = json.path("number").asText();
      if (json.has("value") || !Item.Version.isNumber(number)) {
        throw new IllegalArgumentException(
            "number must be a decimal such as 12, -3 or 0.25, and cannot be combined with value");
      }
      return Value.of(number.getBytes(StandardCharsets.US_ASCII), Item.Version.NUMBER);
    }
    if (!json.path("value").isTextual() && (kind != PartKind.SET || json.has("value"))) {
      throw new IllegalArgumentException("the record has no \"value\" field with a base64 string");
    }
    return new Value(
        json.has("value") ? json.path("value").binaryValue() : new byte[0],
        json.path("contentType").asText(Value.OCTET_STREAM),
        json.path("contentEncoding").asText(null));
  }

  private static @Nullable Instant expires(@Nullable String at, @Nullable String ttl) {
    if (ttl == null) {
      return at == null ? null : Instant.parse(at);
    }
    Duration left = DurationText.parse(ttl, BucketProperty.MIN_TTL, BucketProperty.MAX_TTL);
    if (left == null || at != null) {
      throw new IllegalArgumentException(
          "ttl must be a duration from 1s to 3650d, such as 30d, and cannot be combined with expires");
    }
    return Instant.now().plus(left);
  }
}
