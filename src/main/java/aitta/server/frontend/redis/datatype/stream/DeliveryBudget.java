package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.row.Transaction;
import aitta.server.frontend.redis.command.CommandCall;

/**
 * Limits how much one command delivers to a consumer. Without it, a consumer that reads a long
 * backlog without {@code COUNT} would exceed the size of a Raft entry on every attempt and never
 * make progress.
 */
final class DeliveryBudget {
  /**
   * The limit on the bytes of stream entries read plus rows changed. It leaves room because the
   * reply may be stored in the same Raft entry.
   */
  private static final long MAX_BYTES = Transaction.MAX_BYTES / 4;

  private final Transaction rows;
  private final long changedBefore;
  private long read;

  DeliveryBudget(CommandCall call) {
    this.rows = call.objects().rows();
    this.changedBefore = rows.bytes();
  }

  void spend(Entry entry) {
    read += entry.bytes();
  }

  boolean isSpent() {
    return read + rows.bytes() - changedBefore > MAX_BYTES;
  }
}
