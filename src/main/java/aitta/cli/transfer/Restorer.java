package aitta.cli.transfer;

import aitta.api.BucketDocument;
import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.api.RestoreReport;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.BucketChange;
import aitta.client.ListOptions;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.cluster.settings.BucketProperties;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Restores a backup by sending it to a cluster range by range. Not thread-safe. */
public final class Restorer {
  private static final int MAX_BATCH_ENTRIES = 500;
  private static final int MAX_BATCH_BYTES = 1 << 20;

  /** The response to a batch, with the number of live keys that the batch contained. */
  private record Acknowledged(long keys, RestoreReport report) {}

  private final AittaClient client;
  private final SavedCluster backup;
  private final Selection selection;
  private final boolean merge;
  private final List<byte[]> secrets;
  private final Consumer<String> warnings;
  private final OrderedPipeline<RestoreBatch.Entry, Acknowledged> batches =
      new OrderedPipeline<>(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES, this::send, this::count);
  private @Nullable Key
      lastReplaced; // The fields of an object are consecutive, but can span batches.
  private final long nowMillis = System.currentTimeMillis();
  private final Set<String> buckets = new HashSet<>();

  /** The target buckets that remain eventual although they were strong in the backup. */
  private final Set<String> eventualTargets = new HashSet<>();

  private long keys;
  private long written;
  private long covered;
  private long bytes;

  /**
   * Creates a restorer.
   *
   * @param merge whether newer versions and tombstones in eventual buckets take precedence over the
   *     backup
   * @param warnings receives a message whenever data is skipped, or properties differ from the
   *     backup
   */
  public Restorer(
      AittaClient client,
      SavedCluster backup,
      Selection selection,
      boolean merge,
      Consumer<String> warnings) {
    this.client = client;
    this.backup = backup;
    this.selection = selection;
    this.merge = merge;
    this.secrets = backup.secrets();
    this.warnings = warnings;
  }

  /** Returns the number of live keys sent so far. */
  public long keys() {
    return keys;
  }

  /** Returns the number of live keys that the cluster has acknowledged. */
  public long written() {
    return written;
  }

  /**
   * Returns the number of acknowledged keys whose restored values are hidden by newer versions or
   * tombstones.
   */
  public long covered() {
    return covered;
  }

  /** Returns the total size of the values sent so far, in bytes. */
  public long bytes() {
    return bytes;
  }

  /** Returns the number of buckets for which at least one live key was sent. */
  public int buckets() {
    return buckets.size();
  }

  /**
   * Gives the saved properties to the target buckets that the restore creates, and reports how all
   * other targets differ from the backup. This must precede {@link #run}, because the properties
   * determine how restored versions are treated.
   *
   * @throws RefusedException if a strong bucket would become eventual, unless this is a merge
   */
  public void properties(int replicas) throws IOException {
    Map<String, BucketProperties> all = new TreeMap<>(backup.buckets());
    if (selection.bucket() != null) {
      all.putIfAbsent(selection.bucket(), BucketProperties.DEFAULT);
    }
    all.keySet().removeIf(bucket -> !selection.hasBucket(bucket));
    all.forEach((bucket, saved) ->
        properties(selection.target(bucket), BucketProperties.of(bucket, saved), replicas));
  }

  private void properties(String target, BucketProperties saved, int replicas) {
    BucketChange change = change(BucketProperties.of(target, saved), replicas);
    BucketDocument now = client.buckets().properties(target);
    String current = differing(now.properties(), change.properties());
    String wanted = differing(change.properties(), now.properties());
    if (wanted.isEmpty()) {
      return;
    }
    boolean isConfigured =
        !now.properties().equals(BucketProperties.of(target, BucketProperties.DEFAULT).json());
    boolean isWholeCluster = selection.bucket() == null && !merge;
    boolean isPartOfTarget = selection.prefix().length > 0 && target.equals(selection.bucket());
    if ((isWholeCluster || !isConfigured && !isPartOfTarget) && changeIfEmpty(target, change)) {
      warnings.accept("bucket '%s': %s -> %s".formatted(target, current, wanted));
      return;
    }
    warnings.accept("bucket '%s' keeps %s; the backup has %s".formatted(target, current, wanted));
    if (saved.strong() && !now.isStrong()) {
      if (!merge) {
        throw needsStrongBucket(target);
      }
      eventualTargets.add(target);
    }
  }

  /**
   * Formats the properties that differ from {@code others} as {@code aitta bucket set} takes them.
   */
  private static String differing(Map<String, Object> properties, Map<String, Object> others) {
    return properties.entrySet().stream()
        .filter(one -> !Objects.equals(one.getValue(), others.get(one.getKey())))
        .map(one -> one.getKey() + "=" + Objects.toString(one.getValue(), "none"))
        .collect(Collectors.joining(" "));
  }

  private boolean changeIfEmpty(String target, BucketChange change) {
    if (hasKeys(client, target, new byte[0])) {
      return false;
    }
    try {
      client.buckets().change(target, change);
      return true;
    } catch (RefusedException e) {
      if (e.type().orElse(null) != ProblemType.BUCKET_NOT_EMPTY) {
        throw e;
      }
      return false; // The listing lagged behind a write.
    }
  }

  /** Returns whether a bucket has a key with the prefix, which may be empty. */
  public static boolean hasKeys(AittaClient client, String bucket, byte[] prefix) {
    try (var keys = client.buckets().keys(bucket, ListOptions.DEFAULT.prefix(prefix).strictly())) {
      return keys.findFirst().isPresent();
    }
  }

  private static RefusedException needsStrongBucket(String bucket) {
    String detail = new Outcome.StrongBucketRequired(bucket).detail();
    return new RefusedException(Problem.of(ProblemType.STRONG_BUCKET_REQUIRED, detail), false);
  }

  /**
   * Converts saved properties into a change, capping quorums at the target cluster's replication
   * factor.
   */
  private static BucketChange change(BucketProperties properties, int replicas) {
    return new BucketChange(properties.json())
        .r(level(properties.r(), replicas))
        .w(level(properties.w(), replicas));
  }

  private static String level(ConsistencyLevel level, int replicas) {
    return level.number() > replicas
        ? "all"
        : level.number() > 1 ? "" + level.number() : level.toString();
  }

  /**
   * Restores one key range completely. Ranges must be restored in ascending order.
   *
   * @throws AittaException if the cluster rejects a batch, or if a field, list or stream would have
   *     to be restored into an eventual bucket
   */
  public void run(int range) throws IOException {
    backup.visit(range, warnings, this::add);
    batches.finish();
  }

  private void count(Acknowledged batch) {
    written += batch.keys();
    covered += batch.report().covered();
  }

  private void add(RestoreBatch.Entry saved) throws IOException {
    Key key = selection.target(saved.key());
    if (key == null) {
      return;
    }
    if (key.isPart() && eventualTargets.contains(key.bucket())) {
      // An eventual bucket cannot store fields, list elements or stream entries. Fail here, because
      // the node would reject the whole batch only after the existing object had been deleted.
      batches.finish();
      throw needsStrongBucket(key.bucket());
    }
    RestoreBatch.Entry entry = new RestoreBatch.Entry(key, saved.siblings());
    batches.add(entry, entry.sizeBound());
    if (entry.siblings().hasLive(nowMillis)) {
      buckets.add(entry.key().bucket());
      keys++;
      bytes += entry.siblings().valueBytes();
    }
  }

  private CompletionStage<Acknowledged> send(List<RestoreBatch.Entry> group) {
    deleteReplacedObjects(group);
    long live = group.stream().filter(entry -> entry.siblings().hasLive(nowMillis)).count();
    byte[] piece = new RestoreBatch(secrets, group).encode();
    return client
        .cluster()
        .restore(piece, merge)
        .thenApply(report -> new Acknowledged(live, report));
  }

  /**
   * Deletes each object whose first field is in this batch, so that no newer field, expiry time or
   * type remains. Without a merge, only an interrupted restore can have left an object, which
   * matters only for the indexes of a list.
   */
  private void deleteReplacedObjects(List<RestoreBatch.Entry> group) {
    List<BatchOperation> deletes = new ArrayList<>();
    for (RestoreBatch.Entry entry : group) {
      Key key = entry.key();
      boolean replaces = merge ? key.isPart() : key.kind() == PartKind.LIST;
      if (replaces && entry.siblings().hasLive(nowMillis) && !key.object().equals(lastReplaced)) {
        lastReplaced = key.object();
        deletes.add(BatchOperation.delete(lastReplaced));
      }
    }
    for (BatchResult result : client.batch(deletes)) {
      if (result instanceof BatchResult.Failed failed) {
        throw failed.problem();
      }
    }
  }
}
