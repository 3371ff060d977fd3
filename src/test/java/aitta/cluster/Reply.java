package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP response from a node, with assertion helpers.
 *
 * @param request the request line, for failure messages
 * @param headers the response headers, by case-insensitive name
 */
public record Reply(String request, int status, Map<String, List<String>> headers, byte[] body) {
  public static final ObjectMapper JSON = new ObjectMapper();

  /** One of the conflicting versions in the JSON body of a 300 response. */
  public record Sibling(
      String etag, String contentType, String lastModified, byte[] value, boolean deleted) {
    /** The value as UTF-8, or {@code <deleted>} for a tombstone. */
    public String text() {
      return deleted ? "<deleted>" : new String(value, StandardCharsets.UTF_8);
    }
  }

  public Optional<String> header(String name) {
    List<String> values = headers.getOrDefault(name, List.of());
    return values.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", values));
  }

  /** Returns the header's value, or fails the test if the header is missing. */
  public String requireHeader(String name) {
    assertThat(header(name)).as("header %s of %s", name, this).isPresent();
    return header(name).orElseThrow();
  }

  public String context() {
    return requireHeader("Aitta-Context");
  }

  public String etag() {
    return requireHeader("ETag");
  }

  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  public JsonNode json() {
    try {
      return JSON.readTree(body);
    } catch (IOException e) {
      throw new UncheckedIOException("the response body is not JSON: " + this, e);
    }
  }

  /** Asserts that this is a 300 response and returns the siblings in its JSON body. */
  public List<Sibling> siblings() {
    expect(300);
    List<Sibling> found = new ArrayList<>();
    for (JsonNode one : json().path("siblings")) {
      boolean deleted = one.path("deleted").asBoolean(false);
      byte[] value = deleted ? null : Base64.getDecoder().decode(one.path("value").asText());
      found.add(
          new Sibling(
              one.path("etag").asText(),
              one.path("contentType").asText(),
              one.path("lastModified").asText(),
              value,
              deleted));
    }
    return found;
  }

  /** Returns the sorted values of a 300 response. A tombstone is shown as {@code <deleted>}. */
  public List<String> siblingTexts() {
    return siblings().stream().map(Sibling::text).sorted().toList();
  }

  public Reply expect(int wanted) {
    assertThat(status).as("status of %s", this).isEqualTo(wanted);
    return this;
  }

  /** Asserts that this is a complete RFC 9457 problem document with the given status and type. */
  public Reply expectProblem(int wanted, String name) {
    expect(wanted);
    assertThat(requireHeader("Content-Type"))
        .as("type of %s", this)
        .startsWith("application/problem+json");
    JsonNode problem = json();
    assertThat(problem.path("type").asText()).as("type in %s", this).isEqualTo("/problems/" + name);
    assertThat(problem.path("title").asText()).as("title in %s", this).isNotBlank();
    assertThat(problem.path("status").asInt()).as("status in %s", this).isEqualTo(wanted);
    assertThat(problem.path("detail").asText()).as("detail in %s", this).isNotBlank();
    return this;
  }

  @Override
  public String toString() {
    String shown = text().length() > 500 ? text().substring(0, 500) + "…" : text();
    return request + " -> " + status + " " + headers + " " + shown;
  }
}
