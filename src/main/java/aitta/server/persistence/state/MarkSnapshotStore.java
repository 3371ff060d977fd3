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
 * A Pekko snapshot store that presents a RocksDB table as the snapshot of the actor that owns it.
 * The table's {@link TableMark} holds the sequence number of the last applied event and the actor's
 * in-memory state, so Pekko replays only the later events.
 *
 * <p>The plugin is named {@code aitta.state-snapshots} and gets the store from {@link
 * StorageSetup}. The actor's {@code snapshotAdapter} decodes the in-memory state. Actors never save
 * snapshots, because every {@link RowStore#apply} updates the {@code TableMark}.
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
            .orElseThrow(() ->
                new IllegalStateException(
                    "aitta.state-snapshots needs a store; create the actor system with a"
                        + " StorageSetup"));
  }

  /**
   * Returns the table's {@link TableMark} as its only snapshot, or empty if that snapshot does not
   * match {@code criteria}. The future fails if {@link StateStore#mark} throws or {@code
   * persistenceId} is not a table name.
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

  /** Always fails. A table's rows are its snapshot, so an actor must not save another one. */
  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return Futures.failed(
        new StorageException(
            metadata.persistenceId()
                + " tried to save a snapshot at sequence number "
                + metadata.sequenceNr()
                + "; this is not supported, because its table serves as its snapshot",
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
    // A TableMark has no timestamp, so use 0, which matches Pekko's default selection criteria.
    return SelectedSnapshot.create(new SnapshotMetadata(persistenceId, mark.seqNr(), 0L), mark);
  }
}
