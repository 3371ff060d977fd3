package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.persistence.state.table.CorruptionException;
import org.slf4j.Logger;

/**
 * Decides whether the hint store answers and takes hints now, and charges unwritten hints to the
 * node's {@link ByteBudget}. Used by one thread.
 */
final class HintAdmission {
  private final HintSetup setup;
  private final HintState state;
  private final Logger log;
  private long budgeted;

  HintAdmission(HintSetup setup, HintState state, Logger log) {
    this.setup = setup;
    this.state = state;
    this.log = log;
  }

  /**
   * Returns why a request is refused, or null.
   *
   * @param isComplete whether all hints that it needs can be read
   */
  Reason refusalOfRead(boolean isComplete, long deadlineNanos) {
    boolean isLate = deadlineNanos - setup.clock().nanos() < 0;
    return isLate ? Reason.LATE : isComplete ? null : Reason.STARTING;
  }

  /** Returns why a new hint is refused, or null. */
  Reason refusalOfWrite() {
    if (setup.targets().mayStop()) {
      return Reason.LEAVING; // the check for hints that are left here is over
    }
    Reason refusal = setup.disk().refusal();
    return refusal == null && state.isFull() ? Reason.OVERLOADED : refusal;
  }

  /** Counts a refused hint and returns the reply. */
  PeerMessage.Refused refused(long question, Reason reason) {
    setup.statistics().refused();
    long refusals = setup.statistics().refusedCount();
    long held = state.bytes();
    if (Long.bitCount(refusals) == 1) { // logs the 1st, 2nd, 4th, 8th...
      log.warn(
          "{} hints refused so far, the last one because {}; {} bytes held",
          refusals,
          reason,
          held);
    }
    String detail =
        reason == Reason.OVERLOADED ? "the hints of this node take " + held + " bytes" : "hints";
    return new PeerMessage.Refused(question, reason, detail);
  }

  static Reason reasonOf(RuntimeException e) {
    boolean damaged = e instanceof CorruptionException || e instanceof MalformedException;
    return damaged ? Reason.DAMAGED : Reason.DISK;
  }

  /**
   * Charges the node's budget.
   *
   * @param bytes not on disk now
   */
  void chargeBudget(long bytes) {
    setup.disk().budget().use(bytes - budgeted);
    budgeted = bytes;
  }
}
