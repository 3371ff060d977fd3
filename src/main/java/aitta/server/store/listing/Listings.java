package aitta.server.store.listing;

import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.SharedContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * The actor that starts a {@link PageCoordinator} for each requested page, and rejects requests
 * beyond a concurrency limit.
 */
public final class Listings extends AbstractBehavior<Listings.Submit> {
  private static final int MAX_RUNNING = 64;

  /**
   * How many ordinary pages a page with values counts as against {@link #MAX_RUNNING}, because such
   * a page may take several MiB.
   */
  private static final int WITH_VALUES = 8;

  /** Requests one page of a listing. */
  public record Submit(ListRequest request, ActorRef<ListOutcome> replyTo) {}

  private final Setup setup;
  private final Map<ActorRef<?>, Integer> running = new HashMap<>(); // the weight of each page

  private Listings(ActorContext<Submit> context, Setup setup) {
    super(context);
    this.setup = setup;
  }

  /**
   * What the listings need from the rest of the node.
   *
   * @param routes supplies the current routes of all ranges, in ring order
   * @param lacking supplies the number of acknowledged versions that each node is known to be
   *     missing; up-to-date nodes are absent from the map
   * @param spreads returns how a bucket's keys are distributed over the ranges; any value but
   *     {@link Spread#APART} means a strong bucket
   * @param leaders returns the last known leader of a range, or null
   * @param submit executes the read of one key
   */
  public record Setup(
      SharedContext shared,
      Supplier<List<Route>> routes,
      Supplier<Map<NodeId, Long>> lacking,
      Function<String, Spread> spreads,
      IntFunction<@Nullable NodeId> leaders,
      Function<Request, CompletionStage<Outcome>> submit) {}

  /** Creates the actor's behavior. */
  public static Behavior<Submit> create(Setup setup) {
    return Behaviors.setup(context -> new Listings(context, setup));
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
      String why = "this node is at its limit with %s listings in progress; try again";
      message.replyTo().tell(new ListOutcome.Overloaded(why.formatted(running.size())));
      return this;
    }
    Spread spread =
        request.bucket() == null ? Spread.APART : setup.spreads().apply(request.bucket());
    ActorRef<?> page = getContext().spawnAnonymous(PageCoordinator.create(setup, message, spread));
    running.put(page, weight);
    getContext().watch(page);
    return this;
  }

  private Behavior<Submit> onEnded(Terminated signal) {
    running.remove(signal.getRef());
    return this;
  }
}
