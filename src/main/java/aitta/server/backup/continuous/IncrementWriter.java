package aitta.server.backup.continuous;

import aitta.core.codec.Output;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.backup.continuous.IncrementHeader.Contents;
import aitta.server.backup.continuous.IncrementHeader.Section;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.support.io.NativeLibrary;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.commons.io.function.IORunnable;

/**
 * Sequentially writes one backup file. A restore ignores the file until {@link #finish} has written
 * its trailer, so no rename is needed.
 *
 * <p>The file is one checksummed zstd frame, followed by the trailer that {@link IncrementFolder}
 * defines. The frame contains these blocks, each prefixed by its 4-byte length:
 *
 * <ol>
 *   <li>the manifest, which states the format version
 *   <li>the cluster's secrets
 *   <li>the description of the contents
 *   <li>for each replica: a section header, one block per key, and an empty block
 *   <li>a final empty block
 * </ol>
 */
final class IncrementWriter implements AutoCloseable {
  /**
   * The base-2 logarithm of the compression window ({@code ZSTD_c_windowLog}). A restore or
   * compaction holds one window in memory for each file that it merges.
   */
  private static final int WINDOW_LOG = 19;

  private final IORunnable beforeWrite;
  private final BackupStorage.NewFile file;
  private final ZstdOutputStreamNoFinalizer packed;
  private final DataOutputStream out;
  private long length; // The number of compressed bytes in the file.
  private boolean isClosed;

  /** Creates the file that the header names, and writes the header. */
  IncrementWriter(IncrementFolder folder, IncrementHeader header) throws IOException {
    NativeLibrary.ZSTD.load();
    beforeWrite = folder.beforeWrite();
    file = folder.storage().create(header.fileName());
    try {
      packed = new ZstdOutputStreamNoFinalizer(new Compressed());
    } catch (IOException | RuntimeException | LinkageError e) {
      file.close();
      throw e;
    }
    out = new DataOutputStream(new BufferedOutputStream(packed, 1 << 16));
    try {
      packed.setChecksum(true).setWindowLog(WINDOW_LOG);
      write(header.manifest().encode());
      write(header.secrets().encode());
      write(ColdFormat.RECORDS.encode(header.contents(), Contents.class));
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void write(byte[] block) throws IOException {
    out.writeInt(block.length);
    out.write(block);
  }

  /**
   * Starts the section of a replica. Sections must be written in ascending order of {@link
   * Section#part}, which identifies the range and the engine.
   */
  void begin(Section section) throws IOException {
    write(ColdFormat.RECORDS.encode(section, Section.class));
  }

  /** Like {@link #begin(Section)}, but first writes the rounds before the replica's last one. */
  void begin(Section section, SavedRounds rounds) throws IOException {
    for (long number = section.collections() - SavedRounds.MAX + 1;
        number < section.collections();
        number++) {
      if (!rounds.keysOf(number).isEmpty()) {
        begin(
            new Section(
                section.part(), false, number, rounds.keysOf(number), Section.Kind.ROUND, 0));
        end();
      }
    }
    begin(section);
  }

  /** Appends a key with its siblings to the current section. */
  void write(byte[] row, Siblings siblings) throws IOException {
    Output block = new Output(256);
    block.putBytes(row);
    SiblingsFormat.write(siblings, block);
    write(block.toBytes());
  }

  /** Closes the section that {@link #begin} started. */
  void end() throws IOException {
    out.writeInt(0);
  }

  /** Writes the trailer, makes the file durable and returns its length. */
  long finish() throws IOException {
    out.writeInt(0);
    out.flush();
    packed.close();
    byte[] trailer = IncrementFolder.end(length).array();
    file.write(trailer);
    file.commit();
    return length + trailer.length;
  }

  /** Discards the file unless {@link #finish} has completed it. */
  @Override
  public void close() throws IOException {
    isClosed = true;
    try (file) {
      packed.close(); // This frees native memory.
    }
  }

  /** Counts the compressed bytes, and drops those that only closing an unfinished file produces. */
  private final class Compressed extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      if (!isClosed) {
        beforeWrite.run();
        file.write(bytes, offset, count);
        length += count;
      }
    }
  }
}
