package aitta.server.store.sharding;

import aitta.api.DeletionReport;
import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.request.NodeReply;
import aitta.server.store.sharding.DeletionDispatcher.Found;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TimeLimits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * The entry point for deletions by prefix: it starts them, and finds their progress wherever they
 * run. Thread-safe.
 */
public record Deletions(
    NodeId self,
    NodeClock clock,
    ActorRef<DeletionDispatcher.Command> dispatcher,
    DeletionDispatcher.Entities entities,
    ControlRequests nodes,
    Predicate<NodeId> isOutsider,
    ShareStatistics statistics,
    Scheduler scheduler) {
  /**
   * The control-plane topic under which a node serves the reports of the deletions that it has
   * accepted.
   */
  public static final Topic<String, Optional<Found>> TOPIC =
      new Topic<>("deletion", Codec.TEXT, Codec.json(Found.class).optional("{}"));

  private static final Duration LOOKUP_TIMEOUT = TimeLimits.DEFAULT.deletionLookup();

  /**
   * Starts a deletion; see {@link DeletionJob} for the parameters.
   *
   * @return a reply whose value is null if too many deletions that this node accepted are still
   *     running
   */
  public CompletionStage<NodeReply<DeletionReport>> start(
      String bucket, String prefix, String to, Tenant tenant) {
    String id = self + "." + Long.toHexString(ThreadLocalRandom.current().nextLong());
    DeletionJob job = new DeletionJob(id, bucket, prefix, to, clock.millis());
    long deadlineNanos = clock.nanos() + nodes.timeLimits().deletionStart().toNanos();
    return Stages.<DeletionDispatcher.StartResponse>direct(
            AskPattern.ask(
                dispatcher,
                replyTo -> new DeletionDispatcher.Start(job, tenant, deadlineNanos, replyTo),
                nodes.timeLimits().deletionResponse(),
                scheduler))
        .thenApply(response ->
            switch (response) {
              case DeletionDispatcher.Started started -> new NodeReply.Given<>(started.report());
              case DeletionDispatcher.Refused refused ->
                  refused == DeletionDispatcher.Refused.TOO_MANY
                      ? new NodeReply.Given<>(null)
                      : new NodeReply.NotReady<>(
                          "this node was too slow to start the deletion; nothing was deleted, try again");
            });
  }

  /**
   * Finds the progress of a deletion. It asks the deletion's sharded entity first, and then the
   * node that accepted the deletion.
   *
   * @return a reply whose value is null if the id is unknown
   */
  public CompletionStage<NodeReply<DeletionReport>> progress(String id) {
    Optional<NodeId> origin = DeletionJob.originOf(id);
    if (origin.isEmpty()) {
      return CompletableFuture.completedStage(new NodeReply.Given<>(null));
    }
    if (!DeletionJob.isSharded(id)) {
      return askOrigin(origin.get(), id).thenApply(found -> ofLocalJob(origin.get(), found));
    }
    // An outsider may use the entities of another Pekko cluster, so an empty entity proves nothing.
    boolean sharesEntities = !isOutsider.test(origin.get());
    return askEntity(id)
        .thenCompose(response ->
            response.orElse(null) instanceof BulkDeletion.Progress progress
                ? CompletableFuture.completedStage(new NodeReply.Given<>(progress.report()))
                : askOrigin(origin.get(), id)
                    .thenApply(
                        found -> ofShardedJob(sharesEntities && response.isPresent(), found)));
  }

  private static NodeReply<DeletionReport> ofLocalJob(
      NodeId origin, ControlOutcome<Optional<Found>> reply) {
    if (reply instanceof ControlOutcome.Responded<Optional<Found>> given) {
      return new NodeReply.Given<>(given.value().map(Found::report).orElse(null));
    }
    return new NodeReply.NotReady<>(
        "node " + reply.asMissing(origin) + "; it runs this deletion, so try again later");
  }

  /**
   * Determines the progress of a job whose sharded entity has not reported any, using the reply of
   * the node that accepted the job.
   *
   * @param entityIsEmpty true if the entity responded that it has no job, false if it did not
   *     respond
   */
  private static NodeReply<DeletionReport> ofShardedJob(
      boolean entityIsEmpty, ControlOutcome<Optional<Found>> reply) {
    Found found =
        reply instanceof ControlOutcome.Responded<Optional<Found>> given
            ? given.value().orElse(null)
            : null;
    if (entityIsEmpty && found == null) {
      return new NodeReply.Given<>(null);
    }
    if (entityIsEmpty && !DeletionJob.isFinished(Objects.requireNonNull(found).report())) {
      return new NodeReply.Given<>(DeletionJob.interrupted(found.report()));
    }
    return found != null && found.current()
        ? new NodeReply.Given<>(found.report())
        : new NodeReply.NotReady<>(
            "the node that runs this deletion cannot be reached, and the deletion may still be running; ask again later");
  }

  /**
   * Asks the entity for its progress. The result is empty if the entity does not respond in time.
   */
  private CompletionStage<Optional<BulkDeletion.Response>> askEntity(String id) {
    Optional<RecipientRef<BulkDeletion.Command>> entity = entities.of(id);
    if (entity.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return Stages.<BulkDeletion.Response>direct(
            AskPattern.ask(entity.get(), BulkDeletion.GetProgress::new, LOOKUP_TIMEOUT, scheduler))
        .handle((response, timeout) -> Optional.ofNullable(response));
  }

  private CompletionStage<ControlOutcome<Optional<Found>>> askOrigin(NodeId origin, String id) {
    return nodes.ask(origin, TOPIC, id, (int) LOOKUP_TIMEOUT.toMillis());
  }

  /** Serves a request under {@link #TOPIC}. */
  public CompletionStage<Optional<Found>> serve(String id) {
    return Stages.<Optional<Found>>direct(
        AskPattern.ask(
            dispatcher,
            replyTo -> new DeletionDispatcher.Find(id, replyTo),
            nodes.timeLimits().deletionLookup(),
            scheduler));
  }
}
