package aitta.server.backup.restore;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.restore.RestoreIntake.Outcome.Done;
import aitta.server.cluster.settings.BucketProperties;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Restores the keys of one batch. Repeating a batch is harmless.
 *
 * <p>A key that is new to the cluster keeps its versions, and therefore its ETag, modification time
 * and causal contexts. The values of any other key are written as new versions, as a client would
 * write them, because a tombstone in this cluster may supersede the saved versions.
 *
 * <p>In the cluster that made the backup, no key counts as new. A key may be absent there only
 * because its tombstone was garbage-collected, and a copy of that tombstone on an old disk would
 * supersede the saved versions.
 *
 * @param buckets returns the properties of a bucket
 * @param requests runs an ordinary request
 * @param join merges siblings into the replicas of a key in an eventual bucket
 * @param isOwnBackup whether this cluster made the backup
 * @param merge whether keys of eventual buckets are always merged, so that newer versions and
 *     tombstones win. A key whose tombstone was garbage-collected has left no trace, and is
 *     restored
 * @param nowMillis the current time, which decides whether a saved value has expired
 */
record KeyRestorer(
    Function<String, BucketProperties> buckets,
    Function<Request, CompletionStage<Outcome>> requests,
    BiFunction<Key, Siblings, CompletionStage<RestoreIntake.Outcome>> join,
    boolean isOwnBackup,
    boolean merge,
    long nowMillis) {
  /** Maximum number of keys restored concurrently. */
  private static final int MAX_CONCURRENT = 100;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Done RESTORED = new Done(0);
  private static final Done COVERED = new Done(1);

  /**
   * Restores the keys in groups, and stops after the first group with a failure.
   *
   * @param concurrency limits the size of the next group
   */
  CompletionStage<RestoreIntake.Outcome> restore(
      List<RestoreBatch.Entry> entries, IntSupplier concurrency) {
    Queue<RestoreBatch.Entry> left = new ArrayDeque<>(entries);
    CompletionStage<RestoreIntake.Outcome> all = CompletableFuture.completedStage(RESTORED);
    // There is at most one group per key. Recursion could overflow the stack.
    for (int i = 0; i < entries.size(); i++) {
      all =
          all.thenCompose(before ->
              before instanceof Done && !left.isEmpty()
                  ? restoreGroup(left, concurrency.getAsInt()).thenApply(before::and)
                  : CompletableFuture.completedStage(before));
    }
    return all;
  }

  private CompletionStage<RestoreIntake.Outcome> restoreGroup(
      Queue<RestoreBatch.Entry> left, int limit) {
    int size = Math.min(left.size(), Math.min(limit, MAX_CONCURRENT));
    return RestoreIntake.all(Stream.generate(left::remove).limit(size).map(this::restore).toList());
  }

  private CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch.Entry entry) {
    BucketProperties bucket = buckets.apply(entry.key().bucket());
    return bucket.strong()
        ? restoreStrong(entry.key(), entry.siblings())
        : restoreEventual(entry.key(), entry.siblings(), bucket.latest());
  }

  /**
   * Restores a key of a strong bucket. Such a key has no siblings, so the saved value replaces the
   * current one.
   */
  private CompletionStage<RestoreIntake.Outcome> restoreStrong(Key key, Siblings saved) {
    List<Version> values = values(saved, true);
    if (values.isEmpty()) {
      return CompletableFuture.completedStage(RESTORED);
    }
    Version value = values.get(0);
    Supersedes supersedes =
        // A version keeps its dot (writer id and counter) only if the dot is unique. All clusters
        // share the writer id DECIDED, so its dots are not.
        isOwnBackup || value.dot().writer() == Dot.DECIDED
            ? Supersedes.AllKnown.INSTANCE
            : new Supersedes.Restored(value.dot(), value.lastModifiedMillis());
    return write(key, value, supersedes, false);
  }

  private CompletionStage<RestoreIntake.Outcome> restoreEventual(
      Key key, Siblings saved, boolean latest) {
    List<Version> values = values(saved, latest);
    if (values.isEmpty()) {
      return isOwnBackup && !merge
          ? CompletableFuture.completedStage(RESTORED)
          : join.apply(key, saved);
    }
    // Read from all owners, because a tombstone on any of them would supersede the saved versions.
    return requests
        .apply(new Request.Read(key, ConsistencyLevel.ALL, false, TIMEOUT))
        .thenCompose(outcome -> {
          if (!(outcome instanceof Outcome.ReadDone read)) {
            return CompletableFuture.completedStage(failure(key, outcome));
          }
          Siblings present = read.siblings();
          if (!merge && (isOwnBackup || !saved.includes(present))) {
            return rewrite(key, values, present, latest);
          }
          // Store the merged state, because some owners may just have collected its tombstones.
          Siblings merged = saved.join(present);
          boolean isCovered =
              values(merged, latest).stream().noneMatch(version -> saved.has(version.dot()));
          return join.apply(key, merged).thenApply((isCovered ? COVERED : RESTORED)::and);
        });
  }

  /**
   * Writes saved values as new versions that supersede the key's tombstones. Values that an earlier
   * attempt has written are skipped, and a key that a client has written since the backup stays
   * unchanged.
   */
  private CompletionStage<RestoreIntake.Outcome> rewrite(
      Key key, List<Version> saved, Siblings present, boolean latest) {
    List<Version> live = values(present, latest);
    if (!live.stream().allMatch(version -> hasContentOf(saved, version))) {
      return CompletableFuture.completedStage(COVERED);
    }
    Supersedes supersedes =
        live.isEmpty() ? new Supersedes.Exactly(present.seen()) : Supersedes.Nothing.INSTANCE;
    return RestoreIntake.all(
        saved.stream()
            .filter(version -> !hasContentOf(live, version))
            .map(version -> write(key, version, supersedes, latest))
            .toList());
  }

  /** Returns the live versions that a client would see. */
  private List<Version> values(Siblings siblings, boolean latest) {
    return ClientView.of(siblings, latest, nowMillis).versions().stream()
        .filter(version -> !version.deleted())
        .toList();
  }

  private static boolean hasContentOf(List<Version> versions, Version other) {
    return versions.stream()
        .anyMatch(one ->
            Arrays.equals(one.value(), other.value())
                && one.contentType().equals(other.contentType())
                && one.contentEncoding().equals(other.contentEncoding())
                && one.expiresAtMillis() == other.expiresAtMillis());
  }

  private CompletionStage<RestoreIntake.Outcome> write(
      Key key, Version value, Supersedes supersedes, boolean latest) {
    Request.Content content =
        new Request.Content(
            value.value(), value.contentType(), value.contentEncoding(), value.expiresAtMillis());
    Request.Write write =
        new Request.Write(
            key, content, supersedes, null, ConsistencyLevel.QUORUM, true, latest, TIMEOUT);
    return requests
        .apply(write)
        .thenApply(
            outcome -> outcome instanceof Outcome.WriteDone ? RESTORED : failure(key, outcome));
  }

  private static RestoreIntake.Outcome failure(Key key, Outcome outcome) {
    String prefix = "key " + key.fullName() + " was not restored: ";
    if (outcome instanceof Outcome.QuorumNotMet not) {
      return new RestoreIntake.Outcome.QuorumNotMet(
          prefix + not.detail(), not.required(), not.received());
    }
    return new RestoreIntake.Outcome.NotReady(
        outcome instanceof Outcome.WrongKind kind
            ? prefix + "it is " + kind.detail() + " in this cluster; delete it there first"
            : prefix + outcome);
  }
}
