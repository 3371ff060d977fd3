package aitta.server.store.backup.format;

import aitta.core.version.Siblings;
import java.io.IOException;

/** Iterates over saved keys in the order of their rows. For one thread. */
public interface SavedRows extends AutoCloseable {
  /**
   * Goes to the next key. The first call goes to the first one.
   *
   * @return name of its row; null behind the last one
   */
  byte[] next() throws IOException;

  /** Siblings of the current key; without versions if all that is known is what was forgotten. */
  Siblings siblings() throws IOException;

  @Override
  void close();
}
