package aitta.server.cluster.settings;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Holds the current properties of all buckets that have custom properties. It also tracks which
 * buckets are closed, that is, reject requests while their consistency model is being changed. This
 * class is thread-safe.
 */
public final class BucketSnapshot {
  /**
   * The name prefix of the setting that makes a bucket reject requests while its consistency model
   * is being changed. The rest of the name is the id of the node that closed the bucket.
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

  /**
   * Returns the buckets that reject requests during a change of their consistency model, each with
   * the nodes that closed it.
   */
  public Map<String, List<NodeId>> closed() {
    return Collections.unmodifiableMap(closed);
  }

  /**
   * Replaces a bucket's properties and its {@link #CLOSED_BY} settings. If the bucket is being
   * closed, concurrent readers see it closed before they see the new properties. If it is being
   * reopened, they see the new properties first.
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
