package aitta.server.backup.format;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Iterates over the keys in a backup, in row order. Not thread-safe. */
public interface SavedRows {
  /**
   * Advances to the next key. The first call advances to the first key.
   *
   * @return the key's row name, or null after the last key
   */
  byte @Nullable [] next() throws IOException;

  /**
   * Returns the siblings of the current key. They have no versions if the backup only records that
   * the key was garbage-collected. Call this method at most once per key, because a source keeps no
   * value in memory.
   */
  Siblings siblings() throws IOException;

  /**
   * Visits the keys that have versions.
   *
   * @param keyOfRow decodes the name of a row
   */
  static void visit(
      SavedRows rows, Function<byte[], Key> keyOfRow, SavedObjects.Visitor<IOException> visitor)
      throws IOException {
    try {
      for (byte[] row = rows.next(); row != null; row = rows.next()) {
        Siblings siblings = rows.siblings();
        if (!siblings.versions().isEmpty()) {
          visitor.visit(keyOfRow.apply(row), siblings);
        }
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException | MalformedException e) {
      throw new BackupDamagedException("the backup contains an invalid row: " + e.getMessage());
    }
  }

  /**
   * Removes the change id from a key of a strong bucket. A backup file stores that id only to tell
   * which state of an object is newer.
   */
  static Siblings withoutChangeId(Siblings saved) {
    return Siblings.of(saved.versions().get(0));
  }
}
