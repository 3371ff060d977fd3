package aitta.server.persistence.state;

import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a store even if its files are corrupt. A corrupt store is moved aside and replaced with an
 * empty one, which is then refilled from other nodes.
 */
public final class StateRescue {
  private static final Logger LOG = LoggerFactory.getLogger(StateRescue.class);
  private static final String DAMAGED = ".damaged-";

  private StateRescue() {}

  /** Returns whether the directory contains no store, not even a corrupt one. */
  public static boolean isMissing(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.noneMatch(file -> !file.getFileName().toString().startsWith("LOG"));
    } catch (IOException e) {
      return !Files.exists(directory);
    }
  }

  /**
   * Opens the store, or replaces it with an empty one if it is corrupt.
   *
   * @param without corrupt tables to drop; see {@link StateStore#open(Path, StateSettings, Set)}
   * @param beforeLoss called before opening a store that may have lost data
   * @throws StorageException if not even an empty store can be created
   */
  public static StateStore open(
      Path directory, StateSettings settings, Set<TableId> without, Runnable beforeLoss) {
    return open(directory, settings, without, true, beforeLoss);
  }

  /**
   * Opens the store like {@link #open}, but keeps its corrupt tables. Compaction is disabled,
   * because it would hit the corruption and stop all writes.
   */
  public static StateStore openUncompacted(
      Path directory, StateSettings settings, Runnable beforeLoss) {
    return open(directory, settings, Set.of(), false, beforeLoss);
  }

  private static StateStore open(
      Path directory,
      StateSettings settings,
      Set<TableId> without,
      boolean compacts,
      Runnable beforeLoss) {
    if (!ManifestCheck.isComplete(directory)) {
      LOG.error(
          "The RocksDB manifest in {} is incomplete, so recent data may be missing. This node's"
              + " replicas do not count towards quorums until they have caught up.",
          directory);
      beforeLoss.run();
    }
    try {
      return StateStore.open(directory, settings, without, compacts);
    } catch (CorruptionException e) {
      beforeLoss.run();
      return openEmpty(directory, settings, e.getMessage());
    }
  }

  /**
   * Replaces a closed store with a row-by-row copy, which removes corrupt files without losing a
   * row. If the process crashes during this call, call it again after the restart.
   *
   * @return false if a table is still corrupt or the disk is full; the store then keeps its rows
   */
  public static boolean rewrite(Path directory, StateSettings settings) throws IOException {
    Path copy = directory.resolveSibling(directory.getFileName() + ".rewritten");
    Path part = directory.resolveSibling(directory.getFileName() + ".rewriting");
    Folders.delete(part);
    // The store can be missing if an earlier call crashed between the two directory moves below.
    if (!isMissing(directory)) {
      Folders.delete(copy);
      if (!ManifestCheck.isComplete(directory)) {
        // A copy would get a new, complete manifest, and the next start could no longer detect that
        // data may be missing.
        return false;
      }
      try {
        try (StateStore store = StateStore.open(directory, settings, Set.of(), false)) {
          store.dropLeftovers();
        }
        StateCopy.make(directory, part, settings);
      } catch (RocksDBException | StorageException e) {
        Folders.delete(part);
        LOG.error(
            "Cannot rewrite the store to remove its corrupt files: {}. No data was dropped, but"
                + " compaction is disabled, so the store will grow and slow down. If the disk is"
                + " full, free some space. If data is corrupt, either restore an earlier backup or"
                + " salvage the readable data: run 'aitta export' so that the node finds all"
                + " damage, run 'aitta repair --accept-loss' to discard the damaged objects, and"
                + " restart the node. If this error recurs, export the data and import it into an"
                + " empty node.",
            e.getMessage());
        return false;
      }
      Files.move(part, copy);
      Path old = moveAside(directory, false);
      LOG.warn(
          "Rewrote the store without its corrupt files. You can delete the old copy, {}.", old);
    } else if (!Files.exists(copy)) {
      return false;
    }
    Folders.delete(directory); // The directory may still exist without a store in it.
    Files.move(copy, directory);
    Folders.force(directory.toAbsolutePath().getParent());
    return true;
  }

  /** Renames the store's directory to mark it as corrupt, and returns the new path. */
  private static Path moveAside(Path directory, boolean deletesEarlier) {
    Path movedTo =
        directory.resolveSibling(directory.getFileName() + DAMAGED + System.currentTimeMillis());
    try {
      for (Path earlier : deletesEarlier ? earlier(directory) : List.<Path>of()) {
        Folders.delete(earlier);
      }
      Files.move(directory, movedTo);
      Folders.force(movedTo.getParent());
    } catch (IOException e) {
      throw new StorageException(
          "cannot move aside the corrupt store in " + directory + ": " + e, e);
    }
    return movedTo;
  }

  /**
   * Moves the current store aside, deletes any stores that were moved aside earlier, and opens an
   * empty store.
   */
  public static StateStore openEmpty(Path directory, StateSettings settings, String why) {
    Path movedTo = moveAside(directory, true);
    LOG.error(
        "The state of this node cannot be used: {}. It was moved to {}, and the node starts with"
            + " an empty store that is refilled from other replicas. Delete the moved directory once"
            + " this node has caught up. If no other replicas exist, stop the node and restore a"
            + " backup of the data directory.",
        why,
        movedTo);
    return StateStore.open(directory, settings);
  }

  /**
   * Returns the directories of corrupt stores that were moved aside earlier. They could fill the
   * disk unless they are deleted.
   */
  private static List<Path> earlier(Path directory) throws IOException {
    String prefix = directory.getFileName() + DAMAGED;
    try (Stream<Path> files = Files.list(directory.toAbsolutePath().getParent())) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }
}
