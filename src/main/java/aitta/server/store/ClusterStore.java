package aitta.server.store;

import aitta.api.ClientName;
import aitta.api.DeletionReport;
import aitta.api.ExplainReport;
import aitta.core.fairness.Tenant;
import aitta.core.feed.FeedCursors;
import aitta.core.model.Key;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.version.ContextTokens;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.TransferRates;
import aitta.server.store.activity.Activity;
import aitta.server.store.admin.Administration;
import aitta.server.store.admin.ConsistencyChange;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import aitta.server.store.feed.FeedService;
import aitta.server.store.listing.ListingService;
import aitta.server.store.quota.Quotas;
import aitta.server.store.sharding.Deletions;
import aitta.server.support.concurrent.Derived;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.metrics.FailureCause;
import aitta.server.support.security.Principal;
import aitta.server.support.throttle.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Store} of a running node. It is created at startup, so that the front ends can report
 * why the node is not ready, and receives its {@link Services} once the node has joined a ring.
 */
public final class ClusterStore implements Store {
  /** The components that serve data requests. They exist only once the node has joined a ring. */
  public record Services(
      Engines engines,
      Quotas quotas,
      ListingService listings,
      FeedService feeds,
      Deletions deletions,
      ConsistencyChange consistency,
      KeyExplainer explainer,
      TransferRates throttling,
      Peers peers,
      Owners owners) {}

  /**
   * The codecs that sign context tokens and feed cursors, cached until the ring's secrets change.
   */
  private record Codecs(ContextTokens tokens, FeedCursors cursors) {}

  private final NodeContext node;
  private final Supplier<@Nullable Services> services;
  private final Administration administration;
  private final Activity activity;
  private final BiConsumer<Request, Outcome> onOutcome;
  private final Consumer<FailureCause> onFailure;
  private final Supplier<Codecs> codecs;

  /**
   * Creates the store.
   *
   * @param services returns null until the node has joined a ring
   * @param onOutcome called with each completed client request, for metrics; must not block
   * @param onFailure likewise, for each request, listing and new feed that has failed
   */
  public ClusterStore(
      NodeContext node,
      Supplier<@Nullable Services> services,
      Administration administration,
      Activity activity,
      BiConsumer<Request, Outcome> onOutcome,
      Consumer<FailureCause> onFailure) {
    this.node = node;
    this.services = services;
    this.administration = administration;
    this.activity = activity;
    this.onOutcome = onOutcome;
    this.onFailure = onFailure;
    this.codecs = new Derived<>(() -> node.view().get().secrets(), this::codecsOf);
  }

  @Override
  public CompletionStage<Outcome> submit(Request request, RequestScope scope) {
    Services started = services.get();
    CompletionStage<Outcome> outcome;
    if (started == null) {
      outcome = CompletableFuture.completedFuture(new Outcome.NotReady("this node is starting"));
    } else {
      started.throttling().countClientRequest(scope.isBulk());
      outcome =
          started
              .quotas()
              .submit(request, scope.principal(), one -> run(started.engines(), one, scope));
    }
    return outcome.thenApply(result -> {
      onOutcome.accept(request, result);
      if (started != null && result instanceof Outcome.Overloaded) {
        started.throttling().load().onRefusal();
      }
      if (scope.client() != null) {
        sample(request, result, scope.client());
      }
      return result;
    });
  }

  private CompletionStage<Outcome> run(Engines engines, Request request, RequestScope scope) {
    Duration given = engines.timeLeft(request, scope);
    return engines
        .submit(request, scope)
        .thenApply(outcome -> {
          boolean isOverdue = engines.timeLeft(request, scope).isNegative();
          FailureCause cause = classifier().of(request, outcome, given, isOverdue);
          if (cause != null) {
            onFailure.accept(cause);
          }
          return outcome;
        });
  }

  private void countIncomplete(Duration timeout, boolean isStrong) {
    onFailure.accept(classifier().ofIncomplete(timeout, isStrong && reachesQuorums()));
  }

  private FailureClassifier classifier() {
    return new FailureClassifier(
        node.settings().request().timeout(), node.view().get().knownRing().replicas());
  }

  private void sample(Request request, Outcome outcome, Supplier<ClientName> client) {
    if (request instanceof Request.Batch batch) {
      for (int i = 0; i < batch.requests().size(); i++) {
        Outcome own = outcome instanceof Outcome.BatchDone done ? done.outcomes().get(i) : outcome;
        sample(batch.requests().get(i), own, client);
      }
      return;
    }
    long bytes = request.key().name().length + request.writtenBytes() + bytesRead(outcome);
    double weight = activity.traffic().draw(bytes);
    if (weight > 0) {
      activity.traffic().add(weight, client.get(), List.of(request.key()), bytes);
    }
  }

  private static long bytesRead(Outcome outcome) {
    if (outcome instanceof Outcome.FieldsRead read) {
      return read.page().fields().stream()
          .mapToLong(field -> field.key().part().length + field.siblings().valueBytes())
          .sum();
    }
    return outcome instanceof Outcome.ReadDone read ? read.siblings().valueBytes() : 0;
  }

  @Override
  public int bulkConcurrency() {
    Services started = services.get();
    return started == null ? Pace.UNLIMITED : started.throttling().bulk().limit();
  }

  @Override
  public Activity activity() {
    return activity;
  }

  @Override
  public void release(long client, boolean isGone) {
    Services started = services.get();
    if (started != null) {
      started.engines().release(client, isGone);
    }
  }

  @Override
  public CompletionStage<ListOutcome> list(ListRequest request, Tenant tenant) {
    Services started = services.get();
    if (started == null) {
      return CompletableFuture.completedFuture(new ListOutcome.Incomplete("this node is starting"));
    }
    return started
        .listings()
        .list(request, tenant)
        .whenComplete((outcome, failure) -> {
          if (outcome instanceof ListOutcome.Overloaded) {
            started.throttling().load().onRefusal();
          } else if (outcome instanceof ListOutcome.Incomplete) {
            String bucket = request.bucket();
            countIncomplete(request.timeout(), bucket != null && properties(bucket).strong());
          }
        });
  }

  @Override
  public CompletionStage<FeedOutcome> follow(FeedRequest request, Tenant tenant) {
    return services
        .get()
        .feeds()
        .follow(request, tenant)
        .whenComplete((outcome, failure) -> {
          if (outcome instanceof FeedOutcome.Incomplete) {
            countIncomplete(request.timeout(), request.strong());
          }
        });
  }

  @Override
  public CompletionStage<NodeReply<DeletionReport>> startDeletion(
      String bucket, String prefix, String to, Tenant tenant) {
    return services.get().deletions().start(bucket, prefix, to, tenant);
  }

  @Override
  public CompletionStage<NodeReply<DeletionReport>> deletion(String id) {
    return services.get().deletions().progress(id);
  }

  @Override
  public CompletionStage<NodeReply<ExplainReport>> explain(
      Key key, Duration timeout, Tenant tenant) {
    String reason = notReadyBecause();
    return reason != null
        ? CompletableFuture.completedFuture(new NodeReply.NotReady<>(reason))
        : services.get().explainer().explain(key, properties(key.bucket()), timeout, tenant);
  }

  @Override
  public BucketProperties properties(String bucket) {
    return node.buckets().propertiesOf(bucket);
  }

  @Override
  public CompletionStage<NodeReply<BucketProperties>> changeProperties(
      String bucket, BucketUpdate change, Principal client) {
    boolean isCreation =
        !configuredBuckets().contains(bucket)
            && !BucketProperties.of(change.changes()).equals(BucketProperties.DEFAULT);
    return Stages.start(() -> {
      if (isCreation) {
        services.get().quotas().checkCreation(bucket, client);
      }
      return change(bucket, change);
    });
  }

  private CompletionStage<NodeReply<BucketProperties>> change(String bucket, BucketUpdate change) {
    ConsistencyChange consistency = services.get().consistency();
    long start = System.nanoTime();
    BucketUpdate needed = change.withoutUnchangedPlacement(properties(bucket));
    return consistency.isRequiredFor(bucket, needed)
        ? consistency.run(bucket, change).thenCompose(reply -> withLeaders(bucket, reply, start))
        : node.buckets().change(bucket, needed).thenApply(NodeReply.Given::new);
  }

  /** Elects the leaders of a new strong bucket, so that its first requests do not wait for that. */
  private <T> CompletionStage<T> withLeaders(String bucket, T reply, long startNanos) {
    Duration limit = node.timeLimits().firstElections();
    Duration left = limit.minusNanos(System.nanoTime() - startNanos);
    if (reply instanceof NodeReply.Given && properties(bucket).strong() && left.toMillis() > 0) {
      Stream<Key> keys = properties(bucket).spread().keyInEachRange(bucket, ranges());
      return services.get().engines().electLeaders(keys, left).thenApply(done -> reply);
    }
    return CompletableFuture.completedStage(reply);
  }

  @Override
  public ContextTokens tokens() {
    return codecs.get().tokens();
  }

  @Override
  public FeedCursors feedCursors() {
    return codecs.get().cursors();
  }

  private Codecs codecsOf(List<byte[]> secrets) {
    int maxBytes = node.settings().limits().maxContextBytes();
    return new Codecs(new ContextTokens(secrets, maxBytes), new FeedCursors(secrets.get(0)));
  }

  @Override
  public Optional<String> clusterId() {
    return node.view().get().ring().map(Ring::id);
  }

  @Override
  public Set<String> configuredBuckets() {
    return node.buckets().snapshot().properties().keySet();
  }

  @Override
  public @Nullable String notReadyBecause() {
    Readiness readiness = node.readiness().get();
    return readiness.ready() ? null : readiness.reason();
  }

  @Override
  public boolean hasSlowDisk() {
    Services started = services.get();
    return started != null && started.peers().phases().hasSlowDisk();
  }

  @Override
  public Phase phase() {
    Services started = services.get();
    return started == null ? Phase.UNKNOWN : started.peers().phases().own();
  }

  @Override
  public boolean reachesQuorums() {
    Services started = services.get();
    return started != null && started.owners().formQuorums(started.peers().phases()::isKnown);
  }

  @Override
  public int ranges() {
    return node.settings().ring().ranges();
  }

  @Override
  public long clusterMillis() {
    Services started = services.get();
    return started == null ? System.currentTimeMillis() : started.peers().clusterClock().millis();
  }

  @Override
  public Administration administration() {
    return administration;
  }
}
