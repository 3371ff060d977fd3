package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that the OpenAPI document matches the implemented routes. */
class OpenApiTest {
  /** The routes of the console and the documentation, which are not part of the API. */
  static final List<String> PAGES = List.of("/", "/console/{file}", "/docs", "/docs/{file}");

  private static final List<String> METHODS = List.of("get", "head", "put", "post", "delete");

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static JsonNode document;

  @BeforeAll
  static void read() throws Exception {
    RawConnection.Response response = http.send("GET /v1/openapi.json");
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.header("content-type")).isEqualTo("application/json");
    document = Json.MAPPER.readTree(response.body());
    assertThat(document.get("openapi").asText()).startsWith("3.1");
  }

  private static Map<String, TreeSet<String>> documented() {
    Map<String, TreeSet<String>> all = new TreeMap<>();
    for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
      TreeSet<String> methods = new TreeSet<>();
      path.getValue()
          .properties()
          .forEach(operation -> methods.add(operation.getKey().toUpperCase(Locale.ROOT)));
      all.put(path.getKey(), methods);
    }
    return all;
  }

  /**
   * Pekko routes cannot be enumerated, so this test probes them. It extends every prefix of a
   * documented path with every literal segment in the source of {@code ApiRoutes}, and sends
   * OPTIONS to learn the allowed methods.
   */
  @Test
  void documentedPathsAndMethodsMatchTheRoutes() throws Exception {
    Map<String, TreeSet<String>> documented = documented();
    assertThat(documented.keySet()).doesNotContainAnyElementsOf(PAGES);
    PAGES.forEach(page -> documented.put(page, new TreeSet<>(List.of("GET", "HEAD"))));
    Set<String> segments = literalSegmentsOfRoutes();
    assertThat(segments)
        .containsExactlyInAnyOrderElementsOf(
            documented.keySet().stream()
                .flatMap(path -> Stream.of(path.split("/")))
                .filter(segment -> !segment.isEmpty() && !segment.startsWith("{"))
                .collect(Collectors.toSet()));
    segments.add("{name}");
    Set<String> paths = new TreeSet<>(documented.keySet());
    for (String path : documented.keySet()) {
      for (int end = path.length(); end >= 0; end = path.lastIndexOf('/', end - 1)) {
        String prefix = path.substring(0, end);
        segments.forEach(segment -> paths.add(prefix + "/" + segment));
      }
    }
    try (RawConnection connection = http.connect()) {
      for (String path : paths) {
        String concrete = path.replaceAll("\\{\\w+}", "x");
        connection.send(TestHttpServer.request("OPTIONS " + concrete, ""));
        String allow = connection.read().header("allow");
        Set<String> allowed = new TreeSet<>(allow == null ? List.of() : List.of(allow.split(", ")));
        allowed.remove("OPTIONS");
        Set<String> expected = new TreeSet<>();
        documented.forEach((template, methods) -> {
          if (concrete.matches(template.replaceAll("\\{\\w+}", "[^/]*"))) {
            expected.addAll(methods);
          }
        });
        assertThat(allowed).as(path).isEqualTo(expected);
      }
    }
  }

  private static Set<String> literalSegmentsOfRoutes() throws IOException {
    String source =
        Files.readString(Path.of("src/main/java/aitta/server/frontend/http/ApiRoutes.java"));
    return Pattern.compile("(?:path|pathPrefix|segment|slash)\\(\\s*\"([^\"]+)\"")
        .matcher(source)
        .results()
        .map(literal -> literal.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Finds out which query parameters each endpoint supports by sending an unknown parameter. The
   * error message lists the supported parameters.
   */
  @Test
  void documentedQueryParametersMatchTheRoutes() throws Exception {
    for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        String method = operation.getKey().toUpperCase(Locale.ROOT);
        assertThat(METHODS).contains(operation.getKey());
        if (method.equals("HEAD")) {
          assertThat(operation.getValue().get("parameters"))
              .isEqualTo(path.getValue().get("get").get("parameters"));
          continue;
        }
        String request = method + " " + concrete(path.getKey());
        RawConnection.Response response = http.send(request + "?nobody-knows=1");
        assertThat(known(response)).as(request).isEqualTo(parameters(operation.getValue()));
      }
    }
  }

  private static TreeSet<String> known(RawConnection.Response response) throws Exception {
    if (response.status() != 400) {
      return new TreeSet<>(); // The endpoint ignores query parameters.
    }
    String detail = Json.MAPPER.readTree(response.body()).get("detail").asText();
    int list = detail.indexOf("supported parameters: ");
    assertThat(list >= 0 || detail.endsWith("takes no parameters")).as(detail).isTrue();
    return list < 0
        ? new TreeSet<>()
        : new TreeSet<>(
            List.of(detail.substring(list + "supported parameters: ".length()).split(", ")));
  }

  private static TreeSet<String> parameters(JsonNode operation) {
    TreeSet<String> names = new TreeSet<>();
    for (JsonNode parameter : resolved(operation)) {
      if (parameter.get("in").asText().equals("query")) {
        names.add(parameter.get("name").asText());
      }
    }
    return names;
  }

  private static List<JsonNode> resolved(JsonNode operation) {
    List<JsonNode> parameters = new ArrayList<>();
    operation.path("parameters").forEach(parameter -> parameters.add(resolve(parameter)));
    return parameters;
  }

  private static JsonNode resolve(JsonNode node) {
    JsonNode ref = node.get("$ref");
    if (ref == null) {
      return node;
    }
    JsonNode found = document.at(ref.asText().substring(1));
    assertThat(found.isMissingNode()).as(ref.asText()).isFalse();
    return found;
  }

  private static String concrete(String template) {
    return template
        .replace("{bucket}", "b")
        .replace("{key}", "k")
        .replace("{id}", "n1.0")
        .replace("{scope}", "bucket=b")
        .replace("{name}", "monday");
  }

  @Test
  void documentIsInternallyConsistent() {
    document
        .findValues("$ref")
        .forEach(
            ref -> assertThat(document.at(ref.asText().substring(1)).isMissingNode()).isFalse());
    List<String> names = document.findValuesAsText("operationId");
    assertThat(names).doesNotHaveDuplicates();
    document
        .get("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(operation -> {
                  JsonNode description = operation.getValue();
                  assertThat(description.path("summary").asText()).isNotBlank();
                  assertThat(description.get("responses").size()).isGreaterThan(1);
                  for (JsonNode parameter : resolved(description)) {
                    boolean inPath = parameter.get("in").asText().equals("path");
                    String name = "{" + parameter.get("name").asText() + "}";
                    assertThat(path.getKey().contains(name)).isEqualTo(inPath);
                  }
                }));
  }

  /** A generator creates one class per tag. */
  @Test
  void everyOperationHasOneDeclaredTag() {
    List<String> declared = document.get("tags").findValuesAsText("name");
    for (JsonNode operation : document.findParents("operationId")) {
      assertThat(operation.path("tags"))
          .as(operation.get("operationId").asText())
          .singleElement()
          .extracting(JsonNode::asText)
          .isIn(declared);
    }
  }

  /** A generated client omits or corrupts a body that has no schema. */
  @Test
  void everyBodyHasASchema() {
    assertThat(document.findValues("content"))
        .isNotEmpty()
        .allSatisfy(content -> assertThat(content).allMatch(type -> type.has("schema")));
  }

  /** A generated client would fail when it parses the missing body. */
  @Test
  void responsesToHeadHaveNoBody() {
    for (JsonNode head : document.get("paths").findValues("head")) {
      assertThat(head.get("responses")).noneMatch(response -> resolve(response).has("content"));
    }
  }

  @Test
  void parametersThatTakeTrueOrFalseAreBooleans() {
    assertThat(document.findParents("in"))
        .filteredOn(parameter -> parameter.path("example").asText().equals("true"))
        .isNotEmpty()
        .allMatch(parameter -> parameter.at("/schema/type").asText().equals("boolean"));
  }

  @Test
  void responsesOfAReadDeclareTheHeadersThatTheServerSends() throws Exception {
    String key = "/v1/buckets/b/keys/k";
    expectDeclaredHeaders(404, http.send("GET " + key));
    http.sendWithBody("PUT " + key + "?ttl=1h", "rye");
    expectDeclaredHeaders(200, http.send("GET " + key));
    http.sendWithBody("PUT " + key, "oats", "Aitta-Context: none");
    expectDeclaredHeaders(300, http.send("GET " + key));
  }

  private static void expectDeclaredHeaders(int status, RawConnection.Response response) {
    assertThat(response.status()).isEqualTo(status);
    JsonNode read = document.get("paths").get("/v1/buckets/{bucket}/keys/{key}").get("get");
    JsonNode declared = resolve(read.at("/responses/" + status)).path("headers");
    assertThat(response.headers())
        .extracting(Map.Entry::getKey)
        .filteredOn(name -> name.matches("aitta-.*|etag"))
        .contains("aitta-context")
        .isSubsetOf(
            declared.properties().stream()
                .map(header -> header.getKey().toLowerCase(Locale.ROOT))
                .toList());
  }

  @Test
  void serverAcceptsTheDocumentedParameterExamples() throws Exception {
    http.sendWithBody("PUT /v1/buckets/b/keys/k", "v");
    for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
      JsonNode get = path.getValue().get("get");
      if (get == null) {
        continue;
      }
      for (JsonNode parameter : resolved(get)) {
        JsonNode example = parameter.get("example");
        String request = "GET " + concrete(path.getKey());
        if (example != null && parameter.path("required").isMissingNode()) {
          String name = parameter.get("name").asText();
          int status = http.send(request + "?" + name + "=" + example.asText()).status();
          assertThat(status).as(request + " " + name).isNotIn(400, 405);
        }
      }
    }
  }
}
