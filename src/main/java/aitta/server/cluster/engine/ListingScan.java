package aitta.server.cluster.engine;

import aitta.core.request.ListEntry;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of one range in one engine, in byte order. It blocks on the disk and is
 * not thread-safe.
 */
public interface ListingScan extends AutoCloseable {
  /** The scan of a range that has no rows. */
  ListingScan EMPTY =
      new ListingScan() {
        @Override
        public @Nullable String next() {
          return null;
        }

        @Override
        public ListEntry entry() {
          throw new IllegalStateException("an empty scan has no current row");
        }

        @Override
        public void seek(String name) {}

        @Override
        public long bytesRead() {
          return 0;
        }

        @Override
        public void close() {}
      };

  /**
   * Moves to the next row and returns its key, or null at the end. Each character of the string
   * represents one byte of the key.
   */
  @Nullable String next();

  /**
   * Reads the current row. Returns null if the listing must skip the row, for example because its
   * key was deleted.
   */
  @Nullable ListEntry entry();

  /** Makes {@link #next} continue at the first row whose name is not lower than {@code name}. */
  void seek(String name);

  /** Returns the size of the values that {@link #entry} has read so far. */
  long bytesRead();

  @Override
  void close();
}
