package aitta.cli.local;

import aitta.api.text.Json;
import aitta.client.TrustedServers;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Queries the readiness endpoint of a node. */
final class ReadyProbe {
  /**
   * The result of a readiness probe.
   *
   * @param detail the reason why the node is not ready, taken from the node's response if possible
   */
  record ProbeResult(boolean ready, String detail) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final HttpClient client;
  private final Duration timeout;

  /**
   * Creates a probe with the default timeout.
   *
   * @param authorities the PEM file of trusted CA certificates, or null if the nodes use plain HTTP
   * @throws CannotStartException if the file cannot be read
   */
  ReadyProbe(@Nullable Path authorities) {
    this(authorities, TIMEOUT);
  }

  ReadyProbe(@Nullable Path authorities, Duration timeout) {
    this.timeout = timeout;
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
    if (authorities != null) {
      try {
        builder.sslContext(TrustedServers.in(authorities));
      } catch (IllegalArgumentException e) {
        throw new CannotStartException("AITTA_TLS_CA: " + e.getMessage(), e);
      }
    }
    client = builder.build();
  }

  ProbeResult probe(NodePlan node) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(node.http().resolve("/health/ready")).timeout(timeout).build();
    try {
      HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
      return response.statusCode() == 200
          ? new ProbeResult(true, "ready")
          : new ProbeResult(false, detail(response));
    } catch (SSLException e) {
      return new ProbeResult(
          false,
          "the node's TLS certificate cannot be verified with AITTA_TLS_CA: " + messageOf(e));
    } catch (IOException e) {
      // The node is not listening yet. If its startup fails, the caller sees the process exit.
      return new ProbeResult(false, "starting");
    }
  }

  private static @Nullable String messageOf(SSLException failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage();
  }

  private static String detail(HttpResponse<String> response) {
    String otherwise = "responds with HTTP status " + response.statusCode();
    try {
      JsonNode detail = Json.MAPPER.readTree(response.body()).path("detail");
      return detail.isTextual() ? detail.textValue() : otherwise;
    } catch (JsonProcessingException e) {
      return otherwise; // The body is not a problem document, so report only the status.
    }
  }
}
