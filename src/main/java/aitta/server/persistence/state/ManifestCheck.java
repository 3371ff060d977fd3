package aitta.server.persistence.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks that RocksDB's manifest, its list of files, is complete. RocksDB treats a record with a
 * corrupt length as a torn write and silently opens an earlier state, with missing or older tables.
 * RocksDB detects other corruption itself, through checksums.
 */
final class ManifestCheck {
  private static final int BLOCK = 32 * 1024;
  // A manifest record's header has a 4-byte checksum, a 2-byte length and a 1-byte type.
  private static final int HEADER = 7;

  private ManifestCheck() {}

  /**
   * Returns whether the manifest is complete. Also returns true if it cannot be read, because
   * RocksDB reports that failure itself.
   */
  static boolean isComplete(Path directory) {
    try {
      String name = Files.readString(directory.resolve("CURRENT")).strip();
      return isComplete(Files.readAllBytes(directory.resolve(name)));
      // A corrupt CURRENT file may contain arbitrary bytes.
    } catch (IOException | RuntimeException e) {
      return true;
    }
  }

  static boolean isComplete(byte[] log) {
    int at = 0;
    while (at < log.length) {
      int left = BLOCK - at % BLOCK;
      if (left < HEADER) {
        at += left;
        continue;
      }
      if (at + HEADER > log.length) {
        return false;
      }
      int length = (log[at + 4] & 0xff) | (log[at + 5] & 0xff) << 8;
      boolean isRecord = log[at + 6] != 0;
      if (!isRecord || HEADER + length > left || at + HEADER + length > log.length) {
        return false;
      }
      at += HEADER + length;
    }
    return true;
  }
}
