package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Names of rows in a replica's table. A key's row is its bucket, a zero byte and its name, so that
 * the keys of a bucket are adjacent. All other rows begin with a zero byte and come first:
 *
 * <ul>
 *   <li>0, b, bucket, 0: number and size of the bucket's objects; with a time (8) behind it, of
 *       those that end about then
 *   <li>0, d, time (8), key's row: a key without live versions from that time on
 *   <li>0, f: the directory id and the epoch in which the replica was caught up
 *   <li>0, k, leaf (2), key's row: a key of a leaf of the Merkle tree
 *   <li>0, m, leaf (2): the hash of a leaf, unless it is 0
 *   <li>0, n, bucket, 0, number (8): a key whose newest change has this number
 *   <li>0, o: the acceptor state for the replica set
 *   <li>0, p: what is known of readers' places
 *   <li>0, r: the last applied tombstone collection
 *   <li>0, s, key's row: a key with siblings
 *   <li>0, w: the recovery sources
 *   <li>0, S: all rows of strong buckets, see {@link aitta.core.strong}
 * </ul>
 */
public final class RowNames {
  public static final byte[] CAUGHT_UP_IN = {0, 'f'};
  public static final byte[] ACCEPTOR = {0, 'o'};
  public static final byte[] COLLECTION = {0, 'r'};
  public static final byte[] PLACES = {0, 'p'};
  public static final byte[] RECOVERY_SOURCES = {0, 'w'};
  private static final byte[] DEAD = {0, 'd'};
  private static final byte[] KEYS = {0, 'k'};
  static final byte[] CHANGES = {0, 'n'};
  private static final byte[] LEAVES = {0, 'm'};
  private static final int LEAF_PREFIX = 4;
  private static final int DEAD_PREFIX = 10;

  /** Start of the keys' rows. */
  public static final byte[] FIRST_KEY = {1};

  /** Start of the rows that list keys with siblings; the key's row follows. */
  public static final byte[] CONFLICTS = {0, 's'};

  /** Start of the rows with the sizes of buckets; the bucket and a zero byte follow. */
  public static final byte[] SIZES = {0, 'b'};

  private RowNames() {}

  /**
   * Returns the name of a key's row.
   *
   * @throws IllegalArgumentException for the key of a field, which exists only in strong buckets
   */
  public static byte[] of(Key key) {
    if (key.isPart()) {
      throw new IllegalArgumentException(
          "a replica of eventual buckets has no row for the field " + key);
    }
    byte[] bucket = key.bucket().getBytes(StandardCharsets.US_ASCII);
    byte[] row = new byte[bucket.length + 1 + key.name().length];
    System.arraycopy(bucket, 0, row, 0, bucket.length);
    System.arraycopy(key.name(), 0, row, bucket.length + 1, key.name().length);
    return row;
  }

  /** Decodes a key from the name of its row. */
  public static Key keyOf(byte[] row) {
    int zero = 0;
    while (row[zero] != 0) {
      zero++;
    }
    String bucket = new String(row, 0, zero, StandardCharsets.US_ASCII);
    return new Key(bucket, Arrays.copyOfRange(row, zero + 1, row.length));
  }

  /** Returns the start of the rows that list a bucket's changes; their numbers follow. */
  public static byte[] changes(String bucket) {
    return joined(CHANGES, (bucket + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  public static byte[] change(String bucket, long number) {
    return joined(changes(bucket), new Output(Long.BYTES).putLong(number).toBytes());
  }

  /** Returns the row of another change in the same bucket. */
  static byte[] change(byte[] change, long number) {
    byte[] row = change.clone();
    ByteBuffer.wrap(row).putLong(row.length - Long.BYTES, number);
    return row;
  }

  static boolean isChange(byte[] row) {
    return row[0] == CHANGES[0] && row[1] == CHANGES[1];
  }

  /** Decodes the number of a change from its row. */
  public static long numberOf(byte[] change) {
    return new Input(change, change.length - Long.BYTES, Long.BYTES).getLong();
  }

  static byte[] conflict(byte[] keyRow) {
    return joined(CONFLICTS, keyRow);
  }

  /**
   * Names the size of a bucket's objects that end together, as {@link #size} reads it.
   *
   * @param end ms since 1970; 0 for never
   */
  static String sizeUntil(String bucket, long end) {
    return bucket + '\0' + (end == 0 ? "" : sizeEnd(end));
  }

  /** Text that follows the bucket in the names of such sizes, in the order of the ends. */
  public static String sizeEnd(long end) {
    return new String(new Output(8).putLong(end).toBytes(), StandardCharsets.ISO_8859_1);
  }

  static byte[] size(String name) {
    return joined(SIZES, name.getBytes(StandardCharsets.ISO_8859_1));
  }

  static byte[] joined(byte[] prefix, byte[] rest) {
    byte[] row = Arrays.copyOf(prefix, prefix.length + rest.length);
    System.arraycopy(rest, 0, row, prefix.length, rest.length);
    return row;
  }

  static byte[] leaf(int leaf) {
    return with(LEAVES, leaf, new byte[0]);
  }

  /** Returns the start of the rows that list keys under their leaves. */
  static byte[] listed() {
    return KEYS.clone();
  }

  /** Decodes the leaf from the row of its hash or of one of its keys. */
  public static int leafOf(byte[] leafRow) {
    return (leafRow[2] & 0xff) << 8 | leafRow[3] & 0xff;
  }

  /** Returns the start of the leaves' rows. */
  static byte[] leaves() {
    return LEAVES.clone();
  }

  /** Returns the end of the rows with this prefix. */
  public static byte[] endOf(byte[] prefix) {
    byte[] next = prefix.clone();
    next[next.length - 1]++; // no prefix ends with the highest byte
    return next;
  }

  /** Returns the row that lists a key under its leaf. */
  public static byte[] listed(int leaf, byte[] keyRow) {
    return with(KEYS, leaf, keyRow);
  }

  /** Returns the end of the list of a leaf's keys. */
  public static byte[] endOfListed(int leaf) {
    return with(KEYS, leaf + 1, new byte[0]);
  }

  public static byte[] keyRowOfListed(byte[] listed) {
    return Arrays.copyOfRange(listed, LEAF_PREFIX, listed.length);
  }

  /** Returns the row that lists a dead key. */
  public static byte[] dead(long sinceMillis, byte[] keyRow) {
    byte[] row = Arrays.copyOf(DEAD, DEAD_PREFIX + keyRow.length);
    for (int i = 0; i < 8; i++) {
      row[2 + i] = (byte) (sinceMillis >>> (56 - 8 * i));
    }
    System.arraycopy(keyRow, 0, row, DEAD_PREFIX, keyRow.length);
    return row;
  }

  /** Returns the start of the list of dead keys. */
  public static byte[] deadKeys() {
    return DEAD.clone();
  }

  public static byte[] keyRowOfDead(byte[] dead) {
    return Arrays.copyOfRange(dead, DEAD_PREFIX, dead.length);
  }

  private static byte[] with(byte[] prefix, int leaf, byte[] rest) {
    byte[] row = Arrays.copyOf(prefix, LEAF_PREFIX + rest.length);
    row[2] = (byte) (leaf >>> 8);
    row[3] = (byte) leaf;
    System.arraycopy(rest, 0, row, LEAF_PREFIX, rest.length);
    return row;
  }

  static byte[] hash(long hash) {
    return new Output(8).putLong(hash).toBytes();
  }

  static long hash(byte[] value) {
    return new Input(value).getLong();
  }
}
