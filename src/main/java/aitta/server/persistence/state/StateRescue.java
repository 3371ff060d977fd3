package aitta.server.persistence.state;

import aitta.server.persistence.state.StateStore.Mode;
import aitta.server.persistence.state.directory.ManifestCheck;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a store even if its files are corrupt. Corrupt, truncated and missing data files become
 * {@link Holes}. Only a store whose list of files is unreadable is replaced with an empty one.
 */
public final class StateRescue {
  private static final Logger LOG = LoggerFactory.getLogger(StateRescue.class);
  private static final String DAMAGED = ".damaged-";
  private static final String PART = ".rewriting";
  private static final String EARLIER = ".earlier";
  private static final String COPY = ".rewritten";

  private StateRescue() {}

  /** Returns whether the directory contains no store, not even a corrupt one. */
  static boolean isMissing(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.noneMatch(file -> !file.getFileName().toString().startsWith("LOG"));
    } catch (IOException e) {
      return !Files.exists(directory);
    }
  }

  /**
   * Opens the store, and first removes the corruption that is known or prevents that. A crash
   * during this call is harmless. If the disk has no room for the repair, the store keeps its
   * corrupt files and {@linkplain StateStore#compacts does not compact}.
   *
   * @param suspects the tables of the {@link StateStore#damage} that ended the last run, if any
   * @param beforeLoss called before opening a store that may lack data without having holes there
   * @throws StorageException if the store can be neither opened nor repaired
   */
  public static StateStore open(
      Path directory,
      StateSettings settings,
      Optional<Set<TableId>> suspects,
      Runnable beforeLoss) {
    try {
      finishCopy(directory);
      boolean isComplete = ManifestCheck.isComplete(directory);
      if (!isComplete) {
        LOG.error(
            "The RocksDB manifest in {} is incomplete, so recent data may be missing. This node's"
                + " replicas do not count towards quorums until they have caught up.",
            directory);
      }
      boolean hasLoss = !isComplete || isMissing(directory);
      if (hasLoss) {
        beforeLoss.run();
      }
      try {
        return suspects.isEmpty() || hasLoss
            ? StateStore.open(directory, settings)
            : repair(directory, settings, suspects.get(), beforeLoss);
      } catch (CorruptionException e) {
        // A repair would make RocksDB delete the files that an incomplete manifest does not list.
        return isComplete
            ? repair(directory, settings, Set.of(), beforeLoss)
            : openEmpty(directory, settings, String.valueOf(e.getMessage()));
      }
    } catch (IOException e) {
      throw new StorageException("cannot repair the corrupt store in " + directory + ": " + e, e);
    }
  }

  private static StateStore repair(
      Path directory, StateSettings settings, Set<TableId> suspects, Runnable beforeLoss)
      throws IOException {
    StateStore damaged;
    try {
      damaged = StateStore.open(directory, settings, Mode.RESCUE);
    } catch (CorruptionException e) {
      beforeLoss.run();
      return openEmpty(directory, settings, String.valueOf(e.getMessage()));
    }
    Path part = sibling(directory, PART);
    Folders.delete(part);
    Mode mode = Mode.NORMAL;
    try (damaged) {
      if (damaged.listingFailure().isPresent()) {
        beforeLoss.run();
      }
      damaged.requireRoom(0);
      damaged.suspect(suspects);
      damaged.isolateDamage();
      // If all tables are intact, the corruption is in garbage that only a compaction reads.
      if (damaged.damage().isPresent() || damaged.damageFound() == 0) {
        LOG.error(
            "Copying all readable rows of {} to remove its corrupt files; check the disk for errors",
            directory);
        try (StateStore copy = StateStore.open(part, settings)) {
          DamageIsolation isolation = new DamageIsolation(damaged);
          isolation.copy(copy);
          isolation.copyHiddenRows(copy, sibling(directory, EARLIER));
        }
      }
    } catch (DiskFullException e) {
      LOG.error(
          "Cannot rewrite the store to remove its corrupt files: {}. No data was dropped, but"
              + " compaction is disabled, so the store will grow and slow down. Make room for a copy"
              + " of {}, and restart the node.",
          e.getMessage(),
          directory);
      Folders.delete(part);
      mode = Mode.UNCOMPACTED;
    }
    if (Files.exists(part)) {
      Files.move(part, sibling(directory, COPY));
      Path old = part;
      // A file that hides whole tables may also hide values that are still intact.
      if (damaged.holes().containsValue(Holes.ALL)) {
        old = sibling(directory, DAMAGED + System.currentTimeMillis());
        LOG.warn(
            "Rewrote the store without its corrupt files. You can delete the old copy, {}.", old);
      }
      Folders.force(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
      Files.move(directory, old);
    }
    finishCopy(directory);
    return StateStore.open(directory, settings, mode);
  }

  /**
   * Puts a complete copy in the place of a store that was moved aside, and deletes other copies.
   */
  private static void finishCopy(Path directory) throws IOException {
    Path copy = sibling(directory, COPY);
    if (Files.exists(copy) && isMissing(directory)) {
      Folders.delete(directory); // The directory may still exist without a store in it.
      Files.move(copy, directory);
      Folders.force(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
    }
    Folders.delete(copy);
    Folders.delete(sibling(directory, EARLIER));
    Folders.delete(sibling(directory, PART));
  }

  private static Path sibling(Path directory, String suffix) {
    return directory.resolveSibling(directory.getFileName() + suffix);
  }

  /** Moves the current store aside and opens an empty store. */
  static StateStore openEmpty(Path directory, StateSettings settings, String why)
      throws IOException {
    Path movedTo = Files.move(directory, sibling(directory, DAMAGED + System.currentTimeMillis()));
    Folders.force(Objects.requireNonNull(movedTo.toAbsolutePath().getParent()));
    LOG.error(
        "The state of this node cannot be used: {}. It was moved to {}, and the node starts with"
            + " an empty store that is refilled from other replicas. Delete the moved directory once"
            + " this node has caught up. If no other replicas exist, stop the node and restore a"
            + " backup of the data directory.",
        why,
        movedTo);
    return StateStore.open(directory, settings);
  }
}
