package aitta.server.cluster.settings;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Holds the current properties of all buckets that have custom ones, and tracks which buckets are
 * closed for a consistency change. This class is thread-safe.
 */
public final class BucketSnapshot {
  /**
   * The name prefix of the marker that closes a bucket. The rest of the name is the id of the node
   * that set the marker.
   */
  static final String CLOSED_BY = "closed-by:";

  private final Map<String, BucketProperties> properties = new ConcurrentSkipListMap<>();
  private final Map<String, List<NodeId>> closed = new ConcurrentHashMap<>();

  /**
   * Builds a snapshot by merging the settings tables of several nodes.
   *
   * @param kept the serialized tables; empty arrays are skipped
   * @throws MalformedException if a table is corrupt
   */
  public static BucketSnapshot of(List<byte[]> kept) {
    SettingsTable all =
        kept.stream()
            .filter(bytes -> bytes.length > 0)
            .map(SettingsTable::of)
            .reduce(SettingsTable.EMPTY, SettingsTable::mergeData);
    BucketSnapshot snapshot = new BucketSnapshot();
    all.scopes().stream()
        .filter(scope -> !scope.equals(SettingsTable.NODES))
        .forEach(bucket -> snapshot.publish(bucket, all.values(bucket)));
    return snapshot;
  }

  /** Returns the custom properties by bucket name. */
  public Map<String, BucketProperties> properties() {
    return Collections.unmodifiableMap(properties);
  }

  /** Returns each closed bucket with the nodes that have closed it. */
  public Map<String, List<NodeId>> closed() {
    return Collections.unmodifiableMap(closed);
  }

  /**
   * Replaces a bucket's properties and closed markers. Concurrent readers see the bucket close
   * before its properties change, and reopen only afterwards.
   *
   * @param values the text values by name, as in {@link BucketProperties#of}
   */
  public void publish(String bucket, Map<String, String> values) {
    List<NodeId> closers =
        values.keySet().stream()
            .filter(name -> name.startsWith(CLOSED_BY))
            .map(name -> new NodeId(name.substring(CLOSED_BY.length())))
            .toList();
    if (!closers.isEmpty()) {
      closed.put(bucket, closers);
    }
    BucketProperties now = BucketProperties.of(values);
    if (now.equals(BucketProperties.DEFAULT)) {
      properties.remove(bucket);
    } else {
      properties.put(bucket, now);
    }
    if (closers.isEmpty()) {
      closed.remove(bucket);
    }
  }
}
