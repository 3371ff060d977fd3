package aitta.server.persistence.state;

import aitta.server.persistence.state.directory.ManifestCheck;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.io.UncachedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies single SST and blob files of an open store, without any cache, and including the values
 * that have since been overwritten. All methods block.
 */
public record FileVerifier(StateStore store) {
  private static final Logger LOG = LoggerFactory.getLogger(FileVerifier.class);

  /** The magic number, version 1, column family 0, no flags, LZ4 and no expiration times. */
  private static final byte[] BLOB_HEADER =
      Arrays.copyOf(HexFormat.of().parseHex("378f240001000000000000000004"), 30);

  /** The size of a blob file's footer, and of the header of each record. */
  private static final int FRAME = 32;

  /** Returns the SST and blob files that are in use. */
  public List<Path> files() {
    return store.compactor().liveFiles().stream()
        .filter(name -> name.endsWith(".sst") || name.endsWith(".blob"))
        .map(name -> store.directory().resolve(Path.of(name).getFileName()))
        .toList();
  }

  /**
   * Returns empty if the file is intact, or else the tables that its damage may affect.
   *
   * @throws IOException if the file cannot be opened or read
   */
  public Optional<Set<TableId>> verify(Path file) throws IOException {
    if (file.toString().endsWith(".blob")) {
      try (UncachedFile disk = new UncachedFile(file)) {
        return verifyBlobs(disk);
      }
    }
    return Stream.concat(
            store.compactor().files().files().stream(), store.compactor().headFiles().stream())
        .filter(live -> live.name().endsWith("/" + file.getFileName()))
        .filter(live -> !new SortedFileKeys(store.directory(), live).isIntact())
        .findAny()
        .map(live -> store.tables().stream().filter(live::mayHold).collect(Collectors.toSet()));
  }

  /** A corrupt header hides all values of its blob file, although it is the same in every file. */
  void restoreBlobHeaders() {
    for (Path file : files()) {
      if (file.toString().endsWith(".blob") && file.toFile().length() > BLOB_HEADER.length) {
        try (UncachedFile disk = new UncachedFile(file)) {
          if (!Arrays.equals(disk.read(0, BLOB_HEADER.length), BLOB_HEADER)) {
            Files.write(file, BLOB_HEADER, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
          }
        } catch (IOException e) {
          LOG.warn("Cannot verify or restore the header of {}: {}", file, e.toString());
        }
      }
    }
  }

  /**
   * RocksDB has no call that verifies a blob file. A record has the lengths of its key and value,
   * an expiration time, a checksum of those and one of the rest, and then the key and the value.
   * The keys are sorted, so the intact records around the damage limit the affected tables.
   */
  private Optional<Set<TableId>> verifyBlobs(UncachedFile disk) throws IOException {
    NavigableSet<TableId> all = new TreeSet<>(store.tables());
    long end = disk.size() - FRAME;
    if (end < BLOB_HEADER.length
        || !Arrays.equals(disk.read(0, BLOB_HEADER.length), BLOB_HEADER)
        || !hasChecksumAt(frame(disk, end), 28)) {
      return Optional.of(all);
    }
    Set<TableId> suspects = new TreeSet<>();
    TableId previous = null;
    boolean isIntact = true;
    boolean followsDamage = false;
    long at = BLOB_HEADER.length;
    for (ByteBuffer header; at < end && hasChecksumAt(header = frame(disk, at), 24); ) {
      byte[] body = disk.read(at + FRAME, (int) (header.getLong(0) + header.getLong(8)));
      at += FRAME + body.length;
      boolean isDamaged = header.getInt(28) != ManifestCheck.checksum(body, 0, body.length);
      if (!isDamaged) {
        TableId table = RowKeys.table(body);
        if (followsDamage) {
          suspects.addAll(
              previous == null
                  ? all.headSet(table, true)
                  : all.subSet(previous, true, table, true));
        }
        previous = table;
      }
      followsDamage = isDamaged;
      isIntact &= !isDamaged;
    }
    if (followsDamage || at != end) {
      suspects.addAll(previous == null ? all : all.tailSet(previous, true));
    }
    return isIntact && at == end ? Optional.empty() : Optional.of(suspects);
  }

  private static ByteBuffer frame(UncachedFile disk, long at) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(FRAME).order(ByteOrder.LITTLE_ENDIAN);
    disk.read(frame, at);
    return frame;
  }

  private static boolean hasChecksumAt(ByteBuffer frame, int at) {
    return frame.getInt(at) == ManifestCheck.checksum(frame.array(), 0, at);
  }
}
