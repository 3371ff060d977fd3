package aitta.server.cluster.settings;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Current properties of all buckets that have some of their own, and which buckets are closed.
 * Thread-safe.
 */
public final class BucketSnapshot {
  /** Begins the name of a mark; the id of the node that has set it follows. */
  static final String CLOSED_BY = "closed-by:";

  private final Map<String, BucketProperties> properties = new ConcurrentSkipListMap<>();
  private final Map<String, List<NodeId>> closed = new ConcurrentHashMap<>();

  /**
   * Merges the tables of several nodes.
   *
   * @param kept serialized tables; empty arrays are allowed
   * @throws MalformedException if bytes are damaged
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

  /** Properties by bucket. */
  public Map<String, BucketProperties> properties() {
    return Collections.unmodifiableMap(properties);
  }

  /** Closed buckets, each with the nodes whose marks it has. */
  public Map<String, List<NodeId>> closed() {
    return Collections.unmodifiableMap(closed);
  }

  /**
   * Replaces the properties and marks of a bucket. It closes before its properties change, and
   * opens after that.
   *
   * @param values see {@link BucketProperties#of}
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
