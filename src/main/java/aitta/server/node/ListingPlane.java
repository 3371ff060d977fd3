package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;
import static aitta.server.support.concurrent.Supervision.restarting;

import aitta.api.DeletionReport;
import aitta.api.Json;
import aitta.core.model.NodeId;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.listing.Deletions;
import aitta.server.store.listing.Listings;
import aitta.server.store.listing.RowLister;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.routing.Leaders;
import aitta.server.strong.table.RaftTables;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Runs listings and deletions by prefix, and answers other nodes' questions about them. */
final class ListingPlane {
  private static final int TIMEOUT_MILLIS = 2_000;

  private final Peers peers;
  private final ActorRef<RowLister.Answer> rowLister;
  private final ActorRef<Listings.Submit> listings;
  private final RaftRouter logs;
  private final IntPredicate isUnused;
  private final Deletions deletions;

  /**
   * @param tables table with a range's rows; null if the replica must not be read
   * @param logTables tables with the objects of strong buckets
   * @param isUnused whether this node owns a range, and has never had its log
   * @param leaders of these, when last heard of
   */
  ListingPlane(
      ActorContext<?> guardian,
      SharedContext shared,
      Supplier<List<Route>> routes,
      Supplier<Map<NodeId, Long>> lacking,
      StateStore store,
      IntFunction<TableId> tables,
      RaftTables logTables,
      RaftRouter logs,
      IntPredicate isUnused,
      Leaders leaders,
      Function<Request, CompletionStage<Outcome>> submit,
      Function<String, BucketProperties> properties) {
    peers = shared.peers();
    this.logs = logs;
    this.isUnused = isUnused;
    rowLister =
        guardian.spawn(
            restarting(RowLister.create(store, shared.clock(), tables, logTables)),
            "row-lister",
            STORAGE);
    listings =
        guardian.spawn(
            restarting(
                Listings.create(
                    shared,
                    routes,
                    lacking,
                    bucket -> properties.apply(bucket).spread(),
                    leaders,
                    submit)),
            "listings");
    long pause = Deletions.RETRY_AFTER.toMillis();
    deletions =
        new Deletions(
            this::list,
            submit,
            properties,
            shared.clock()::nanos,
            CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS));
  }

  /** Reads a page of a listing. Completes with an outcome within its timeout. */
  CompletionStage<ListOutcome> list(ListRequest request) {
    CompletableFuture<ListOutcome> outcome = new CompletableFuture<>();
    listings.tell(new Listings.Submit(request, outcome::complete));
    return outcome;
  }

  /** Starts a deletion. Returns null if too many are running. */
  DeletionReport startDeletion(String bucket, String prefix, String to) {
    return deletions.start(peers.self(), bucket, prefix, to);
  }

  /** Progress of a deletion, whichever node runs it. */
  CompletionStage<NodeReply<DeletionReport>> deletion(String id) {
    DeletionReport mine = deletions.report(id);
    NodeId node = Deletions.nodeOf(id);
    return mine == null && node != null && !node.equals(peers.self())
        ? ask(node, id)
        : CompletableFuture.completedFuture(new NodeReply.Given<>(mine));
  }

  private CompletionStage<NodeReply<DeletionReport>> ask(NodeId node, String id) {
    return peers
        .request(node, question -> new ListingMessage.FetchDeletion(question, id), TIMEOUT_MILLIS)
        .thenApply(
            answer ->
                answer instanceof ListingMessage.DeletionIs deletion
                    ? new NodeReply.Given<>(
                        deletion.report().isEmpty()
                            ? null
                            : Json.parse(deletion.report(), DeletionReport.class))
                    : new NodeReply.NotReady<>(
                        "node " + node + ", which runs this deletion, does not answer now"));
  }

  /**
   * Lists the ranges that this node leads, and reports the others as missing. Begins no log: a
   * listing of a new bucket would wait for an election in each range.
   */
  private void listLed(
      ListingMessage.ListRows list, long deadlineNanos, Consumer<PeerMessage.Reply> reply) {
    List<Integer> unused = list.ranges().stream().filter(isUnused::test).toList();
    logs.led(without(list.ranges(), unused), deadlineNanos)
        .thenAccept(
            times -> {
              List<Integer> led = list.ranges().stream().filter(times::containsKey).toList();
              Consumer<PeerMessage.Reply> listed =
                  answer ->
                      reply.accept(
                          answer instanceof ListingMessage.Rows rows
                              ? rows.without(without(list.ranges(), led), unused)
                              : answer);
              rowLister.tell(new RowLister.Answer(list.of(led), times, deadlineNanos, listed));
            });
  }

  private static List<Integer> without(List<Integer> ranges, List<Integer> others) {
    return ranges.stream().filter(range -> !others.contains(range)).toList();
  }

  /** Answers a question of another node, or of this one. */
  void answer(
      ListingMessage.OfNode question, long deadlineNanos, ActorRef<PeerMessage.Reply> replyTo) {
    Consumer<PeerMessage.Reply> reply = replyTo::tell;
    if (question instanceof ListingMessage.ListRows list && list.ledOnly()) {
      listLed(list, deadlineNanos, reply);
    } else if (question instanceof ListingMessage.ListRows list) {
      rowLister.tell(new RowLister.Answer(list, Map.of(), deadlineNanos, reply));
    } else {
      ListingMessage.FetchDeletion asked = (ListingMessage.FetchDeletion) question;
      DeletionReport report = deletions.report(asked.name());
      String json = report == null ? "" : Json.text(report);
      reply.accept(new ListingMessage.DeletionIs(asked.id(), json));
    }
  }
}
