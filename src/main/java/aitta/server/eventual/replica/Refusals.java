package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.CorruptionException;

/** Decides whether a replica refuses a request, and with which reason. */
public final class Refusals {
  private final ReplicaSetup shared;

  Refusals(ReplicaSetup shared) {
    this.shared = shared;
  }

  /**
   * Returns the reason to refuse a request; null for none.
   *
   * @param deadlineNanos on the monotonic clock; after it nobody waits for the reply
   */
  Reason of(PeerMessage.Question question, long deadlineNanos) {
    boolean adds =
        question instanceof PeerMessage.Store || question instanceof RangeMessage.StoreSiblings;
    return isLate(deadlineNanos) ? Reason.LATE : adds ? shared.disk().refusal() : null;
  }

  private boolean isLate(long deadlineNanos) {
    return deadlineNanos - shared.clock().nanos() < 0;
  }

  static Reason of(RuntimeException e) {
    return isDamage(e) ? Reason.DAMAGED : Reason.DISK;
  }

  /** Whether the data is damaged, so that reading again does not help. */
  public static boolean isDamage(Throwable e) {
    return isDamage(e, true);
  }

  /** The same, where this node's disk is to blame, and no defect that all nodes may share. */
  public static boolean isDamageOfDisk(Throwable e) {
    return isDamage(e, false);
  }

  private static boolean isDamage(Throwable e, boolean ofFormat) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) { // Pekko wraps exceptions
      if (cause instanceof CorruptionException corruption) {
        return !corruption.stopsWrites(); // the table may be whole once the store is opened again
      }
      if (ofFormat && cause instanceof MalformedException
          || cause instanceof JournalCorruptException) {
        return true;
      }
    }
    return false;
  }
}
