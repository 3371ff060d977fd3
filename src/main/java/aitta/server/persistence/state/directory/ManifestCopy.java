package aitta.server.persistence.state.directory;

import static aitta.server.persistence.state.directory.ManifestCheck.BLOCK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import aitta.server.support.io.UncachedFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of RocksDB's manifest, without which none of the store's files can be used. RocksDB
 * only appends to a manifest, so in each block the file with more intact records is right. The name
 * of the copy repeats the content of the file CURRENT. This class is thread-safe, and its methods
 * block.
 */
public final class ManifestCopy {
  private static final Logger LOG = LoggerFactory.getLogger(ManifestCopy.class);
  private static final String PREFIX = "COPY-OF-";

  private final Path directory;

  /** The store in {@code directory} may be open, closed or missing. */
  public ManifestCopy(Path directory) {
    this.directory = directory;
  }

  /**
   * Copies the new records. Call this every second, and after closing the store.
   *
   * @param verifies whether to {@link #scrub} as well, which is needed before opening the store
   */
  public void update(boolean verifies) {
    try {
      reconcile(verifies);
    } catch (IOException e) {
      LOG.debug("Cannot copy the manifest in {}; will retry: {}", directory, e.toString());
    }
  }

  /**
   * Repairs CURRENT, the manifest and its copy if possible, and returns whether they were intact.
   */
  public boolean scrub() throws IOException {
    return reconcile(true);
  }

  private synchronized boolean reconcile(boolean verifies) throws IOException {
    Path current = directory.resolve("CURRENT");
    String line = Files.exists(current) ? Files.readString(current, ISO_8859_1) : "";
    boolean isIntact = line.matches("MANIFEST-[0-9]+\n") && exists(line.strip());
    String name = line.strip();
    if (!isIntact) {
      // While RocksDB replaces a manifest, there are two, or the only one has no copy yet.
      List<String> all = named("MANIFEST-");
      if (all.size() != 1 || !exists(PREFIX + all.get(0))) {
        return false;
      }
      name = all.get(0);
      Files.deleteIfExists(current);
      restore(current, 0, (name + "\n").getBytes(ISO_8859_1), name.length() + 1);
    }
    Path original = directory.resolve(name);
    Path copy = directory.resolve(PREFIX + name);
    if (Files.notExists(copy)) {
      for (String outdated : named(PREFIX)) {
        Files.delete(directory.resolve(outdated));
      }
      Files.createFile(copy);
    }
    if (verifies || Files.size(copy) < Files.size(original)) {
      isIntact &= reconcile(original, copy, verifies ? 0 : Files.size(copy) / BLOCK * BLOCK);
    }
    return isIntact;
  }

  private static boolean reconcile(Path original, Path copy, long from) throws IOException {
    boolean isIntact = true;
    try (UncachedFile first = new UncachedFile(original);
        UncachedFile second = new UncachedFile(copy)) {
      long end = Math.max(first.size(), second.size());
      for (long at = from; at < end; at += BLOCK) {
        byte[] block = first.read(at, BLOCK);
        byte[] copied = second.read(at, BLOCK);
        int good = ManifestCheck.intactBytes(block);
        int goodCopied = ManifestCheck.intactBytes(copied);
        // RocksDB may be in the middle of writing the last block.
        isIntact &= goodCopied == copied.length && good >= (at + BLOCK < end ? BLOCK : goodCopied);
        int common = Math.min(good, goodCopied);
        if (!Arrays.equals(block, 0, common, copied, 0, common)) {
          Files.delete(copy); // The copy is left over from another store.
          return true;
        } else if (good > goodCopied) {
          write(copy, "rw", at, block, good);
        } else if (good < goodCopied) {
          restore(original, at, copied, goodCopied);
        }
      }
    }
    return isIntact;
  }

  private static void restore(Path file, long at, byte[] bytes, int length) throws IOException {
    LOG.error("{} is damaged, and is restored from a copy. Check the disk.", file);
    write(file, "rws", at, bytes, length);
  }

  private static void write(Path file, String mode, long at, byte[] bytes, int length)
      throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), mode)) {
      out.seek(at);
      out.write(bytes, 0, length);
    }
  }

  private boolean exists(String name) {
    return Files.exists(directory.resolve(name));
  }

  private List<String> named(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(prefix))
          .toList();
    }
  }
}
