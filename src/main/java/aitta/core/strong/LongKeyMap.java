package aitta.core.strong;

import aitta.core.codec.Hashes;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map whose keys may have any length, stored in database rows whose names have a bounded
 * length. It keeps a sorted set in the exact order of score and member, even if members have very
 * long common prefixes.
 *
 * <p>The map is a trie that splits keys into chunks of {@link #CHUNK_BYTES}. A trie node consists
 * of all rows whose names have a certain prefix. Each of its rows is one of three kinds:
 *
 * <ul>
 *   <li>A <em>plain row</em> holds a key that ends within the current chunk, so short keys cost
 *       nothing extra.
 *   <li>A <em>leaf link</em> represents the only longer key that starts with its chunk, and holds
 *       the value. The rest of the key is in a separate row, which need not be read to count keys.
 *   <li>A <em>branch link</em> represents all longer keys that start with its chunk. They continue
 *       in a child node, which is named by the hash of the link.
 * </ul>
 *
 * <p>A link's name is its chunk followed by a zero byte, so the link sorts where its keys belong.
 * An operation accesses at most a few rows per chunk of its key, regardless of the number of keys.
 */
final class LongKeyMap {
  static final int CHUNK_BYTES = 1024;

  private static final byte[] EMPTY = {};
  private static final byte[] BRANCH = {0};
  private static final byte[] LEAF = {1}; // The value follows this tag byte.

  private final Transaction rows;
  private final long generation;
  private final byte[] root;

  /**
   * Opens the map of one object. The map's root node is stored under the given {@link Layout}
   * prefix.
   */
  LongKeyMap(Transaction rows, byte[] prefix, long generation) {
    this.rows = rows;
    this.generation = generation;
    this.root = Layout.numbered(prefix, generation);
  }

  void put(byte[] key, byte[] value) {
    put(root, key, 0, value);
  }

  private void put(byte[] start, byte[] key, int startOffset, byte[] value) {
    byte[] node = start;
    int offset = startOffset;
    for (; isLong(key, offset); offset += CHUNK_BYTES) {
      byte[] link = rowName(node, key, offset);
      byte[] stored = rows.get(link);
      node = child(link);
      if (stored == null || !isBranch(stored)) {
        byte[] rest = Arrays.copyOfRange(key, offset + CHUNK_BYTES, key.length);
        byte[] otherRest = stored == null ? rest : rows.get(node);
        if (Arrays.equals(rest, otherRest)) {
          rows.put(link, Layout.joined(LEAF, value));
          rows.put(node, rest);
        } else {
          split(
              link,
              Objects.requireNonNull(otherRest),
              valueOfLeaf(Objects.requireNonNull(stored)),
              rest,
              value);
        }
        return;
      }
    }
    rows.put(rowName(node, key, offset), value);
  }

  /**
   * Turns a trie leaf into a chain of branches, one for each chunk that the leaf's key has in
   * common with a new key, and inserts both keys below them.
   */
  private void split(byte[] leaf, byte[] oldRest, byte[] oldValue, byte[] rest, byte[] value) {
    byte[] node = child(leaf);
    rows.put(node, null);
    rows.put(leaf, BRANCH);
    int shared = Arrays.mismatch(oldRest, rest);
    int offset = 0;
    while (offset + CHUNK_BYTES <= shared && isLong(oldRest, offset) && isLong(rest, offset)) {
      byte[] link = rowName(node, rest, offset);
      rows.put(link, BRANCH);
      node = child(link);
      offset += CHUNK_BYTES;
    }
    put(node, oldRest, offset, oldValue);
    put(node, rest, offset, value);
  }

  /** Removes a key, which must be present, and the branches that are empty afterwards. */
  void remove(byte[] key) {
    Deque<byte[]> branches = new ArrayDeque<>();
    byte[] name = rowName(root, key, 0);
    int offset = 0;
    while (isLong(key, offset) && isBranch(Objects.requireNonNull(rows.get(name)))) {
      branches.push(name);
      offset += CHUNK_BYTES;
      name = rowName(child(name), key, offset);
    }
    rows.put(name, null);
    if (isLong(key, offset)) {
      rows.put(child(name), null);
    }
    while (!branches.isEmpty() && rows.first(child(branches.peek())) == null) {
      rows.put(branches.pop(), null);
    }
  }

  Iterable<Entry> all() {
    return range(EMPTY, null, false);
  }

  /**
   * Returns the entries with {@code from <= key < to}. The current entry may be removed during the
   * iteration.
   */
  Iterable<Entry> range(byte[] from, byte @Nullable [] to, boolean reversed) {
    return () -> new Walk(from, to, reversed);
  }

  /** Returns whether a key continues beyond the chunk that starts at {@code offset}. */
  private static boolean isLong(byte[] key, int offset) {
    return key.length - offset > CHUNK_BYTES;
  }

  /**
   * Returns the name of the row in a trie node that holds the chunk of {@code key} at {@code
   * offset}. A zero byte is appended if the key continues after that chunk.
   */
  private static byte[] rowName(byte[] node, byte[] key, int offset) {
    int length = Math.min(CHUNK_BYTES, key.length - offset);
    return ByteBuffer.allocate(node.length + length + (isLong(key, offset) ? 1 : 0))
        .put(node)
        .put(key, offset, length)
        .array();
  }

  /**
   * Returns the name of the data that a link in the trie points to: the child node of a branch
   * link, or the row with the rest of a leaf link's key. The name contains a hash of the link. The
   * object's {@linkplain StoredObject#generation generation} is not hashed, so a copy of the object
   * needs no new hashes.
   */
  private byte[] child(byte[] link) {
    byte[] withoutGeneration = link.clone();
    Arrays.fill(withoutGeneration, root.length - Long.BYTES, root.length, (byte) 0);
    return Layout.numbered(Layout.TRIE_NODES, generation, Hashes.sha256(withoutGeneration));
  }

  private static boolean isBranch(byte[] link) {
    return link[0] == BRANCH[0];
  }

  private static byte[] valueOfLeaf(byte[] link) {
    return Arrays.copyOfRange(link, LEAF.length, link.length);
  }

  /**
   * One row of a trie node: a plain row or a link. Callers see only plain rows and leaf links, each
   * of which represents one key.
   */
  final class Entry {
    private final @Nullable Entry parent; // The branch that leads to this node; null in the root.
    private final Row row;
    private final int nodeLength;
    private final int offset; // The offset of this row's chunk within the key.

    private Entry(@Nullable Entry parent, Row row, int nodeLength) {
      this.parent = parent;
      this.row = row;
      this.nodeLength = nodeLength;
      this.offset = parent == null ? 0 : parent.offset + CHUNK_BYTES;
    }

    /** Assembles the key. For a long key this reads one more row. */
    byte[] key() {
      byte[] rest = isLink() ? rows.get(child(row.name())) : EMPTY;
      int end = offset + chunkLength();
      ByteBuffer key =
          ByteBuffer.allocate(end + Objects.requireNonNull(rest).length).put(end, rest);
      for (Entry entry = this; entry != null; entry = entry.parent) {
        key.put(entry.offset, entry.row.name(), entry.nodeLength, entry.chunkLength());
      }
      return key.array();
    }

    byte[] value() {
      return isLink() ? valueOfLeaf(row.stored()) : row.stored();
    }

    /** Replaces the value. The map must not have changed since this entry was read. */
    void setValue(byte[] value) {
      rows.put(row.name(), isLink() ? Layout.joined(LEAF, value) : value);
    }

    private boolean isLink() {
      return row.name().length - nodeLength > CHUNK_BYTES;
    }

    private int chunkLength() {
      return Math.min(CHUNK_BYTES, row.name().length - nodeLength);
    }
  }

  /**
   * The rows of one trie node that a traversal visits.
   *
   * @param fromRow the row of the lower bound, or null if that bound is outside this node
   * @param toRow the row of the upper bound, or null if that bound is outside this node
   */
  private record Level(
      @Nullable Entry branch,
      byte[] node,
      byte @Nullable [] fromRow,
      byte @Nullable [] toRow,
      Iterator<Row> rows) {}

  /** A depth-first walk. It has its own stack, because a trie can be thousands of levels deep. */
  private final class Walk implements Iterator<Entry> {
    private final byte[] from;
    private final byte @Nullable [] to;
    private final boolean reversed;
    private final Deque<Level> levels = new ArrayDeque<>();
    private @Nullable Entry next;

    Walk(byte[] from, byte @Nullable [] to, boolean reversed) {
      this.from = from;
      this.to = to;
      this.reversed = reversed;
      enter(null, root, true, to != null);
    }

    private void enter(
        @Nullable Entry branch, byte[] node, boolean containsFrom, boolean containsTo) {
      int offset = branch == null ? 0 : branch.offset + CHUNK_BYTES;
      byte[] fromRow = containsFrom ? rowName(node, from, offset) : null;
      byte[] toRow = containsTo && to != null ? rowName(node, to, offset) : null;
      // An upper bound that is longer than this chunk shares its row with smaller keys, so the scan
      // must include that row.
      byte[] end =
          to == null || toRow == null
              ? Layout.prefixEnd(node)
              : isLong(to, offset) ? Layout.next(toRow) : toRow;
      Scan<Row> scan =
          new Scan<>(rows, fromRow != null ? fromRow : node, end, reversed, row -> row);
      levels.push(new Level(branch, node, fromRow, toRow, scan.iterator()));
    }

    @Override
    public boolean hasNext() {
      while (next == null && !levels.isEmpty()) {
        Level level = levels.peek();
        if (level.rows.hasNext()) {
          visit(level, level.rows.next());
        } else {
          levels.pop();
        }
      }
      return next != null;
    }

    private void visit(Level level, Row row) {
      Entry entry = new Entry(level.branch, row, level.node.length);
      boolean atFrom = Arrays.equals(row.name(), level.fromRow);
      boolean atTo = Arrays.equals(row.name(), level.toRow);
      if (entry.isLink() && isBranch(row.stored())) {
        enter(entry, child(row.name()), atFrom, atTo);
      } else if ((!atFrom || Arrays.compareUnsigned(from, entry.key()) <= 0)
          && (!atTo || Arrays.compareUnsigned(entry.key(), to) < 0)) {
        next = entry;
      }
    }

    @Override
    public Entry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Entry found = next;
      next = null;
      return Objects.requireNonNull(found);
    }
  }
}
