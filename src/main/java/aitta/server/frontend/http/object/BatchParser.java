package aitta.server.frontend.http.object;

import aitta.api.text.Json;
import aitta.core.model.PartKind;
import aitta.server.frontend.http.request.JsonBodies;
import aitta.server.frontend.http.response.Refusal;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses a batch request with Jackson's streaming API, to avoid building a JSON tree from up to 16
 * MiB of input. A malformed batch is refused as a whole. The values of each operation are validated
 * later.
 *
 * <p>The parser does not use data binding to {@link aitta.api.wire.BatchRequest}. Binding reads all
 * operations before they can be counted, and 16 MiB can hold millions of empty operations. Binding
 * would also reject the whole batch if one value is not valid base64.
 */
final class BatchParser {
  private static final int MAX_FIELDS = 32;

  static final int MAX_OPERATIONS = 1000;

  private BatchParser() {}

  static List<BatchItem> parse(byte[] body) throws Refusal {
    try (JsonParser json = Json.MAPPER.getFactory().createParser(body)) {
      json.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      return document(json);
    } catch (IOException e) {
      throw JsonBodies.malformed(e);
    }
  }

  private static List<BatchItem> document(JsonParser json) throws IOException, Refusal {
    if (json.nextToken() != JsonToken.START_OBJECT) {
      throw Refusal.invalid("the JSON body must be an object");
    }
    List<BatchItem> operations = null;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      if (!json.currentName().equals("operations")) {
        throw Refusal.invalid(
            "field '"
                + json.currentName()
                + "' is unknown; the only field of a batch is 'operations'");
      }
      operations = operations(json);
    }
    if (operations == null) {
      throw Refusal.invalid("field 'operations' is missing");
    }
    if (json.nextToken() != null) {
      throw Refusal.invalid("the body has trailing content after the JSON object");
    }
    return operations;
  }

  private static List<BatchItem> operations(JsonParser json) throws IOException, Refusal {
    if (json.nextToken() != JsonToken.START_ARRAY) {
      throw Refusal.invalid("field 'operations' must be an array");
    }
    List<BatchItem> operations = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (operations.size() == MAX_OPERATIONS) {
        throw Refusal.invalid(
            "a batch may have at most " + MAX_OPERATIONS + " operations; nothing was done");
      }
      operations.add(operation(json, "operations[" + operations.size() + "]"));
    }
    return operations;
  }

  private static BatchItem operation(JsonParser json, String at) throws IOException, Refusal {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw Refusal.invalid(at + " must be an object");
    }
    Map<String, String> fields = new HashMap<>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      if (fields.size() == MAX_FIELDS) {
        throw Refusal.invalid(at + " has more fields than any operation accepts");
      }
      JsonToken value = json.nextToken();
      if (value == JsonToken.VALUE_STRING) {
        fields.put(name, json.getText());
      } else if (value != JsonToken.VALUE_NULL) { // A JSON null is treated as an absent field.
        throw Refusal.invalid(at + "." + name + " must be a string");
      } else {
        fields.putIfAbsent(name, null);
      }
    }
    BatchItem.Kind kind =
        Arrays.stream(BatchItem.Kind.values())
            .filter(one -> one.label().equals(fields.get("op")))
            .findFirst()
            .orElseThrow(() -> Refusal.invalid(at + ".op must be get, put, delete or add"));
    for (String name : fields.keySet()) {
      if (!kind.fields().contains(name)) {
        throw Refusal.invalid(
            at + "." + name + " is unknown; supported fields: " + String.join(", ", kind.fields()));
      }
    }
    PartKind part = part(at, fields);
    if (kind == BatchItem.Kind.PUT && part == PartKind.SET) {
      fields.putIfAbsent("value", "");
    }
    for (String name : List.of("bucket", "key", "value", "number")) {
      boolean isNeeded = kind.fields().contains(name);
      if (isNeeded && fields.get(name) == null) {
        throw Refusal.invalid(at + "." + name + " is missing");
      }
    }
    return new BatchItem(kind, part, fields);
  }

  /**
   * Returns the type of container (map, set, list and so on) if the operation targets a single
   * element. Returns null if the operation targets the whole object.
   */
  private static @Nullable PartKind part(String at, Map<String, String> fields) throws Refusal {
    PartKind found = null;
    for (PartKind kind : PartKind.values()) {
      if (fields.get(kind.label()) != null) {
        if (found != null) {
          throw Refusal.invalid(
              "%s may name only one collection type, but has both '%s' and '%s'"
                  .formatted(at, found.label(), kind.label()));
        }
        found = kind;
      }
    }
    return found;
  }
}
