package aitta.server.store.sharding;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.support.concurrent.Supervision;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this node with Cluster Sharding as a host of {@link RangeSteward} and {@link
 * BulkDeletion} entities, and finds entities anywhere in the cluster. This class is thread-safe.
 */
public final class ShardedEntities {
  private static final Logger LOG = LoggerFactory.getLogger(ShardedEntities.class);

  /**
   * Maximum interval between keep-alive messages. It bounds how long a {@link RangeSteward} stays
   * stopped after its shard has moved.
   */
  private static final Duration MAX_KEEP_ALIVE_INTERVAL = Duration.ofSeconds(30);

  private final ActorSystem<?> system;
  private final SharedContext shared;
  private volatile @Nullable ClusterSharding
      sharding; // null until both entity types are registered

  public ShardedEntities(ActorSystem<?> system, SharedContext shared) {
    this.system = system;
    this.shared = shared;
  }

  /**
   * Starts Cluster Sharding in the background, because its initialization blocks and the node must
   * not wait for it. If it fails, the node runs repairs and deletions locally.
   */
  public void start(RangeSteward.Intervals intervals, DeletionRunner.Access store) {
    system
        .dispatchers()
        .lookup(Supervision.STORAGE)
        .execute(() -> {
          try {
            init(intervals, store);
          } catch (RuntimeException e) {
            LOG.warn(
                "Cluster Sharding did not start; this node runs repairs and deletions locally: {}",
                e.toString());
          }
        });
  }

  private void init(RangeSteward.Intervals intervals, DeletionRunner.Access store) {
    ClusterSharding extension = ClusterSharding.get(system);
    extension.init(
        Entity.of(
            RangeSteward.TYPE_KEY,
            entity ->
                Supervision.restarting(
                    RangeSteward.create(
                        shared, intervals, Integer.parseInt(entity.getEntityId())))));
    extension.init(
        Entity.of(BulkDeletion.TYPE_KEY, entity -> BulkDeletion.create(entity.getShard(), store))
            .withAllocationStrategy(new StationaryShards(system)));
    sharding = extension;

    keepStewardsAlive();
    Duration interval = Collections.min(List.of(intervals.comparison(), MAX_KEEP_ALIVE_INTERVAL));
    Supervision.every(system, interval, this::keepStewardsAlive);
  }

  /** Returns the entity of a bulk deletion, or nothing before Cluster Sharding has started. */
  public Optional<RecipientRef<BulkDeletion.Command>> bulkDeletion(String id) {
    return Optional.ofNullable(sharding)
        .map(started -> started.entityRefFor(BulkDeletion.TYPE_KEY, id));
  }

  /**
   * Sends a keep-alive message to the {@link RangeSteward} of each range whose first reachable
   * owner is this node. The message is needed because Cluster Sharding starts an entity only when a
   * message arrives for it.
   */
  private void keepStewardsAlive() {
    Owners owners = shared.owners();
    for (int range = 0; range < owners.ranges(); range++) {
      Optional<NodeId> first = owners.of(range).stream().filter(owners::isReachable).findFirst();
      if (first.equals(Optional.of(owners.self()))) {
        EntityRef<RangeSteward.Command> steward =
            Objects.requireNonNull(sharding)
                .entityRefFor(RangeSteward.TYPE_KEY, Integer.toString(range));
        steward.tell(RangeSteward.KeepAlive.INSTANCE);
      }
    }
  }
}
