package aitta.server.store.scrub;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DataDirectoryException;
import aitta.server.persistence.Checkpointer;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.journal.index.Segments;
import aitta.server.persistence.journal.segment.SegmentScan;
import aitta.server.persistence.state.FileVerifier;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.directory.ManifestCopy;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Verifies each kind of file in a data directory, and starts its repair. */
public record DataFiles(
    DataDirectory directory,
    Supplier<FeatureLevel> level,
    StateStore store,
    ManifestCopy manifest,
    JournalMonitor journal,
    Checkpointer checkpointer,
    Supplier<Set<Integer>> repairingRanges)
    implements Scrubber.Target {
  /** Stands for the manifest, whose number changes, together with its copy and CURRENT. */
  private static final String MANIFEST = "state/MANIFEST";

  @Override
  public NavigableSet<String> files() {
    NavigableSet<String> all = new TreeSet<>(directory.metadataFiles());
    all.add(MANIFEST);
    Stream.concat(journal.segments().keySet().stream(), new FileVerifier(store).files().stream())
        .forEach(file -> all.add(directory.path().relativize(file).toString()));
    return all;
  }

  @Override
  public long bytes(String name) {
    Path file = directory.path().resolve(name);
    Segments.Extent segment = journal.segments().get(file);
    return segment == null ? file.toFile().length() : segment.end();
  }

  @Override
  public Scrubber.Outcome scrub(String name) throws IOException {
    Optional<Set<TableId>> suspects = verify(name);
    // A file that was deleted or reused in the meantime only seems to be damaged.
    if (suspects.isEmpty() || !files().contains(name)) {
      return Scrubber.Outcome.INTACT;
    } else if (name.endsWith(".segment")) {
      // The tables have applied the damaged events, so a checkpoint makes the segment needless.
      journal.rollOver().toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
      checkpointer.checkpointAbove(0);
    } else if (name.endsWith(".blob")) {
      store.suspectBlobs(name, suspects.get());
    } else if (name.endsWith(".sst")) {
      store.suspect(suspects.get());
    } else if (verify(name).isEmpty()) {
      return Scrubber.Outcome.REPAIRED;
    }
    return name.endsWith(".blob") ? Scrubber.Outcome.ISOLATED : Scrubber.Outcome.DAMAGED;
  }

  /** Returns empty for an intact file, or else the affected tables as far as they are known. */
  private Optional<Set<TableId>> verify(String name) throws IOException {
    Path file = directory.path().resolve(name);
    boolean isIntact = false;
    try {
      if (name.endsWith(".sst") || name.endsWith(".blob")) {
        return new FileVerifier(store).verify(file);
      } else if (name.endsWith(".segment")) {
        Segments.Extent segment = journal.segments().get(file);
        isIntact = segment == null || SegmentScan.isIntact(file, segment.end());
      } else {
        isIntact = name.equals(MANIFEST) ? manifest.scrub() : directory.scrub(name, level.get());
      }
    } catch (NoSuchFileException | DataDirectoryException e) {
      return Optional.of(Set.of());
    } catch (IOException e) {
      // A failed read is damage, but a failure to open a file or to rewrite a small one is not.
      if (e instanceof FileSystemException
          || !name.endsWith(".blob") && !name.endsWith(".segment")) {
        throw e;
      }
    } catch (StorageException e) {
      if (name.endsWith(".sst")) {
        store.suspect(Set.of()); // The file's tables stay suspects for as long as the error lasts.
      }
      throw new IOException(e);
    }
    return isIntact ? Optional.empty() : Optional.of(Set.of());
  }

  @Override
  public List<String> incompleteTables() {
    // A table stops being a suspect only after it has received its holes.
    Set<TableId> tables = new TreeSet<>(store.suspects());
    tables.addAll(store.holes().keySet());
    return Stream.concat(
            tables.stream().map(TableId::persistenceId),
            repairingRanges.get().stream().sorted().map(range -> "range " + range))
        .toList();
  }
}
