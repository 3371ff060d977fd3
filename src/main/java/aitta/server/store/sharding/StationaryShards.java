package aitta.server.store.sharding;

import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.sharding.ShardCoordinator;
import org.apache.pekko.cluster.typed.Cluster;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * Allocates a shard to the reachable node with the fewest shards, and never rebalances. Rebalancing
 * stops the entities of a shard, which would interrupt bulk deletions whenever a node joins.
 */
final class StationaryShards extends ShardCoordinator.AbstractShardAllocationStrategy {
  private final Cluster cluster;

  StationaryShards(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> allocations) {
    Set<Address> unreachable =
        cluster.state().getUnreachable().stream().map(Member::address).collect(Collectors.toSet());
    return Future.successful(
        allocations.keySet().stream()
            .filter(region -> !unreachable.contains(region.path().address()))
            .min(
                Comparator.comparingInt(
                    region -> Objects.requireNonNull(allocations.get(region)).size()))
            .orElse(requester));
  }

  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> allocations, Set<String> inProgress) {
    return Future.successful(Set.of());
  }
}
