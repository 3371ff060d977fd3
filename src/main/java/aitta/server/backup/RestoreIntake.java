package aitta.server.backup;

import aitta.api.Json;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.PartKind;
import aitta.core.ring.Route;
import aitta.core.version.ContextTransplant;
import aitta.core.version.Siblings;
import aitta.server.concurrent.Stages;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.Peers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes restored keys to their owners, which merge them with what they have. A batch succeeds once
 * each key is on disk at a majority of its owners. Never blocks.
 *
 * @param secrets keys for context tokens of this cluster, the signing key first
 * @param strong takes what belongs into strong buckets
 */
public record RestoreIntake(
    Peers peers,
    BackupNodes nodes,
    Function<Key, Route> routes,
    Supplier<List<byte[]>> secrets,
    StrongIntake strong) {
  /** Topic of the request to accept further secrets for context tokens. */
  public static final String SECRETS = "restore-secrets";

  private static final int TIMEOUT_MILLIS = 10_000;

  /**
   * Result of a batch.
   *
   * @param problem null on success
   * @param required owners that had to store a key; 0 if none was asked
   */
  public record Outcome(String problem, int required, int received) {
    static final Outcome DONE = new Outcome(null, 0, 0);
  }

  /** JSON document of {@link #SECRETS}. */
  public record Secrets(List<byte[]> secrets) {}

  /**
   * Restores keys that were written in this cluster, but for those of buckets that are strong by
   * now: their ranges have decided everything without the node that brings these.
   */
  public CompletionStage<Outcome> restoreOwn(List<RestoreBatch.Entry> entries) {
    List<RestoreBatch.Entry> joined =
        entries.stream().filter(entry -> !strong.isFor(entry)).toList();
    return restore(new RestoreBatch(secrets.get(), joined));
  }

  public CompletionStage<Outcome> restore(RestoreBatch batch) {
    List<byte[]> unknown =
        batch.secrets().stream().filter(secret -> !isAmong(secret, secrets.get())).toList();
    CompletionStage<String> sent =
        unknown.isEmpty() ? CompletableFuture.completedFuture(null) : sendSecrets(unknown);
    return sent.thenCompose(
        problem ->
            problem == null
                ? store(batch)
                : CompletableFuture.completedFuture(new Outcome(problem, 0, 0)));
  }

  private static boolean isAmong(byte[] secret, List<byte[]> all) {
    return all.stream().anyMatch(one -> Arrays.equals(one, secret));
  }

  /** Sends secrets to every node: all must accept the contexts of restored keys. */
  private CompletionStage<String> sendSecrets(List<byte[]> more) {
    String document = Json.text(new Secrets(more));
    List<CompletableFuture<String>> problems = new ArrayList<>();
    for (NodeId node : nodes.members()) {
      problems.add(
          nodes
              .ask(node, SECRETS, document, TIMEOUT_MILLIS)
              .thenApply(
                  said ->
                      said != null && said.equals("{}")
                          ? null
                          : node
                              + " does not accept the secrets for context tokens of the other"
                              + " cluster: "
                              + (said == null ? "it cannot be reached" : said))
              .toCompletableFuture());
    }
    return Stages.all(problems)
        .thenApply(all -> all.stream().filter(Objects::nonNull).findFirst().orElse(null));
  }

  /** Parses the document of {@link #SECRETS}. */
  public static List<byte[]> secretsOf(String document) throws IOException {
    return BackupSteps.read(document, Secrets.class).secrets();
  }

  private CompletionStage<Outcome> store(RestoreBatch batch) {
    byte[] signer = batch.secrets().get(0);
    boolean isOwn = Arrays.equals(signer, secrets.get().get(0));
    ContextTransplant transplant = ContextTransplant.from(signer);
    List<CompletableFuture<Outcome>> stored = new ArrayList<>(batch.entries().size());
    List<RestoreBatch.Entry> toLeaders = new ArrayList<>();
    for (RestoreBatch.Entry entry : batch.entries()) {
      if (strong.isFor(entry)) {
        toLeaders.add(entry);
      } else if (entry.key().kind() == PartKind.LIST || entry.key().kind() == PartKind.STREAM) {
        String kind = entry.key().kind().label();
        String problem =
            "key " + entry.key().object() + " is a " + kind + ", which needs a strong bucket";
        return CompletableFuture.completedFuture(new Outcome(problem, 0, 0));
      } else {
        Siblings siblings = isOwn ? entry.siblings() : transplant.of(entry.siblings());
        stored.add(store(entry.key(), siblings));
      }
    }
    stored.add(strong.write(toLeaders, System.currentTimeMillis()).toCompletableFuture());
    return all(stored);
  }

  /** Waits for all, and returns the first that failed, if any. */
  static CompletionStage<Outcome> all(List<CompletableFuture<Outcome>> outcomes) {
    return Stages.all(outcomes)
        .thenApply(
            all ->
                all.stream().filter(one -> one.problem() != null).findFirst().orElse(Outcome.DONE));
  }

  private CompletableFuture<Outcome> store(Key key, Siblings siblings) {
    Route route = routes.apply(key);
    List<NodeId> all = route.owners();
    int required = all.size() / 2 + 1;
    Set<NodeId> storedBy = ConcurrentHashMap.newKeySet();
    Set<NodeId> refusedBy = ConcurrentHashMap.newKeySet();
    CompletableFuture<Boolean> enough = new CompletableFuture<>();
    long id =
        peers.open(
            (from, reply) -> {
              (reply instanceof PeerMessage.Stored ? storedBy : refusedBy).add(from);
              if (storedBy.size() >= required) {
                enough.complete(true);
              } else if (all.size() - refusedBy.size() < required) {
                enough.complete(false);
              }
            });
    for (NodeId owner : all) {
      peers.ask(owner, new PeerMessage.Store(id, key, siblings, route.epoch()), TIMEOUT_MILLIS);
    }
    return enough
        .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> peers.close(id))
        .thenApply(
            done ->
                done
                    ? Outcome.DONE
                    : new Outcome(
                        "key " + key + " is not on disk at enough of its owners " + all,
                        required,
                        storedBy.size()));
  }
}
