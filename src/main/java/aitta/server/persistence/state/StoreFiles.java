package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The SST files of a store at one moment.
 *
 * @param files sorted by their first key
 */
record StoreFiles(List<SortedFile> files) {
  /** The RocksDB keys from {@code first} to {@code last}, both inclusive. */
  record Span(byte[] first, byte[] last) {}

  /**
   * One SST file.
   *
   * @param entries the number of rows and deletion markers
   */
  record SortedFile(String name, int level, Span keys, long bytes, long entries, long deletions) {
    /** Returns the table of the first key. Below level 0, a file normally has no other table. */
    TableId table() {
      return RowKeys.table(keys.first());
    }

    boolean holdsOnly(TableId table) {
      return table().equals(table) && compare(keys.last(), RowKeys.end(table)) < 0;
    }

    boolean mayHold(TableId table) {
      return compare(keys.first(), RowKeys.end(table)) < 0
          && compare(keys.last(), RowKeys.start(table)) >= 0;
    }
  }

  StoreFiles {
    files =
        files.stream()
            .sorted((one, other) -> compare(one.keys().first(), other.keys().first()))
            .toList();
  }

  private static int compare(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other);
  }

  /** Returns the files that flushes have written, each of which is shared by many tables. */
  List<SortedFile> level0() {
    return files.stream().filter(file -> file.level() == 0).toList();
  }

  StoreFiles belowLevel0() {
    return new StoreFiles(files.stream().filter(file -> file.level() > 0).toList());
  }

  /** Returns the size of the files that a compaction of the table would rewrite. */
  long bytesOf(TableId table) {
    return files.stream().filter(file -> file.mayHold(table)).mapToLong(SortedFile::bytes).sum();
  }

  /** Returns the tables in whose files at least one in {@code entries} entries is a deletion. */
  Set<TableId> withDeletionIn(long entries) {
    return files.stream()
        .collect(
            Collectors.groupingBy(
                SortedFile::table,
                Collectors.summingLong(file -> file.deletions() * entries - file.entries())))
        .entrySet()
        .stream()
        .filter(surplus -> surplus.getValue() >= 0)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Covers the wanted files with spans, in key order. The files that start within one span have
   * about {@code maxBytes} bytes at most.
   */
  List<Span> spans(Predicate<SortedFile> wanted, long maxBytes) {
    List<Span> spans = new ArrayList<>();
    Span open = null;
    long bytes = 0;
    for (SortedFile file : files) {
      byte[] first = file.keys().first();
      if (open != null && bytes >= maxBytes) {
        // A file of an upper level can reach far beyond the files that have been counted.
        boolean isCut = compare(open.last(), first) > 0;
        spans.add(isCut ? new Span(open.first(), first) : open);
        open = isCut ? new Span(first, open.last()) : null;
        bytes = 0;
      }
      if (wanted.test(file) && (open == null || compare(open.last(), file.keys().last()) < 0)) {
        open = new Span(open == null ? first : open.first(), file.keys().last());
      }
      bytes += open == null ? 0 : file.bytes();
    }
    if (open != null) {
      spans.add(open);
    }
    return spans;
  }
}
