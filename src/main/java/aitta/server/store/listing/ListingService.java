package aitta.server.store.listing;

import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * The entry point for listings. It produces pages for this node's clients, and serves local rows to
 * the listing coordinators of all nodes. This class is thread-safe.
 */
public record ListingService(
    ActorRef<Listings.Submit> listings,
    ActorRef<RowLister.Command> rowLister,
    ShareStatistics statistics,
    Scheduler scheduler) {
  /** How long a coordinator may overrun the timeout of its request. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** Reads one page. The returned stage never completes exceptionally; failures are outcomes. */
  public CompletionStage<ListOutcome> list(ListRequest request, Tenant tenant) {
    return Stages.<ListOutcome>direct(
            AskPattern.ask(
                listings,
                replyTo -> new Listings.Submit(request, tenant, replyTo),
                request.timeout().plus(GRACE),
                scheduler))
        .exceptionally(timeout ->
            new ListOutcome.Incomplete("this node did not finish the page in time; try again"));
  }
}
