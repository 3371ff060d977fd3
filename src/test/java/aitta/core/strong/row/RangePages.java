package aitta.core.strong.row;

import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RangeListing;
import aitta.core.strong.StoredObject;
import aitta.core.strong.row.Rows.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * A test helper that lists the keys of a range through a transaction. It mirrors how a node lists
 * the rows of its replica.
 */
public final class RangePages {
  /** Maximum number of bytes read for one page. Values count even if only names are requested. */
  private static final long MAX_READ_BYTES = 16L << 20;

  private RangePages() {}

  /**
   * Lists one page. The page is shorter than requested, or even empty, if it reaches {@link
   * #MAX_READ_BYTES}.
   */
  public static ListOutcome.Page page(ObjectStore objects, ListRequest request) {
    List<ListEntry> entries = new ArrayList<>();
    if (request.show() == Show.CONFLICTS) {
      return new ListOutcome.Page(entries, null); // Strong buckets have no conflicts.
    }
    boolean ofBuckets = request.show() == Show.BUCKETS || request.show() == Show.SIZES;
    byte[] index = ofBuckets ? Layout.SIZES : Layout.OBJECTS;
    byte[] to =
        request.to().isEmpty()
            ? Layout.prefixEnd(index)
            : Layout.joined(index, RangeListing.bytes(request.to()));
    long bytes = 0;
    long read = 0;
    for (Row row :
        new Scan<>(
            objects.rows(),
            Layout.joined(index, RangeListing.bytes(request.from())),
            to,
            false,
            one -> one)) {
      String name = RangeListing.text(row.name()).substring(index.length);
      if (entries.size() >= request.limit()
          || bytes >= request.maxBytes()
          || read >= MAX_READ_BYTES) {
        return new ListOutcome.Page(entries, name);
      }
      ListEntry entry =
          ofBuckets
              ? bucket(name, row, request.show())
              : object(name, row, objects, request.show());
      read += row.value().length;
      if (entry != null) {
        entries.add(entry);
        bytes += entry.bytes();
      }
    }
    return new ListOutcome.Page(entries, null);
  }

  private static ListEntry bucket(String name, Row row, Show show) {
    if (show == Show.BUCKETS) {
      return new ListEntry(name.substring(0, name.length() - 1), List.of(), List.of());
    }
    return RangeListing.entry(name, row.value(), show, new LogTime(0, 0));
  }

  /** Builds the listing entry of an object, or returns null if the object has expired. */
  private static ListEntry object(String name, Row row, ObjectStore objects, Show show) {
    StoredObject object = objects.live(Layout.keyOf(row.name()), row.value());
    return object == null ? null : RangeListing.of(name, object, show, objects.time());
  }
}
