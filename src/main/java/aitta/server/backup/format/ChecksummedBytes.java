package aitta.server.backup.format;

import aitta.core.codec.Hashes;
import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;

/** Appends and verifies the trailing CRC-32C of binary formats that start with a version byte. */
public final class ChecksummedBytes {
  private ChecksummedBytes() {}

  /** Returns the content of {@code out}, followed by its checksum. */
  public static byte[] seal(Output out) {
    byte[] content = out.toBytes();
    return new Output(content.length + Long.BYTES)
        .putRaw(content)
        .putLong(checksum(content))
        .toBytes();
  }

  /**
   * Verifies the checksum and the format version.
   *
   * @param format the expected version
   * @return the content after the version byte
   * @throws MalformedException if the checksum or the version is wrong
   */
  public static Input open(byte[] bytes, int format) {
    int length = Math.max(0, bytes.length - Long.BYTES);
    byte[] content = new Input(bytes, 0, length).getRaw(length);
    if (new Input(bytes, length, bytes.length - length).getLong() != checksum(content)) {
      throw new MalformedException("the stored checksum does not match the content");
    }
    return new Input(content).expectFormat(format, "the backup data");
  }

  private static long checksum(byte[] bytes) {
    return Integer.toUnsignedLong(Hashes.crc32c(bytes));
  }
}
