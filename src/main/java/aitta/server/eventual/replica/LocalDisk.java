package aitta.server.eventual.replica;

import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.persistence.Damage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives replicas and the hint store access to the node's storage, and decides whether it can accept
 * writes. This class is thread-safe.
 *
 * @param budget the permit of the account for storing that covers all writes that are not yet
 *     durable
 * @param discard deletes a table that is no longer needed, together with its journal events
 */
public record LocalDisk(
    RowStore store, Permit budget, BooleanSupplier isFull, Consumer<TableId> discard) {
  /** Returns the reason why writes must be refused right now, or null if they are accepted. */
  public @Nullable Reason refusal() {
    return refusal(false);
  }

  /**
   * Returns the reason why a write must be refused right now, or null if it is accepted. A delete
   * may use the reserve of a full disk, because it is the only way to free space.
   */
  @Nullable Reason refusal(boolean isDelete) {
    if (!isDelete && isFull.getAsBoolean()) {
      return Reason.DISK;
    }
    // Other work draws from the same account, and must not be able to stop all writes.
    Account account = budget.account();
    return account.isFull() && budget.bytes() >= account.capacity() / 4 ? Reason.OVERLOADED : null;
  }

  /** Maps a failure to read a table to the reason that is given in the refusal. */
  public static Reason reasonOf(RuntimeException failure) {
    return Damage.isDamage(failure) ? Reason.DAMAGED : Reason.DISK;
  }
}
