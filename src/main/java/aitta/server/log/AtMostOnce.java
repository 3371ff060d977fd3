package aitta.server.log;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.Bucket;
import aitta.core.strong.BucketSize;
import aitta.core.strong.EntryFullException;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RecentAnswers;
import aitta.core.strong.Transaction;
import aitta.server.storage.CorruptionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a request as a whole or not at all, and never twice. Say leader A has a change decided, and
 * dies before it answers. The client's node asks the next leader, B, which finds the answer in the
 * {@link RecentAnswers} and repeats it.
 *
 * @param n owners of the range
 * @param damage told of rows that cannot be read
 */
record AtMostOnce(Judge judge, int n, LogRoom room, Consumer<CorruptionException> damage) {
  private static final Outcome TOO_LARGE =
      new Outcome.Overloaded(
          "the change needs more than " + (Transaction.MAX_BYTES >> 20) + " MiB in one entry");

  /** Runs a request, unless it has come to an earlier leader, too, and was done there. */
  Outcome run(Request request, ObjectStore objects) {
    Request.Place place = placeOf(request);
    byte[] known = place == null ? null : objects.recent().find(place);
    if (known != null) {
      return known == RecentAnswers.FORGOTTEN
          ? new Outcome.QuorumNotMet(
              n / 2 + 1, n / 2 + 1, "it was done, but its answer was lost with the leader")
          : new Outcome.CommandsDone(known);
    }
    try {
      return runAnew(request, objects);
    } catch (CorruptionException e) {
      damage.accept(e);
      return new Outcome.QuorumNotMet(
          n / 2 + 1, 0, "the copy of the node that leads the key is damaged; nothing was done");
    }
  }

  private Outcome runAnew(Request request, ObjectStore objects) {
    return orTooLarge(
        objects,
        () -> {
          long before = objects.changes();
          Outcome outcome =
              room.isDiskFull()
                  ? runUnlessItGrows(request, objects)
                  : judge.run(request, objects, n);
          if (objects.changes() != before) {
            keep(request, outcome, objects);
          }
          return outcome;
        });
  }

  /** Reads go on, and deletes, which may make room. */
  private Outcome runUnlessItGrows(Request request, ObjectStore objects) {
    Bucket bucket = objects.bucket(request.key().bucket());
    BucketSize before = bucket.size();
    try {
      return objects.atomically(
          () -> {
            Outcome outcome = judge.run(request, objects, n);
            if (bucket.size().bytes() > before.bytes() || bucket.size().keys() > before.keys()) {
              throw new GrowsException();
            }
            return outcome;
          });
    } catch (GrowsException e) {
      return new Outcome.QuorumNotMet(
          n / 2 + 1, 0, "the disk of the node that leads the key is full; nothing was done");
    }
  }

  private static final class GrowsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    GrowsException() {
      super(null, null, false, false);
    }
  }

  private static Request.Place placeOf(Request request) {
    return request instanceof Request.RunCommands run ? run.place() : null;
  }

  /** Stores the answer to a request that has changed something, if it may be repeated. */
  static void keep(Request request, Outcome outcome, ObjectStore objects) {
    Request.Place place = placeOf(request);
    if (place != null && outcome instanceof Outcome.CommandsDone done) {
      objects.recent().keep(place, done.reply());
    }
  }

  /**
   * Does all of some work, or nothing.
   *
   * @throws EntryFullException if there would be room for it in an entry of its own
   */
  static Outcome orTooLarge(ObjectStore objects, Supplier<Outcome> work) {
    boolean isAlone = objects.isUnchanged();
    try {
      return objects.atomically(work);
    } catch (EntryFullException e) {
      if (isAlone) {
        return TOO_LARGE;
      }
      throw e;
    }
  }
}
