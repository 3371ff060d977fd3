package aitta.server.cluster.settings;

import aitta.api.BucketProperty;
import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An update of some properties of a bucket. Other properties remain unchanged.
 *
 * @param changes the new text values by name, as {@link BucketProperties#of} parses them; an empty
 *     value restores the default
 */
public record BucketUpdate(Map<String, String> changes) {
  /** An update that restores the defaults of all properties. */
  public static final BucketUpdate RESET = to(BucketProperties.DEFAULT);

  public BucketUpdate {
    changes = Map.copyOf(changes);
  }

  /**
   * Returns an update that closes or reopens a bucket on behalf of {@code node}. While any node has
   * closed a bucket, all nodes reject requests to that bucket.
   */
  public static BucketUpdate closedBy(NodeId node, boolean isClosed) {
    return new BucketUpdate(Map.of(BucketSnapshot.CLOSED_BY + node, isClosed ? "true" : ""));
  }

  /** Returns an update that sets every property to its value in {@code all}. */
  public static BucketUpdate to(BucketProperties all) {
    BucketUpdate update = new BucketUpdate(Map.of());
    for (BucketProperty one : BucketProperty.values()) {
      update = update.with(one, all.get(one));
    }
    return update;
  }

  /**
   * Returns a copy of this update that also sets the given property. A null value clears the
   * property.
   */
  public BucketUpdate with(BucketProperty property, @Nullable Object value) {
    Map<String, String> more = new TreeMap<>(changes);
    more.put(property.label(), property.text(value));
    return new BucketUpdate(more);
  }

  /**
   * Returns a property that this update tries to change although the bucket does not allow it, such
   * as the consistency of a Redis database. Returns null if there is no such property.
   */
  public @Nullable BucketProperty fixedIn(String bucket) {
    return BucketProperties.of(bucket, BucketProperties.DEFAULT).changed().entrySet().stream()
        .filter(one -> {
          String wanted = changes.get(one.getKey().label());
          return wanted != null && !wanted.equals(one.getKey().text(one.getValue()));
        })
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns a copy that omits {@code consistency} and {@code together} if they already have the
   * requested values. Storing them again would overwrite a change that this node has not received,
   * and would thereby hide all keys of the bucket.
   */
  public BucketUpdate withoutUnchangedPlacement(BucketProperties current) {
    BucketProperties wanted = BucketProperties.of(changes);
    Map<String, String> rest = new TreeMap<>(changes);
    for (BucketProperty one : List.of(BucketProperty.CONSISTENCY, BucketProperty.TOGETHER)) {
      if (Objects.equals(wanted.get(one), current.get(one))) {
        rest.remove(one.label());
      }
    }
    return new BucketUpdate(rest);
  }

  /** Returns a copy that also resets {@code together} if this update makes the bucket eventual. */
  public BucketUpdate resettingTogetherIfEventual() {
    boolean makesEventual =
        changes.containsKey(BucketProperty.CONSISTENCY.label())
            && !BucketProperties.of(changes).strong();
    return makesEventual ? with(BucketProperty.TOGETHER, false) : this;
  }
}
