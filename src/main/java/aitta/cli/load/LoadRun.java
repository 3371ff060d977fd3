package aitta.cli.load;

import aitta.api.BucketDocument;
import aitta.api.text.Json;
import aitta.cli.load.LoadDriver.PhaseBounds;
import aitta.cli.load.OperationSource.LoadOperation;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Runs one load test: sets the bucket's conflict policy, writes all keys, warms up, and measures.
 */
public final class LoadRun {
  private static final Duration FILL_LIMIT = Duration.ofHours(2);
  private static final Duration POLICY_PROPAGATION_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MIN_ADMIN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * The result of a load test.
   *
   * @param statistics the raw measurements, including the latency histograms
   * @param isCorrect whether no value was missing or corrupt, and no read of a strong bucket was
   *     stale
   */
  public record Result(LoadReport report, LoadStatistics statistics, boolean isCorrect) {}

  /** Thrown when the setup of a load test fails. The message is shown to the user. */
  public static final class CannotRunException extends Exception {

    CannotRunException(String message) {
      super(message);
    }
  }

  private final LoadPlan plan;
  private final @Nullable SSLContext encryption;
  private final Consumer<String> progressOutput;

  /**
   * Prepares a load test.
   *
   * @param progressOutput receives one line of progress per second
   * @throws IllegalArgumentException if the plan's CA file cannot be read
   */
  public LoadRun(LoadPlan plan, Consumer<String> progressOutput) {
    this.plan = plan;
    this.encryption = plan.encryption();
    this.progressOutput = progressOutput;
  }

  public Result run() throws IOException, InterruptedException, CannotRunException {
    if (!plan.conflicts().isEmpty()) {
      setPolicy();
    }
    ServerCpu servers = ServerCpu.of(plan.urls());
    TestValues values = new TestValues(plan.valueBytes());
    int[] acknowledged = new int[plan.keys()];
    try (LoadDriver driver = new LoadDriver(connections())) {
      if (plan.fill()) {
        fill(driver, values, acknowledged);
      }
      KeyChooser chooser =
          plan.theta() == 0
              ? KeyChooser.uniform(plan.keys())
              : KeyChooser.zipf(plan.keys(), plan.theta());
      OperationMix mix =
          new OperationMix(
              chooser, plan.workload().readPercent(), values, acknowledged, plan.seed());
      if (!plan.warmup().isZero()) {
        driver.run(mix, schedule(), bounds(plan.warmup(), Long.MAX_VALUE), progress("warm-up"));
      }
      Map<Long, ServerCpu.ResourceUsage> before = servers.read();
      ServerCpu.ResourceUsage selfBefore = ServerCpu.self();
      LoadStatistics statistics =
          driver.run(mix, schedule(), bounds(plan.duration(), plan.operations()), progress("run"));
      ServerCpu.ResourceUsage self = ServerCpu.self().minus(selfBefore);
      LoadReport report = LoadReport.of(plan, statistics, before, servers.read(), self);
      return new Result(
          report, statistics, report.isRight() && (report.stale() == 0 || !isStrong()));
    }
  }

  /** Returns whether the bucket is strong, according to the first node that responds. */
  private boolean isStrong() throws InterruptedException {
    if (plan.isRedis()) {
      return true;
    }
    HttpClient client = adminClient();
    for (URI url : plan.urls()) {
      try {
        HttpResponse<String> response = sendRequest(client, request(url).GET().build());
        if (response.statusCode() == 200) {
          return Json.MAPPER.readValue(response.body(), BucketDocument.class).isStrong();
        }
      } catch (IOException e) {
        progressOutput.accept("could not read the bucket's properties: " + e.getMessage());
      }
    }
    return false;
  }

  private Duration adminTimeout() {
    return plan.timeout().compareTo(MIN_ADMIN_TIMEOUT) > 0 ? plan.timeout() : MIN_ADMIN_TIMEOUT;
  }

  private HttpClient adminClient() {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(adminTimeout());
    if (encryption != null) {
      builder.sslContext(encryption);
    }
    return builder.build();
  }

  private void fill(LoadDriver driver, TestValues values, int[] acknowledged)
      throws IOException, CannotRunException {
    FillPhase fill = new FillPhase(values, acknowledged);
    LoadStatistics statistics =
        driver.run(
            fill,
            RequestSchedule.closed(),
            bounds(FILL_LIMIT, 3L * plan.keys()),
            progress("filling"));
    if (fill.missing() > 0) {
      throw new CannotRunException(
          "%s of %s keys could not be written: %s"
              .formatted(fill.missing(), plan.keys(), statistics.failures()));
    }
  }

  private RequestSchedule schedule() {
    return plan.rate() == 0 ? RequestSchedule.closed() : RequestSchedule.open(plan.rate());
  }

  private PhaseBounds bounds(Duration duration, long operations) {
    return new PhaseBounds(duration, operations, plan.timeout());
  }

  private Consumer<LoadStatistics.Interval> progress(String phase) {
    return second ->
        progressOutput.accept(
            String.format(
                Locale.ROOT,
                "%-8s %5d s %8d ops  p50 %.2f ms  p99 %.2f ms  max %.2f ms%s",
                phase,
                Math.round(second.atMillis() / 1000.0),
                second.operations(),
                second.p50Micros() / 1000.0,
                second.p99Micros() / 1000.0,
                second.maxMicros() / 1000.0,
                second.failed() == 0
                    ? ""
                    : "  failed " + second.failed() + ": " + second.failure()));
  }

  private List<LoadConnection> connections() {
    String read = plan.r().isEmpty() ? "" : "?r=" + plan.r();
    String write = plan.w().isEmpty() ? "" : "?w=" + plan.w();
    List<LoadConnection> connections = new ArrayList<>();
    for (int i = 0; i < plan.connections(); i++) {
      URI url = plan.urls().get(i % plan.urls().size());
      InetSocketAddress address = new InetSocketAddress(url.getHost(), url.getPort());
      String token = plan.access().token();
      RequestWriter writer =
          plan.isRedis()
              ? new RedisRequestWriter(plan.database(), token, plan.valueBytes())
              : new HttpRequestWriter(url, plan.bucket(), read, write, token, plan.valueBytes());
      ResponseParser parser = plan.isRedis() ? new RedisReplyParser() : new HttpResponseParser();
      SSLContext own = LoadPlan.isEncrypted(url) ? encryption : null;
      connections.add(new LoadConnection(address, own, writer, parser, plan.valueBytes()));
    }
    return connections;
  }

  /**
   * Sets the bucket's conflict policy, and waits until every node under test reports the new
   * policy.
   */
  private void setPolicy() throws IOException, InterruptedException, CannotRunException {
    HttpClient client = adminClient();
    String before = policyAt(client, plan.urls().get(0));
    String body = "{\"conflicts\":\"" + plan.conflicts() + "\"}";
    HttpRequest put =
        request(plan.urls().get(0))
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = sendRequest(client, put);
    if (response.statusCode() != 200) {
      throw new CannotRunException(
          "setting the bucket's conflict policy failed with HTTP status %s: %s"
              .formatted(response.statusCode(), response.body()));
    }
    if (!before.equals(plan.conflicts())) {
      progressOutput.accept("conflicts: " + before + " -> " + plan.conflicts());
    }
    long limit = System.nanoTime() + POLICY_PROPAGATION_TIMEOUT.toNanos();
    for (URI url : plan.urls()) {
      while (!policyAt(client, url).equals(plan.conflicts())) {
        if (System.nanoTime() - limit > 0) {
          throw new CannotRunException(
              url
                  + " did not receive the bucket's new conflict policy in time; check 'aitta status'");
        }
        Thread.sleep(POLL.toMillis());
      }
    }
  }

  private String policyAt(HttpClient client, URI url) throws IOException, InterruptedException {
    HttpResponse<String> response = sendRequest(client, request(url).GET().build());
    JsonNode properties = Json.MAPPER.readTree(response.body());
    return properties.path("conflicts").asText();
  }

  /**
   * Sends a request. A failure is rethrown with the URL and a reason, because the JDK's exception
   * for a refused connection has no message.
   */
  private static HttpResponse<String> sendRequest(HttpClient client, HttpRequest request)
      throws IOException, InterruptedException {
    try {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      String why = e.getMessage() == null ? "connection refused" : e.getMessage();
      throw new IOException("no answer from " + request.uri() + ": " + why, e);
    }
  }

  private HttpRequest.Builder request(URI url) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url.resolve("/v1/buckets/" + plan.bucket())).timeout(adminTimeout());
    String token = plan.access().token();
    return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
  }

  /** Writes every key once, so that reads find something; failed writes are retried once. */
  private static final class FillPhase implements OperationSource {
    private static final int ROUNDS = 2;

    private final TestValues values;
    private final int[] acknowledged;
    private int next;
    private int round;

    /**
     * Creates the phase that writes every key before the test.
     *
     * @param acknowledged the sequence number of the latest acknowledged write, by key index;
     *     updated in place
     */
    FillPhase(TestValues values, int[] acknowledged) {
      this.values = values;
      this.acknowledged = acknowledged;
    }

    @Override
    public boolean next(LoadOperation into) {
      while (round < ROUNDS) {
        while (next < acknowledged.length && acknowledged[next] > 0) {
          next++;
        }
        if (next < acknowledged.length) {
          into.read = false;
          into.key = next++;
          into.number = 1;
          return true;
        }
        next = 0;
        round++;
      }
      return false;
    }

    @Override
    public TestValues values() {
      return values;
    }

    @Override
    public Verdict onResponse(
        LoadOperation operation, int status, byte[] body, int offset, int length) {
      if (status == 204) {
        acknowledged[operation.key] = operation.number;
        return Verdict.FINE;
      }
      return Verdict.FAILED;
    }

    /** Returns the number of keys that could not be written. */
    long missing() {
      return Arrays.stream(acknowledged).filter(number -> number == 0).count();
    }
  }
}
