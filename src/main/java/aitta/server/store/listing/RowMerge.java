package aitta.server.store.listing;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest;
import aitta.core.strong.RangeListing;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.eventual.replica.table.LeafScan;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTables;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the rows of several ranges on this node: scans all their tables at once, always at the
 * lowest row. For one thread; blocks while it reads.
 */
final class RowMerge {
  /** Lower than all buckets; above all rows that are no objects. */
  private static final String FIRST = "\u0002";

  private static final Logger LOG = LoggerFactory.getLogger(RowMerge.class);
  private static final long MAX_READ_BYTES = 16L << 20; // per answer, since large values take time

  /** Scan of one table, at one of its rows. */
  private final class Head {
    private final int range;
    private final TableId table;
    private final RowScan scan;
    private final String prefix; // of the rows' names
    private String row;

    Head(int range, TableId table, RowScan scan) {
      this.range = range;
      this.table = table;
      this.scan = scan;
      this.prefix = isStrong() ? strongIndex() : index;
    }

    private boolean isStrong() {
      return table.kind() == TableId.LOG;
    }

    /** Moves to the next row, and back into the queue. */
    void advance() {
      if (scan.next()) {
        row = text(scan.row()).substring(prefix.length());
        if (question.show() == ListRequest.Show.SIZES) {
          row = row.substring(0, row.indexOf('\0') + 1);
        }
        heads.add(this);
      } else {
        scan.close();
      }
    }

    /** Makes the next {@link #advance} go on from this row. */
    void seek(String next) {
      scan.seek(bytes(prefix + next));
    }
  }

  private final RowStore store;
  private final RaftTables logs;
  private final ListingMessage.ListRows question;
  private final String index; // start of the rows that are scanned; empty for the keys themselves
  private final int lead; // characters before the row of a key
  private final long nowMillis;
  private final int maxRows;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparing((Head head) -> head.row));
  private final List<ListEntry> entries = new ArrayList<>();
  private final List<Integer> missing = new ArrayList<>();
  private String notBefore; // rows below are skipped
  private long bytes;
  private long readBytes;

  private RowMerge(
      RowStore store,
      RaftTables logs,
      ListingMessage.ListRows question,
      long nowMillis,
      int maxRows) {
    this.store = store;
    this.logs = logs;
    this.question = question;
    this.index =
        switch (question.show()) {
          case CONFLICTS -> text(RowNames.CONFLICTS);
          case SIZES -> text(RowNames.SIZES);
          default -> "";
        };
    boolean isHashed = question.show() == ListRequest.Show.HASHED;
    this.lead = isHashed ? ListRequest.LEAF : 0;
    this.notBefore = isHashed ? "" : FIRST;
    this.nowMillis = nowMillis;
    this.maxRows = maxRows;
  }

  /**
   * Lists the requested rows.
   *
   * @param tables table of a range; null if it may not be listed
   * @param maxRows maximum number of rows to read, deleted ones included; the answer says how far
   *     it got
   */
  static ListingMessage.Rows answer(
      RowStore store,
      IntFunction<TableId> tables,
      RaftTables logs,
      ListingMessage.ListRows question,
      long nowMillis,
      int maxRows) {
    RowMerge merge = new RowMerge(store, logs, question, nowMillis, maxRows);
    try {
      merge.open(tables);
      String reached = merge.run();
      return new ListingMessage.Rows(
          question.id(), merge.entries, reached, merge.missing, List.of());
    } finally {
      merge.heads.forEach(head -> head.scan.close());
    }
  }

  private void open(IntFunction<TableId> tables) {
    byte[] from =
        bytes(index + (question.from().compareTo(notBefore) < 0 ? notBefore : question.from()));
    byte[] end = index.isEmpty() ? null : RowNames.endOf(bytes(index));
    byte[] to = question.to().isEmpty() ? end : bytes(index + question.to());
    for (int range : question.ranges()) {
      TableId table = tables.apply(range);
      if (question.ledOnly()) { // a leader's replica of eventual buckets may be catching up
        openStrong(range);
      } else if (table == null) {
        missing.add(range);
      } else if (lead > 0) {
        openHashed(range, table, tables);
      } else {
        open(new Head(range, table, store.scan(table, from, to)), tables);
        openStrong(range);
      }
    }
  }

  /** Opens the objects of strong buckets, which are in a table of their own, if there are any. */
  private void openStrong(int range) {
    TableId log = logs.of(range);
    if (question.show() == ListRequest.Show.CONFLICTS || store.mark(log).isEmpty()) {
      return;
    }
    if (!logs.isWhole(range)) {
      missing.add(range); // so that another owner is asked
      return;
    }
    String all = strongIndex();
    byte[] to = bytes(question.to().isEmpty() ? ListRequest.behind(all) : all + question.to());
    Head head = new Head(range, log, store.scan(log, bytes(all + question.from()), to));
    guarded(head, head::advance);
  }

  private String strongIndex() {
    return question.show() == ListRequest.Show.SIZES ? RangeListing.SIZES : RangeListing.OBJECTS;
  }

  private void openHashed(int range, TableId table, IntFunction<TableId> tables) {
    byte[] lowest = bytes(question.to());
    byte[] behind = bytes(ListRequest.behind(question.to()));
    RowScan keys = new LeafScan(store, table, bytes(question.from()), lowest, behind);
    open(new Head(range, table, keys), tables);
  }

  private void open(Head head, IntFunction<TableId> tables) {
    // A table that is dropped just before it is opened looks empty.
    if (head.table.equals(tables.apply(head.range))) {
      guarded(head, head::advance);
    } else {
      fail(head);
    }
  }

  private void fail(Head head) {
    if (!missing.contains(head.range)) {
      missing.add(head.range);
    }
    head.scan.close();
  }

  /**
   * Merges until a limit is reached.
   *
   * @return the row where it stopped; empty at the end
   */
  private String run() {
    int looked = 0;
    while (!heads.isEmpty()) {
      boolean enough = entries.size() >= question.limit() || bytes >= question.maxBytes();
      boolean full = enough || looked++ >= maxRows || readBytes >= MAX_READ_BYTES;
      if (full && !isLast(heads.peek().row)) {
        return heads.peek().row.compareTo(notBefore) < 0 ? notBefore : heads.peek().row;
      }
      Head head = heads.poll();
      guarded(
          head,
          () -> {
            if (head.row.compareTo(notBefore) >= 0) {
              take(head);
            }
            if (head.row.compareTo(notBefore) < 0) {
              head.seek(notBefore);
            }
            head.advance();
          });
    }
    return "";
  }

  /** Runs a step; a range whose table cannot be read is reported as missing. */
  private void guarded(Head head, Runnable step) {
    try {
      step.run();
    } catch (StorageException | MalformedException e) {
      LOG.error("range {} cannot be listed: {}", head.range, e.getMessage());
      fail(head);
    }
  }

  private boolean isLast(String name) {
    return !entries.isEmpty() && entries.get(entries.size() - 1).name().equals(name);
  }

  private void take(Head head) {
    if (head.isStrong()) {
      takeStrong(head);
      return;
    }
    if (question.show() == ListRequest.Show.SIZES) {
      takeSize(head);
      return;
    }
    boolean ofConflict = question.show() == ListRequest.Show.CONFLICTS;
    // Needed even for names: the key may be deleted.
    byte[] stored = ofConflict ? store.get(head.table, bytes(head.row)) : head.scan.value();
    if (stored == null) {
      return; // collected since the scan began
    }
    readBytes += stored.length;
    Siblings siblings = SiblingsFormat.decode(stored);
    if (question.show() == ListRequest.Show.BUCKETS) {
      if (siblings.hasLive(nowMillis)) {
        addBucket(head);
      }
      return;
    }
    ClientView view = ClientView.of(siblings, question.latest(), nowMillis);
    if (view instanceof ClientView.One one && !ofConflict) {
      add(ListEntry.of(head.row, List.of(one.version()), question.show()));
    } else if (view instanceof ClientView.Several several) {
      add(ListEntry.of(head.row, several.versions(), question.show()));
    }
  }

  private void takeStrong(Head head) {
    byte[] stored = head.scan.value();
    readBytes += stored.length;
    long millis = logs.millis(head.range);
    ListEntry entry = RangeListing.entry(head.row, stored, question.show(), millis);
    if (question.show() == ListRequest.Show.SIZES) {
      addSize(entry);
    } else if (entry != null && question.show() == ListRequest.Show.BUCKETS) {
      addBucket(head);
    } else if (entry != null) {
      add(entry);
    }
  }

  private void addBucket(Head head) {
    String bucket = head.row.substring(0, head.row.indexOf('\0'));
    add(new ListEntry(bucket, List.of(), List.of()));
    notBefore = bucket + "\u0001"; // above all its keys
  }

  /** Adds the size of objects that never end, or end together; what has ended is passed over. */
  private void takeSize(Head head) {
    String end = text(head.scan.row()).substring(index.length() + head.row.length());
    RangeStatistics size = RangeStatistics.decode(head.scan.value());
    long left = end.isEmpty() ? 0 : new Input(bytes(end)).getLong() - nowMillis;
    if (end.isEmpty() || left > 0) {
      long expiring = end.isEmpty() ? 0 : size.keys();
      List<Long> sizes = List.of(size.keys(), size.bytes(), expiring, expiring * left / 1000);
      addSize(new ListEntry(head.row, List.of(), sizes));
    } else {
      head.seek(head.row + RowNames.sizeEnd(nowMillis + 1));
    }
  }

  /** Adds the size of a bucket in one range to that in the others. */
  private void addSize(ListEntry entry) {
    int last = entries.size() - 1;
    if (isLast(entry.name())) {
      entries.set(last, entries.get(last).joined(entry));
    } else {
      add(entry);
    }
  }

  private void add(ListEntry entry) {
    entries.add(entry);
    bytes += entry.bytes();
  }

  private static String text(byte[] row) {
    return new String(row, StandardCharsets.ISO_8859_1);
  }

  private static byte[] bytes(String row) {
    return row.getBytes(StandardCharsets.ISO_8859_1);
  }
}
