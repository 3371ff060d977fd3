package aitta.server.store.backup.continuous;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.store.backup.continuous.IncrementHeader.Places;
import aitta.server.store.backup.continuous.IncrementHeader.Section;
import aitta.server.store.backup.format.BackupDamagedException;
import aitta.server.store.backup.format.BackupFormatException;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.format.MemoryRows;
import aitta.server.store.backup.format.MergedRows;
import aitta.server.store.backup.format.SavedRows;
import aitta.server.support.io.NativeLibrary;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Reads a file of {@link IncrementWriter} from its beginning to its end. For one thread. */
final class IncrementReader implements AutoCloseable {
  /** A longer block is damaged: no key with all its versions is this large. */
  private static final int MAX_BLOCK_BYTES = 72 << 20;

  /** Reads what a file has; damage is reported with its name. */
  private interface Reading<T> {
    T read() throws IOException;
  }

  private final Path file;
  private final InputStream raw;
  private final IncrementHeader header;
  private DataInputStream in;
  private Section section; // null behind the last one
  private boolean isInSection;
  private Input entry; // behind the name of the current key's row

  /**
   * Opens a file.
   *
   * @throws BackupDamagedException if it is missing, damaged, or another one than its name says
   * @throws BackupFormatException if this version cannot read it
   */
  IncrementReader(Path file) throws IOException {
    NativeLibrary.ZSTD.load();
    this.file = file;
    try {
      raw = Files.newInputStream(file);
    } catch (NoSuchFileException e) {
      throw new BackupDamagedException(file + " is missing");
    }
    try {
      header = reading(this::readHeader);
      nextSection();
    } catch (IOException | RuntimeException | LinkageError e) {
      raw.close();
      throw e;
    }
  }

  /**
   * Reads a whole file.
   *
   * @throws BackupDamagedException if it is damaged
   */
  static void verify(Path file) throws IOException {
    try (IncrementReader reader = new IncrementReader(file)) {
      while (reader.section() != null) {
        SavedRows rows = reader.rows();
        while (rows.next() != null) {
          // which decodes them
        }
        reader.nextSection();
      }
    }
  }

  private IncrementHeader readHeader() throws IOException {
    in = new DataInputStream(new BufferedInputStream(new ZstdInputStreamNoFinalizer(raw), 1 << 13));
    Manifest manifest = Manifest.decode(block(in.readInt()), file);
    String name = manifest.files().get(0).path();
    if (!name.equals(file.getFileName().toString())) {
      throw new BackupDamagedException(file + " is not what its name says, but " + name);
    }
    ClusterSecrets secrets = ClusterSecrets.decode(block(in.readInt()));
    Places places = ColdFormat.RECORDS.decode(block(in.readInt()), Places.class);
    return new IncrementHeader(manifest, secrets, places.places());
  }

  private byte[] block(int length) throws IOException {
    if (length <= 0 || length > MAX_BLOCK_BYTES) {
      throw new MalformedException("a block of " + length + " bytes");
    }
    byte[] block = in.readNBytes(length);
    if (block.length < length) {
      throw new EOFException();
    }
    return block;
  }

  private <T> T reading(Reading<T> reading) throws IOException {
    try {
      return reading.read();
    } catch (BackupDamagedException | BackupFormatException e) {
      throw e;
    } catch (EOFException e) {
      throw new BackupDamagedException(file + " is damaged: it is cut short");
    } catch (IOException | MalformedException e) {
      throw new BackupDamagedException(file + " is damaged: " + e.getMessage());
    }
  }

  IncrementHeader header() {
    return header;
  }

  /** The section that comes next, or is being read; null behind the last one. */
  Section section() {
    return section;
  }

  /** Goes on to the next section, whatever is left of this one. */
  void nextSection() throws IOException {
    while (nextRow() != null) {
      // nobody wants it
    }
    section = reading(this::readSection);
    isInSection = section != null;
  }

  private Section readSection() throws IOException {
    int length = in.readInt();
    if (length != 0) {
      return ColdFormat.RECORDS.decode(block(length), Section.class);
    }
    if (in.read() >= 0) { // reading on to the end checks all
      throw new MalformedException("there is more behind its end");
    }
    return null;
  }

  private byte[] nextRow() throws IOException {
    return isInSection ? reading(this::readRow) : null;
  }

  private byte[] readRow() throws IOException {
    int length = in.readInt();
    isInSection = length != 0;
    entry = isInSection ? new Input(block(length)) : null;
    return isInSection ? entry.getBytes() : null;
  }

  /** The keys of this section, and those that its collection has deleted. To be read once. */
  SavedRows rows() {
    SavedRows keys =
        new SavedRows() {
          @Override
          public byte[] next() throws IOException {
            return nextRow();
          }

          @Override
          public Siblings siblings() throws IOException {
            return reading(() -> SiblingsFormat.read(entry));
          }

          @Override
          public void close() {} // the next section goes on
        };
    return new MergedRows(List.of(keys, MemoryRows.forgotten(section.forgotten())));
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
