package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowStore;
import java.util.function.Supplier;
import org.apache.pekko.actor.setup.Setup;

/**
 * Passes a node's store to parts that Pekko creates, such as {@link MarkSnapshotStore}, through the
 * actor system's setup. The node closes the store after the system has terminated.
 */
public final class StorageSetup extends Setup {
  private final Supplier<? extends RowStore> current;

  /** Passes a store that never changes. */
  public StorageSetup(RowStore store) {
    this(() -> store);
  }

  /**
   * @param current current store; changes when it is opened again after damage
   */
  public StorageSetup(Supplier<? extends RowStore> current) {
    this.current = current;
  }

  public RowStore store() {
    return current.get();
  }
}
