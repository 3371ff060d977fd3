package aitta.client;

import aitta.api.text.Json;
import aitta.api.text.KeyText;
import aitta.client.transport.Failures;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpReply;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One page of the keys of a bucket.
 *
 * @param next the cursor of the next page, or null on the last page
 */
record ListingPage(List<ListedKey> keys, @Nullable String next) {
  public ListingPage {
    keys = List.copyOf(keys);
  }

  static ListingPage of(String bucket, HttpCall call, HttpReply reply) {
    JsonNode page = ResultParser.json(call, reply, JsonNode.class);
    JsonNode keys = page.path("keys");
    if (!keys.isArray()) {
      throw Failures.bad(call, reply, "is not a page of keys", null);
    }
    try {
      List<ListedKey> found = new ArrayList<>(keys.size());
      for (JsonNode entry : keys) {
        found.add(listed(bucket, entry));
      }
      return new ListingPage(found, page.path("next").asText(null));
    } catch (IOException | IllegalArgumentException e) {
      throw Failures.bad(call, reply, "is not a page of keys", e);
    }
  }

  /**
   * Parses a listing entry, which is either a percent-encoded key or a JSON object with metadata.
   */
  static ListedKey listed(String bucket, JsonNode entry) throws JsonProcessingException {
    if (entry.isTextual()) {
      return new ListedKey(
          new Key(bucket, KeyText.decode(entry.asText())), null, null, null, List.of());
    }
    Key key = new Key(bucket, KeyText.decode(entry.path("key").asText()));
    List<ListedKey.Listed> versions = new ArrayList<>();
    if (entry.has("siblings")) {
      for (JsonNode sibling : entry.path("siblings")) {
        versions.add(Json.MAPPER.treeToValue(sibling, ListedKey.Listed.class));
      }
    } else if (entry.has("etag")) {
      versions.add(Json.MAPPER.treeToValue(entry, ListedKey.Listed.class));
    }
    Long size = entry.has("size") ? (Long) entry.path("size").asLong() : null;
    PartKind kind =
        entry.has("kind")
            ? PartKind.valueOf(entry.path("kind").asText().toUpperCase(Locale.ROOT))
            : null;
    String expires = kind == null ? null : entry.path("expires").asText(null);
    return new ListedKey(key, kind, size, expires, versions);
  }
}
