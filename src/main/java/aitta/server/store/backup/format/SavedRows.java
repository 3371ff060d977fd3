package aitta.server.store.backup.format;

import aitta.core.version.Siblings;
import java.io.IOException;

/** Iterates over the keys in a backup, in row order. Not thread-safe. */
public interface SavedRows extends AutoCloseable {
  /**
   * Advances to the next key. The first call advances to the first key.
   *
   * @return the key's row name, or null after the last key
   */
  byte[] next() throws IOException;

  /**
   * Returns the siblings of the current key. They have no versions if the backup only records that
   * the key was garbage-collected.
   */
  Siblings siblings() throws IOException;

  @Override
  void close();
}
