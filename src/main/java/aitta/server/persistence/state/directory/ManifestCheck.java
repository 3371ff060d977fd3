package aitta.server.persistence.state.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Checks that RocksDB's manifest, its list of files, is complete. RocksDB treats a record with a
 * corrupt length as a torn write and silently opens an earlier state, with missing or older tables.
 * RocksDB detects other corruption itself, through checksums.
 */
public final class ManifestCheck {
  static final int BLOCK = 32 * 1024;
  // A manifest record's header has a 4-byte checksum, a 2-byte length and a 1-byte type.
  private static final int HEADER = 7;

  private ManifestCheck() {}

  /**
   * Returns whether the manifest is complete. Also returns true if it cannot be read, because
   * RocksDB reports that failure itself.
   */
  public static boolean isComplete(Path directory) {
    try {
      String name = Files.readString(directory.resolve("CURRENT")).strip();
      byte[] log = Files.readAllBytes(directory.resolve(name));
      return intactBytes(log) == log.length;
      // A corrupt CURRENT file may contain arbitrary bytes.
    } catch (IOException | RuntimeException e) {
      return true;
    }
  }

  /** Returns the length of the intact records at the start of one or more blocks. */
  static int intactBytes(byte[] log) {
    ByteBuffer fields = ByteBuffer.wrap(log).order(ByteOrder.LITTLE_ENDIAN);
    int at = 0;
    while (at + HEADER <= log.length) {
      int end = at + HEADER + fields.getChar(at + 4);
      if (end > log.length || fields.getInt(at) != checksum(log, at + 6, end)) {
        break;
      }
      int left = BLOCK - end % BLOCK;
      at = left < HEADER ? Math.min(end + left, log.length) : end;
    }
    return at;
  }

  /** Returns the CRC-32C of a span of bytes in the masked form that RocksDB stores. */
  public static int checksum(byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }
}
