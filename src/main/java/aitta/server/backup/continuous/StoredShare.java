package aitta.server.backup.continuous;

import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.BackupFormatException;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.storage.BackupStorage;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One listing of a node's folder in a backup, which shows the kind of backup. Not thread-safe. */
public final class StoredShare {
  /** The file that identifies a one-time backup of release 1.0.0. */
  static final String OLD_MANIFEST = "backup.json";

  /** What a node's folder holds. */
  public sealed interface Kind {}

  /** The folder has no backup files. */
  public record Absent() implements Kind {}

  /** The folder has only the beginning of its first file. */
  public record Unfinished() implements Kind {}

  /**
   * The folder has a finished one-time backup.
   *
   * @param bytes the size of its files
   */
  public record OneTime(Manifest manifest, long bytes) implements Kind {}

  /**
   * The folder has files of a continuous backup.
   *
   * @param span the times that can be restored, according to the names of the files, or null
   */
  public record Continuous(@Nullable TimeSpan span) implements Kind {}

  /** The folder has a one-time backup in the format of release 1.0.0, which cannot be read. */
  public record TooOld(String advice) implements Kind {}

  private final IncrementFolder folder;
  private final List<Increment> files;
  private final boolean isTooOld;
  private @Nullable Kind kind; // Null until it is first needed.

  private StoredShare(BackupStorage storage, List<String> names) {
    folder = new IncrementFolder(storage);
    files = IncrementFolder.parse(names);
    isTooOld = names.contains(OLD_MANIFEST);
  }

  /** Lists the folder of one node. */
  public static StoredShare list(BackupStorage folder) throws IOException {
    return new StoredShare(folder, folder.list().files());
  }

  public BackupStorage storage() {
    return folder.storage();
  }

  public boolean isEmpty() {
    return files.isEmpty() && !isTooOld;
  }

  /** Throws if the kind is {@link TooOld}, without reading any file. */
  public void checkFormat() throws BackupFormatException {
    if (isTooOld) {
      throw new BackupFormatException(advice());
    }
  }

  private String advice() {
    return storage()
        + " is a one-time backup in the format of release 1.0.0, which this version cannot read;"
        + " restore it with release 1.1.0, and take a new backup";
  }

  /** Returns roughly when the folder was last written to, which orders the backups. */
  public Instant modified() {
    return files.stream()
        .map(Increment::until)
        .max(Comparator.naturalOrder())
        .or(() -> storage().directory().map(at -> Instant.ofEpochMilli(at.toFile().lastModified())))
        .orElse(Instant.EPOCH);
  }

  /**
   * Determines the kind of the backup, which may need the header of a file.
   *
   * @throws BackupDamagedException if that header is damaged
   */
  public Kind kind() throws IOException {
    if (kind == null) {
      kind = readKind();
    }
    return kind;
  }

  private Kind readKind() throws IOException {
    if (isTooOld) {
      return new TooOld(advice());
    }
    if (files.isEmpty()) {
      return new Absent();
    }
    if (files.stream().allMatch(Increment::isFirst)) {
      Increment first = files.get(0);
      long bytes = folder.lengthIfComplete(first);
      if (bytes == 0) {
        return new Unfinished();
      }
      IncrementHeader header = folder.header(first);
      if (header.contents().isOneTime()) {
        return new OneTime(header.manifest(), bytes);
      }
    }
    return new Continuous(folder.spanByFileNames(files));
  }

  /** Deletes the files of a share whose kind is {@link Unfinished}. */
  public void discardUnfinished() throws IOException {
    for (Increment one : files) {
      folder.delete(one);
    }
  }
}
