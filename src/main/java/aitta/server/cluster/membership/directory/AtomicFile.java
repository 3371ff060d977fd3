package aitta.server.cluster.membership.directory;

import aitta.core.codec.Hashes;
import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.server.support.io.Folders;
import aitta.server.support.io.UncachedFile;
import aitta.server.support.serialization.Cbor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small file that is replaced atomically. After a crash, it has either the old or the new
 * content: the new content is written to a temporary file, fsynced and renamed, and then the
 * directory is fsynced. Writes are synchronized on this object.
 *
 * <p>The file has two equal halves in separate disk blocks, so that it survives the damage of
 * either. In format 2, each half consists of:
 *
 * <ol>
 *   <li>the ASCII text {@code AITTA};
 *   <li>a format byte, which versions the whole data directory, including the event journal and the
 *       RocksDB store;
 *   <li>the file's name, which reveals a file that was renamed by mistake;
 *   <li>the length of the content as a varint, and the content;
 *   <li>a CRC-32C of all preceding bytes, and padding.
 * </ol>
 *
 * <p>The padding of the second half ends with a CRC-32C of the whole file. Release 1.1.0 checks
 * only that, and writes one half without padding.
 */
final class AtomicFile {
  private static final byte[] MAGIC = "AITTA".getBytes(StandardCharsets.US_ASCII);
  private static final int FORMAT = 2;
  private static final int BLOCK = 4096;
  private static final Logger LOG = LoggerFactory.getLogger(AtomicFile.class);
  private static final String UNFINISHED = ".new";
  private static final Set<PosixFilePermission> OWNER =
      // Only the owner may access these files, because some of them hold secrets.
      PosixFilePermissions.fromString("rw-------");
  private static final Cbor CBOR = new Cbor().withRings();

  /**
   * Produces content that may depend on attributes of the temporary file, such as its inode number.
   */
  interface Content {
    byte[] of(Path unfinished) throws IOException;
  }

  private final Path folder;
  private final String name;

  AtomicFile(Path folder, String name) {
    this.folder = folder;
    this.name = name;
  }

  Path path() {
    return folder.resolve(name);
  }

  /**
   * Reads the content, or returns empty if the file was never written.
   *
   * @throws DataDirectoryException if the file is damaged or has another format version
   */
  Optional<byte[]> read() throws IOException {
    if (!Files.exists(path())) {
      return Optional.empty();
    }
    try {
      return Optional.of(content(bytes()));
    } catch (MalformedException e) {
      throw damaged(e);
    }
  }

  /**
   * Reads a value that {@link #writeValue} wrote, or returns empty if the file was never written.
   *
   * @throws DataDirectoryException if the file is damaged or has another format version
   */
  <T> Optional<T> read(Class<T> type) throws IOException {
    Optional<byte[]> content = read();
    try {
      return content.map(bytes -> CBOR.decode(bytes, type));
    } catch (MalformedException e) {
      throw damaged(e);
    }
  }

  /**
   * Reads a file that the node can do without. A damaged file is set aside and counts as absent.
   */
  <T> Optional<T> readOrOrphan(Class<T> type) throws IOException {
    try {
      return read(type);
    } catch (DataDirectoryException e) {
      orphan(e);
      return Optional.empty();
    }
  }

  /** Writes a record, or an array of records, encoded as {@link Cbor}. */
  void writeValue(Object value) throws IOException {
    write(CBOR.encode(value, value.getClass()));
  }

  private byte[] bytes() throws IOException {
    try {
      return Files.readAllBytes(path());
    } catch (IOException e) { // The original message may not contain the path.
      throw new IOException(path() + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the exception that reports this file as damaged and tells the operator how to recover.
   */
  DataDirectoryException damaged(RuntimeException cause) {
    return new DataDirectoryException(
        path()
            + " is damaged ("
            + cause.getMessage()
            + "); restore the data directory from a backup, or move it away as a whole and start"
            + " the node with an empty one to copy the data from its peers",
        cause);
  }

  void write(byte[] content) throws IOException {
    write(unfinished -> content);
  }

  /**
   * Replaces the file. {@code content} is called after the temporary file is created and before it
   * is renamed.
   */
  synchronized void write(Content content) throws IOException {
    Path unfinished = folder.resolve(name + UNFINISHED);
    try (FileChannel file =
        FileChannel.open(
            unfinished,
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(OWNER))) {
      Channels.newOutputStream(file).write(enveloped(content.of(unfinished)));
      file.force(true);
    }
    Files.move(
        unfinished, path(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Folders.force(folder);
  }

  /** Renames a damaged file, so that the node continues as if the file had never been written. */
  synchronized void orphan(DataDirectoryException why) throws IOException {
    Path orphaned = folder.resolve(name + ".damaged");
    LOG.error(
        "{}. The node continues without this file, which was renamed to {}",
        why.getMessage(),
        orphaned);
    Files.move(path(), orphaned, StandardCopyOption.REPLACE_EXISTING);
    Folders.force(folder);
  }

  synchronized void delete() throws IOException {
    if (Files.deleteIfExists(path())) {
      Folders.force(folder);
    }
  }

  private byte[] enveloped(byte[] content) {
    Output out = new Output(content.length + name.length() + 32);
    out.putRaw(MAGIC).putByte(FORMAT).putString(name).putBytes(content);
    byte[] one = out.putLong(checksum(out.toBytes())).toBytes();
    int half = ((one.length + Long.BYTES) / BLOCK + 1) * BLOCK;
    ByteBuffer file = ByteBuffer.allocate(2 * half).put(one).put(half, one);
    int end = 2 * half - Long.BYTES;
    return file.putLong(end, checksum(Arrays.copyOf(file.array(), end))).array();
  }

  /**
   * Verifies the file on the disk, and restores a damaged half from the other one. The file keeps
   * its inode and its times for {@link DirectoryFingerprint}. A concurrent {@link #write} is never
   * undone, because it creates a new inode.
   *
   * @param addsHalf whether a file of release 1.1.0 gets its second half
   * @return whether the file was intact
   */
  boolean scrub(boolean addsHalf) throws IOException {
    try (FileChannel target = FileChannel.open(path(), StandardOpenOption.WRITE);
        UncachedFile disk = new UncachedFile(path())) {
      byte[] found = disk.read(0, (int) disk.size());
      byte[] correct = enveloped(content(found));
      boolean isIntact = Arrays.equals(found, correct) || firstHalf(found).length == found.length;
      if (!isIntact || addsHalf && found.length < correct.length) {
        FileTime modified = Files.getLastModifiedTime(path());
        Channels.newOutputStream(target).write(correct);
        target.truncate(correct.length).force(true);
        Files.setLastModifiedTime(path(), modified);
      }
      return isIntact;
    } catch (MalformedException e) {
      return false;
    }
  }

  private byte[] content(byte[] file) throws DataDirectoryException {
    try {
      return checkedContent(file);
    } catch (MalformedException damage) {
      for (int at : new int[] {0, file.length / 2}) {
        try {
          byte[] content = checkedContent(firstHalf(Arrays.copyOfRange(file, at, file.length)));
          LOG.warn("{} is damaged. The node uses the intact copy within that file.", path());
          return content;
        } catch (MalformedException e) {
          damage.addSuppressed(e);
        }
      }
      throw damage;
    }
  }

  /** Returns the first half without its padding, or no bytes if its lengths are malformed. */
  private static byte[] firstHalf(byte[] file) {
    Input in = new Input(file);
    try {
      in.getRaw(MAGIC.length + 1);
      in.getString();
      in.getBytes();
      in.getLong();
      return Arrays.copyOf(file, file.length - in.remaining());
    } catch (MalformedException e) {
      return new byte[0];
    }
  }

  private byte[] checkedContent(byte[] bytes) throws DataDirectoryException {
    if (bytes.length < MAGIC.length + 1 + Long.BYTES) {
      throw new MalformedException("the file is truncated to " + bytes.length + " bytes");
    }
    Input in = new Input(bytes, 0, bytes.length - Long.BYTES);
    if (!new String(in.getRaw(MAGIC.length), StandardCharsets.US_ASCII).equals("AITTA")) {
      throw new MalformedException("the file does not start with Aitta's file header");
    }
    int format = in.getByte();
    byte[] checked = Arrays.copyOf(bytes, bytes.length - Long.BYTES);
    if (new Input(bytes, checked.length, Long.BYTES).getLong() != checksum(checked)) {
      throw new MalformedException("the file's checksum does not match its content");
    }
    // Check the format after the checksum, so that corruption is not mistaken for another format.
    if (format != FORMAT) {
      throw new DataDirectoryException(
          "%s has format %d, but this version reads format %d; start the version that wrote it"
              .formatted(path(), format, FORMAT));
    }
    String written = in.getString();
    if (!written.equals(name)) {
      throw new MalformedException("the file has the wrong name; it was written as " + written);
    }
    return in.getBytes();
  }

  private static long checksum(byte[] bytes) {
    return Integer.toUnsignedLong(Hashes.crc32c(bytes));
  }
}
