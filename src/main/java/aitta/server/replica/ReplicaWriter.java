package aitta.server.replica;

import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;

/**
 * Gives dots to the versions that a replica assigns. Plain overwrites have a writer id of their
 * own, since each supersedes all earlier ones of the key, stored or only prepared. So have writes
 * of whole objects: their context covers all earlier dots of their writer, and replace the fields
 * that they know. And so have additions: a writer has one {@linkplain Dot#ofDerived marker}, so
 * that of a total would replace that of a value, with the sums that the value had noted. One
 * counter serves all. Used by one thread.
 */
final class ReplicaWriter {
  private final ReplicaState.Limits limits;
  private long ofTotals;
  private long ofFields; // values and deletes of fields with a context
  private long ofObjects; // values and deletes with a context
  private long ofExpiries; // apart from values, so that they can be sent with fields
  private long ofOverwrites;
  private long counter;

  ReplicaWriter(ReplicaState.Limits limits) {
    this.limits = limits;
  }

  /**
   * Uses fresh writer ids from now on.
   *
   * @param fresh random, at least {@link Dot#FIRST_RANDOM} unsigned
   */
  void renew(long fresh) {
    if (Long.compareUnsigned(fresh, Dot.FIRST_RANDOM) < 0) {
      throw new IllegalArgumentException("writer id " + fresh + " is reserved");
    }
    ofOverwrites = fresh;
    ofTotals = fresh ^ 1;
    ofObjects = fresh ^ 2;
    ofExpiries = fresh ^ 3;
    ofFields = fresh ^ 4;
    counter = 0;
  }

  /** Writer id of a write that replaces a client's context. */
  long id(Request.Write write) {
    return write.key().isPart() ? ofFields : write.givesTimeToLive() ? ofExpiries : ofObjects;
  }

  /** Returns the dot for a version that the store itself writes to the row of an object. */
  Dot ofObject() {
    return new Dot(ofExpiries, ++counter);
  }

  /** Makes the next version of a key; see {@link ReplicaState#prepare}. */
  NextVersion next(
      Siblings current,
      Siblings sent,
      Request.Write write,
      ClientContext read,
      long above,
      long nowMillis) {
    long floor = Math.max(above, current.highestTimestamp());
    NextVersion next;
    if (write.adds()) {
      Dot dot = new Dot(ofTotals, counter + 1);
      next = VersionAssignment.add(dot, current, sent, write, read.context(), floor, nowMillis);
    } else {
      ClientContext replaced = VersionAssignment.superseded(current, write, read);
      Context superseded = replaced.context();
      long named = Math.max(superseded.highestOf(ofFields), superseded.highestOf(ofOverwrites));
      named = Math.max(named, superseded.highestOf(ofObjects));
      named = Math.max(named, superseded.highestOf(ofExpiries));
      named = Math.max(named, superseded.highestOf(ofTotals));
      if (named > counter) {
        return new NextVersion.NeverAssigned(named, counter);
      }
      Dot dot = new Dot(write.replacesAll() ? ofOverwrites : id(write), counter + 1);
      next = VersionAssignment.of(dot, replaced, sent, write, floor, nowMillis, limits);
    }
    counter += next instanceof AssignedVersion ? 1 : 0;
    return next;
  }
}
