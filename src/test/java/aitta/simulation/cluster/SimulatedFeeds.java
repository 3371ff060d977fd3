package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.store.feed.FeedSetup;
import aitta.server.store.feed.FeedStatistics;
import aitta.server.store.feed.Feeds;
import aitta.server.store.feed.Watchers;
import aitta.server.support.memory.Account;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The production components with which a node serves change feeds to clients and sends change
 * notifications to other nodes.
 */
record SimulatedFeeds(ActorRef<Feeds.Command> feeds, Watchers watchers) {
  private static final Duration LOOK = Duration.ofMillis(500);

  /**
   * Returns an actor that periodically expires the long polls with which other nodes wait for
   * changes.
   */
  static Behavior<Watchers> ticking(Watchers watchers) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(watchers, LOOK);
      return Behaviors.receiveMessage(due -> {
        due.expirePolls();
        return Behaviors.same();
      });
    });
  }

  static Behavior<Feeds.Command> feedsOf(SimulatedNode node, SharedContext shared, Account memory) {
    FeedSetup setup =
        new FeedSetup(
            shared,
            node.process()::request,
            range -> reachableOwners(node, shared, range),
            range -> reachableOwners(node, shared, range),
            range -> shared.owners().replicaSet(range).epoch(),
            () -> reachableNodes(node, shared),
            SimulatedCluster::isStrong,
            bucket -> false,
            100,
            memory,
            Duration.ofSeconds(30),
            new FeedStatistics());
    return Feeds.create(setup);
  }

  private static List<NodeId> reachableOwners(SimulatedNode node, SharedContext shared, int range) {
    return shared.owners().replicaSet(range).owners().stream()
        .filter(node.view()::isReachable)
        .toList();
  }

  private static Set<NodeId> reachableNodes(SimulatedNode node, SharedContext shared) {
    Set<NodeId> nodes = new TreeSet<>(shared.owners().ring().members().keySet());
    nodes.removeIf(other -> !node.view().isReachable(other));
    return nodes;
  }
}
