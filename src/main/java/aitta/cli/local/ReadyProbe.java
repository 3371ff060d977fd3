package aitta.cli.local;

import aitta.api.Json;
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

/** Asks a node whether it is ready. */
final class ReadyProbe {
  /**
   * Answer of a node; {@code detail} is the reason why it is not ready, in the node's own words if
   * it gave any.
   */
  record Answer(boolean ready, String detail) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final HttpClient client;
  private final Duration timeout;

  /**
   * @param authorities PEM file of the authorities trusted for https; null where the nodes speak
   *     http
   * @throws CannotStartException if it cannot be read
   */
  ReadyProbe(Path authorities) {
    this(authorities, TIMEOUT);
  }

  ReadyProbe(Path authorities, Duration timeout) {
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

  Answer ask(NodePlan node) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(node.http().resolve("/health/ready")).timeout(timeout).build();
    try {
      HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
      return response.statusCode() == 200
          ? new Answer(true, "ready")
          : new Answer(false, detail(response));
    } catch (SSLException e) {
      return new Answer(
          false, "shows no certificate that AITTA_TLS_CA answers for: " + messageOf(e));
    } catch (IOException e) {
      // It does not listen yet; if it never will, its process ends.
      return new Answer(false, "starting");
    }
  }

  private static String messageOf(SSLException failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage();
  }

  private static String detail(HttpResponse<String> response) {
    String otherwise = "answers " + response.statusCode();
    try {
      JsonNode detail = Json.MAPPER.readTree(response.body()).path("detail");
      return detail.isTextual() ? detail.textValue() : otherwise;
    } catch (JsonProcessingException e) {
      return otherwise; // not a problem document, so the status has to do
    }
  }
}
