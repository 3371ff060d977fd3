package aitta.server.eventual.replica;

import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.persistence.ByteBudget;
import aitta.server.persistence.Damage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The node's disk, as replicas and the hint store write to it. Safe for use by many threads.
 *
 * @param budget for writes that wait for the disk
 * @param discard deletes a table that is no longer needed, and its events
 */
public record LocalDisk(
    RowStore store, ByteBudget budget, BooleanSupplier isFull, Consumer<TableId> discard) {
  /** Returns why it takes no write now; null if it does. */
  public Reason refusal() {
    if (isFull.getAsBoolean()) {
      return Reason.DISK;
    }
    return budget.isExhausted() ? Reason.OVERLOADED : null;
  }

  /** Returns the reason with which to refuse a request that has failed to read a table. */
  public static Reason reasonOf(RuntimeException failure) {
    return Damage.isDamage(failure) ? Reason.DAMAGED : Reason.DISK;
  }
}
