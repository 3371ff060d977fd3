package aitta.core.strong;

import aitta.core.strong.GroupRecord.Backlog;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group: it delivers each entry of a stream to one consumer, and keeps the entry pending
 * until it is acknowledged.
 *
 * <p>Each pending entry has one row, ordered by id, and one row in an index by consumer. A call
 * therefore costs a few rows for each entry that it returns or changes, however many are pending.
 */
public final class ConsumerGroup {
  private static final byte[] NOTHING = new byte[0];

  private final ObjectStore store;
  private final StreamEntries stream;
  private final ConsumerGroups rows;
  private final byte[] name;

  ConsumerGroup(ObjectStore store, StreamEntries stream, ConsumerGroups rows, byte[] name) {
    this.store = store;
    this.stream = stream;
    this.rows = rows;
    this.name = name;
  }

  public StreamEntries stream() {
    return stream;
  }

  public Group state() {
    return Objects.requireNonNull((Group) rows.get(Layout.joined(Group.prefix(), name)));
  }

  /**
   * Sets the group's last delivered id. Entries after it count as undelivered.
   *
   * @param entriesRead see {@link Group}
   */
  public void moveTo(StreamId lastDelivered, long entriesRead) {
    rows.put(state().at(lastDelivered, entriesRead));
  }

  /** Returns the entries that the group has not delivered yet. */
  public Iterable<Entry> undelivered() {
    StreamId delivered = state().lastDelivered();
    return delivered.compareTo(stream.head().last()) >= 0
        ? List.of()
        : stream.range(delivered.next(), StreamId.MAX, false);
  }

  /**
   * Records that the group has delivered its first {@link #undelivered} entry, which has the given
   * id.
   */
  public void advanceTo(StreamId id) {
    long mark = store.meter().mark();
    Group group = state();
    moveTo(id, isCounterExact(group) ? group.entriesRead() + 1 : entriesUpTo(id));
    store.meter().discardSince(mark);
  }

  /**
   * Returns the number of {@link #undelivered} entries. The result is empty if there are some, but
   * only a scan could count them.
   */
  public OptionalLong lag() {
    Group group = state();
    if (group.lastDelivered().compareTo(stream.head().first()) < 0) {
      return OptionalLong.of(stream.count());
    }
    if (!store.meter().discarding(() -> undelivered().iterator().hasNext())) {
      return OptionalLong.of(0);
    }
    long read = isCounterExact(group) ? group.entriesRead() : entriesUpTo(group.lastDelivered());
    long lag = stream.head().added() - read;
    // A client can set both counters to impossible values.
    boolean isKnown = read != Group.UNKNOWN && lag > 0 && lag < stream.count();
    return isKnown ? OptionalLong.of(lag) : OptionalLong.empty();
  }

  /** Returns whether the read counter is known, and no unread entry can have been removed. */
  private boolean isCounterExact(Group group) {
    StreamHead head = stream.head();
    return group.entriesRead() != Group.UNKNOWN
        && group.lastDelivered().compareTo(head.first()) >= 0
        && group.lastDelivered().compareTo(head.deleted()) >= 0;
  }

  private boolean hasGaps() {
    StreamHead head = stream.head();
    return stream.count() > 0 && head.first().compareTo(head.deleted()) <= 0;
  }

  /**
   * Returns how many entries were ever added with this id or a lower one. That can be derived only
   * for an id at either end of the stream; otherwise the result is {@link Group#UNKNOWN}.
   */
  private long entriesUpTo(StreamId id) {
    StreamHead head = stream.head();
    int toLast = id.compareTo(head.last());
    if (head.added() == 0 || toLast == 0 || toLast < 0 && stream.count() == 0) {
      return head.added();
    }
    int toFirst = id.compareTo(head.first());
    if (toLast > 0 || toFirst > 0 || hasGaps()) {
      return Group.UNKNOWN;
    }
    return head.added() - stream.count() + (toFirst == 0 ? 1 : 0);
  }

  public @Nullable Consumer consumer(byte[] consumer) {
    return (Consumer) rows.get(Layout.joined(Consumer.prefix(name), consumer));
  }

  /** Returns all consumers, ordered by name. */
  public Iterable<Consumer> consumers() {
    return rows.scan(
        Consumer.prefix(name), state().consumers(), row -> (Consumer) ConsumerGroups.decode(row));
  }

  /**
   * Records when a consumer was last active, and creates it if it does not exist.
   *
   * @param consumer at most {@link GroupRecord#MAX_NAME_BYTES} long
   * @return whether the consumer was created
   */
  public boolean markSeen(byte[] consumer, long millis) {
    Consumer before = consumer(consumer);
    if (before == null) {
      rows.put(state().plusConsumers(1));
      rows.put(new Consumer(name, consumer, millis));
    } else if (before.seenMillis() != millis) {
      rows.put(new Consumer(name, consumer, millis, before.pending()));
    }
    return before == null;
  }

  /** Deletes a consumer. Its pending entries are dropped as if they were acknowledged. */
  public void delete(Consumer consumer) {
    for (Pending entry :
        store.meter().discardingEach(pendingOf(consumer, StreamId.ZERO, StreamId.MAX))) {
      acknowledge(entry.id());
    }
    rows.delete(consumer);
    rows.put(state().plusConsumers(-1));
  }

  /** Deletes the group with all its rows, and wakes the clients that are blocked on it. */
  public void destroy() {
    for (Pending entry : store.meter().discardingEach(pending(StreamId.ZERO, StreamId.MAX))) {
      unindex(entry);
      rows.delete(entry);
    }
    store.meter().discardingEach(consumers()).forEach(rows::delete);
    rows.delete(state());
    store.wake(stream.existing().key());
  }

  public @Nullable Pending pending(StreamId id) {
    return (Pending) rows.get(Pending.fieldName(name, id));
  }

  /**
   * Returns the pending entries in an inclusive range of ids. They may be modified during the
   * iteration.
   */
  public Iterable<Pending> pending(StreamId from, StreamId to) {
    return scan(byId(), state().pending(), from, to, row -> (Pending) ConsumerGroups.decode(row));
  }

  /** Like {@link #pending(StreamId, StreamId)}, for the entries of one consumer. */
  public Iterable<Pending> pendingOf(Consumer consumer, StreamId from, StreamId to) {
    return scan(byConsumer(consumer), consumer.pending(), from, to, row -> pending(idOf(row)));
  }

  /** Returns the highest pending id. At least one entry must be pending. */
  public StreamId lastPending() {
    Backlog backlog = state().pending();
    byte[] prefix = byId();
    return backlog.count() == 1
        ? backlog.first()
        : new Scan<>(store.rows(), prefix, Layout.prefixEnd(prefix), true, ConsumerGroup::idOf)
            .iterator()
            .next();
  }

  /**
   * Makes an entry pending for an existing consumer, and removes it from any other consumer.
   *
   * @param deliveredMillis the delivery time in epoch milliseconds
   */
  public void assign(StreamId id, byte[] consumer, long deliveredMillis, long deliveries) {
    long mark = store.meter().mark();
    assign(new Pending(name, id, consumer, deliveredMillis, deliveries));
    store.meter().discardSince(mark);
  }

  private void assign(Pending after) {
    StreamId id = after.id();
    byte[] consumer = after.consumer();
    Pending before = pending(id);
    rows.put(after);
    if (before == null) {
      Group group = state();
      rows.put(group.with(group.pending().plus(id)));
    } else if (Arrays.equals(before.consumer(), consumer)) {
      return;
    } else {
      takeFromConsumer(before);
    }
    store.rows().put(after.indexRow(stream.existing().generation()), NOTHING);
    Consumer owner = Objects.requireNonNull(consumer(consumer));
    rows.put(owner.with(owner.pending().plus(id)));
  }

  /** Removes an entry from the pending list. Returns false if the entry was not pending. */
  public boolean acknowledge(StreamId id) {
    return store.meter().discarding(() -> removePending(id));
  }

  private boolean removePending(StreamId id) {
    Pending entry = pending(id);
    if (entry == null) {
      return false;
    }
    takeFromConsumer(entry);
    rows.delete(entry);
    Group group = state();
    rows.put(group.with(minus(group.pending(), id, byId())));
    return true;
  }

  private void takeFromConsumer(Pending entry) {
    unindex(entry);
    Consumer owner = Objects.requireNonNull(consumer(entry.consumer()));
    rows.put(owner.with(minus(owner.pending(), entry.id(), byConsumer(owner))));
  }

  private void unindex(Pending entry) {
    store.rows().put(entry.indexRow(stream.existing().generation()), null);
  }

  /**
   * Returns the count and the lowest id of the pending entries after one of them was removed. The
   * removed entry's row under {@code prefix} must already be deleted.
   */
  private Backlog minus(Backlog backlog, StreamId id, byte[] prefix) {
    if (backlog.count() == 1) {
      return Backlog.EMPTY;
    }
    StreamId first =
        id.equals(backlog.first())
            ? scan(prefix, backlog, id.next(), StreamId.MAX, ConsumerGroup::idOf).iterator().next()
            : backlog.first();
    return new Backlog(backlog.count() - 1, first);
  }

  private byte[] byId() {
    return rows.rowName(Layout.FIELDS, Pending.prefix(name));
  }

  private byte[] byConsumer(Consumer consumer) {
    return rows.rowName(Layout.NUMBERS, Pending.indexPrefix(name, consumer.name()));
  }

  private <T> Iterable<T> scan(
      byte[] prefix, Backlog backlog, StreamId from, StreamId to, Function<Row, T> decoder) {
    StreamId start = from.compareTo(backlog.first()) < 0 ? backlog.first() : from;
    if (start.compareTo(to) > 0) {
      return List.of();
    }
    byte[] low = Layout.joined(prefix, start.bytes());
    byte[] high = Layout.next(Layout.joined(prefix, to.bytes()));
    return ConsumerGroups.limit(
        backlog.count(), new Scan<>(store.rows(), low, high, false, decoder));
  }

  private static StreamId idOf(Row row) {
    byte[] name = row.name();
    return StreamId.of(Arrays.copyOfRange(name, name.length - StreamId.BYTES, name.length));
  }
}
