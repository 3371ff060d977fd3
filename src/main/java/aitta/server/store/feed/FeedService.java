package aitta.server.store.feed;

import static aitta.server.support.concurrent.Supervision.every;
import static aitta.server.support.concurrent.Supervision.restarting;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.Settings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * The entry point for change feeds: it opens feeds for clients of this node, and notifies other
 * nodes of changes here. Thread-safe.
 */
public final class FeedService {
  private static final Duration LOOK = Duration.ofMillis(500);

  /**
   * Time for which an owner may lack what others have. A reader that leaves it hears some again.
   */
  private static final Duration LATE = Duration.ofSeconds(30);

  /** Part of the heap for changes on their way to clients. */
  private static final int SHARE = 16;

  private final SharedContext shared;
  private final Scheduler scheduler;
  private final RouteTable routes;
  private final Supplier<Map<NodeId, Long>> lacking;
  private volatile Map<NodeId, Long> lacks = Map.of(); // some moments old
  private final Map<NodeId, Long> lackingNanos = new ConcurrentHashMap<>(); // since when each does
  private final Watchers watchers;
  private final FeedStatistics statistics = new FeedStatistics();
  private final ActorRef<Feeds.Command> feeds;

  /**
   * @param lacking number of acknowledged versions that each node is known to lack; absent for none
   * @param signals told of each change on this node's disk
   */
  public FeedService(
      ActorContext<?> guardian,
      Settings settings,
      SharedContext shared,
      RouteTable routes,
      Supplier<Map<NodeId, Long>> lacking,
      BucketRegistry buckets,
      ChangeSignals signals) {
    this.shared = shared;
    this.scheduler = guardian.getSystem().scheduler();
    this.routes = routes;
    this.lacking = lacking;
    this.watchers = new Watchers(signals, shared.clock()::nanos);
    every(guardian.getSystem(), LOOK, this::look);
    FeedSetup setup =
        new FeedSetup(
            shared,
            shared.peers()::request,
            this::eventualOwners,
            this::reachableOwners,
            range -> routes.of(range).epoch(),
            routes::reachable,
            bucket -> buckets.propertiesOf(bucket).strong(),
            bucket -> buckets.propertiesOf(bucket).latest(),
            settings.http().maxFeeds(),
            Runtime.getRuntime().maxMemory() / SHARE,
            settings.http().streamTimeout(),
            statistics);
    feeds = guardian.spawn(restarting(Feeds.create(setup)), "feeds");
  }

  private void look() {
    watchers.look();
    Map<NodeId, Long> now = lacking.get();
    lackingNanos.keySet().retainAll(now.keySet());
    now.keySet().forEach(node -> lackingNanos.putIfAbsent(node, shared.clock().nanos()));
    lacks = now;
  }

  private List<NodeId> reachableOwners(int range) {
    Route route = routes.of(range);
    return route.owners().stream().filter(route.reachable()::contains).toList();
  }

  /**
   * Returns the owners to read eventual buckets from: those that lack the fewest versions first,
   * then this node. An owner that has lacked versions for a long time is left out if there are
   * others, because its readers would receive those changes late.
   */
  private List<NodeId> eventualOwners(int range) {
    Map<NodeId, Long> lacking = lacks;
    List<NodeId> all =
        reachableOwners(range).stream()
            .sorted(
                Comparator.comparing((NodeId owner) -> lacking.getOrDefault(owner, 0L))
                    .thenComparing(owner -> !owner.equals(shared.self())))
            .toList();
    List<NodeId> timely = all.stream().filter(owner -> !isLate(owner)).toList();
    return timely.isEmpty() ? all : timely;
  }

  private boolean isLate(NodeId node) {
    Long since = lackingNanos.get(node);
    return since != null && shared.clock().nanos() - since > LATE.toNanos();
  }

  /** Opens a feed. Completes with an outcome within the timeout of the request. */
  public CompletionStage<FeedOutcome> follow(FeedRequest request) {
    return Stages.direct(
        AskPattern.ask(
            feeds, replyTo -> new Feeds.Open(request, replyTo), Feeds.ASK_TIMEOUT, scheduler));
  }

  /** Answers a node that wants to know when something changes here. */
  public void answer(
      NodeId from, FeedMessage.OfFeeds question, ActorRef<PeerMessage.Reply> replyTo) {
    watchers.answer(from, (FeedMessage.Watch) question, replyTo);
  }

  public FeedStatistics statistics() {
    return statistics;
  }
}
