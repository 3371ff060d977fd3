package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Optional;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;

/**
 * Presents the rows of a table to Pekko Persistence as its snapshot. A writer recovers from its
 * {@link TableMark}, and Pekko replays only the events after it.
 *
 * <p>Pekko Persistence plugin with the name {@code aitta.state-snapshots}; it gets the store from
 * {@link StorageSetup}. A writer's {@code snapshotAdapter} makes its state from the mark. Writers
 * never ask for snapshots: the mark moves with every {@link RowStore#apply}.
 */
public final class MarkSnapshotStore extends SnapshotStore {
  private final StorageSetup setup;

  /**
   * Called by Pekko.
   *
   * @throws IllegalStateException if the actor system has no {@link StorageSetup}
   */
  public MarkSnapshotStore() {
    setup =
        context()
            .system()
            .settings()
            .setup()
            .get(StorageSetup.class)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "the actor system was made without a StorageSetup: "
                            + "aitta.state-snapshots has no store to read"));
  }

  /**
   * Loads the mark as the only snapshot; empty if it does not match {@code criteria}. Fails like
   * {@link StateStore#mark}, or if {@code persistenceId} names no table.
   */
  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    try {
      TableId table = TableId.parse(persistenceId);
      return Futures.successful(
          setup
              .store()
              .mark(table)
              .map(mark -> snapshot(persistenceId, mark))
              .filter(found -> matches(criteria, found.metadata())));
    } catch (StorageException | IllegalArgumentException e) {
      return Futures.failed(e);
    }
  }

  /** Always fails, since the rows are already saved. */
  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return Futures.failed(
        new StorageException(
            metadata.persistenceId()
                + " asked for a snapshot at "
                + metadata.sequenceNr()
                + ": its rows are its snapshot, written by StateStore.apply",
            null));
  }

  /** Does nothing, as there are no old snapshots. {@link RowStore#drop} deletes a table's rows. */
  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return Futures.successful(null);
  }

  /** Does nothing, as there are no old snapshots. */
  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return Futures.successful(null);
  }

  private static boolean matches(SnapshotSelectionCriteria criteria, SnapshotMetadata snapshot) {
    return snapshot.sequenceNr() >= criteria.minSequenceNr()
        && snapshot.sequenceNr() <= criteria.maxSequenceNr()
        && snapshot.timestamp() >= criteria.minTimestamp()
        && snapshot.timestamp() <= criteria.maxTimestamp();
  }

  private static SelectedSnapshot snapshot(String persistenceId, TableMark mark) {
    // Marks have no time; 0 matches every selection.
    return SelectedSnapshot.create(new SnapshotMetadata(persistenceId, mark.seqNr(), 0L), mark);
  }
}
