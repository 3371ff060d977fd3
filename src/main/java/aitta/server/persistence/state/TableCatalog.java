package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import aitta.server.support.io.Folders;
import aitta.server.support.io.UncachedFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.rocksdb.RocksDBException;

/**
 * A second record of which tables exist, in a file next to RocksDB's. Without it, a small table
 * could vanish in one corrupt block and then pass for a new one. The gzip format provides the
 * checksum.
 */
final class TableCatalog {
  private final Path file;
  private Optional<Set<TableId>> saved;

  TableCatalog(Path directory) {
    file = directory.resolve("TABLES");
    try (UncachedFile raw = new UncachedFile(file);
        InputStream in =
            new GZIPInputStream(new ByteArrayInputStream(raw.read(0, (int) raw.size())))) {
      String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
      saved = Optional.of(text.lines().map(TableId::parse).collect(Collectors.toSet()));
    } catch (IOException e) {
      saved = Optional.empty();
    }
  }

  /** Returns the tables of the last flush, or empty if the file is missing or corrupt. */
  synchronized Optional<Set<TableId>> tables() {
    return saved;
  }

  /** Writes the file again if it is damaged, and returns whether it was intact. */
  synchronized boolean scrub() throws RocksDBException {
    Optional<Set<TableId>> known = saved;
    if (known.isEmpty() || known.equals(new TableCatalog(file.getParent()).saved)) {
      return true;
    }
    saved = Optional.empty();
    save(known.get());
    return false;
  }

  /** Durably replaces the file if the tables have changed. A failure counts as one of the flush. */
  synchronized void save(Set<TableId> tables) throws RocksDBException {
    if (saved.equals(Optional.of(tables))) {
      return;
    }
    Path next = file.resolveSibling("TABLES.new");
    try {
      try (OutputStream raw = Files.newOutputStream(next);
          OutputStream out = new GZIPOutputStream(raw)) {
        for (TableId table : tables) {
          out.write((table + "\n").getBytes(StandardCharsets.US_ASCII));
        }
      }
      Folders.force(next);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      Folders.force(file.getParent());
      saved = Optional.of(tables);
    } catch (IOException e) {
      throw new RocksDBException("cannot write " + file + ": " + e);
    }
  }
}
