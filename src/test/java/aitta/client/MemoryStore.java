package aitta.client;

import aitta.api.text.DurationText;
import aitta.api.text.Json;
import aitta.api.text.KeyText;
import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * An in-memory store that implements just enough of the API to test clients. Each version has a
 * number, and a causal context lists the version numbers that it covers. Like a real node, the
 * store rejects fields, time-to-live renewals and preconditions unless the bucket is strong.
 */
final class MemoryStore {
  /** One version of a key. A null value represents a tombstone. */
  record FakeVersion(int number, byte[] value, String type, String encoding, Instant expires) {
    String etag() {
      return "v" + number;
    }

    ObjectNode json() {
      ObjectNode json = Json.MAPPER.createObjectNode().put("etag", etag());
      json.put("lastModified", "2026-11-22T00:00:00Z");
      if (value == null) {
        return json.put("deleted", true);
      }
      json.put("contentType", type).put("size", value.length);
      if (encoding != null) {
        json.put("contentEncoding", encoding);
      }
      if (expires != null) {
        json.put("expires", expires.toString());
      }
      return json;
    }
  }

  /** The current versions of a key, and the numbers of all versions that it has ever had. */
  static final class Cell {
    final List<FakeVersion> versions = new ArrayList<>();
    final Set<Integer> seen = new TreeSet<>();

    /** The object's fields, keyed by kind and percent-encoded name, as in {@code map/apples}. */
    final NavigableMap<String, Cell> fields = new TreeMap<>();

    boolean isLive() {
      return hasFields() || versions.stream().anyMatch(version -> version.value() != null);
    }

    boolean hasFields() {
      return fields.values().stream().anyMatch(Cell::isLive);
    }

    String etag() {
      return versions.stream().map(FakeVersion::etag).collect(Collectors.joining("+"));
    }
  }

  private static final int FIELDS = 150; // The number of fields per page.

  private final Map<String, NavigableMap<byte[], Cell>> buckets = new TreeMap<>();
  private final Map<String, ObjectNode> properties = new ConcurrentHashMap<>();
  private int numbers;

  Map<String, NavigableMap<byte[], Cell>> buckets() {
    return buckets;
  }

  Map<String, ObjectNode> properties() {
    return properties;
  }

  private boolean isStrong(String bucket) {
    ObjectNode known = properties.get(bucket);
    return known != null && known.path("consistency").asText().equals("strong");
  }

  NavigableMap<byte[], Cell> bucket(String name) {
    return buckets.computeIfAbsent(name, bucket -> new TreeMap<>(Arrays::compareUnsigned));
  }

  /**
   * Handles a request to {@code /v1/buckets/{bucket}/keys/{key}}.
   *
   * @param field the addressed field, as in {@code map/apples}, or null for the whole key
   */
  synchronized ScriptedResponse object(
      RecordedRequest request, String bucket, byte[] key, String field, Map<String, String> query) {
    boolean isConditional =
        request.header("If-Match") != null || request.header("If-None-Match") != null;
    if ((field != null || isConditional) && !isStrong(bucket)) {
      return ScriptedResponse.problem(409, "strong-bucket-required");
    }
    Cell object = bucket(bucket).computeIfAbsent(key, name -> new Cell());
    if (field == null && !request.method().equals("GET")) {
      object.fields.clear();
    } else if (field == null && object.hasFields()) {
      return page(object, query.get("cursor"));
    }
    Cell cell = field == null ? object : object.fields.computeIfAbsent(field, name -> new Cell());
    switch (request.method()) {
      case "GET":
        return read(cell, query.get("sibling"));
      case "DELETE":
        return write(cell, request, null, query);
      default:
        return write(cell, request, request.body(), query);
    }
  }

  /** Returns one page of an object's fields. Pages are small so that tests exercise pagination. */
  private static ScriptedResponse page(Cell object, String cursor) {
    ObjectNode page = Json.MAPPER.createObjectNode();
    NavigableMap<String, Cell> rest =
        cursor == null
            ? object.fields
            : object.fields.tailMap(
                new String(KeyText.decode(cursor), StandardCharsets.UTF_8), false);
    for (Map.Entry<String, Cell> entry : rest.entrySet()) {
      String[] kindAndName = entry.getKey().split("/", 2);
      page.put("kind", kindAndName[0]);
      if (!entry.getValue().isLive()) {
        continue;
      }
      ObjectNode field = page.withArray("fields").addObject().put("field", kindAndName[1]);
      List<FakeVersion> versions = entry.getValue().versions;
      field.put("etag", entry.getValue().etag());
      if (versions.get(0).type().equals("text/plain")) {
        field.put("number", new String(versions.get(0).value(), StandardCharsets.US_ASCII));
      } else if (!kindAndName[0].equals("set")) {
        field.setAll(versions.get(0).json().put("value", versions.get(0).value()));
      }
      if (page.path("fields").size() == FIELDS && !rest.lastKey().equals(entry.getKey())) {
        page.put("next", entry.getKey());
        break;
      }
    }
    return ScriptedResponse.json(200, page.toString())
        .with("Aitta-Kind", page.path("kind").asText());
  }

  synchronized ScriptedResponse touch(String bucket, byte[] key, String ttl) {
    if (!isStrong(bucket)) {
      return ScriptedResponse.problem(409, "strong-bucket-required");
    }
    Cell cell = bucket(bucket).computeIfAbsent(key, name -> new Cell());
    if (!cell.isLive()) {
      return ScriptedResponse.problem(404, "not-found").with("Aitta-Context", context(cell.seen));
    }

    FakeVersion old = cell.versions.get(0);
    return stored(cell, cell.seen, old.value(), old.type(), old.encoding(), expiry(ttl));
  }

  private ScriptedResponse read(Cell cell, String sibling) {
    if (!cell.isLive()) {
      return ScriptedResponse.problem(404, "not-found").with("Aitta-Context", context(cell.seen));
    }
    if (sibling == null && cell.versions.size() > 1) {
      String body =
          cell.versions.stream()
              .map(version -> {
                ObjectNode json = version.json();
                return version.value() == null ? json : json.put("value", version.value());
              })
              .map(ObjectNode::toString)
              .collect(Collectors.joining(",", "{\"siblings\":[", "]}"));
      return ScriptedResponse.json(300, body)
          .with("ETag", '"' + cell.etag() + '"')
          .with("Aitta-Context", context(cell.seen));
    }
    for (FakeVersion version : cell.versions) {
      if (sibling == null || sibling.equals(version.etag())) {
        return value(version, sibling == null ? cell.seen : Set.of(version.number()));
      }
    }
    return ScriptedResponse.problem(404, "not-found").with("Aitta-Context", context(cell.seen));
  }

  private static ScriptedResponse value(FakeVersion version, Set<Integer> seen) {
    ScriptedResponse response =
        ScriptedResponse.of(200)
            .with("ETag", '"' + version.etag() + '"')
            .with("Aitta-Context", context(seen))
            .with("Content-Type", version.type())
            .with("Last-Modified", "Sun, 22 Nov 2026 00:00:00 GMT")
            .body(version.value());
    if (version.encoding() != null) {
      response = response.with("Content-Encoding", version.encoding());
    }
    return version.expires() == null
        ? response
        : response.with(
            "Aitta-Expires",
            DateTimeFormatter.RFC_1123_DATE_TIME.format(
                version.expires().atOffset(ZoneOffset.UTC)));
  }

  private ScriptedResponse write(
      Cell cell, RecordedRequest request, byte[] value, Map<String, String> query) {
    String match = request.header("If-Match");
    boolean fails =
        request.header("If-None-Match") != null && cell.isLive()
            || match != null
                && !(match.equals("*") ? cell.isLive() : match.contains('"' + cell.etag() + '"'));
    if (fails) {
      ScriptedResponse failed =
          ScriptedResponse.problem(412, "precondition-failed")
              .with("Aitta-Context", context(cell.seen));
      return cell.isLive() ? failed.with("ETag", '"' + cell.etag() + '"') : failed;
    }
    String type = request.header("Content-Type");
    String encoding = request.header("Content-Encoding");
    Set<Integer> covered = covered(cell, request.header("Aitta-Context"));
    ScriptedResponse response =
        stored(cell, covered, value, type, encoding, expiry(query.get("ttl")));
    return query.containsKey("return") ? read(cell, null) : response;
  }

  private ScriptedResponse stored(
      Cell cell,
      Set<Integer> covered,
      byte[] value,
      String type,
      String encoding,
      Instant expires) {
    Set<Integer> seen = new TreeSet<>(covered);
    FakeVersion version =
        new FakeVersion(
            ++numbers, value, type == null ? Value.OCTET_STREAM : type, encoding, expires);
    cell.versions.removeIf(old -> seen.contains(old.number()));
    cell.versions.add(version);
    seen.add(version.number());
    cell.seen.addAll(seen);
    ScriptedResponse response = ScriptedResponse.of(204).with("Aitta-Context", context(seen));
    return value == null ? response : response.with("ETag", '"' + version.etag() + '"');
  }

  private static Instant expiry(String ttl) {
    return ttl == null ? null : Instant.parse("2026-11-22T00:00:00Z").plus(DurationText.parse(ttl));
  }

  private static Set<Integer> covered(Cell cell, String context) {
    if (context == null) {
      return Set.copyOf(cell.seen);
    }
    return context.equals("none") || context.equals("c")
        ? Set.of()
        : Arrays.stream(context.substring(1).split("-"))
            .map(Integer::valueOf)
            .collect(Collectors.toSet());
  }

  private static String context(Set<Integer> seen) {
    return seen.stream().sorted().map(String::valueOf).collect(Collectors.joining("-", "c", ""));
  }

  static String text(byte[] key) {
    return KeyText.encode(key);
  }
}
