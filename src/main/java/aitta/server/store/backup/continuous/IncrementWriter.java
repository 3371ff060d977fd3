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
 * Writes a file of a continuous backup, from its beginning to its end. The file is of no use until
 * {@link #finish} has written its last bytes: no other name has to be given to it then.
 *
 * <p>The manifest states the format. The file is one frame of zstd with a checksum, of blocks that
 * begin with their length (4 bytes): manifest, secrets, places; for each replica a section, its
 * keys, and an empty block; another empty block. {@link IncrementFolder} knows the end of the file.
 */
final class IncrementWriter implements AutoCloseable {
  /** Readers hold so much of each file that they merge; see {@code ZSTD_c_windowLog}. */
  private static final int WINDOW_LOG = 19;

  private final Path file;
  private final FileChannel channel;
  private final ZstdOutputStreamNoFinalizer packed;
  private final DataOutputStream out;
  private boolean isFinished;

  /**
   * Creates the file.
   *
   * @throws java.nio.file.FileAlreadyExistsException if there is one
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

  /** Begins what the file has of a replica. They come in the order of their parts. */
  void begin(Section section) throws IOException {
    write(ColdFormat.RECORDS.encode(section, Section.class));
  }

  /** Writes a key. */
  void write(byte[] row, Siblings siblings) throws IOException {
    Output block = new Output(row.length + 8 + SiblingsFormat.sizeBound(siblings));
    block.putBytes(row);
    SiblingsFormat.write(siblings, block);
    write(block.toBytes());
  }

  /** Ends what {@link #begin} has begun. */
  void end() throws IOException {
    out.writeInt(0);
  }

  /** Completes the file and forces it to disk. */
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
      // Mounted object stores know no such thing, and have the file.
    }
  }

  /** Deletes the file unless it is finished. */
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
