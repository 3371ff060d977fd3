package aitta.server.cluster.settings;

import aitta.core.model.BucketScope;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Reads and changes bucket properties and quotas. This class is thread-safe, and a read is a single
 * in-memory lookup.
 */
public record BucketRegistry(
    ActorSystem<?> system,
    ActorRef<SettingsKeeper.Command> keeper,
    BucketSnapshot snapshot,
    Duration changeTimeout) {

  /** Returns a bucket's current properties, with defaults for those that were never set. */
  public BucketProperties propertiesOf(String bucket) {
    return BucketProperties.of(
        bucket, snapshot.properties().getOrDefault(bucket, BucketProperties.DEFAULT));
  }

  /**
   * Returns whether requests to the bucket must be rejected because its consistency model is being
   * changed.
   */
  public boolean isClosed(String bucket) {
    return snapshot.closed().containsKey(bucket);
  }

  /**
   * Changes the given properties without overwriting concurrent changes to other properties. When
   * the stage completes, the change is on this node's disk and usually on every reachable node. The
   * remaining nodes receive it within seconds.
   *
   * @return all properties of the bucket; if the stage fails with {@link
   *     aitta.server.cluster.settings.TooManySettingsException} or a {@link java.io.IOException},
   *     nothing was changed
   */
  public CompletionStage<BucketProperties> change(String bucket, BucketUpdate change) {
    return store(bucket, change.changes())
        .thenApply(texts -> BucketProperties.of(bucket, BucketProperties.of(texts)));
  }

  /**
   * Sets a quota, or removes it if the limit is empty. The stage ends as in {@link #change}, or
   * fails with {@link NoSuchQuotaException} if there is nothing to remove.
   */
  public CompletionStage<?> changeQuota(BucketScope scope, OptionalLong limitBytes) {
    String limit = limitBytes.isEmpty() ? "" : Long.toString(limitBytes.getAsLong());
    return store(scope.toString(), Map.of(BucketSnapshot.LIMIT, limit));
  }

  private CompletionStage<Map<String, String>> store(String scope, Map<String, String> changes) {
    return Stages.direct(
        AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            keeper,
            replyTo -> new SettingsKeeper.Change(scope, changes, replyTo),
            changeTimeout,
            system.scheduler()));
  }

  /**
   * Merges another node's settings for a bucket into this node's {@link SettingsTable}.
   *
   * @return this node's settings for the bucket, once they are on disk and in effect
   */
  public CompletionStage<SettingsTable> merge(String bucket, SettingsTable received) {
    return Stages.direct(
        AskPattern.<SettingsKeeper.Command, SettingsTable>askWithStatus(
            keeper,
            replyTo -> new SettingsKeeper.Merge(bucket, received, replyTo),
            changeTimeout,
            system.scheduler()));
  }
}
