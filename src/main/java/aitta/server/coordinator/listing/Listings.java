package aitta.server.coordinator.listing;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.coordinator.Leaders;
import aitta.server.peer.SharedContext;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/** Actor that starts a {@link PageCoordinator} for each page, up to a limit. */
public final class Listings extends AbstractBehavior<Listings.Submit> {
  private static final int MAX_RUNNING = 64;

  /** Pages without values that one with values counts for: it may take some MiB. */
  private static final int WITH_VALUES = 8;

  /**
   * Requests a page.
   *
   * @param done called once, on a coordinator's thread
   */
  public record Submit(ListRequest request, Consumer<ListOutcome> done) {}

  private final SharedContext shared;
  private final Supplier<List<Route>> routes;
  private final Supplier<Map<NodeId, Long>> lacking;
  private final Predicate<String> strong;
  private final Leaders leaders;
  private final Function<Request, CompletionStage<Outcome>> submit;
  private final Map<ActorRef<?>, Integer> running = new HashMap<>(); // what each counts for

  private Listings(
      ActorContext<Submit> context,
      SharedContext shared,
      Supplier<List<Route>> routes,
      Supplier<Map<NodeId, Long>> lacking,
      Predicate<String> strong,
      Leaders leaders,
      Function<Request, CompletionStage<Outcome>> submit) {
    super(context);
    this.shared = shared;
    this.routes = routes;
    this.lacking = lacking;
    this.strong = strong;
    this.leaders = leaders;
    this.submit = submit;
  }

  /**
   * @param routes current routes of all ranges, in ring order
   * @param lacking number of acknowledged versions that each node is known to lack; absent for none
   * @param strong whether a bucket is strong: then the leaders tell what was acknowledged
   * @param submit reads a key
   */
  public static Behavior<Submit> create(
      SharedContext shared,
      Supplier<List<Route>> routes,
      Supplier<Map<NodeId, Long>> lacking,
      Predicate<String> strong,
      Leaders leaders,
      Function<Request, CompletionStage<Outcome>> submit) {
    return Behaviors.setup(
        context -> new Listings(context, shared, routes, lacking, strong, leaders, submit));
  }

  @Override
  public Receive<Submit> createReceive() {
    return newReceiveBuilder()
        .onMessage(Submit.class, this::onList)
        .onSignal(Terminated.class, this::onEnded)
        .build();
  }

  private Behavior<Submit> onList(Submit message) {
    ListRequest request = message.request();
    int weight = request.show() == ListRequest.Show.VALUES ? WITH_VALUES : 1;
    if (running.values().stream().mapToInt(Integer::intValue).sum() + weight > MAX_RUNNING) {
      message
          .done()
          .accept(
              new ListOutcome.Overloaded(
                  "this node has " + running.size() + " listings in progress already"));
      return this;
    }
    ListingRound.Plan plan =
        new ListingRound.Plan(request.from(), request.limit(), request.maxBytes());
    boolean ledOnly = request.r() != ConsistencyLevel.ONE && strong.test(bucketOf(request));
    ActorRef<?> page =
        getContext()
            .spawnAnonymous(
                PageCoordinator.create(
                    shared,
                    request,
                    ledOnly,
                    () -> new ListingRound(plan, ledOnly ? leadersFirst() : owners(request.r())),
                    submit,
                    message.done()));
    running.put(page, weight);
    getContext().watch(page);
    return this;
  }

  private Behavior<Submit> onEnded(Terminated signal) {
    running.remove(signal.getRef());
    return this;
  }

  private static String bucketOf(ListRequest request) {
    int end = request.from().indexOf('\0');
    return end < 0 ? "" : request.from().substring(0, end);
  }

  /** Owners of each range, one of which is to answer: first the one that led when last heard of. */
  private List<ListingRound.RangeOwners> leadersFirst() {
    return owners(
        route -> Comparator.comparing(owner -> !owner.equals(leaders.of(route.range()))),
        ConsistencyLevel.ONE);
  }

  /** Owners of each range: those that lack least first, then this node. */
  private List<ListingRound.RangeOwners> owners(ConsistencyLevel r) {
    Map<NodeId, Long> lacks = lacking.get();
    Comparator<NodeId> order =
        Comparator.comparing((NodeId owner) -> lacks.getOrDefault(owner, 0L))
            .thenComparing(owner -> !owner.equals(shared.self()));
    return owners(route -> order, r);
  }

  private List<ListingRound.RangeOwners> owners(
      Function<Route, Comparator<NodeId>> order, ConsistencyLevel r) {
    return routes.get().stream()
        .map(
            route ->
                new ListingRound.RangeOwners(
                    route.owners().stream()
                        .filter(route.reachable()::contains)
                        .sorted(order.apply(route))
                        .toList(),
                    r.of(route.owners().size())))
        .toList();
  }
}
