package aitta.cli.load;

import aitta.api.BucketDocument;
import aitta.api.text.Json;
import aitta.cli.load.LoadDriver.Phase;
import aitta.cli.load.ServerCpu.ResourceUsage;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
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
  private @Nullable HttpClient admin; // Created on first use.

  /**
   * Prepares a load test.
   *
   * @param progressOutput receives one line of progress per second
   * @throws IllegalArgumentException if the plan is invalid, or its CA file cannot be read
   */
  public LoadRun(LoadPlan plan, Consumer<String> progressOutput) {
    plan.validate();
    this.plan = plan;
    this.encryption = plan.encryption();
    this.progressOutput = progressOutput;
  }

  public Result run() throws IOException, InterruptedException, CannotRunException {
    if (!plan.conflicts().isEmpty()) {
      setPolicy();
    }
    ServerCpu servers = ServerCpu.of(plan.urls());
    OperationMix mix = new OperationMix(plan);
    try (LoadDriver driver = new LoadDriver(plan, encryption, mix)) {
      if (!plan.noFill) {
        fill(driver, mix);
      }
      if (!plan.warmup.isZero()) {
        driver.run(
            new Phase(mix::next, plan.rate, plan.warmup, Long.MAX_VALUE), progress("warm-up"));
      }
      Map<Long, ResourceUsage> before = servers.read();
      ResourceUsage selfBefore = ServerCpu.self();
      Phase measured = new Phase(mix::next, plan.rate, plan.duration, plan.operations);
      LoadStatistics statistics = driver.run(measured, progress("run"));
      ResourceUsage self = ServerCpu.self().minus(selfBefore);
      LoadReport report = statistics.report(plan.describe(), before, servers.read(), self);
      return new Result(
          report, statistics, report.isRight() && (report.stale() == 0 || !isStrong()));
    }
  }

  /** Writes every key once, so that reads find something. */
  private void fill(LoadDriver driver, OperationMix mix) throws IOException, CannotRunException {
    Phase fill = new Phase(mix::nextFill, 0, FILL_LIMIT, Long.MAX_VALUE);
    Map<String, Long> failures = driver.run(fill, progress("filling")).failures();
    if (mix.unwrittenKeys() > 0) {
      throw new CannotRunException(
          "%s of %s keys could not be written: %s"
              .formatted(mix.unwrittenKeys(), plan.keys, failures));
    }
  }

  /** Returns whether the bucket is strong, according to the first node that responds. */
  private boolean isStrong() throws InterruptedException {
    if (plan.isRedis()) {
      return true;
    }
    for (URI url : plan.urls()) {
      try {
        HttpResponse<String> response = toBucket(url, HttpRequest.newBuilder());
        if (response.statusCode() == 200) {
          return Json.MAPPER.readValue(response.body(), BucketDocument.class).isStrong();
        }
      } catch (IOException e) {
        progressOutput.accept("could not read the bucket's properties: " + e.getMessage());
      }
    }
    return false;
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

  /**
   * Sets the bucket's conflict policy, and waits until every node under test reports the new
   * policy.
   */
  private void setPolicy() throws IOException, InterruptedException, CannotRunException {
    String before = policyAt(plan.urls().get(0));
    String body = "{\"conflicts\":\"" + plan.conflicts() + "\"}";
    HttpRequest.Builder put =
        HttpRequest.newBuilder()
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(body));
    HttpResponse<String> response = toBucket(plan.urls().get(0), put);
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
      while (!policyAt(url).equals(plan.conflicts())) {
        if (System.nanoTime() - limit > 0) {
          throw new CannotRunException(
              url
                  + " did not receive the bucket's new conflict policy in time; check 'aitta status'");
        }
        Thread.sleep(POLL.toMillis());
      }
    }
  }

  private String policyAt(URI url) throws IOException, InterruptedException {
    String properties = toBucket(url, HttpRequest.newBuilder()).body();
    return Json.MAPPER.readTree(properties).path("conflicts").asText();
  }

  /** Sends a request for the bucket's properties to a node. */
  private HttpResponse<String> toBucket(URI node, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    URI url = node.resolve("/v1/buckets/" + plan.bucket());
    request.uri(url).timeout(Collections.max(List.of(plan.timeout, MIN_ADMIN_TIMEOUT)));
    if (!plan.token().isEmpty()) {
      request.header("Authorization", "Bearer " + plan.token());
    }
    if (admin == null) {
      HttpClient.Builder builder = HttpClient.newBuilder();
      admin = (encryption == null ? builder : builder.sslContext(encryption)).build();
    }
    try {
      return admin.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      // The JDK's exception for a refused connection has no message.
      String why = e.getMessage() == null ? "connection refused" : e.getMessage();
      throw new IOException("no answer from " + url + ": " + why, e);
    }
  }
}
