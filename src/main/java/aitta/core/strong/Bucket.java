package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Scan;
import java.util.random.RandomGenerator;

/** The objects of a bucket in this range. */
public final class Bucket {
  private static final byte[] NOTHING = new byte[0];

  private final ObjectStore store;
  private final String name;

  Bucket(ObjectStore store, String name) {
    this.store = store;
    this.name = name;
  }

  /** Number and size of the objects. One row is read. What has just ended may still be counted. */
  public BucketSize size() {
    return BucketSize.decode(store.rows().get(Layout.size(name)));
  }

  /** All objects in the order of their names. They may be changed while one goes through them. */
  public Iterable<StoredObject> objects() {
    return objects(NOTHING, null);
  }

  /**
   * Objects with names in a range, in their order.
   *
   * @param from included
   * @param to excluded; null for the end
   */
  public Iterable<StoredObject> objects(byte[] from, byte[] to) {
    byte[] all = Layout.objects(name);
    byte[] end = to == null ? Layout.behind(all) : Layout.joined(all, to);
    return new Scan<>(
        store.rows(),
        Layout.joined(all, from),
        end,
        false,
        row -> store.live(Layout.keyOf(row.name()), row.value()));
  }

  /** Draws an object, each about as likely as any other; null if there are none. */
  public StoredObject draw(RandomGenerator random) {
    while (size().keys() > 0) {
      Rows.Row row = RandomRow.from(store.rows(), Layout.objects(name), size().keys(), random);
      StoredObject drawn = store.live(Layout.keyOf(row.name()), row.value());
      if (drawn != null) {
        return drawn;
      }
    }
    return null;
  }

  /**
   * Deletes objects whose names have a prefix.
   *
   * @param prefix empty for all
   * @param max most objects, as far as they fit into half an entry; {@link Integer#MAX_VALUE} for
   *     all
   * @return whether there may be more
   */
  public boolean delete(byte[] prefix, int max) {
    int left = max;
    byte[] from = Layout.joined(Layout.objects(name), prefix);
    for (Rows.Row row : Scan.of(store.rows(), from)) {
      if (left-- == 0 || max < Integer.MAX_VALUE && store.rows().isHalfFull()) {
        return true;
      }
      Key key = Layout.keyOf(row.name());
      store.delete(key);
    }
    return false;
  }
}
