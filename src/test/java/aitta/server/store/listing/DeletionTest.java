package aitta.server.store.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.cluster.settings.BucketProperties;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DeletionTest {
  private final NavigableSet<String> rows = new ConcurrentSkipListSet<>();
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger maxRunning = new AtomicInteger();

  private CompletionStage<ListOutcome> page(ListRequest request) {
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

  private CompletionStage<Outcome> submit(Request request) {
    maxRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
    Request.Write write = (Request.Write) request;
    assertThat(write.content()).isNull();
    assertThat(write.precondition()).isNull();
    Outcome outcome;
    if (failures.getAndDecrement() > 0) {
      outcome = new Outcome.QuorumNotMet(2, 1, "few");
    } else {
      String row = "b\0" + new String(write.key().name(), StandardCharsets.ISO_8859_1);
      rows.remove(row);
      outcome = new Outcome.WriteDone(Siblings.EMPTY, new Dot(1, 1), ClientContext.NOTHING, 2, 3);
    }
    return new CompletableFuture<Outcome>()
        .completeOnTimeout(outcome, 1, TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> running.decrementAndGet());
  }

  private Deletion deletion(Duration patience) {
    Deletion.Tools tools =
        new Deletion.Tools(
            this::page,
            this::submit,
            bucket -> BucketProperties.DEFAULT,
            System::nanoTime,
            CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS),
            patience);
    return new Deletion(tools, "b", "b\0p", "b\0q");
  }

  private static void join(Deletion deletion) {
    deletion.run().toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void allKeysWithThePrefixAreDeletedAndNoOthers() {
    for (int i = 0; i < 1200; i++) {
      rows.add("b\0p\u00ff" + i);
    }
    rows.add("b\0o");
    rows.add("b\0q");
    Deletion deletion = deletion(Duration.ofMinutes(1));
    join(deletion);
    assertThat(rows).containsExactly("b\0o", "b\0q");
    assertThat(deletion.deleted()).isEqualTo(1200);
    assertThat(maxRunning.get()).isBetween(2, 16);
  }

  @Test
  void failedStepsAreRetried() {
    rows.add("b\0p1");
    rows.add("b\0p2");
    failures.set(5);
    Deletion deletion = deletion(Duration.ofMinutes(1));
    join(deletion);
    assertThat(rows).isEmpty();
    assertThat(deletion.lastError()).isNull();
  }

  @Test
  void aDeletionWithoutProgressFailsWithTheReason() {
    failures.set(Integer.MAX_VALUE);
    assertThatThrownBy(() -> join(deletion(Duration.ofMillis(20))))
        .hasMessageContaining("no owner");
  }
}
