package aitta.server.strong.execution;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.Bucket;
import aitta.core.strong.BucketSize;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.table.CorruptionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Does all the work of a request, or refuses it: it is too large for an entry, needs room on a full
 * disk, or meets damaged rows. Every request passes here, also one that has waited or takes long.
 * Safe for use by many threads.
 *
 * @param n owners of the range
 * @param damage told of rows that cannot be read
 */
record AllOrNothing(int n, BooleanSupplier isDiskFull, Consumer<CorruptionException> damage) {
  private static final Outcome TOO_LARGE =
      new Outcome.Overloaded(
          "the change needs more than " + (Transaction.MAX_BYTES >> 20) + " MiB in one entry");

  /**
   * @throws EntryFullException if there would be room for it in an entry of its own
   */
  Outcome run(Request request, ObjectStore objects, Supplier<Outcome> work) {
    boolean isAlone = objects.isUnchanged();
    try {
      return objects.atomically(
          isDiskFull.getAsBoolean() ? () -> unlessItGrows(request, objects, work) : work);
    } catch (EntryFullException e) {
      if (isAlone) {
        return TOO_LARGE;
      }
      throw e;
    } catch (GrowsException e) {
      return refusal("the disk of the node that leads the key is full");
    } catch (CorruptionException e) {
      damage.accept(e);
      return refusal("the copy of the node that leads the key is damaged");
    }
  }

  /** Reads go on, and deletes, which may make room. */
  private static Outcome unlessItGrows(
      Request request, ObjectStore objects, Supplier<Outcome> work) {
    Bucket bucket = objects.bucket(request.key().bucket());
    BucketSize before = bucket.size();
    Outcome outcome = work.get();
    BucketSize after = bucket.size();
    if (after.bytes() > before.bytes() || after.keys() > before.keys()) {
      throw new GrowsException();
    }
    return outcome;
  }

  private Outcome refusal(String why) {
    return new Outcome.QuorumNotMet(n / 2 + 1, 0, why + "; nothing was done");
  }

  private static final class GrowsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    GrowsException() {
      super(null, null, false, false);
    }
  }
}
