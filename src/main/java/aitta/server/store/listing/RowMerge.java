package aitta.server.store.listing;

import aitta.core.codec.MalformedException;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.server.cluster.engine.ListingScan;
import aitta.server.cluster.engine.ListingSource;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableDroppedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the rows of several ranges on this node into byte order. It blocks on the disk and is not
 * thread-safe.
 */
final class RowMerge {
  private static final Logger LOG = LoggerFactory.getLogger(RowMerge.class);

  /**
   * Maximum number of value bytes to read for one response, which bounds the time spent on large
   * values.
   */
  private static final long MAX_READ_BYTES = 16L << 20;

  /** A scan and the name of its current row. */
  private record Head(int range, ListingScan scan, String row) {}

  private final ListRows request;
  private final int maxRows;
  private final PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::row));
  private final List<ListingScan> opened = new ArrayList<>();
  private final List<ListEntry> entries = new ArrayList<>();
  private final List<Integer> missing;
  private String notBefore = ""; // rows that sort before this one are skipped
  private long bytes;
  private long readBytes;

  private RowMerge(ListRows request, int maxRows, List<Integer> missing) {
    this.request = request;
    this.maxRows = maxRows;
    this.missing = missing;
  }

  /**
   * Lists the requested rows.
   *
   * @param maxRows maximum number of rows to read, including deleted ones; the response says how
   *     far the merge got
   */
  static ListingMessage.Rows list(
      ListingSource eventual, ListingSource strong, ListRows request, int maxRows) {
    // The keys of one bucket must not depend on the other engine, which may still be catching up.
    boolean isOfOneBucket =
        request.show() == Show.HASHED
            || ListRequest.bucketOf(request.show(), request.from()) != null;
    List<ListingSource> sources =
        request.ledOnly()
            ? List.of(strong)
            : isOfOneBucket ? List.of(eventual) : List.of(eventual, strong);
    // Another owner lists the missing ranges, so none of their rows may be counted here. If a range
    // fails after the merge has begun, the merge starts again without it.
    List<Integer> missing = new ArrayList<>();
    while (true) {
      RowMerge merge = new RowMerge(request, maxRows, missing);
      try {
        request.ranges().stream()
            .filter(range -> !missing.contains(range))
            .forEach(range -> merge.guarded(range, () -> merge.open(range, sources)));
        int missingAtStart = missing.size();
        String reached = merge.run();
        if (missing.size() == missingAtStart) {
          return new ListingMessage.Rows(request.id(), merge.entries, reached, missing, List.of());
        }
      } finally {
        merge.opened.forEach(ListingScan::close);
      }
    }
  }

  private void open(int range, List<ListingSource> sources) {
    for (ListingSource source : sources) {
      Optional<ListingScan> scan = source.open(range, request);
      if (scan.isEmpty()) {
        markMissing(range);
        return;
      }
      opened.add(scan.get());
      advance(range, scan.get());
    }
  }

  private void advance(int range, ListingScan scan) {
    String row = scan.next();
    if (row != null) {
      heads.add(new Head(range, scan, row));
    }
  }

  /**
   * Merges until a limit is reached. Returns the first unread row, or an empty string at the end.
   */
  private String run() {
    int visited = 0;
    while (!heads.isEmpty()) {
      boolean enough = entries.size() >= request.limit() || bytes >= request.maxBytes();
      boolean full = enough || visited++ >= maxRows || readBytes >= MAX_READ_BYTES;
      String lowest = heads.peek().row();
      if (full && !isLast(lowest)) {
        return lowest.compareTo(notBefore) < 0 ? notBefore : lowest;
      }
      Head head = heads.poll();
      guarded(
          head.range(),
          () -> {
            if (head.row().compareTo(notBefore) >= 0) {
              take(head);
            }
            if (head.row().compareTo(notBefore) < 0) {
              head.scan().seek(notBefore);
            }
            advance(head.range(), head.scan());
          });
    }
    return "";
  }

  private void take(Head head) {
    long before = head.scan().bytesRead();
    ListEntry entry = head.scan().entry();
    readBytes += head.scan().bytesRead() - before;
    if (entry == null) {
      return;
    }
    if (request.show() == Show.BUCKETS) {
      String bucket = head.row().substring(0, head.row().indexOf('\0'));
      add(new ListEntry(bucket, List.of(), List.of()));
      notBefore = bucket + "\u0001"; // skips the bucket's remaining keys
    } else if (request.show() == Show.SIZES && isLast(entry.name())) {
      int last = entries.size() - 1;
      entries.set(last, entries.get(last).joined(entry)); // the same bucket in another range
    } else {
      add(entry);
    }
  }

  private void add(ListEntry entry) {
    entries.add(entry);
    bytes += entry.bytes();
  }

  private boolean isLast(String name) {
    return !entries.isEmpty() && entries.get(entries.size() - 1).name().equals(name);
  }

  /** Runs a step, and reports the range as missing if its table cannot be read. */
  private void guarded(int range, Runnable step) {
    try {
      step.run();
    } catch (TableDroppedException e) {
      markMissing(range);
    } catch (StorageException | MalformedException e) {
      LOG.error("range {} cannot be listed: {}", range, e.getMessage());
      markMissing(range);
    }
  }

  private void markMissing(int range) {
    missing.add(range);
    heads.removeIf(head -> head.range() == range);
  }
}
