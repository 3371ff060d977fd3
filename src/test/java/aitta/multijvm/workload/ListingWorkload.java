package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.cluster.Faults;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Clients that repeatedly list a read-only bucket (in pages and as a stream) and export it while
 * ranges move. Each attempt must either return every key once and in order, or fail with an error
 * that can be retried.
 */
public final class ListingWorkload {
  private static final int PAGE = 70;

  /** How long one request is retried, across nodes, before the failure counts as permanent. */
  private static final Duration RETRY_TIMEOUT = TestLimits.WAIT;

  /** The pause between listings, which keeps them from dominating the load on the cluster. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final List<Integer> RESUMABLE_EXIT_CODES = List.of(1, 6);

  private final String bucket;
  private final Map<String, String> values;
  private final Supplier<List<TestNode>> serving;
  private final Path folder;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger retried = new AtomicInteger();

  /**
   * Creates a workload that lists {@code bucket}.
   *
   * @param values the value of every key in the bucket; the keys must not need percent-encoding
   * @param serving supplies the nodes that clients may currently use
   * @param folder where the export files are written
   */
  public ListingWorkload(
      String bucket, Map<String, String> values, Supplier<List<TestNode>> serving, Path folder) {
    this.bucket = bucket;
    this.values = new TreeMap<>(values);
    this.serving = serving;
    this.folder = folder;
  }

  public Workers.Running<Integer> start(Random random) {
    long[] seeds = random.longs(3).toArray();
    return Workers.start(
        3,
        worker -> {
          Random own = new Random(seeds[worker]);
          int done = 0;
          while (!stopped.get()) {
            switch (worker) {
              case 0 -> pages(own);
              case 1 -> stream(own);
              default -> export(done);
            }
            done++;
            Faults.sleep(PAUSE);
          }
          return done;
        });
  }

  /** Stops the clients and asserts that each kind of listing has completed at least once. */
  public void finish(Workers.Running<Integer> running) {
    stopped.set(true);
    List<Integer> done = running.join();
    System.out.printf(
        "listings: %d by pages, %d streams, %d exports, %s tried again%n",
        done.get(0), done.get(1), done.get(2), retried);
    assertThat(done).allSatisfy(count -> assertThat(count).isPositive());
  }

  private TestNode any(Random random) {
    List<TestNode> nodes = serving.get();
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void pages(Random random) {
    List<String> found = new ArrayList<>();
    String cursor = "";
    while (cursor != null) {
      String query = "/keys?timeout=10s&limit=" + PAGE + cursor;
      JsonNode page = answer(random, query, "application/json").json();
      page.path("keys").forEach(key -> found.add(key.asText()));
      cursor = page.has("next") ? "&cursor=" + page.path("next").asText() : null;
    }
    expectAll("pages", found);
  }

  private void stream(Random random) {
    Reply reply = answer(random, "/keys?timeout=10s", "application/x-ndjson");
    expectAll("a stream", reply.text().lines().map(line -> json(line, "key")).toList());
  }

  /** Retries the request until it succeeds. A truncated response counts as a failed attempt. */
  private Reply answer(Random random, String query, String accept) {
    List<String> refusals = new ArrayList<>();
    long start = System.nanoTime();
    while (System.nanoTime() - start < RETRY_TIMEOUT.toNanos()) {
      try {
        String path = Paths.bucket(bucket) + query;
        Reply reply = any(random).client().get(path, "Accept", accept);
        if (reply.status() == 200) {
          return reply;
        }
        assertThat(reply.status()).as("%s", reply).isIn(429, 503);
        refusals.add(reply.toString());
      } catch (UncheckedIOException e) {
        refusals.add(e.toString());
      }
      retried.incrementAndGet();
      Faults.sleep(PAUSE);
    }
    throw new AssertionError("every attempt of the request " + query + " failed: " + refusals);
  }

  private void export(int number) throws IOException {
    Path file = folder.resolve("export-" + number + ".ndjson");
    int code = 1;
    long start = System.nanoTime();
    while (code != 0 && System.nanoTime() - start < RETRY_TIMEOUT.toNanos()) {
      String[] urls = serving.get().stream().map(TestNode::url).toArray(String[]::new);
      CommandLineRun aitta = new CommandLineRun(urls);
      code = aitta.run("export", bucket, file.toString(), "--deadline", "30s");
      if (code != 0) {
        retried.incrementAndGet();
        assertThat(code).as(aitta.err()).isIn(RESUMABLE_EXIT_CODES);
        assertThat(aitta.err()).contains("aitta: ");
      }
    }
    assertThat(code).as("exit code of export").isZero();
    List<String> found = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      String key = json(line, "key");
      assertThat(new String(value(line), StandardCharsets.UTF_8)).isEqualTo(values.get(key));
      found.add(key);
    }
    expectAll("an export", found);
    Files.delete(file);
  }

  private void expectAll(String what, List<String> found) {
    assertThat(found).as(what).containsExactlyElementsOf(values.keySet());
  }

  private static String json(String line, String field) {
    try {
      return Json.MAPPER.readTree(line).path(field).asText();
    } catch (IOException e) {
      throw new UncheckedIOException(line, e);
    }
  }

  private static byte[] value(String line) throws IOException {
    return Json.MAPPER.readTree(line).path("value").binaryValue();
  }
}
