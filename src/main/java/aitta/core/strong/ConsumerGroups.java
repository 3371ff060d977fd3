package aitta.core.strong;

import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The consumer groups of one stream, and the storage of their {@link GroupRecord rows}. */
public final class ConsumerGroups {
  private static final byte[] NOTHING = new byte[0];

  private final ObjectStore store;
  private final StreamEntries stream;

  /**
   * Counters that are stored in the stream's own row, after its {@link StreamHead}.
   *
   * @param rows number of {@link GroupRecord} rows
   */
  record Totals(long groups, long rows) {
    static final Totals NONE = new Totals(0, 0);

    static Totals of(StoredObject stream) {
      ByteBuffer in = ByteBuffer.wrap(stream.value().bytes());
      return in.limit() <= StreamHead.BYTES
          ? NONE
          : new Totals(in.position(StreamHead.BYTES).getLong(), in.getLong());
    }

    byte[] encode() {
      return rows == 0
          ? NOTHING
          : ByteBuffer.allocate(2 * Long.BYTES).putLong(groups).putLong(rows).array();
    }
  }

  ConsumerGroups(ObjectStore store, StreamEntries stream) {
    this.store = store;
    this.stream = stream;
  }

  public long count() {
    StoredObject object = stream.object();
    return object == null ? 0 : Totals.of(object).groups();
  }

  public @Nullable ConsumerGroup find(byte[] name) {
    return stream.find(Layout.joined(Group.prefix(), name)) == null ? null : open(name);
  }

  private ConsumerGroup open(byte[] name) {
    return new ConsumerGroup(store, stream, this, name);
  }

  /** Returns all groups, ordered by name. */
  public Iterable<ConsumerGroup> all() {
    return scan(Group.prefix(), count(), row -> open(decode(row).group()));
  }

  /**
   * Creates a group. If the stream does not exist, it is created empty.
   *
   * @param name an unused name of at most {@link GroupRecord#MAX_NAME_BYTES} bytes
   * @param entriesRead see {@link Group}
   */
  public ConsumerGroup create(byte[] name, StreamId lastDelivered, long entriesRead) {
    if (stream.object() == null) {
      stream.set(StreamId.ZERO, StreamId.ZERO, 0);
    }
    put(new Group(name, lastDelivered, entriesRead));
    return open(name);
  }

  /**
   * Applies a row from a backup, export or dump. Rows may arrive in any order and more than once: a
   * missing group or consumer is created, and updated when its own row arrives.
   *
   * @param exported a row whose time is in epoch milliseconds
   */
  public void restore(GroupRecord exported) {
    GroupRecord saved = exported.mapTime(store.time()::toLog);
    ConsumerGroup group = find(saved.group());
    if (group == null) {
      group = create(saved.group(), StreamId.ZERO, Group.UNKNOWN);
    }
    switch (saved) {
      case Group position -> group.moveTo(position.lastDelivered(), position.entriesRead());
      case Consumer consumer -> group.markSeen(consumer.name(), consumer.seenMillis());
      case Pending entry -> {
        if (group.consumer(entry.consumer()) == null) {
          group.markSeen(entry.consumer(), entry.deliveredMillis());
        }
        group.assign(entry.id(), entry.consumer(), entry.deliveredMillis(), entry.deliveries());
      }
    }
  }

  @Nullable GroupRecord get(byte[] fieldName) {
    StoredValue found = stream.find(fieldName);
    return found == null ? null : GroupRecord.decode(fieldName, found.bytes());
  }

  void put(GroupRecord row) {
    write(row, store.changed(row.encode()));
  }

  void delete(GroupRecord row) {
    write(row, null);
  }

  /** Stores a row, or deletes it if {@code after} is null. */
  private void write(GroupRecord row, @Nullable StoredValue after) {
    byte[] name = row.fieldName();
    StoredValue before = stream.find(name);
    store.rows().put(rowName(Layout.FIELDS, name), after == null ? null : after.encode());
    int added = (after == null ? 0 : 1) - (before == null ? 0 : 1);
    Totals totals = Totals.of(stream.existing());
    stream.changeGroups(
        new Totals(totals.groups() + (row instanceof Group ? added : 0), totals.rows() + added),
        Fields.size(name, after) - Fields.size(name, before));
  }

  byte[] rowName(byte[] table, byte[] name) {
    return Layout.numbered(table, stream.existing().generation(), name);
  }

  static GroupRecord decode(Row row) {
    return GroupRecord.decode(Layout.restOf(row.name()), StoredValue.decode(row.stored()).bytes());
  }

  /**
   * Scans the stream's rows whose names start with {@code prefix}. The caller knows that there are
   * exactly {@code count} of them.
   */
  <T> Iterable<T> scan(byte[] prefix, long count, Function<Row, T> decoder) {
    byte[] from = count == 0 ? prefix : rowName(Layout.FIELDS, prefix);
    return limit(count, new Scan<>(store.rows(), from, Layout.prefixEnd(from), false, decoder));
  }

  /**
   * Stops a scan after {@code count} rows. Otherwise the scan would search through all the deleted
   * rows that follow before it found its end.
   */
  static <T> Iterable<T> limit(long count, Iterable<T> scan) {
    return () -> StreamSupport.stream(scan.spliterator(), false).limit(count).iterator();
  }
}
