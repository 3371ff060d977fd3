package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Scan;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A view of the objects that one strong bucket has in one range. */
public final class Bucket {
  /**
   * A batch of deletions ends once it has read this much. A deletion reads the whole value, so the
   * number of objects does not bound the work.
   */
  public static final long MAX_BATCH_READ_BYTES = 8 << 20;

  private static final byte[] NOTHING = new byte[0];

  private final ObjectStore store;
  private final String name;

  Bucket(ObjectStore store, String name) {
    this.store = store;
    this.name = name;
  }

  /**
   * Returns the number and size of the objects by reading one row. Recently expired objects may
   * still be counted.
   */
  public BucketSize size() {
    return BucketSize.decode(store.rows().get(Layout.size(name)));
  }

  /** Returns all objects in key order. Objects may be modified during the iteration. */
  public Iterable<StoredObject> objects() {
    return objects(NOTHING, null);
  }

  /**
   * Returns the objects whose names are within the bounds, in key order.
   *
   * @param from the inclusive lower bound
   * @param to the exclusive upper bound, or null for no bound
   */
  public Iterable<StoredObject> objects(byte[] from, byte @Nullable [] to) {
    byte[] all = Layout.objects(name);
    byte[] end = to == null ? Layout.prefixEnd(all) : Layout.joined(all, to);
    return new Scan<>(
        store.rows(),
        Layout.joined(all, from),
        end,
        false,
        row -> store.live(Layout.keyOf(row.name()), row.stored()));
  }

  /** Returns an object chosen approximately uniformly at random, or null if the bucket is empty. */
  public @Nullable StoredObject randomObject(RandomGenerator random) {
    while (size().keys() > 0) {
      Rows.Row row =
          Objects.requireNonNull(
              RandomRow.from(store.rows(), Layout.objects(name), size().keys(), random));
      StoredObject drawn = store.live(Layout.keyOf(row.name()), row.stored());
      if (drawn != null) {
        return drawn;
      }
    }
    return null;
  }

  /**
   * Deletes the objects whose names start with a prefix.
   *
   * @param prefix empty to match all objects
   * @param max the maximum number of objects to delete. The call also stops when the Raft log entry
   *     has reached half of its size limit, or at {@link #MAX_BATCH_READ_BYTES}, unless {@code max}
   *     is {@link Integer#MAX_VALUE}
   * @return whether matching objects may remain
   */
  public boolean delete(byte[] prefix, int max) {
    int left = max;
    long readBytes = 0;
    byte[] from = Layout.joined(Layout.objects(name), prefix);
    for (Rows.Row row : store.meter().discardingEach(Scan.of(store.rows(), from))) {
      boolean isLarge = readBytes >= MAX_BATCH_READ_BYTES || store.rows().isHalfFull();
      if (left-- == 0 || max < Integer.MAX_VALUE && isLarge) {
        return true;
      }
      readBytes += row.stored().length;
      Key key = Layout.keyOf(row.name());
      store.delete(key);
    }
    return false;
  }
}
