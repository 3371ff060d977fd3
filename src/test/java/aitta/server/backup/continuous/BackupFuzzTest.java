package aitta.server.backup.continuous;

import aitta.core.codec.Hashes;
import aitta.core.codec.Output;
import aitta.fuzz.FuzzTest;
import aitta.server.backup.format.ChecksummedBytes;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.support.io.NativeLibrary;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads backups as {@code aitta restore} does. An input is a list of blocks: the manifest, the
 * secrets with the settings, and the other blocks of a continuous backup's file. The test adds all
 * lengths and checksums.
 */
class BackupFuzzTest extends FuzzTest {
  private static final Path SAMPLES = Path.of("src/test/resources/aitta/server/backup/format-2");
  private static final String INCREMENT =
      "continuous/n1/0000000000-0000000001-20261230T072402.756Z.zst";
  private static final String SEPARATOR = "<block>";

  private Path home;

  @Override
  protected void open(Path directory) throws IOException {
    NativeLibrary.ZSTD.load();
    home = directory.resolve("backups");
    try (Stream<Path> files = Files.walk(SAMPLES)) {
      for (Path file : files.toList()) {
        Files.copy(file, home.resolve(SAMPLES.relativize(file)));
      }
    }
  }

  @Override
  protected List<String> seeds() throws IOException {
    List<String> blocks = new ArrayList<>();
    try (DataInputStream in =
        new DataInputStream(new ZstdInputStream(Files.newInputStream(home.resolve(INCREMENT))))) {
      for (byte[] length = in.readNBytes(4); length.length > 0; length = in.readNBytes(4)) {
        blocks.add(text(in.readNBytes(ByteBuffer.wrap(length).getInt())));
      }
    }
    return List.of(withoutChecksums(blocks));
  }

  private static String withoutChecksums(List<String> sealed) {
    List<String> blocks = new ArrayList<>(sealed);
    blocks.set(0, sealed.get(0).substring(0, sealed.get(0).indexOf('\n')));
    blocks.set(1, sealed.get(1).substring(0, sealed.get(1).length() - Long.BYTES));
    return String.join(SEPARATOR, blocks);
  }

  @Override
  protected List<String> words() {
    return List.of(SEPARATOR, "null", "[]", "[null]", "\\u0000", "../");
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    String[] blocks = text(input).split(SEPARATOR, -1);
    if (blocks.length < 2) {
      return false;
    }
    blocks[0] += "\ncrc32c %08x\n".formatted(Hashes.crc32c(bytes(blocks[0])));
    blocks[1] = text(ChecksummedBytes.seal(new Output(64).putRaw(bytes(blocks[1]))));
    Path backup = writeContinuous(blocks);
    try (SavedCluster saved = SavedCluster.open(Directories.of(backup), null)) {
      saved.missing();
      saved.incompleteRanges();
      saved.verify(0);
      saved.verifyOtherTimes(0);
      saved.spans();
      saved.savedUntil();
      saved.buckets();
      List<RestoreBatch.Entry> entries = new ArrayList<>();
      for (int range = 0; range < saved.ranges(); range++) {
        saved.visit(range, warning -> {}, entries::add);
      }
      new RestoreBatch(saved.secrets(), entries).encode();
      return !entries.isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  private Path writeContinuous(String[] blocks) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    for (String block : blocks) {
      out.writeInt(block.length());
      out.writeBytes(block);
    }
    byte[] packed = Zstd.compress(content.toByteArray());
    Path file = Files.write(home.resolve(INCREMENT), packed);
    Files.write(file, IncrementFolder.end(packed.length).array(), StandardOpenOption.APPEND);
    return file.getParent();
  }
}
