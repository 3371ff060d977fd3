package aitta.client;

import aitta.api.text.Json;
import aitta.api.text.KeyText;
import aitta.client.MemoryStore.Cell;
import aitta.client.MemoryStore.FakeVersion;
import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.core.model.Key;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * A fake cluster of in-process HTTP servers that share one {@link MemoryStore}. It implements a
 * subset of the API for client and command-line tests that make many related calls.
 */
public final class MemoryCluster implements AutoCloseable {
  public static final int RANGES = 16;

  private final MemoryStore store = new MemoryStore();
  private final List<ScriptedNode> nodes = new ArrayList<>();
  private final List<RecordedRequest> all = new CopyOnWriteArrayList<>();
  private volatile Function<RecordedRequest, ScriptedResponse> intercept = request -> null;
  private volatile long ringVersion = 1;
  private final String ringId = UUID.randomUUID().toString();
  private volatile IntFunction<String> advertised = i -> nodes.get(i).address();
  private int deletionReports;

  public MemoryCluster(int size) {
    for (int i = 0; i < size; i++) {
      nodes.add(new ScriptedNode(this::answer));
    }
  }

  public ScriptedNode node(int index) {
    return nodes.get(index);
  }

  public String[] urls() {
    return nodes.stream().map(ScriptedNode::url).toArray(String[]::new);
  }

  /**
   * Installs an interceptor that sees each request first. If the interceptor returns null, the
   * request is handled normally.
   */
  public void intercept(Function<RecordedRequest, ScriptedResponse> other) {
    intercept = other;
  }

  /** Replaces the addresses that the cluster reports, by index of the node. */
  void advertise(IntFunction<String> addresses) {
    advertised = addresses;
  }

  /** Makes buckets strong without recording a request. */
  public void createStrong(String... buckets) {
    byte[] change = "{\"consistency\":\"strong\"}".getBytes(StandardCharsets.UTF_8);
    for (String bucket : buckets) {
      properties(new RecordedRequest("PUT", "/v1/buckets/" + bucket, Map.of(), change), bucket);
    }
  }

  /** Shifts the owners of every range by one node and increments the ring version. */
  public void rotateRing() {
    ringVersion++;
  }

  /**
   * Returns the requests to any node whose request line starts with {@code start}, in order of
   * arrival.
   */
  public List<RecordedRequest> requests(String start) {
    return all.stream().filter(request -> request.line().startsWith(start)).toList();
  }

  private List<String> owners(int range) {
    List<String> owners = new ArrayList<>();
    for (int i = 0; i < Math.min(3, nodes.size()); i++) {
      owners.add("n" + ((range + i + ringVersion - 1) % nodes.size() + 1));
    }
    return owners;
  }

  public int firstOwner(Key key) {
    return owners(key.range(RANGES)).get(0).charAt(1) - '1';
  }

  private ScriptedResponse answer(RecordedRequest request) {
    all.add(request);
    ScriptedResponse before = intercept.apply(request);
    return before != null ? before : route(request);
  }

  private ScriptedResponse route(RecordedRequest request) {
    Map<String, String> query = query(request.target());
    String[] path = request.path().substring(1).split("/");
    if (request.path().startsWith("/v1/cluster")) {
      return cluster(request, query);
    }
    if (request.path().equals("/v1/batch")) {
      return batch(request);
    }
    if (path.length == 2) {
      return buckets(query);
    }
    if (path.length == 3) {
      return properties(request, path[2]);
    }
    if (path.length == 4) {
      return request.method().equals("GET") ? keys(path[2], query) : deleteKeys(path[2], query);
    }
    if (path[3].equals("deletions")) {
      boolean over = deletionReports++ > 0;
      return ScriptedResponse.json(
          200,
          "{\"id\":\"1\",\"bucket\":\"%s\",\"prefix\":\"\",\"state\":\"%s\",\"deleted\":7}"
              .formatted(path[2], over ? "done" : "running"));
    }
    byte[] key = KeyText.decode(path[4]);
    if (path.length == 6 && path[5].equals("touch")) {
      return store.touch(path[2], key, query.get("ttl"));
    }
    String field = path.length == 7 ? path[5] + "/" + path[6] : null;
    return query.containsKey("explain")
        ? explain(path[2], key)
        : store.object(request, path[2], key, field, query);
  }

  private ScriptedResponse explain(String bucket, byte[] key) {
    return ScriptedResponse.json(
        200,
        ("{\"key\":\"%s\",\"range\":%d,\"replicas\":[{\"node\":\"n1\",\"role\":\"owner\","
                + "\"answered\":true,\"catchingUp\":false,\"versions\":[{\"etag\":\"v1\","
                + "\"deleted\":false,\"lastModified\":\"2026-11-22T00:00:00Z\",\"size\":3,"
                + "\"dot\":\"a:1\"}]},{\"node\":\"n2\",\"role\":\"owner\",\"answered\":false,"
                + "\"catchingUp\":false,\"versions\":[]}]}")
            .formatted(KeyText.encode(key), new Key(bucket, key).range(RANGES)));
  }

  private synchronized ScriptedResponse buckets(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    List<String> names =
        store.buckets().keySet().stream().filter(name -> name.startsWith(prefix)).toList();
    int from = Integer.parseInt(query.getOrDefault("cursor", "0"));
    int to = Math.min(names.size(), from + Integer.parseInt(query.getOrDefault("limit", "1000")));
    ObjectNode page = Json.MAPPER.createObjectNode();
    names.subList(from, to).forEach(page.putArray("buckets")::add);
    return ScriptedResponse.json(
        200, (to < names.size() ? page.put("next", "" + to) : page).toString());
  }

  private synchronized ScriptedResponse properties(RecordedRequest request, String bucket) {
    ObjectNode now =
        store
            .properties()
            .computeIfAbsent(
                bucket,
                name ->
                    json(
                        "{\"r\":\"quorum\",\"w\":\"quorum\",\"strict\":false,"
                            + "\"conflicts\":\"siblings\",\"ttl\":null,\"consistency\":\"eventual\"}"));
    if (request.method().equals("DELETE")) {
      store.properties().remove(bucket);
      return ScriptedResponse.of(204);
    }
    if (request.method().equals("PUT")) {
      now.setAll(json(request.text()));
    }
    return ScriptedResponse.json(200, now.toString());
  }

  private ScriptedResponse keys(String bucket, Map<String, String> query) {
    byte[] prefix = KeyText.decode(query.getOrDefault("prefix", ""));
    byte[] after = KeyText.decode(query.getOrDefault("after", ""));
    if (query.containsKey("cursor")) {
      after = Base64.getUrlDecoder().decode(query.get("cursor"));
    }
    int limit = Integer.parseInt(query.getOrDefault("limit", "1000"));
    ObjectNode page = Json.MAPPER.createObjectNode();
    ArrayNode keys = page.putArray("keys");
    synchronized (store) {
      byte[] last = null;
      for (Map.Entry<byte[], Cell> entry : store.bucket(bucket).tailMap(after, false).entrySet()) {
        byte[] key = entry.getKey();
        boolean matches =
            key.length >= prefix.length
                && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
        if (!matches || !entry.getValue().isLive()) {
          continue;
        }
        if (keys.size() == limit) {
          page.put("next", Base64.getUrlEncoder().withoutPadding().encodeToString(last));
          break;
        }
        last = key;
        add(keys, key, entry.getValue(), query.get("include"));
      }
    }
    return ScriptedResponse.json(200, page.toString());
  }

  private static void add(ArrayNode keys, byte[] key, Cell cell, String include) {
    if (include == null) {
      keys.add(KeyText.encode(key));
      return;
    }
    ObjectNode entry = Json.MAPPER.createObjectNode().put("key", KeyText.encode(key));
    if (cell.hasFields()) {
      entry.put("kind", cell.fields.firstKey().split("/")[0]);
    } else if (cell.versions.size() > 1) {
      long size = 0;
      ArrayNode siblings = entry.putArray("siblings");
      for (FakeVersion version : cell.versions) {
        ObjectNode sibling = versionJson(version, include);
        size += sibling.path("size").asLong();
        sibling.remove("size");
        siblings.add(sibling);
      }
      entry.put("size", size).put("etag", cell.etag());
    } else {
      entry.setAll(versionJson(cell.versions.get(0), include));
    }
    keys.add(entry);
  }

  private static ObjectNode versionJson(FakeVersion version, String include) {
    boolean value = include.equals("value") && version.value() != null;
    return value ? version.json().put("value", version.value()) : version.json();
  }

  private ScriptedResponse deleteKeys(String bucket, Map<String, String> query) {
    byte[] prefix = KeyText.decode(query.getOrDefault("prefix", ""));
    synchronized (store) {
      store
          .bucket(bucket)
          .keySet()
          .removeIf(key ->
              key.length >= prefix.length
                  && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length));
    }
    return ScriptedResponse.of(202).with("Location", "/v1/buckets/" + bucket + "/deletions/1");
  }

  private ScriptedResponse batch(RecordedRequest request) {
    ObjectNode answer = Json.MAPPER.createObjectNode();
    ArrayNode results = answer.putArray("results");
    for (JsonNode operation : json(request.text()).path("operations")) {
      results.add(one(operation));
    }
    return ScriptedResponse.json(200, answer.toString());
  }

  /** Handles one operation of a batch as if it were a separate request. */
  private ObjectNode one(JsonNode operation) {
    String op = operation.path("op").asText();
    Map<String, String> headers = new HashMap<>();
    Map<String, String> fields =
        Map.of(
            "contentType", "content-type",
            "contentEncoding", "content-encoding",
            "context", "aitta-context",
            "ifMatch", "if-match",
            "ifNoneMatch", "if-none-match");
    fields.forEach((field, header) -> {
      if (operation.has(field)) {
        headers.put(header, operation.path(field).asText());
      }
    });
    Map<String, String> query =
        operation.has("ttl") ? Map.of("ttl", operation.path("ttl").asText()) : Map.of();
    byte[] value = Base64.getDecoder().decode(operation.path("value").asText(""));
    String method = op.equals("put") ? "PUT" : op.equals("get") ? "GET" : "DELETE";
    String bucket = operation.path("bucket").asText();
    byte[] key = KeyText.decode(operation.path("key").asText());
    RecordedRequest singleRequest =
        new RecordedRequest(method, "/" + bucket + "/" + operation.path("key"), headers, value);
    ScriptedResponse before = intercept.apply(singleRequest);
    ScriptedResponse answer =
        before != null ? before : store.object(singleRequest, bucket, key, field(operation), query);
    ObjectNode result = Json.MAPPER.createObjectNode().put("status", answer.status());
    Map<String, String> responseHeaders = answer.headers();
    if (responseHeaders.containsKey("Aitta-Context")) {
      result.put("context", responseHeaders.get("Aitta-Context"));
    }
    if (responseHeaders.containsKey("ETag")) {
      result.put("etag", responseHeaders.get("ETag").replace("\"", ""));
    }
    String text = new String(answer.body(), StandardCharsets.UTF_8);
    if (responseHeaders.containsKey("Aitta-Kind")) {
      result.setAll(json(text));
    } else if (answer.status() == 200) {
      result.put("value", answer.body()).put("contentType", responseHeaders.get("Content-Type"));
      result.put("contentEncoding", responseHeaders.get("Content-Encoding"));
    } else if (answer.status() == 300) {
      result.set("siblings", json(text).get("siblings"));
    } else if (answer.status() > 404 || answer.status() > 399 && !op.equals("get")) {
      result.set("problem", json(text));
    }
    return result;
  }

  /**
   * Returns the kind and name of the field that a batch operation addresses, or null if it
   * addresses a whole key.
   */
  private static String field(JsonNode operation) {
    for (String kind : List.of("map", "set", "ranking")) {
      if (operation.has(kind)) {
        return kind + "/" + operation.path(kind).asText();
      }
    }
    return null;
  }

  private ScriptedResponse cluster(RecordedRequest request, Map<String, String> query) {
    switch (request.path()) {
      case "/v1/cluster":
        return ScriptedResponse.json(200, report().toString());
      case "/v1/cluster/ring":
        return ScriptedResponse.json(200, ring().toString());
      case "/v1/cluster/locate":
        Key key = new Key(query.get("bucket"), KeyText.decode(query.get("key")));
        ObjectNode location = Json.MAPPER.createObjectNode().put("hash", key.token().toString());
        location.put("range", key.range(RANGES));
        owners(key.range(RANGES)).forEach(location.putArray("owners")::add);
        location.putArray("standIns");
        return ScriptedResponse.json(200, location.toString());
      case "/v1/cluster/repair":
        if (query.containsKey("accept-loss") && !query.containsKey("dry-run")) {
          return ScriptedResponse.json(202, "{\"accepted\":2,\"silent\":[\"n2\",\"n3\"]}");
        }
        return request.method().equals("POST") && !query.containsKey("dry-run")
            ? ScriptedResponse.of(202)
            : ScriptedResponse.json(
                200,
                "{\"ranges\":[{\"range\":0,\"lastRun\":\"2026-11-22T00:00:00Z\",\"keysCompared\":2,"
                    + "\"keysRepaired\":1,\"inSync\":true,\"waitingFor\":[]},"
                    + "{\"range\":1,\"lastRun\":null,"
                    + "\"keysCompared\":0,\"keysRepaired\":0,\"inSync\":false,"
                    + "\"waitingFor\":[]}],\"heldUpBy\":[]}");
      default:
        return query.containsKey("dry-run")
            ? ScriptedResponse.json(
                200, "{\"moves\":[{\"range\":3,\"from\":\"n1\",\"to\":\"n2\"}]}")
            : ScriptedResponse.of(202);
    }
  }

  private ObjectNode report() {
    ObjectNode report = Json.MAPPER.createObjectNode().put("node", "n1").put("replicas", 3);
    report.put("ranges", RANGES).put("ringVersion", ringVersion);
    ArrayNode array = report.putArray("nodes");
    for (int i = 0; i < nodes.size(); i++) {
      ObjectNode node = array.addObject().put("id", "n" + (i + 1));
      node.put("address", "127.0.0.1:" + (7600 + i)).put("http", advertised.apply(i));
      node.put("zone", "default").put("weight", 1.0).put("status", "up").put("rangesOwned", RANGES);
      node.put("version", "1." + i + ".0").put("commit", "abc" + i);
      node.put("keys", 5).put("bytes", 2048).put("hintsHeld", 0).putObject("hintsFor");
      node.put("catchingUp", 0).put("diskFull", false).put("setAside", 0);
    }
    report.putArray("transfers");
    report.putArray("heldUpBy");
    return report;
  }

  private ObjectNode ring() {
    ObjectNode ring =
        Json.MAPPER
            .createObjectNode()
            .put("id", ringId)
            .put("version", ringVersion)
            .put("replicas", 3);
    ArrayNode ranges = ring.putArray("ranges");
    for (int i = 0; i < RANGES; i++) {
      String digit = Integer.toHexString(i);
      ObjectNode range = ranges.addObject().put("range", i).put("from", digit + "0".repeat(31));
      range.put("to", digit + "f".repeat(31)).put("version", 1);
      owners(i).forEach(range.putArray("owners")::add);
      range.putArray("pending");
    }
    return ring;
  }

  private static Map<String, String> query(String target) {
    Map<String, String> query = new HashMap<>();
    int queryStart = target.indexOf('?');
    if (queryStart >= 0) {
      for (String pair : target.substring(queryStart + 1).split("&")) {
        query.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
      }
    }
    return query;
  }

  private static ObjectNode json(String text) {
    try {
      return (ObjectNode) Json.MAPPER.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    nodes.forEach(ScriptedNode::close);
  }
}
