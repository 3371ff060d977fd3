package aitta.server.store.quota;

import aitta.api.Alert;
import aitta.api.QuotaReport;
import aitta.core.model.BucketScope;
import aitta.core.quota.QuotaPolicy;
import aitta.core.quota.QuotaPolicy.Quota;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Role;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the quotas on the requests of this node's clients, and reports them. This class is
 * thread-safe.
 */
public final class Quotas {
  private final Supplier<QuotaPolicy> policy;
  private final CommandLimiter commands;
  private final Map<BucketScope, Long> refusals = new ConcurrentHashMap<>();

  public Quotas(Supplier<QuotaPolicy> policy, CommandLimiter commands) {
    this.policy = policy;
    this.commands = commands;
  }

  /**
   * Passes a request to the engines, unless it would add data to a bucket whose quota is reached.
   *
   * @param client decides whether a refusal names the usage; null if the client is unknown
   */
  public CompletionStage<Outcome> submit(
      Request request,
      @Nullable Principal client,
      Function<Request, CompletionStage<Outcome>> engines) {
    Quota quota = policy.get().reachedBy(request.key().bucket());
    if (quota != null && request instanceof Request.RunCommands run && !run.isRead()) {
      return engines
          .apply(
              run.with(
                  commands.limited(
                      run.commands(), explain(quota, client), quota.scriptAllowance())))
          .thenApply(outcome -> {
            if (outcome instanceof Outcome.CommandsDone done) {
              count(quota, commands.refusalsIn(done.reply()));
            }
            return outcome;
          });
    }
    if (quota == null || !QuotaPolicy.storesValue(request)) {
      return engines.apply(request);
    }
    Request retry = QuotaPolicy.onlyAsRetry(request);
    return retry == null
        ? CompletableFuture.completedFuture(refuse(quota, client))
        : engines.apply(retry).thenApply(result -> isNew(result) ? refuse(quota, client) : result);
  }

  /** Returns whether the leader has refused a request, which therefore was not a retry. */
  private static boolean isNew(Outcome outcome) {
    return outcome instanceof Outcome.PreconditionFailed
        || outcome instanceof Outcome.WrongKind
        || outcome instanceof Outcome.BatchRefused;
  }

  /**
   * Checks that a client may give a bucket its first custom properties. A cluster administrator
   * always may, because a restore creates its buckets in this way.
   *
   * @throws QuotaReachedException if a quota of the bucket is reached
   */
  public void checkCreation(String bucket, Principal client) {
    Quota quota = policy.get().reachedBy(bucket);
    if (quota != null && !client.mayEverywhere(Role.ADMIN)) {
      throw new QuotaReachedException(refuse(quota, client).detail());
    }
  }

  private Outcome.QuotaReached refuse(Quota quota, @Nullable Principal client) {
    count(quota, 1);
    return new Outcome.QuotaReached(explain(quota, client));
  }

  private void count(Quota quota, long refused) {
    refusals.merge(quota.scope(), refused, Long::sum);
  }

  private static String explain(Quota quota, @Nullable Principal client) {
    String usage =
        client != null && maySeeUsage(client, quota.scope())
            ? quota.usage().bytes() + " bytes are used"
            : "all are used, counting buckets that this token cannot read";
    return "the quota "
        + quota.scope()
        + " allows "
        + quota.limitBytes()
        + " bytes, and "
        + usage
        + "; nothing was done. Delete data, or ask a cluster administrator to raise the limit with"
        + " `aitta quota set`";
  }

  private static boolean maySeeUsage(Principal client, BucketScope scope) {
    return client.mayEverywhere(Role.MONITOR) || client.mayThroughout(Role.READER, scope);
  }

  /** Returns the quotas that cover a bucket which the client may read, sorted by scope. */
  public QuotaReport report(Principal client) {
    List<String> readable = client.readable();
    return new QuotaReport(
        all().stream()
            .filter(quota ->
                maySeeUsage(client, quota.scope())
                    || readable.stream().anyMatch(p -> p.startsWith(quota.scope().rowPrefix())))
            .map(quota ->
                new QuotaReport.Quota(
                    quota.scope().toString(),
                    quota.limitBytes(),
                    maySeeUsage(client, quota.scope()) ? quota.usage().bytes() : null,
                    quota.isReached(),
                    quota.usage().staleRanges()))
            .sorted(Comparator.comparing(QuotaReport.Quota::scope))
            .toList());
  }

  public List<Quota> all() {
    return policy.get().quotas();
  }

  /** Returns how many writes each existing quota has refused, and forgets the removed quotas. */
  public Map<BucketScope, Long> refusals() {
    Map<BucketScope, Long> counts = new HashMap<>();
    all().forEach(quota -> counts.put(quota.scope(), refusals.getOrDefault(quota.scope(), 0L)));
    refusals.keySet().retainAll(counts.keySet());
    return counts;
  }

  /**
   * Returns the alert for quotas that are reached or close to it. Every token can read alerts, so
   * the text names no quota. A tenant can cause the alert, so it is never critical.
   */
  public Optional<Alert> alert() {
    String text =
        "At least one quota is %d %% full or more, and refuses new data once it is reached. Run `aitta quota` to see the usage."
            .formatted(QuotaPolicy.WARNING_PERCENT);
    return all().stream().anyMatch(Quota::needsWarning)
        ? Optional.of(Alert.warning("quota", "", text))
        : Optional.empty();
  }
}
