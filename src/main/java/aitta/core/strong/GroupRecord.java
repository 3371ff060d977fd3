package aitta.core.strong;

import aitta.core.codec.MalformedException;
import aitta.core.strong.row.Layout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * One database row of a {@link ConsumerGroup}: the group itself, a consumer, or a pending entry.
 *
 * <p>These rows are stored with the entries of their stream, so copying, backing up or deleting the
 * stream includes them. Their names start with the highest possible entry id and therefore sort
 * after all entries.
 *
 * <p>A group's row sorts before its pending entries, so an export reads the last delivered id
 * first. If consumers are active during the export, a restored group may therefore deliver an entry
 * again, but it never skips one.
 */
public sealed interface GroupRecord {
  /** Maximum length of a group or consumer name. Both names together must fit into one row name. */
  int MAX_NAME_BYTES = 500;

  /** Returns the name of the group that this row belongs to. */
  byte[] group();

  /** Returns the name that identifies this row within its stream. */
  byte[] fieldName();

  byte[] encode();

  /** Returns a copy whose time, if it has one, is converted to or from log time. */
  GroupRecord mapTime(LongUnaryOperator convert);

  /**
   * Summarizes the pending entries of a group or consumer. A restore recomputes it.
   *
   * @param first the lowest pending id, or zero if there is none. Scans start here to skip the
   *     deleted rows of entries that were acknowledged earlier
   */
  record Backlog(long count, StreamId first) {
    public static final Backlog EMPTY = new Backlog(0, StreamId.ZERO);

    private static final int BYTES = Long.BYTES + StreamId.BYTES;

    Backlog plus(StreamId id) {
      return new Backlog(count + 1, count == 0 || id.compareTo(first) < 0 ? id : first);
    }

    private ByteBuffer writeTo(ByteBuffer out) {
      return out.putLong(count).put(first.bytes());
    }

    private static Backlog readFrom(ByteBuffer in) {
      return new Backlog(in.getLong(), StreamId.readFrom(in));
    }
  }

  /**
   * A consumer group and its delivery progress in the stream.
   *
   * @param entriesRead number of entries ever added up to {@code lastDelivered}, or {@link
   *     #UNKNOWN}
   * @param consumers number of consumers
   */
  record Group(
      byte[] group, StreamId lastDelivered, long entriesRead, long consumers, Backlog pending)
      implements GroupRecord {
    /**
     * The value of {@code entriesRead} if that number cannot be derived because entries were
     * deleted.
     */
    public static final long UNKNOWN = -1;

    private static final byte TAG = 'g';
    private static final int BYTES = StreamId.BYTES + 2 * Long.BYTES + Backlog.BYTES;

    /** Creates a group without consumers. */
    public Group(byte[] group, StreamId lastDelivered, long entriesRead) {
      this(group, lastDelivered, entriesRead, 0, Backlog.EMPTY);
    }

    Group at(StreamId id, long read) {
      return new Group(group, id, read, consumers, pending);
    }

    Group plusConsumers(int added) {
      return new Group(group, lastDelivered, entriesRead, consumers + added, pending);
    }

    @Override
    public Group mapTime(LongUnaryOperator convert) {
      return this;
    }

    Group with(Backlog backlog) {
      return new Group(group, lastDelivered, entriesRead, consumers, backlog);
    }

    static byte[] prefix() {
      return Layout.joined(StreamId.MAX.bytes(), new byte[] {TAG});
    }

    @Override
    public byte[] fieldName() {
      return Layout.joined(prefix(), group);
    }

    @Override
    public byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(BYTES);
      out.put(lastDelivered.bytes()).putLong(entriesRead).putLong(consumers);
      return pending.writeTo(out).array();
    }
  }

  /**
   * A consumer of a group.
   *
   * @param seenMillis when the consumer last read or claimed entries, in log time
   */
  record Consumer(byte[] group, byte[] name, long seenMillis, Backlog pending)
      implements GroupRecord {
    private static final byte TAG = 'm';

    /** Creates a consumer without pending entries. */
    public Consumer(byte[] group, byte[] name, long seenMillis) {
      this(group, name, seenMillis, Backlog.EMPTY);
    }

    @Override
    public Consumer mapTime(LongUnaryOperator convert) {
      return new Consumer(group, name, convert.applyAsLong(seenMillis), pending);
    }

    Consumer with(Backlog backlog) {
      return new Consumer(group, name, seenMillis, backlog);
    }

    static byte[] prefix(byte[] group) {
      return prefixOf(TAG, group);
    }

    @Override
    public byte[] fieldName() {
      return Layout.joined(prefix(group), name);
    }

    @Override
    public byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(Long.BYTES + Backlog.BYTES).putLong(seenMillis);
      return pending.writeTo(out).array();
    }
  }

  /**
   * A stream entry that was delivered and has not been acknowledged. It stays pending even if it is
   * deleted from the stream.
   *
   * @param deliveredMillis the time of the last delivery, in log time
   */
  record Pending(byte[] group, StreamId id, byte[] consumer, long deliveredMillis, long deliveries)
      implements GroupRecord {
    private static final byte TAG = 'p';

    /**
     * Returns the time since the last delivery. The result is 0 if a restored delivery time is in
     * the future.
     */
    public long idleMillis(long nowMillis) {
      return Math.max(0, nowMillis - deliveredMillis);
    }

    @Override
    public Pending mapTime(LongUnaryOperator convert) {
      return new Pending(group, id, consumer, convert.applyAsLong(deliveredMillis), deliveries);
    }

    static byte[] prefix(byte[] group) {
      return prefixOf(TAG, group);
    }

    /**
     * Returns the name, within the stream, of the row that marks an entry as pending in a group.
     */
    public static byte[] fieldName(byte[] group, StreamId id) {
      return Layout.joined(prefix(group), id.bytes());
    }

    @Override
    public byte[] fieldName() {
      return fieldName(group, id);
    }

    /** Returns the prefix of a consumer's rows in the index of pending entries by consumer. */
    static byte[] indexPrefix(byte[] group, byte[] consumer) {
      return Layout.joined(withLength(group), withLength(consumer));
    }

    /**
     * Returns the name of this entry's row in the index of pending entries by consumer.
     *
     * @param generation the {@linkplain StoredObject#generation id} under which the stream's rows
     *     are stored
     */
    byte[] indexRow(long generation) {
      byte[] name = Layout.joined(indexPrefix(group, consumer), id.bytes());
      return Layout.numbered(Layout.NUMBERS, generation, name);
    }

    @Override
    public byte[] encode() {
      byte[] owner = withLength(consumer);
      ByteBuffer out = ByteBuffer.allocate(owner.length + 2 * Long.BYTES);
      return out.put(owner).putLong(deliveredMillis).putLong(deliveries).array();
    }
  }

  /**
   * Returns whether a name within a stream denotes a consumer group row, rather than an entry or
   * the stream head.
   */
  static boolean isNamedBy(byte[] fieldName) {
    return fieldName.length > StreamId.BYTES;
  }

  /** Decodes a consumer group row. Its name must satisfy {@link #isNamedBy}. */
  static GroupRecord decode(byte[] fieldName, byte[] value) {
    ByteBuffer name = ByteBuffer.wrap(fieldName).position(StreamId.BYTES);
    ByteBuffer in = ByteBuffer.wrap(value);
    byte tag = name.get();
    return switch (tag) {
      case Group.TAG ->
          new Group(
              rest(name), StreamId.readFrom(in), in.getLong(), in.getLong(), Backlog.readFrom(in));
      case Consumer.TAG ->
          new Consumer(sized(name), rest(name), in.getLong(), Backlog.readFrom(in));
      case Pending.TAG ->
          new Pending(sized(name), StreamId.readFrom(name), sized(in), in.getLong(), in.getLong());
      default ->
          throw new MalformedException(
              "a stored consumer group row has the unknown type code " + tag);
    };
  }

  /**
   * Decodes only the name of a consumer group row. The components that come from the row's value
   * are zero.
   */
  static GroupRecord named(byte[] fieldName) {
    // A Group has the largest fixed size, so this buffer fits every row type.
    return decode(fieldName, new byte[Group.BYTES]);
  }

  private static byte[] prefixOf(byte tag, byte[] group) {
    return Layout.joined(Layout.joined(StreamId.MAX.bytes(), new byte[] {tag}), withLength(group));
  }

  private static byte[] withLength(byte[] name) {
    ByteBuffer out = ByteBuffer.allocate(Short.BYTES + name.length);
    return out.putShort((short) name.length).put(name).array();
  }

  private static byte[] sized(ByteBuffer in) {
    byte[] name = new byte[in.getShort()];
    in.get(name);
    return name;
  }

  private static byte[] rest(ByteBuffer in) {
    return Arrays.copyOfRange(in.array(), in.position(), in.limit());
  }
}
