package aitta.server.store.listing;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  /**
   * Returns the page with each disputed entry replaced by the result of a quorum read, or removed
   * if the key is absent.
   */
  CompletionStage<ListOutcome> resolve(ListOutcome.Page page, Set<String> disputed) {
    Map<String, ListEntry> open = new HashMap<>();
    page.entries().stream()
        .filter(entry -> disputed.contains(entry.name()))
        .forEach(entry -> open.put(entry.name(), entry));
    Map<String, Optional<ListEntry>> settled = new ConcurrentHashMap<>();
    AtomicBoolean hasFailed = new AtomicBoolean();
    return BoundedConcurrency.forEach(
            List.copyOf(open.values()),
            entry ->
                hasFailed.get()
                    ? CompletableFuture.completedStage(null)
                    : read(entry)
                        .thenAccept(
                            outcome -> {
                              if (outcome instanceof Outcome.ReadDone done) {
                                settled.put(entry.name(), Optional.ofNullable(shown(entry, done)));
                              } else {
                                hasFailed.set(true);
                              }
                            }))
        .thenApply(
            done ->
                hasFailed.get()
                    ? new ListOutcome.Incomplete(
                        "the replicas disagree on some keys, and too few owners responded to a quorum read of them; try again")
                    : new ListOutcome.Page(
                        page.entries().stream()
                            .flatMap(
                                entry ->
                                    settled.getOrDefault(entry.name(), Optional.of(entry)).stream())
                            .toList(),
                        page.next()));
  }

  private CompletionStage<Outcome> read(ListEntry entry) {
    Key key = request.keyOf(entry);
    return submit.apply(new Request.Read(key, ConsistencyLevel.QUORUM, true, left.get()));
  }

  /** Returns the entry that the quorum read found, or null if the key is absent. */
  private @Nullable ListEntry shown(ListEntry listed, Outcome.ReadDone read) {
    ClientView view = ClientView.of(read.siblings(), request.latest(), nowMillis);
    if (view instanceof ClientView.One one) {
      return ListEntry.of(listed.name(), List.of(one.version()), request.show());
    }
    return view instanceof ClientView.Several several
        ? ListEntry.of(listed.name(), several.versions(), request.show())
        : null;
  }
}
