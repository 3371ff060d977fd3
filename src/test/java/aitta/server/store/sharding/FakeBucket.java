package aitta.server.store.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.cluster.settings.BucketProperties;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** An in-memory bucket named {@code b}, in which a test can inject failures and delay deletes. */
final class FakeBucket {
  final NavigableSet<String> rows = new ConcurrentSkipListSet<>();
  final AtomicInteger failures = new AtomicInteger();
  final AtomicInteger deletes = new AtomicInteger();

  /** Deletes are acknowledged when this completes. */
  volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

  volatile int pace = Integer.MAX_VALUE;
  volatile boolean isReady = true;

  void put(String... keys) {
    Stream.of(keys).forEach(key -> rows.add("b\0" + key));
  }

  DeletionRunner.Access access(LongSupplier nanos) {
    return new DeletionRunner.Access(
        this::list,
        this::delete,
        bucket -> BucketProperties.DEFAULT,
        () -> isReady,
        () -> pace,
        nanos);
  }

  private CompletionStage<ListOutcome> list(ListRequest request) {
    assertThat(request.r()).isEqualTo(ConsistencyLevel.QUORUM);
    if (failures.getAndDecrement() > 0) {
      return CompletableFuture.completedFuture(new ListOutcome.Incomplete("no owner"));
    }
    List<String> found =
        rows.subSet(request.from(), request.to()).stream().limit(request.limit() + 1L).toList();
    List<ListEntry> entries =
        found.stream()
            .limit(request.limit())
            .map(row -> new ListEntry(row, List.of(), List.of()))
            .toList();
    String next = found.size() > request.limit() ? found.get(request.limit()) : null;
    return CompletableFuture.completedFuture(new ListOutcome.Page(entries, next));
  }

  private CompletionStage<Outcome> delete(Request request) {
    Request.Write write = (Request.Write) request;
    assertThat(write.content()).isNull();
    assertThat(write.precondition()).isNull();
    deletes.incrementAndGet();
    return gate.thenApply(open -> {
      if (failures.getAndDecrement() > 0) {
        return new Outcome.QuorumNotMet(2, 1, "too few owners");
      }
      rows.remove("b\0" + new String(write.key().name(), StandardCharsets.ISO_8859_1));
      return new Outcome.WriteDone(Siblings.EMPTY, new Dot(1, 1), ClientContext.NOTHING, 2, 3);
    });
  }
}
