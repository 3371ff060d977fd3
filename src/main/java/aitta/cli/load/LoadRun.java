package aitta.cli.load;

import aitta.api.Json;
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

/** A whole run: sets the bucket's policy, fills, warms up, measures. */
public final class LoadRun {
  private static final Duration FILL_LIMIT = Duration.ofHours(2);
  private static final Duration POLICY_SPREADS = Duration.ofSeconds(15);
  private static final Duration ADMIN_PATIENCE = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Result of a run.
   *
   * @param statistics with the histograms
   */
  public record Result(LoadReport report, LoadStatistics statistics) {}

  /** The run cannot begin; the message is for users. */
  public static final class CannotRunException extends Exception {

    CannotRunException(String message) {
      super(message);
    }
  }

  private final LoadPlan plan;
  private final SSLContext encryption;
  private final Consumer<String> say;

  /**
   * @param say receives a line of progress each second
   * @throws IllegalArgumentException if the plan's authorities cannot be read
   */
  public LoadRun(LoadPlan plan, Consumer<String> say) {
    this.plan = plan;
    this.encryption = plan.encryption();
    this.say = say;
  }

  public Result run() throws IOException, InterruptedException, CannotRunException {
    if (!plan.conflicts().isEmpty()) {
      setPolicy();
    }
    ServerCpu servers = ServerCpu.of(plan.urls());
    TestValues values = new TestValues(plan.valueBytes());
    int[] acknowledged = new int[plan.keys()];
    try (LoadDriver driver = new LoadDriver(links())) {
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
      Map<Long, ServerCpu.Used> before = servers.read();
      ServerCpu.Used selfBefore = ServerCpu.self();
      LoadStatistics statistics =
          driver.run(mix, schedule(), bounds(plan.duration(), plan.operations()), progress("run"));
      ServerCpu.Used self = ServerCpu.self().minus(selfBefore);
      return new Result(LoadReport.of(plan, statistics, before, servers.read(), self), statistics);
    }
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
          fill.missing()
              + " of "
              + plan.keys()
              + " keys could not be written: "
              + statistics.failures());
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
        say.accept(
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

  private List<LoadConnection> links() {
    String read = plan.r().isEmpty() ? "" : "?r=" + plan.r();
    String write = plan.w().isEmpty() ? "" : "?w=" + plan.w();
    List<LoadConnection> links = new ArrayList<>();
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
      links.add(new LoadConnection(address, own, writer, parser, plan.valueBytes()));
    }
    return links;
  }

  /** Sets the bucket's conflict policy, and waits until every contacted node knows it. */
  private void setPolicy() throws IOException, InterruptedException, CannotRunException {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(ADMIN_PATIENCE);
    if (encryption != null) {
      builder.sslContext(encryption);
    }
    HttpClient client = builder.build();
    String body = "{\"conflicts\":\"" + plan.conflicts() + "\"}";
    HttpRequest put =
        request(plan.urls().get(0))
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> answer = ask(client, put);
    if (answer.statusCode() != 200) {
      throw new CannotRunException(
          "the bucket's conflict policy was refused with "
              + answer.statusCode()
              + ": "
              + answer.body());
    }
    long limit = System.nanoTime() + POLICY_SPREADS.toNanos();
    for (URI url : plan.urls()) {
      while (!policyAt(client, url).equals(plan.conflicts())) {
        if (System.nanoTime() - limit > 0) {
          throw new CannotRunException(url + " has not learned the bucket's conflict policy");
        }
        Thread.sleep(POLL.toMillis());
      }
    }
  }

  private String policyAt(HttpClient client, URI url) throws IOException, InterruptedException {
    HttpResponse<String> answer = ask(client, request(url).GET().build());
    JsonNode properties = Json.MAPPER.readTree(answer.body());
    return properties.path("conflicts").asText();
  }

  /** Sends a request; adds a reason to Java's empty message where nobody listens. */
  private static HttpResponse<String> ask(HttpClient client, HttpRequest request)
      throws IOException, InterruptedException {
    try {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      String why = e.getMessage() == null ? "nothing listens there" : e.getMessage();
      throw new IOException("no answer from " + request.uri() + ": " + why, e);
    }
  }

  private HttpRequest.Builder request(URI url) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url.resolve("/v1/buckets/" + plan.bucket())).timeout(ADMIN_PATIENCE);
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
     * @param acknowledged number of the newest acknowledged write, by key; updated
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
    public Verdict answered(
        LoadOperation operation, int status, byte[] body, int offset, int length) {
      if (status == 204) {
        acknowledged[operation.key] = operation.number;
        return Verdict.FINE;
      }
      return Verdict.FAILED;
    }

    /** Number of keys that could not be written. */
    long missing() {
      return Arrays.stream(acknowledged).filter(number -> number == 0).count();
    }
  }
}
