package aitta.testing;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/** The ways in which a disk damages a file. The file keeps its inode and its times. */
public enum FileDamage {
  FLIPPED_BIT,
  ZEROED_BLOCK,
  TRUNCATED;

  private static final int BLOCK = 4096;

  /** Damages the byte at an offset, and with it the surrounding block or the rest of the file. */
  public void apply(Path file, long offset) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      switch (this) {
        case FLIPPED_BIT -> {
          bytes.seek(offset);
          int old = bytes.read();
          bytes.seek(offset);
          bytes.write(old ^ 1 << offset % 8);
        }
        case ZEROED_BLOCK -> {
          bytes.seek(offset / BLOCK * BLOCK);
          bytes.write(new byte[(int) Math.min(BLOCK, bytes.length() - bytes.getFilePointer())]);
        }
        case TRUNCATED -> bytes.setLength(Math.min(offset, bytes.length()));
      }
    }
    Files.setLastModifiedTime(file, modified);
  }
}
