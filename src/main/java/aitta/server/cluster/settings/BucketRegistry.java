package aitta.server.cluster.settings;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Reads and changes the properties of buckets. Thread-safe; reading costs one lookup. */
public record BucketRegistry(
    ActorSystem<?> system, ActorRef<SettingsKeeper.Command> keeper, BucketSnapshot snapshot) {
  /** Limit on waiting for the disk and, briefly, for the other nodes. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** Current properties of a bucket; the defaults where none were set. */
  public BucketProperties propertiesOf(String bucket) {
    return BucketProperties.of(
        bucket, snapshot.properties().getOrDefault(bucket, BucketProperties.DEFAULT));
  }

  /** Whether this node may not serve a bucket now, since its consistency is being changed. */
  public boolean isClosed(String bucket) {
    return snapshot.closed().containsKey(bucket);
  }

  /**
   * Changes some properties and leaves the others to concurrent changes. When the stage completes,
   * the change is on this node's disk and usually on every reachable node; the rest learn of it
   * within seconds.
   *
   * @return all properties; fails with {@link
   *     aitta.server.cluster.settings.TooManySettingsException} or the {@link java.io.IOException}
   *     of a disk, and nothing has changed then
   */
  public CompletionStage<BucketProperties> change(String bucket, BucketUpdate change) {
    return AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            keeper,
            replyTo -> new SettingsKeeper.Change(bucket, change.changes(), replyTo),
            PATIENCE,
            system.scheduler())
        .thenApply(texts -> BucketProperties.of(bucket, BucketProperties.of(texts)));
  }

  /**
   * Takes in another node's entries of a bucket.
   *
   * @return this node's entries of it, once they are on disk and in force
   */
  public CompletionStage<SettingsTable> merge(String bucket, SettingsTable received) {
    return AskPattern.<SettingsKeeper.Command, SettingsTable>askWithStatus(
        keeper,
        replyTo -> new SettingsKeeper.Merge(bucket, received, replyTo),
        PATIENCE,
        system.scheduler());
  }
}
