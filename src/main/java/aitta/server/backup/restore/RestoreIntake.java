package aitta.server.backup.restore;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.Siblings;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.throttle.Pace;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the batches of a restore. A batch succeeds once each key is on disk at a majority of its
 * owners. {@link KeyRestorer} decides how each key is written. The methods never block.
 *
 * @param secrets supplies this cluster's keys for context tokens, with the signing key first
 * @param buckets returns the properties of a bucket
 * @param requests runs an ordinary request
 * @param concurrency how many keys of a batch may be restored at once without delaying other
 *     requests
 */
public record RestoreIntake(
    Peers peers,
    ControlRequests nodes,
    Function<Key, Route> routes,
    Supplier<List<byte[]>> secrets,
    Function<String, BucketProperties> buckets,
    Function<Request, CompletionStage<aitta.core.request.Outcome>> requests,
    IntSupplier concurrency) {
  /**
   * The control-plane topic of the request that makes a node accept another cluster's secrets for
   * context tokens. The response is empty, or the reason why the node has not stored them.
   */
  public static final Topic<Secrets, Optional<String>> SECRETS =
      new Topic<>("restore-secrets", Codec.json(Secrets.class), Codec.TEXT.optional("{}"));

  private static final int TIMEOUT_MILLIS = 10_000;

  /** A batch yields only for this long, so that its client does not time out. */
  private static final int YIELDING_MILLIS = TIMEOUT_MILLIS / 4;

  /** The result of restoring a batch. */
  public sealed interface Outcome {
    /** Combines the outcomes of two sets of keys. The first failure wins. */
    default Outcome and(Outcome other) {
      if (!(this instanceof Done done)) {
        return this;
      }
      return other instanceof Done more ? new Done(done.covered() + more.covered()) : other;
    }

    /**
     * Every key of the batch is on disk.
     *
     * @param covered number of keys whose saved values are hidden by newer versions or tombstones
     */
    record Done(int covered) implements Outcome {}

    /** The batch was not restored completely. */
    sealed interface Failed extends Outcome {
      String detail();
    }

    /** The cluster cannot accept the batch at the moment. */
    record NotReady(String detail) implements Failed {}

    /** Only {@code received} of the {@code required} owners have stored one of the keys. */
    record QuorumNotMet(String detail, int required, int received) implements Failed {}

    /**
     * The batch contains a field, list or stream for an eventual bucket, which stores only plain
     * values. Nothing was written.
     */
    record StrongBucketRequired(String bucket) implements Failed {
      @Override
      public String detail() {
        return new aitta.core.request.Outcome.StrongBucketRequired(bucket).detail();
      }
    }
  }

  /** The JSON body of a {@link #SECRETS} request. */
  public record Secrets(List<byte[]> secrets) {}

  private boolean isStrong(RestoreBatch.Entry entry) {
    return buckets.apply(entry.key().bucket()).strong();
  }

  /**
   * Restores a batch. If the batch has token-signing secrets that this cluster does not know yet,
   * they are sent to all nodes first.
   *
   * @param merge see {@link KeyRestorer#merge}
   */
  public CompletionStage<Outcome> restore(RestoreBatch batch, boolean merge) {
    for (RestoreBatch.Entry entry : batch.entries()) {
      if (entry.key().isPart() && !isStrong(entry)) {
        return CompletableFuture.completedFuture(
            new Outcome.StrongBucketRequired(entry.key().bucket()));
      }
    }
    List<byte[]> unknown =
        batch.secrets().stream().filter(secret -> !isAmong(secret, secrets.get())).toList();
    CompletionStage<String> sent =
        unknown.isEmpty() ? CompletableFuture.completedFuture(null) : sendSecrets(unknown);
    return sent.thenCompose(problem ->
        problem == null
            ? store(batch, merge)
            : CompletableFuture.completedFuture(new Outcome.NotReady(problem)));
  }

  private static boolean isAmong(byte[] secret, List<byte[]> all) {
    return all.stream().anyMatch(one -> Arrays.equals(one, secret));
  }

  /**
   * Sends secrets to every node, because all nodes must accept the context tokens of restored keys.
   */
  private CompletionStage<String> sendSecrets(List<byte[]> more) {
    Secrets request = new Secrets(more);
    Set<NodeId> members = nodes.members();
    return Stages.fanOut(members, node -> nodes.ask(node, SECRETS, request, TIMEOUT_MILLIS))
        .thenApply(responses -> firstRefusal(members, responses));
  }

  private static @Nullable String firstRefusal(
      Set<NodeId> asked, Map<NodeId, ControlOutcome<Optional<String>>> responses) {
    String text = "%s does not accept the secrets for context tokens of the other cluster: %s";
    return asked.stream()
        .flatMap(
            node -> problem(responses.get(node)).map(why -> text.formatted(node, why)).stream())
        .findFirst()
        .orElse(null);
  }

  private static Optional<String> problem(@Nullable ControlOutcome<Optional<String>> outcome) {
    if (outcome instanceof ControlOutcome.Responded<Optional<String>> responded) {
      return responded.value();
    }
    return Optional.of(
        outcome instanceof ControlOutcome.Failed<?> failed
            ? failed.detail()
            : "it cannot be reached");
  }

  private CompletionStage<Outcome> store(RestoreBatch batch, boolean merge) {
    boolean isOwnBackup = Arrays.equals(batch.secrets().get(0), secrets.get().get(0));
    long now = peers.clusterClock().millis();
    return new KeyRestorer(buckets, requests, this::join, isOwnBackup, merge, now)
        .restore(
            batch.entries(),
            () ->
                peers.clusterClock().millis() - now < YIELDING_MILLIS
                    ? concurrency.getAsInt()
                    : Pace.UNLIMITED);
  }

  /** Waits for all outcomes and combines them. */
  static CompletionStage<Outcome> all(List<CompletionStage<Outcome>> outcomes) {
    return Stages.all(outcomes.stream().map(CompletionStage::toCompletableFuture).toList())
        .thenApply(all -> all.stream().reduce(new Outcome.Done(0), Outcome::and));
  }

  private CompletionStage<Outcome> join(Key key, Siblings siblings) {
    Route route = routes.apply(key);
    List<NodeId> all = route.owners();
    int required = all.size() / 2 + 1;
    Set<NodeId> storedBy = ConcurrentHashMap.newKeySet();
    Set<NodeId> refusedBy = ConcurrentHashMap.newKeySet();
    CompletableFuture<Boolean> enough = new CompletableFuture<>();
    long id =
        peers.open((from, reply) -> {
          (reply instanceof EventualMessage.Stored ? storedBy : refusedBy).add(from);
          if (storedBy.size() >= required) {
            enough.complete(true);
          } else if (all.size() - refusedBy.size() < required) {
            enough.complete(false);
          }
        });
    for (NodeId owner : all) {
      peers.ask(owner, new EventualMessage.Store(id, key, siblings, route.epoch()), TIMEOUT_MILLIS);
    }
    return enough
        .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> peers.close(id))
        .thenApply(done ->
            done
                ? new Outcome.Done(0)
                : new Outcome.QuorumNotMet(
                    "key " + key.fullName() + " was not stored by a majority of its owners " + all,
                    required,
                    storedBy.size()));
  }
}
