package aitta.server.cluster.settings;

import aitta.api.BucketProperty;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Change of a bucket's properties; others stay as they are.
 *
 * @param changes texts by name, as {@link BucketProperties#of} reads them; an empty one restores
 *     the initial value
 */
public record BucketUpdate(Map<String, String> changes) {
  /** Restores all initial values. */
  public static final BucketUpdate RESET = to(BucketProperties.DEFAULT);

  public BucketUpdate {
    changes = Map.copyOf(changes);
  }

  /** Sets one property; null stands for none. */
  public static BucketUpdate of(BucketProperty property, Object value) {
    return new BucketUpdate(Map.of()).with(property, value);
  }

  /** Sets or removes the mark by which a node keeps the bucket closed on all nodes. */
  public static BucketUpdate closedBy(NodeId node, boolean isClosed) {
    return new BucketUpdate(Map.of(BucketSnapshot.CLOSED_BY + node, isClosed ? "true" : ""));
  }

  /** Sets all properties. */
  public static BucketUpdate to(BucketProperties all) {
    BucketUpdate update = new BucketUpdate(Map.of());
    for (BucketProperty one : BucketProperty.values()) {
      update = update.with(one, all.get(one));
    }
    return update;
  }

  /** Sets one property more; null stands for none. */
  public BucketUpdate with(BucketProperty property, Object value) {
    Map<String, String> more = new TreeMap<>(changes);
    more.put(property.label(), property.text(value));
    return new BucketUpdate(more);
  }

  /**
   * Returns a property that it would change and that the bucket has from the start; null for none.
   */
  public BucketProperty fixedIn(String bucket) {
    return BucketProperties.of(bucket, BucketProperties.DEFAULT).changed().entrySet().stream()
        .filter(
            one -> {
              String wanted = changes.get(one.getKey().label());
              return wanted != null && !wanted.equals(one.getKey().text(one.getValue()));
            })
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /** Returns a property that it sets and that some node does not know yet; null for none. */
  public BucketProperty unknownAt(FeatureLevel level) {
    return Arrays.stream(BucketProperty.values())
        .filter(one -> one.level() > level.number())
        .filter(one -> !changes.getOrDefault(one.label(), "").isEmpty())
        .findFirst()
        .orElse(null);
  }
}
