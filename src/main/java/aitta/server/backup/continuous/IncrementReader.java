package aitta.server.backup.continuous;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.backup.continuous.IncrementHeader.Contents;
import aitta.server.backup.continuous.IncrementHeader.Section;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.BackupFormatException;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.MemoryRows;
import aitta.server.backup.format.MergedRows;
import aitta.server.backup.format.SavedRows;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.backup.storage.StorageFailedException;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.support.io.NativeLibrary;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import org.apache.commons.io.function.IOSupplier;
import org.jspecify.annotations.Nullable;

/** Sequentially reads a file that {@link IncrementWriter} wrote. Not thread-safe. */
final class IncrementReader implements AutoCloseable {
  /**
   * Maximum length of a block. A greater length indicates damage, because a block holds one key
   * with its versions, which is never this large.
   */
  private static final int MAX_BLOCK_BYTES = 72 << 20;

  /** The most bytes that the length of a row name can take. */
  private static final int MAX_VARINT_BYTES = 5;

  private final String name;
  private final String file; // The path or URL.
  private final InputStream raw;
  private final IncrementHeader header;
  private @Nullable DataInputStream in;
  private @Nullable Section section; // Null after the last section.
  private boolean isInSection;
  private int unread; // The bytes of the current block that follow the row name.

  /**
   * Opens a file and reads its header.
   *
   * @throws BackupDamagedException if the file is missing or damaged, or its header does not match
   *     its name
   * @throws BackupFormatException if this version cannot read the file
   */
  IncrementReader(BackupStorage folder, Increment one) throws IOException {
    NativeLibrary.ZSTD.load();
    name = one.fileName();
    file = folder.describe(name);
    try {
      raw = folder.read(name);
    } catch (NoSuchFileException e) {
      throw new BackupDamagedException(file + " is missing");
    }
    try {
      header = Objects.requireNonNull(reading(this::readHeader));
      nextSection();
    } catch (IOException | RuntimeException | LinkageError e) {
      (in == null ? raw : in).close();
      throw e;
    }
  }

  /**
   * Reads a whole file to check its integrity.
   *
   * @throws BackupDamagedException if the file is damaged
   */
  static void verify(BackupStorage folder, Increment one) throws IOException {
    try (IncrementReader reader = new IncrementReader(folder, one)) {
      while (reader.section() != null) {
        SavedRows rows = reader.rows();
        while (rows.next() != null) {
          rows.siblings(); // Decoding the versions detects damage.
        }
        reader.nextSection();
      }
    }
  }

  private IncrementHeader readHeader() throws IOException {
    in = new DataInputStream(new BufferedInputStream(new ZstdInputStreamNoFinalizer(raw), 1 << 13));
    Manifest manifest = Manifest.decode(block(in.readInt()), file);
    String original = manifest.files().get(0).path();
    if (!original.equals(name)) {
      throw new BackupDamagedException(
          file + " has been renamed; restore its original name, " + original);
    }
    ClusterSecrets secrets = ClusterSecrets.decode(block(in.readInt()));
    Contents contents = ColdFormat.RECORDS.decode(block(in.readInt()), Contents.class);
    return new IncrementHeader(manifest, secrets, contents);
  }

  private static void checkLength(int length) {
    if (length <= 0 || length > MAX_BLOCK_BYTES) {
      throw new MalformedException("a block has the invalid length " + length);
    }
  }

  private byte[] block(int length) throws IOException {
    checkLength(length);
    byte[] block = Objects.requireNonNull(in).readNBytes(length);
    if (block.length < length) {
      throw new EOFException();
    }
    return block;
  }

  /** Runs a read whose failure is reported as damage, unless the object store has failed. */
  private <T> @Nullable T reading(IOSupplier<T> reading) throws IOException {
    try {
      return reading.get();
    } catch (BackupDamagedException | BackupFormatException | StorageFailedException e) {
      throw e;
    } catch (EOFException e) {
      throw new BackupDamagedException(file + " is damaged: it is truncated");
    } catch (IOException | MalformedException e) {
      throw new BackupDamagedException(file + " is damaged: " + e.getMessage());
    }
  }

  IncrementHeader header() {
    return header;
  }

  /** Returns the current section, or null after the last one. */
  @Nullable Section section() {
    return section;
  }

  /** Skips the rest of the current section and advances to the next one. */
  void nextSection() throws IOException {
    while (nextRow() != null) {
      // Skip the remaining rows.
    }
    section = reading(this::readSection);
    isInSection = section != null;
  }

  private @Nullable Section readSection() throws IOException {
    int length = Objects.requireNonNull(in).readInt();
    if (length != 0) {
      return ColdFormat.RECORDS.decode(block(length), Section.class);
    }
    if (in.read() >= 0) { // Reading to the end of the stream verifies the zstd checksum.
      throw new MalformedException("there is unexpected data after the last section");
    }
    return null;
  }

  private byte @Nullable [] nextRow() throws IOException {
    return isInSection ? reading(this::readRow) : null;
  }

  /**
   * Reads only the name of the next row, because a merge has a current row in each of its files.
   */
  private byte @Nullable [] readRow() throws IOException {
    Objects.requireNonNull(in).skipNBytes(unread);
    unread = 0;
    int length = in.readInt();
    isInSection = length != 0;
    if (!isInSection) {
      return null;
    }
    checkLength(length);
    in.mark(MAX_VARINT_BYTES);
    byte[] start = block(Math.min(length, MAX_VARINT_BYTES));
    Input prefix = new Input(start);
    long nameBytes = prefix.getVarint();
    int prefixBytes = start.length - prefix.remaining();
    if (nameBytes > length - prefixBytes) {
      throw new MalformedException("a row name is longer than its block");
    }
    in.reset();
    in.skipNBytes(prefixBytes);
    unread = length - prefixBytes - (int) nameBytes;
    return block((int) nameBytes);
  }

  private Siblings readSiblings() throws IOException {
    byte[] rest = block(unread);
    unread = 0;
    return SiblingsFormat.read(new Input(rest));
  }

  /**
   * Returns the keys of the current section, including those that tombstone garbage collection has
   * removed from the replica. The keys can be read only once.
   */
  SavedRows rows() {
    SavedRows keys =
        new SavedRows() {
          @Override
          public byte @Nullable [] next() throws IOException {
            return nextRow();
          }

          @Override
          public Siblings siblings() throws IOException {
            return Objects.requireNonNull(reading(IncrementReader.this::readSiblings));
          }
        };
    // A stored key was written after the collection or has survived it, so it comes first.
    return new MergedRows(
        List.of(keys, MemoryRows.forgotten(Objects.requireNonNull(section).forgotten())),
        MergedRows::newestFirst);
  }

  @Override
  public void close() throws IOException {
    Objects.requireNonNull(in).close();
  }
}
