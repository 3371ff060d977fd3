package aitta.cli.transfer;

import aitta.api.BucketProperty;
import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.api.RestoreReport;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.BucketChange;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.SavedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sends a backup to a cluster, range by range. Used by one thread. */
public final class Restorer {
  private static final int MOST_UNDER_WAY = 4;
  private static final int MOST_ENTRIES = 500;
  private static final int MOST_BYTES = 1 << 20;

  /** Called after each range. */
  public interface Watcher {
    /**
     * Reports progress.
     *
     * @param range the finished range
     * @param keys sent so far
     */
    void done(int range, long keys);
  }

  /** The response to a batch that had this many live keys. */
  private record Acknowledged(long keys, RestoreReport report) {}

  private final AittaClient client;
  private final SavedCluster backup;
  private final Selection selection;
  private final boolean merge;
  private final List<byte[]> secrets;
  private final Consumer<String> warnings;
  private List<RestoreBatch.Entry> group = new ArrayList<>();
  private long groupBytes;
  private final long nowMillis = System.currentTimeMillis();
  private final Set<String> buckets = new HashSet<>();

  /** Eventual buckets into which a strong bucket is restored. */
  private final Set<String> eventualTargets = new HashSet<>();

  private long keys;
  private long written;
  private long covered;
  private long bytes;

  /**
   * @param merge whether newer versions and tombstones in eventual buckets win over the backup
   * @param warnings receives a line for each part of the backup that is skipped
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

  /** Number of live keys sent. */
  public long keys() {
    return keys;
  }

  /** Number of live keys that the cluster has acknowledged. */
  public long written() {
    return written;
  }

  /** Number of acknowledged keys whose values are hidden by newer versions or tombstones. */
  public long covered() {
    return covered;
  }

  /** Size of the values sent. */
  public long bytes() {
    return bytes;
  }

  /** Number of buckets that objects were sent for, as a listing would show them. */
  public int buckets() {
    return buckets.size();
  }

  /**
   * Restores properties of buckets. Must run first, since properties say how versions are treated.
   */
  public void properties(int replicas) throws IOException {
    Map<String, BucketProperties> all = new TreeMap<>(backup.buckets());
    if (selection.as() != null && BucketProperties.isOfRedis(selection.bucket())) {
      all.putIfAbsent(selection.bucket(), BucketProperties.DEFAULT); // its copy is strong, too
    }
    all.forEach(
        (bucket, properties) -> {
          if (selection.hasBucket(bucket)) {
            setProperties(
                selection.target(bucket),
                change(BucketProperties.of(bucket, properties), replicas));
          }
        });
  }

  /** An eventual bucket that has keys cannot become strong, so it keeps its own properties. */
  private void setProperties(String target, BucketChange change) {
    try {
      client.buckets().change(target, change);
    } catch (RefusedException e) {
      if (e.type().orElse(null) != ProblemType.BUCKET_NOT_EMPTY
          || client.buckets().properties(target).get(BucketProperty.CONSISTENCY).equals("strong")) {
        throw e;
      }
      eventualTargets.add(target);
      warnings.accept(
          "bucket '"
              + target
              + "' is not empty, so it stays eventual and keeps its properties; only plain values"
              + " can be restored into it");
    }
  }

  /** Drops quorums above the new cluster's number of replicas to that number. */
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
   * Restores all ranges, starting with {@code fromRange}.
   *
   * @throws AittaException if the cluster refuses a batch, or at the first field, list or stream
   *     for an eventual bucket; {@code watcher} knows the range to continue from
   */
  public void run(int fromRange, Watcher watcher) throws IOException {
    InOrder<Acknowledged> underWay = new InOrder<>(MOST_UNDER_WAY, this::count);
    for (int range = fromRange; range < backup.ranges(); range++) {
      backup.visit(range, warnings, entry -> add(entry, underWay));
      send(underWay);
      underWay.drain();
      watcher.done(range, keys);
    }
  }

  private void count(Acknowledged batch) {
    written += batch.keys();
    covered += batch.report().covered();
  }

  private void add(RestoreBatch.Entry saved, InOrder<Acknowledged> underWay) throws IOException {
    Key key = selection.target(saved.key());
    if (key == null) {
      return;
    }
    if (key.isPart() && eventualTargets.contains(key.bucket())) {
      // The node would refuse it too, but only with its whole batch and after deleteLists().
      send(underWay);
      underWay.drain();
      String detail = new Outcome.StrongBucketRequired(key.bucket()).detail();
      throw new RefusedException(Problem.of(ProblemType.STRONG_BUCKET_REQUIRED, detail), false);
    }
    RestoreBatch.Entry entry = new RestoreBatch.Entry(key, saved.siblings());
    int size = entry.sizeBound();
    if (group.size() == MOST_ENTRIES || !group.isEmpty() && groupBytes + size > MOST_BYTES) {
      send(underWay);
    }
    group.add(entry);
    if (entry.siblings().hasLive(nowMillis)) {
      buckets.add(entry.key().bucket());
      keys++;
      bytes += entry.siblings().valueBytes();
    }
    groupBytes += size;
  }

  private void send(InOrder<Acknowledged> underWay) throws IOException {
    if (!group.isEmpty()) {
      deleteLists();
      long live = group.stream().filter(entry -> entry.siblings().hasLive(nowMillis)).count();
      byte[] piece = new RestoreBatch(secrets, group).encode();
      underWay.add(
          client
              .cluster()
              .restore(piece, merge)
              .thenApply(report -> new Acknowledged(live, report)));
      group = new ArrayList<>();
      groupBytes = 0;
    }
  }

  /** Deletes the lists that begin in this group: else their ends would stay behind the restored. */
  private void deleteLists() {
    List<BatchOperation> deletes =
        group.stream()
            .filter(one -> one.key().kind() == PartKind.LIST && one.siblings().hasLive(nowMillis))
            .filter(one -> ByteBuffer.wrap(one.key().part()).getLong() == 0)
            .<BatchOperation>map(one -> BatchOperation.delete(one.key().object()))
            .toList();
    for (BatchResult result : client.batch(deletes)) {
      if (result instanceof BatchResult.Failed failed) {
        throw failed.problem();
      }
    }
  }
}
