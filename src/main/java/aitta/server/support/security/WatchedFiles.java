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
 * Holds a value that is parsed from files, and reloads it when the files change. Only one thread
 * may call {@link #poll}; the other methods are thread-safe.
 *
 * @param <T> the type of the value, which must be immutable
 */
final class WatchedFiles<T> {
  private static final Logger LOG = LoggerFactory.getLogger("aitta.credentials");
  private static final long LARGEST = 16L * 1024 * 1024;

  /** Parses the contents of the files into a value. */
  @FunctionalInterface
  interface Reader<T> {
    /**
     * Parses the files.
     *
     * @param files the contents of the files, in the order of their paths
     * @throws BadCredentialsException if a file is invalid; the message names the file and the
     *     reason
     */
    T read(List<byte[]> files) throws BadCredentialsException;
  }

  private final String what;
  private final List<Path> paths;
  private final Reader<T> reader;
  private volatile T current;
  private volatile boolean stale;
  private List<ByteBuffer> applied;
  private List<ByteBuffer> seen;
  private String lastError = "";

  /**
   * Reads the files for the first time.
   *
   * @param what a plural name for the value in log messages, such as "Tokens"
   * @throws BadCredentialsException if a file is unreadable or invalid
   */
  WatchedFiles(String what, List<Path> paths, Reader<T> reader) throws BadCredentialsException {
    this.what = what;
    this.paths = List.copyOf(paths);
    this.reader = reader;
    List<byte[]> files = files();
    this.current = reader.read(files);
    this.applied = buffers(files);
    this.seen = applied;
  }

  T current() {
    return current;
  }

  /** Returns whether the last reload failed, so that an outdated value is still in use. */
  boolean isStale() {
    return stale;
  }

  /**
   * Checks the files for changes. A change is applied only after two consecutive calls have read
   * the same contents, so that a partly written file is not used.
   */
  void poll() {
    try {
      List<byte[]> files = files();
      List<ByteBuffer> found = buffers(files);
      boolean settled = found.equals(seen);
      seen = found;
      if (found.equals(applied)) {
        settled();
      } else if (settled) {
        current = reader.read(files);
        applied = found;
        settled();
        LOG.info("{} were reloaded from {}", what, paths);
      }
    } catch (BadCredentialsException e) {
      failed(String.valueOf(e.getMessage()));
    }
  }

  private void settled() {
    stale = false;
    lastError = "";
  }

  private void failed(String message) {
    if (!message.equals(lastError)) {
      lastError = message;
      LOG.error("{} could not be reloaded, so the previous ones remain in use: {}", what, message);
    }
    stale = true; // Set this last, so that the reason is logged before the flag becomes visible.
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
