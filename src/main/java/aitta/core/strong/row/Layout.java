package aitta.core.strong.row;

import aitta.core.codec.Output;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Names of the rows of strong buckets. All begin with a zero byte and an S, which no other row of a
 * replica's table does; then:
 *
 * <ul>
 *   <li>b, bucket, a zero byte: number and size of its objects
 *   <li>c, generation (8), position: number of members of a ranking from there on, see {@link
 *       aitta.core.strong.RankIndex}
 *   <li>d, bucket, a zero byte, name: a deleted object, with the number of its last change; see
 *       {@link aitta.core.strong.ChangeIndex}
 *   <li>e, number of a change (8): the object that was deleted by it, and when
 *   <li>f, generation (8), {@linkplain FieldNames sort key}: the value of a field, then the suffix
 *       of its name; of a list the position (8) of an element, of a stream the id (16) of an entry
 *       or the name of a {@link aitta.core.strong.GroupRecord}
 *   <li>g, generation (8): its fields belong to no object any more
 *   <li>k, bucket, a zero byte, number of a change (8): the object whose last change that is
 *   <li>l, generation (8), hash (32), chunk: the continuation of a long position in rows c or n,
 *       see {@code LongKeyMap}
 *   <li>n, generation (8), position: a member of a ranking, in the order of {@link
 *       aitta.core.quorum.PartOrder#LOWEST}; for a stream, a pending entry by group and consumer
 *   <li>o, bucket, a zero byte, name: an object
 *   <li>p, id of a node (8), places: its last changes there, see {@link
 *       aitta.core.strong.RetryReplies}
 *   <li>q, id of a request, key: the answer to it
 *   <li>t, time (8), the rest of another row's name: that row ends then
 *   <li>w, id of a client (8): the last answer to one that waits, see {@link
 *       aitta.core.strong.BlockingReplies}
 *   <li>x: number of deleted objects in rows d
 *   <li>y: what is known of readers' places
 *   <li>z: number after the last change, see {@link aitta.core.strong.ChangeIndex#next}
 * </ul>
 *
 * <p>What earlier versions of Aitta could not read gets another letter.
 */
public final class Layout {
  public static final byte[] OBJECTS = {0, 'S', 'o'};
  public static final byte[] SIZES = {0, 'S', 'b'};
  public static final byte[] FIELDS = {0, 'S', 'f'};
  public static final byte[] COUNTS = {0, 'S', 'c'};
  public static final byte[] NUMBERS = {0, 'S', 'n'};
  public static final byte[] TRIE_NODES = {0, 'S', 'l'};
  public static final byte[] ENDED = {0, 'S', 'g'};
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

  /** Prefixes of the rows that belong to a generation. */
  public static final List<byte[]> OF_GENERATIONS = List.of(FIELDS, NUMBERS, COUNTS, TRIE_NODES);

  /** Bytes that all names begin with. */
  private static final int SPACE = 2;

  private static final int PREFIX = 3;

  private Layout() {}

  public static byte[] object(Key key) {
    return joined(objects(key.bucket()), key.name());
  }

  /** Start of the rows of a bucket's objects. */
  public static byte[] objects(String bucket) {
    return joined(OBJECTS, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  /** Decodes the key from its object's row. */
  public static Key keyOf(byte[] row) {
    String bucket = bucketOf(row);
    return new Key(bucket, Arrays.copyOfRange(row, PREFIX + bucket.length() + 1, row.length));
  }

  /** Decodes the bucket from rows that begin with one. */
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

  /** Start of the rows that list a bucket's changes. */
  public static byte[] changes(String bucket) {
    return joined(CHANGES, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  public static byte[] change(String bucket, long number) {
    return numbered(changes(bucket), number);
  }

  /** Decodes the number of a change, which ends the name of a row. */
  public static long changeOf(byte[] row) {
    return ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
  }

  /** Whether a row names a change, and so is there once at most. */
  static boolean isOfChange(byte[] row) {
    return row[PREFIX - 1] == CHANGES[PREFIX - 1] || row[PREFIX - 1] == DELETED_LAST[PREFIX - 1];
  }

  /** Row with the answer to a write that may be repeated. */
  public static byte[] request(String id, Key key) {
    Key bounded = key.isPart() ? key.part(key.kind(), FieldNames.sortKey(key.part())) : key;
    Output out = new Output(64 + key.name().length + bounded.part().length);
    bounded.writeTo(out.putRaw(REQUESTS).putString(id));
    return out.toBytes();
  }

  /** Joins a number and the rest of a name to a prefix. */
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

  /** Decodes what stands behind the number. */
  public static byte[] restOf(byte[] row) {
    return Arrays.copyOfRange(row, PREFIX + Long.BYTES, row.length);
  }

  /** Row that says when another one ends. */
  public static byte[] end(long millis, byte[] row) {
    return numbered(TIMES, millis, Arrays.copyOfRange(row, SPACE, row.length));
  }

  /** Decodes which row ends. */
  public static byte[] endingRow(byte[] end) {
    return joined(Arrays.copyOf(end, SPACE), restOf(end));
  }

  public static byte[] joined(byte[] prefix, byte[] rest) {
    byte[] row = Arrays.copyOf(prefix, prefix.length + rest.length);
    System.arraycopy(rest, 0, row, prefix.length, rest.length);
    return row;
  }

  /** Lowest row behind this one. */
  public static byte[] next(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  /** Lowest row behind all that begin with a prefix, which has a byte below 255. */
  public static byte[] behind(byte[] prefix) {
    int length = prefix.length;
    while (prefix[length - 1] == -1) {
      length--;
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return end;
  }
}
