package aitta.server.backup;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientView;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Writes restored objects of strong buckets by ordinary requests, so that the leader of each range
 * has them decided. What is there already is replaced, never joined.
 *
 * @param buckets whether a bucket is strong
 * @param requests runs a request
 */
public record StrongIntake(
    Predicate<String> buckets, Function<Request, CompletionStage<Outcome>> requests) {
  /** Requests at once: few enough that clients are served meanwhile. */
  private static final int MAX_TOGETHER = 100;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  boolean isFor(RestoreBatch.Entry entry) {
    return buckets.test(entry.key().bucket());
  }

  /** Writes some at a time, and stops at the first that fails. */
  CompletionStage<RestoreIntake.Outcome> write(List<RestoreBatch.Entry> entries, long nowMillis) {
    if (entries.isEmpty()) {
      return CompletableFuture.completedStage(RestoreIntake.Outcome.Done.INSTANCE);
    }
    int count = Math.min(MAX_TOGETHER, entries.size());
    List<CompletableFuture<RestoreIntake.Outcome>> written =
        entries.subList(0, count).stream().map(entry -> write(entry, nowMillis)).toList();
    return RestoreIntake.all(written)
        .thenCompose(
            outcome ->
                outcome instanceof RestoreIntake.Outcome.Done
                    ? write(entries.subList(count, entries.size()), nowMillis)
                    : CompletableFuture.completedStage(outcome));
  }

  private CompletableFuture<RestoreIntake.Outcome> write(RestoreBatch.Entry entry, long nowMillis) {
    if (!(ClientView.of(entry.siblings(), true, nowMillis) instanceof ClientView.One one)) {
      return CompletableFuture.completedFuture(
          RestoreIntake.Outcome.Done.INSTANCE); // deleted, or over
    }
    Version version = one.version();
    Request.Content content =
        new Request.Content(
            version.value(),
            version.contentType(),
            version.contentEncoding(),
            version.expiresAtMillis());
    Request.Write write =
        new Request.Write(
            entry.key(),
            content,
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            true,
            false,
            TIMEOUT);
    return requests
        .apply(write)
        .thenApply(outcome -> outcomeOf(entry, outcome))
        .toCompletableFuture();
  }

  private static RestoreIntake.Outcome outcomeOf(RestoreBatch.Entry entry, Outcome outcome) {
    if (outcome instanceof Outcome.WriteDone) {
      return RestoreIntake.Outcome.Done.INSTANCE;
    }
    String key = "key " + entry.key() + " of a strong bucket ";
    if (outcome instanceof Outcome.QuorumNotMet not) {
      return new RestoreIntake.Outcome.QuorumNotMet(
          key + "was not written: " + not.detail(), not.required(), not.received());
    }
    return new RestoreIntake.Outcome.NotReady(
        outcome instanceof Outcome.WrongKind kind
            ? key + "is " + kind.detail() + " in this cluster; delete it there first"
            : key + "was not written: " + outcome);
  }
}
