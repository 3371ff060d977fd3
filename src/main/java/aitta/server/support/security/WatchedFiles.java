package aitta.server.support.security;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a value up to date with the files it is read from. Only one thread may call {@link #look};
 * the rest is thread-safe.
 *
 * @param <T> the value; immutable
 */
final class WatchedFiles<T> {
  private static final Logger LOG = LoggerFactory.getLogger("aitta.credentials");
  private static final long LARGEST = 16L * 1024 * 1024;

  /** Makes the value from the files' contents. */
  @FunctionalInterface
  interface Reader<T> {
    /**
     * Reads the files.
     *
     * @param files contents, in the order of the paths
     * @throws BadCredentialsException if they are invalid; says which, and why
     */
    T read(List<byte[]> files) throws BadCredentialsException;
  }

  private final String what;
  private final List<Path> paths;
  private final Reader<T> reader;
  private volatile T current;
  private volatile boolean stale;
  private List<ByteBuffer> taken;
  private List<ByteBuffer> seen;
  private String complaint = "";

  /**
   * Reads the files for the first time.
   *
   * @param what name of the value for the log, such as "tokens"
   * @throws BadCredentialsException if the files can't be read or are invalid
   */
  WatchedFiles(String what, List<Path> paths, Reader<T> reader) throws BadCredentialsException {
    this.what = what;
    this.paths = List.copyOf(paths);
    this.reader = reader;
    List<byte[]> files = files();
    this.current = reader.read(files);
    this.taken = buffers(files);
    this.seen = taken;
  }

  T current() {
    return current;
  }

  /** Whether the files have changed and are invalid, so that the old value is still in use. */
  boolean isStale() {
    return stale;
  }

  /** Reads the files, and adopts a change once two looks in a row found it the same. */
  void look() {
    try {
      List<byte[]> files = files();
      List<ByteBuffer> found = buffers(files);
      boolean settled = found.equals(seen);
      seen = found;
      if (!settled || found.equals(taken)) {
        if (found.equals(taken)) {
          settled();
        }
        return;
      }
      T made = reader.read(files);
      current = made;
      taken = found;
      settled();
      LOG.info("{} were reloaded from {}", what, paths);
    } catch (BadCredentialsException e) {
      failed(e.getMessage());
    }
  }

  private void settled() {
    stale = false;
    complaint = "";
  }

  private void failed(String message) {
    if (!message.equals(complaint)) {
      complaint = message;
      LOG.error("{} stay as they were: {}", what, message);
    }
    stale = true; // set last, so that the reason is already in the log
  }

  private List<byte[]> files() throws BadCredentialsException {
    List<byte[]> files = new ArrayList<>();
    for (Path path : paths) {
      try {
        if (Files.size(path) > LARGEST) {
          throw new BadCredentialsException(path + " is too large");
        }
        files.add(Files.readAllBytes(path));
      } catch (NoSuchFileException e) {
        throw new BadCredentialsException("there is no file " + path);
      } catch (IOException e) {
        throw new BadCredentialsException("cannot read " + path + ": " + e.getMessage());
      }
    }
    return files;
  }

  private static List<ByteBuffer> buffers(List<byte[]> files) {
    return files.stream().map(ByteBuffer::wrap).toList();
  }

  static String text(byte[] file) {
    return new String(file, StandardCharsets.UTF_8);
  }
}
