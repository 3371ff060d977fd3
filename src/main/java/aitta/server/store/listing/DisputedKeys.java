package aitta.server.store.listing;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientView;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Resolves the keys of a page on which the owners disagreed, with a quorum read of each key. Owners
 * disagree if one of them has missed a write or delete, or if the key changed between their
 * responses.
 *
 * @param submit executes the read of one key
 * @param left supplies the time remaining until the deadline
 */
record DisputedKeys(
    ListRequest request,
    Function<Request, CompletionStage<Outcome>> submit,
    Supplier<Duration> left,
    long nowMillis) {
  private static final int MAX_CONCURRENT_READS = 16;
  private static final ListOutcome NO_QUORUM =
      new ListOutcome.Incomplete(
          "the replicas disagree on some keys, and too few owners responded to a quorum read of them; try again");

  /**
   * Returns the page with each disputed entry replaced by the result of a quorum read, or removed
   * if the key is absent.
   */
  CompletionStage<ListOutcome> resolve(ListOutcome.Page page, Set<String> disputed) {
    List<ListEntry> open =
        page.entries().stream().filter(entry -> disputed.contains(entry.name())).toList();
    Map<String, Outcome.ReadDone> reads = new ConcurrentHashMap<>();
    AtomicBoolean hasFailed = new AtomicBoolean();
    // Each lane reads its share of the keys serially.
    CompletableFuture<?>[] lanes = new CompletableFuture<?>[MAX_CONCURRENT_READS];
    Arrays.fill(lanes, CompletableFuture.completedFuture(null));
    for (int i = 0; i < open.size(); i++) {
      ListEntry entry = open.get(i);
      int lane = i % lanes.length;
      lanes[lane] = lanes[lane].thenCompose(previous -> read(entry, reads, hasFailed));
    }
    return CompletableFuture.allOf(lanes)
        .thenApply(done -> hasFailed.get() ? NO_QUORUM : resolved(page, reads));
  }

  private CompletionStage<Void> read(
      ListEntry entry, Map<String, Outcome.ReadDone> reads, AtomicBoolean hasFailed) {
    if (hasFailed.get()) {
      return CompletableFuture.completedStage(null);
    }
    return submit
        .apply(new Request.Read(request.keyOf(entry), ConsistencyLevel.QUORUM, true, left.get()))
        .thenAccept(outcome -> {
          if (outcome instanceof Outcome.ReadDone done) {
            reads.put(entry.name(), done);
          } else {
            hasFailed.set(true);
          }
        });
  }

  /** Replaces the entries that were read again, and omits those whose keys are absent. */
  private ListOutcome resolved(ListOutcome.Page page, Map<String, Outcome.ReadDone> reads) {
    List<ListEntry> entries = new ArrayList<>();
    for (ListEntry listed : page.entries()) {
      Outcome.ReadDone read = reads.get(listed.name());
      if (read == null) {
        entries.add(listed);
        continue;
      }
      List<Version> shown = ClientView.of(read.siblings(), request.latest(), nowMillis).versions();
      if (!shown.isEmpty()) {
        entries.add(ListEntry.of(listed.name(), shown, request.show()));
      }
    }
    return new ListOutcome.Page(entries, page.next());
  }
}
