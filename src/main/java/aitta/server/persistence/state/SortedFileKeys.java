package aitta.server.persistence.state;

import static java.util.Arrays.compareUnsigned;

import aitta.server.persistence.state.StoreFiles.SortedFile;
import aitta.server.persistence.state.table.RowChange;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Reads the keys of one SST file that may be corrupt or missing, without the store's caches. A
 * failure other than corruption or a repeated read error throws a {@link
 * aitta.server.persistence.state.table.StorageException}.
 */
record SortedFileKeys(Path directory, SortedFile file) {
  /** Verifies all checksums. Where it can, it bypasses the page cache, which may hide damage. */
  boolean isIntact() {
    try (Options options = new Options().setUseDirectReads(true);
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(directory + file.name());
      return succeeds(reader::verifyChecksum);
    } catch (RocksDBException maybeNoDirectReads) {
      try (Options options = new Options();
          SstFileReader reader = new SstFileReader(options)) {
        return succeeds(() -> reader.open(directory + file.name()))
            && succeeds(reader::verifyChecksum);
      }
    }
  }

  boolean opens() {
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      return succeeds(() -> reader.open(directory + file.name()));
    }
  }

  /**
   * Visits the RocksDB keys with {@code from <= key < to} in order.
   *
   * @param onGap receives the inclusive start and the exclusive end of each unreadable stretch
   */
  void visit(byte[] from, byte[] to, Consumer<byte[]> onKey, BiConsumer<byte[], byte[]> onGap) {
    byte[] next = compareUnsigned(from, file.keys().first()) > 0 ? from : file.keys().first();
    byte[] last = file.keys().last();
    byte[] end = compareUnsigned(last, to) < 0 ? EmptyRanges.successor(last) : to;
    try (Options options = new Options();
        ReadOptions once = new ReadOptions().setFillCache(false);
        SstFileReader reader = new SstFileReader(options)) {
      if (!succeeds(() -> reader.open(directory + file.name()))) {
        onGap.accept(next, end);
        return;
      }
      // An iterator that has failed once can repeat its error in an intact block.
      Predicate<byte[]> isReadable =
          key ->
              compareUnsigned(key, last) > 0
                  || succeeds(() -> {
                    try (SstFileReaderIterator probe = reader.newIterator(once)) {
                      probe.seek(key);
                      probe.status();
                    }
                  });
      while (compareUnsigned(next, end) < 0) {
        try (SstFileReaderIterator keys = reader.newIterator(once)) {
          for (keys.seek(next);
              keys.isValid() && compareUnsigned(keys.key(), end) < 0;
              keys.next()) {
            onKey.accept(keys.key());
            next = EmptyRanges.successor(keys.key());
          }
          if (succeeds(keys::status) || compareUnsigned(next, end) >= 0) {
            return;
          }
          if (!isReadable.test(next)) {
            byte[] start = next;
            next = endOfGap(start, isReadable);
            onGap.accept(start, next);
          }
        }
      }
    }
  }

  /**
   * Returns the first key after a corrupt block at which a seek succeeds. RocksDB does not expose
   * the bounds of its blocks, so this method probes: first with ever shorter keys until it has
   * passed the block, and then byte by byte towards the block's last key.
   */
  static byte[] endOfGap(byte[] start, Predicate<byte[]> isReadable) {
    byte[] key = start;
    for (byte[] next = increment(key); !isReadable.test(next); next = increment(key)) {
      key = next;
    }
    for (key = EmptyRanges.successor(key);
        !isReadable.test(key);
        key = EmptyRanges.successor(key)) {
      while (key[key.length - 1] != (byte) 0xff && !isReadable.test(increment(key))) {
        key = increment(key);
      }
      // The index may give the block an exclusive bound. It then has no last key to converge on.
      byte[] highest = Arrays.copyOf(key, Math.max(key.length, 2 * RowChange.MAX_ROW_BYTES));
      Arrays.fill(highest, key.length, highest.length, (byte) 0xff);
      if (key[key.length - 1] == (byte) 0xff && !isReadable.test(highest)) {
        return increment(key);
      }
    }
    return key;
  }

  /** Returns the first key that follows all keys with this prefix. */
  private static byte[] increment(byte[] prefix) {
    int length = prefix.length;
    while (prefix[length - 1] == (byte) 0xff) {
      length--;
    }
    byte[] next = Arrays.copyOf(prefix, length);
    next[length - 1]++;
    return next;
  }

  private boolean succeeds(RocksErrors.Action read) {
    try {
      return RocksErrors.canRead(read);
    } catch (RocksDBException e) {
      throw RocksErrors.of(e, "verifying " + directory + file.name(), Set.of());
    }
  }
}
