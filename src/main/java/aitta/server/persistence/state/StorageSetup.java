package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowStore;
import java.util.function.Supplier;
import org.apache.pekko.actor.setup.Setup;

/**
 * Passes a node's store through the actor system's setup to components that Pekko instantiates,
 * such as {@link MarkSnapshotStore}. The node closes the store after the actor system has
 * terminated.
 */
public final class StorageSetup extends Setup {
  private final Supplier<? extends RowStore> current;

  /** Creates a setup for a store that is never reopened. */
  public StorageSetup(RowStore store) {
    this(() -> store);
  }

  /**
   * Creates a setup for a store that may be reopened.
   *
   * @param current supplies the current store, which changes when it is reopened after corruption
   */
  public StorageSetup(Supplier<? extends RowStore> current) {
    this.current = current;
  }

  public RowStore store() {
    return current.get();
  }
}
