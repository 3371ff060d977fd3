package aitta.server.store.backup.continuous;

import aitta.core.codec.Output;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.store.backup.continuous.IncrementHeader.Places;
import aitta.server.store.backup.continuous.IncrementHeader.Section;
import aitta.server.support.io.Folders;
import aitta.server.support.io.NativeLibrary;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Sequentially writes one file of a continuous backup. A restore ignores the file until {@link
 * #finish} has written its trailer, so no rename is needed.
 *
 * <p>The file is one checksummed zstd frame, followed by the trailer that {@link IncrementFolder}
 * defines. The frame contains these blocks, each prefixed by its 4-byte length:
 *
 * <ol>
 *   <li>the manifest, which states the format version
 *   <li>the cluster's secrets
 *   <li>the record of how far each replica has been backed up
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

  private final Path file;
  private final FileChannel channel;
  private final ZstdOutputStreamNoFinalizer packed;
  private final DataOutputStream out;
  private boolean isFinished;

  /**
   * Creates the file and writes its header.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   */
  IncrementWriter(Path file, IncrementHeader header) throws IOException {
    NativeLibrary.ZSTD.load();
    this.file = file;
    channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try {
      packed = new ZstdOutputStreamNoFinalizer(Channels.newOutputStream(channel));
      packed.setChecksum(true).setWindowLog(WINDOW_LOG);
      out = new DataOutputStream(new BufferedOutputStream(packed, 1 << 16));
      write(header.manifest().encode());
      write(header.secrets().encode());
      write(ColdFormat.RECORDS.encode(new Places(header.places()), Places.class));
    } catch (IOException | RuntimeException | LinkageError e) {
      channel.close();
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

  /** Writes the trailer and fsyncs the file. */
  void finish() throws IOException {
    out.writeInt(0);
    out.flush();
    packed.closeWithoutClosingParentStream();
    channel.write(IncrementFolder.end(channel.position()));
    channel.force(true);
    channel.close();
    isFinished = true;
    try {
      Folders.force(file.toAbsolutePath().getParent());
    } catch (IOException e) {
      // Mounted object stores cannot fsync a directory, and have already stored the file.
    }
  }

  /** Deletes the file unless {@link #finish} has completed it. */
  @Override
  public void close() throws IOException {
    if (!isFinished) {
      isFinished = true;
      try (channel) {
        packed.closeWithoutClosingParentStream();
      } finally {
        Files.delete(file);
      }
    }
  }
}
