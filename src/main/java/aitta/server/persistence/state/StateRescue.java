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
 * Opens a store even if its files are damaged: moves a damaged one away and begins an empty one,
 * which is then filled from other nodes.
 */
public final class StateRescue {
  private static final Logger LOG = LoggerFactory.getLogger(StateRescue.class);
  private static final String DAMAGED = ".damaged-";

  private StateRescue() {}

  /** Whether the directory has no store, not even a damaged one. */
  public static boolean isMissing(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.noneMatch(file -> !file.getFileName().toString().startsWith("LOG"));
    } catch (IOException e) {
      return !Files.exists(directory);
    }
  }

  /**
   * Opens the store, or an empty one if it is damaged.
   *
   * @param without damaged tables, see {@link StateStore#open(Path, StateSettings, Set)}
   * @param beforeLoss called before opening a store that may have lost data
   * @throws StorageException if not even an empty store can be made
   */
  public static StateStore open(
      Path directory, StateSettings settings, Set<TableId> without, Runnable beforeLoss) {
    return open(directory, settings, without, true, beforeLoss);
  }

  /** The same for a store that keeps its damaged tables: compaction would stop all writes. */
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
    if (!ManifestCheck.isWhole(directory)) {
      LOG.error(
          "The list of files of the state in {} is incomplete: newer data may be missing."
              + " Its replicas count again once they have caught up with others.",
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
   * Gets rid of damaged files without losing a row: puts a copy in the place of a closed store. To
   * be repeated after a crash.
   *
   * @return false if a table still has damage, or there is no room; the store keeps its rows
   */
  public static boolean rewrite(Path directory, StateSettings settings) throws IOException {
    Path copy = directory.resolveSibling(directory.getFileName() + ".rewritten");
    Path part = directory.resolveSibling(directory.getFileName() + ".rewriting");
    Folders.delete(part);
    if (!isMissing(directory)) { // else a crash may have come between the last two moves
      Folders.delete(copy);
      if (!ManifestCheck.isWhole(directory)) {
        return false; // a copy would hide that
      }
      try {
        try (StateStore store = StateStore.open(directory, settings, Set.of(), false)) {
          store.dropLeftovers();
        }
        StateCopy.make(directory, part, settings);
      } catch (RocksDBException | StorageException e) {
        Folders.delete(part);
        LOG.error(
            "The state cannot be written anew: {}. Nothing is dropped, but without compaction it"
                + " grows and gets slower. If the disk is full, make room. If it is damage, restore a"
                + " backup from before it; or read all data, accept the loss, and restart. If this"
                + " message comes again, export the data and import it into an empty node.",
            e.getMessage());
        return false;
      }
      Files.move(part, copy);
      Path old = moveAway(directory, false);
      LOG.warn("The state was written anew, without its damaged files. {} may be deleted.", old);
    } else if (!Files.exists(copy)) {
      return false;
    }
    Folders.delete(directory); // an emptied one
    Files.move(copy, directory);
    Folders.force(directory.toAbsolutePath().getParent());
    return true;
  }

  /** Returns where the store is now. */
  private static Path moveAway(Path directory, boolean deletesEarlier) {
    Path movedTo =
        directory.resolveSibling(directory.getFileName() + DAMAGED + System.currentTimeMillis());
    try {
      for (Path earlier : deletesEarlier ? earlier(directory) : List.<Path>of()) {
        Folders.delete(earlier);
      }
      Files.move(directory, movedTo);
      Folders.force(movedTo.getParent());
    } catch (IOException e) {
      throw new StorageException("moving the damaged state away from " + directory + ": " + e, e);
    }
    return movedTo;
  }

  /** Moves the current store away, in the place of those moved earlier, and opens an empty one. */
  public static StateStore openEmpty(Path directory, StateSettings settings, String why) {
    Path movedTo = moveAway(directory, true);
    LOG.error(
        "The state of this node cannot be used: {}. It was moved to {}, and the node begins with an"
            + " empty one, filled from other replicas. Delete that folder once they have caught up; with no"
            + " other replicas left, stop the node and restore a backup of the data directory.",
        why,
        movedTo);
    return StateStore.open(directory, settings);
  }

  /** Stores moved away earlier. To be deleted, or they could fill the disk. */
  private static List<Path> earlier(Path directory) throws IOException {
    String prefix = directory.getFileName() + DAMAGED;
    try (Stream<Path> files = Files.list(directory.toAbsolutePath().getParent())) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }
}
