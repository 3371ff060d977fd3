package aitta.core.strong.row;

import aitta.core.codec.Output;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Defines the row names of strong buckets. Every name starts with a zero byte and the letter S,
 * unlike any other row in a replica's table. The list shows the rest of each name, with lengths in
 * bytes, and what the row holds:
 *
 * <ul>
 *   <li>b, bucket, a zero byte: the number and size of the bucket's objects
 *   <li>c, generation (8), position: the number of members in the sorted set segment that starts
 *       there, see {@link aitta.core.strong.RankIndex}
 *   <li>d, bucket, a zero byte, name: the id of the change that deleted an object, see {@link
 *       aitta.core.strong.ChangeIndex}
 *   <li>e, change id (8): the time and key of a deletion
 *   <li>f, generation (8), {@linkplain FieldNames sort key}: the value of a field, then the suffix
 *       of its name. A list uses the element's position (8) as the sort key, and a stream uses the
 *       entry's id (16) or the name of a {@link aitta.core.strong.GroupRecord}
 *   <li>g, generation (8): marks the generation's fields as garbage
 *   <li>k, bucket, a zero byte, change id (8): the name of the object whose last change has this id
 *   <li>l, generation (8), hash (32), chunk: the continuation of a long position in rows c or n,
 *       see {@code LongKeyMap}
 *   <li>n, generation (8), position: a member of a sorted set, in the order of {@link
 *       aitta.core.quorum.PartOrder#LOWEST}; for a stream, a pending entry by group and consumer
 *   <li>o, bucket, a zero byte, name: an object
 *   <li>p, node id (8), block of request slots: the replies to the node's last writes, see {@link
 *       aitta.core.strong.RetryReplies}
 *   <li>q, request id, key: the response to an idempotent write
 *   <li>t, time (8), the rest of another row's name: marks that row to expire at this time
 *   <li>w, client id (8): the reply to the client's last blocking command, see {@link
 *       aitta.core.strong.BlockingReplies}
 *   <li>x: the number of d rows
 *   <li>y: the history against which feed cursors are validated
 *   <li>z: the id that follows the last change, see {@link aitta.core.strong.ChangeIndex#next}
 * </ul>
 *
 * <p>A row format that earlier versions of Aitta cannot read must get a new letter.
 */
public final class Layout {
  public static final byte[] OBJECTS = {0, 'S', 'o'};
  public static final byte[] SIZES = {0, 'S', 'b'};
  public static final byte[] FIELDS = {0, 'S', 'f'};
  public static final byte[] COUNTS = {0, 'S', 'c'};
  public static final byte[] NUMBERS = {0, 'S', 'n'};
  public static final byte[] TRIE_NODES = {0, 'S', 'l'};
  public static final byte[] ORPHANED = {0, 'S', 'g'};
  public static final byte[] RECENT = {0, 'S', 'p'};
  static final byte[] REQUESTS = {0, 'S', 'q'};
  public static final byte[] TIMES = {0, 'S', 't'};
  public static final byte[] CHANGES = {0, 'S', 'k'};
  public static final byte[] DELETES = {0, 'S', 'x'};
  public static final byte[] PLACES = {0, 'S', 'y'};
  public static final byte[] NEXT_CHANGE = {0, 'S', 'z'};
  public static final byte[] DELETED_LAST = {0, 'S', 'e'};
  private static final byte[] DELETED = {0, 'S', 'd'};
  public static final byte[] WAITERS = {0, 'S', 'w'};

  /**
   * The prefixes of the rows that hold an object's fields and indexes, all of which are keyed by
   * the object's generation.
   */
  public static final List<byte[]> OF_GENERATIONS = List.of(FIELDS, NUMBERS, COUNTS, TRIE_NODES);

  /** The length of the namespace prefix that all row names share. */
  private static final int SPACE = 2;

  private static final int PREFIX = 3;

  private Layout() {}

  public static byte[] object(Key key) {
    return joined(objects(key.bucket()), key.name());
  }

  /** Returns the prefix of a bucket's object rows. */
  public static byte[] objects(String bucket) {
    return joined(OBJECTS, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  /** Decodes the key from the name of an object's row. */
  public static Key keyOf(byte[] row) {
    String bucket = bucketOf(row);
    return new Key(bucket, Arrays.copyOfRange(row, PREFIX + bucket.length() + 1, row.length));
  }

  /** Decodes the bucket from a row name in which the bucket follows the prefix. */
  public static String bucketOf(byte[] row) {
    int zero = PREFIX;
    while (row[zero] != 0) {
      zero++;
    }
    return new String(row, PREFIX, zero - PREFIX, StandardCharsets.US_ASCII);
  }

  public static byte[] size(String bucket) {
    return joined(SIZES, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  public static byte[] deleted(Key key) {
    byte[] row = object(key);
    row[PREFIX - 1] = DELETED[PREFIX - 1];
    return row;
  }

  /** Returns the prefix of a bucket's rows in the change index. */
  public static byte[] changes(String bucket) {
    return joined(CHANGES, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  public static byte[] change(String bucket, long number) {
    return numbered(changes(bucket), number);
  }

  /** Decodes the change id in the last 8 bytes of a row name. */
  public static long changeOf(byte[] row) {
    return ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
  }

  /** Returns whether a row is named by a change id. Such a row is created at most once. */
  static boolean isOfChange(byte[] row) {
    return row[PREFIX - 1] == CHANGES[PREFIX - 1] || row[PREFIX - 1] == DELETED_LAST[PREFIX - 1];
  }

  /** Returns the name of the row that stores the response to an idempotent write. */
  public static byte[] request(String id, Key key) {
    Key bounded = key.isPart() ? key.part(key.kind(), FieldNames.sortKey(key.part())) : key;
    Output out = new Output(64 + key.name().length + bounded.part().length);
    bounded.writeTo(out.putRaw(REQUESTS).putString(id));
    return out.toBytes();
  }

  /** Builds a row name from a prefix, an 8-byte number and a suffix. */
  public static byte[] numbered(byte[] prefix, long number, byte[] rest) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES + rest.length)
        .put(prefix)
        .putLong(number)
        .put(rest)
        .array();
  }

  public static byte[] numbered(byte[] prefix, long number) {
    return numbered(prefix, number, new byte[0]);
  }

  public static long numberOf(byte[] row) {
    return ByteBuffer.wrap(row).getLong(PREFIX);
  }

  /** Returns the suffix that follows the prefix and the 8-byte number in a row name. */
  public static byte[] restOf(byte[] row) {
    return Arrays.copyOfRange(row, PREFIX + Long.BYTES, row.length);
  }

  /** Returns the name of the expiry index row that makes {@code row} expire at the given time. */
  public static byte[] expiryRow(long millis, byte[] row) {
    return numbered(TIMES, millis, Arrays.copyOfRange(row, SPACE, row.length));
  }

  /** Returns the name of the row that an expiry index row refers to. */
  public static byte[] expiringRow(byte[] end) {
    return joined(Arrays.copyOf(end, SPACE), restOf(end));
  }

  public static byte[] joined(byte[] prefix, byte[] rest) {
    byte[] row = Arrays.copyOf(prefix, prefix.length + rest.length);
    System.arraycopy(rest, 0, row, prefix.length, rest.length);
    return row;
  }

  /** Returns the smallest row name that is greater than {@code row}. */
  public static byte[] next(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  /**
   * Returns the smallest row name that is greater than all names with this prefix. The prefix must
   * contain a byte below 255.
   */
  public static byte[] prefixEnd(byte[] prefix) {
    int length = prefix.length;
    while (prefix[length - 1] == -1) {
      length--;
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return end;
  }
}
