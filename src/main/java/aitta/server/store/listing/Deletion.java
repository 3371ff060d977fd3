package aitta.server.store.listing;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.server.cluster.settings.BucketProperties;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Deletes all keys of a bucket with a given prefix: lists them page by page, and deletes each one.
 * Both steps use a strict quorum, whatever the bucket's defaults are, because a sloppy delete can
 * miss a version that its coordinator does not have. Failed steps are retried for a while.
 *
 * <p>Nothing is left of what was acknowledged before its start. Keys written after that may or may
 * not be deleted.
 */
final class Deletion {
  /**
   * Operations of a normal client, and times.
   *
   * @param later runs a step again after a pause
   */
  record Tools(
      Function<ListRequest, CompletionStage<ListOutcome>> pages,
      Function<Request, CompletionStage<Outcome>> submit,
      Function<String, BucketProperties> properties,
      LongSupplier nanos,
      Executor later,
      Duration patience) {}

  private static final int PAGE = 500;
  private static final int MAX_BYTES = 1024 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Tools tools;
  private final String bucket;
  private final String from;
  private final String to;
  private final AtomicLong deleted = new AtomicLong();
  private volatile long progressNanos;
  private volatile String lastError;

  /**
   * @param from first row, one character per byte
   * @param to last row, exclusive
   */
  Deletion(Tools tools, String bucket, String from, String to) {
    this.tools = tools;
    this.bucket = bucket;
    this.from = from;
    this.to = to;
    this.progressNanos = tools.nanos().getAsLong();
  }

  /** Number of keys deleted so far. */
  long deleted() {
    return deleted.get();
  }

  /** Last error, while it is being retried; null if there is none. */
  String lastError() {
    return lastError;
  }

  /**
   * Runs the deletion.
   *
   * @return fails with an {@link IllegalStateException} after too long without progress
   */
  CompletionStage<Void> run() {
    return page(from);
  }

  private CompletionStage<Void> page(String row) {
    boolean latest = tools.properties().apply(bucket).latest();
    ListRequest request =
        new ListRequest(
            ListRequest.Show.KEYS,
            row,
            to,
            PAGE,
            MAX_BYTES,
            latest,
            TIMEOUT,
            ConsistencyLevel.QUORUM);
    return tools
        .pages()
        .apply(request)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof ListOutcome.Page page)) {
                String why =
                    outcome instanceof ListOutcome.Incomplete some
                        ? some.detail()
                        : outcome.toString();
                return retry(why, () -> page(row));
              }
              progress();
              CompletionStage<Void> all = Lanes.each(page.entries(), entry -> delete(keyOf(entry)));
              return page.next() == null ? all : all.thenCompose(done -> page(page.next()));
            });
  }

  private Key keyOf(ListEntry entry) {
    String name = entry.name().substring(bucket.length() + 1);
    return new Key(bucket, name.getBytes(StandardCharsets.ISO_8859_1));
  }

  private CompletionStage<Void> delete(Key key) {
    BucketProperties properties = tools.properties().apply(bucket);
    Request.Write write =
        new Request.Write(
            key,
            null,
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            true,
            properties.latest(),
            TIMEOUT);
    return tools
        .submit()
        .apply(write)
        .thenCompose(
            outcome -> {
              if (outcome instanceof Outcome.WriteDone) {
                deleted.incrementAndGet();
                progress();
                return CompletableFuture.completedFuture(null);
              }
              String why =
                  outcome instanceof Outcome.QuorumNotMet few ? few.detail() : outcome.toString();
              return retry("key " + key + ": " + why, () -> delete(key));
            });
  }

  private void progress() {
    progressNanos = tools.nanos().getAsLong();
    lastError = null;
  }

  private CompletionStage<Void> retry(String why, Supplier<CompletionStage<Void>> step) {
    lastError = why;
    if (tools.nanos().getAsLong() - progressNanos > tools.patience().toNanos()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("no progress for " + tools.patience() + "; at last " + why));
    }
    return CompletableFuture.supplyAsync(step, tools.later()).thenCompose(Function.identity());
  }
}
