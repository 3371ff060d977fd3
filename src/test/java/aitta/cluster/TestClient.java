package aitta.cluster;

import static org.awaitility.Awaitility.await;

import aitta.testing.TestLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A blocking HTTP client for one node. It uses the JDK's client and no Aitta code. Headers are
 * passed as alternating names and values.
 *
 * <p>Paths are sent verbatim: the JDK neither normalizes dot segments nor decodes anything.
 */
public final class TestClient {

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NEVER)
          .connectTimeout(TestLimits.WAIT)
          .build();

  private final URI base;

  public TestClient(String host, int port) {
    this.base = URI.create("http://" + host + ":" + port);
  }

  public URI base() {
    return base;
  }

  public Reply get(String path, String... headers) {
    return send("GET", path, null, headers);
  }

  public Reply head(String path, String... headers) {
    return send("HEAD", path, null, headers);
  }

  public Reply put(String path, String body, String... headers) {
    return send("PUT", path, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  public Reply put(String path, byte[] body, String... headers) {
    return send("PUT", path, body, headers);
  }

  public Reply post(String path, String body, String... headers) {
    return send("POST", path, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  public Reply delete(String path, String... headers) {
    return send("DELETE", path, null, headers);
  }

  /** Sends a {@code PUT} with a JSON body, for example to change a bucket's properties. */
  public Reply putJson(String path, String json) {
    return put(path, json, "Content-Type", "application/json");
  }

  /** Requests a replication plan, such as {@code 5} or {@code eu=3,us=3}. */
  public Reply putPlan(String plan) {
    return putJson("/v1/cluster/replicas", "{\"plan\":\"" + plan + "\"}");
  }

  /** Creates a strong bucket with a fresh name, which it returns. All nodes must be reachable. */
  public String createStrongBucket(String stem) {
    String bucket = Paths.fresh(stem);
    putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    return bucket;
  }

  /**
   * Writes a value so that it is the only version on all owners. A write whose first owner is slow
   * can be stored twice, as two siblings. In that case this method repeats the write, which
   * replaces both siblings.
   */
  public void putWithoutSiblings(String path, String value) {
    await("a single version of " + path)
        .pollDelay(Duration.ZERO)
        .until(() -> {
          put(path + "?w=all&timeout=60s", value).expect(204);
          return get(path + "?r=all&timeout=60s").status() == 200;
        });
  }

  /**
   * Sends one request and waits for its response.
   *
   * @throws UncheckedIOException if the connection was refused, broke or timed out
   */
  public Reply send(String method, String path, byte[] body, String... headers) {
    try {
      return trySend(method, path, body, headers);
    } catch (IOException e) {
      throw new UncheckedIOException(method + " " + base + path + " received no response: " + e, e);
    }
  }

  /**
   * Like {@link #send}, but throws a checked exception, for tests that kill nodes during requests.
   */
  public Reply trySend(String method, String path, byte[] body, String... headers)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base + path))
            .timeout(TestLimits.WAIT)
            .method(
                method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
    for (int i = 0; i < headers.length; i += 2) {
      request.header(headers[i], headers[i + 1]);
    }
    try {
      HttpResponse<byte[]> answer = HTTP.send(request.build(), BodyHandlers.ofByteArray());
      Map<String, List<String>> named = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      named.putAll(answer.headers().map());
      return new Reply(method + " " + base + path, answer.statusCode(), named, answer.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
