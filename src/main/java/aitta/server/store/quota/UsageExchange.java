package aitta.server.store.quota;

import aitta.core.model.BucketScope;
import aitta.core.model.NodeId;
import aitta.core.quota.Charges;
import aitta.core.quota.QuotaPolicy;
import aitta.core.quota.ReplicaUsage;
import aitta.core.quota.Usage;
import aitta.core.quota.UsageTable;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.settings.BucketSnapshot;
import aitta.server.support.concurrent.Derived;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Fetches what the other nodes have measured, and derives the current {@link QuotaPolicy}. Each
 * node is asked separately, so that a slow one delays no other. This class is thread-safe.
 */
public final class UsageExchange {
  /** The interval for {@link #tick}, and for {@link UsageMeter#step}. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  public static final Topic<Topic.Empty, ReplicaUsage> TOPIC =
      new Topic<>("quota-usage", Topic.Codec.empty("{}"), Topic.Codec.json(ReplicaUsage.class));

  /** The product of quotas and ranges that adds one interval between two requests to a node. */
  static final int SIZES_PER_INTERVAL = 8192;

  private static final int TIMEOUT_MILLIS = 3_000;

  private final NodeId self;
  private final int ranges;
  private final BucketSnapshot settings;
  private final Supplier<ReplicaUsage> own;
  private final ControlRequests control;
  private final Executor executor;
  private final UsageTable table;
  private final Map<NodeId, ReplicaUsage> reports = new ConcurrentHashMap<>();
  private final Set<NodeId> awaited = ConcurrentHashMap.newKeySet();
  private long ticks;
  private volatile Supplier<QuotaPolicy> policy;

  /**
   * Creates the exchange. Register {@link #TOPIC} with the same {@code own} measurements.
   *
   * @param own supplies {@link UsageMeter#usage}
   * @param executor adds up the reports, which can take some milliseconds
   */
  public UsageExchange(
      NodeId self,
      int ranges,
      BucketSnapshot settings,
      Supplier<ReplicaUsage> own,
      ControlRequests control,
      Executor executor) {
    this.self = self;
    this.ranges = ranges;
    this.settings = settings;
    this.own = own;
    this.control = control;
    this.executor = executor;
    this.table = new UsageTable(ranges);
    this.policy = policyOf(Map.of());
  }

  /** Returns the policy for the current limits and the last known usage. Takes no lock. */
  public QuotaPolicy policy() {
    return policy.get();
  }

  private Supplier<QuotaPolicy> policyOf(Map<BucketScope, Usage> usage) {
    Usage unknown = new Usage(0, ranges);
    return new Derived<>(
        settings::quotas,
        limits -> new QuotaPolicy(limits, scope -> usage.getOrDefault(scope, unknown)));
  }

  /** Refreshes the usage from the reports that have arrived, and requests new ones. */
  public synchronized void tick() {
    long sizes = (long) settings.quotas().size() * ranges;
    refresh();
    if (ticks++ % (1 + sizes / SIZES_PER_INTERVAL) == 0) {
      fetch();
    }
  }

  /**
   * Asks the reachable nodes for their measurements, and refreshes the usage once all have
   * responded, or after one {@link #INTERVAL}. The stage then completes. Later responses count from
   * the next tick.
   */
  public CompletionStage<Void> fetch() {
    if (settings.quotas().isEmpty()) {
      reports.clear();
      return CompletableFuture.completedFuture(null);
    }
    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (NodeId node : reachablePeers()) {
      if (awaited.add(node)) {
        responses.add(
            control
                .ask(node, TOPIC, Topic.Empty.INSTANCE, TIMEOUT_MILLIS)
                .handle((outcome, failure) -> {
                  reports.put(
                      node,
                      outcome instanceof ControlOutcome.Responded<ReplicaUsage> responded
                          ? responded.value()
                          : ReplicaUsage.NONE);
                  return awaited.remove(node);
                })
                .toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
        .thenRunAsync(this::refresh, executor);
  }

  private Set<NodeId> reachablePeers() {
    Set<NodeId> peers = new HashSet<>(control.members());
    peers.removeIf(node -> node.equals(self) || !control.isReachable(node));
    return peers;
  }

  private synchronized void refresh() {
    reports.keySet().retainAll(reachablePeers());
    List<ReplicaUsage> all = new ArrayList<>(reports.values());
    all.add(own.get());
    Map<BucketScope, Usage> usage = table.update(settings.quotas().keySet(), all);
    usage.replaceAll(
        (scope, data) -> data.plus(settings.configuredIn(scope) * Charges.PROPERTIES_BYTES));
    policy = policyOf(usage);
  }
}
