package aitta.server.eventual.replica;

import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;

/**
 * Issues the dots of the versions that a replica assigns. Used by one thread.
 *
 * <p>A replica has two writer ids, which share one counter. A context entry covers all earlier dots
 * of its writer, including those of versions that were only prepared and may be stored later. That
 * is correct for plain overwrites, each of which supersedes the earlier ones. A write with a
 * client's context must not supersede them, so these writes use the other id.
 */
final class ReplicaWriter {
  private final ReplicaState.Limits limits;
  private long ofContextWrites;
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
    ofContextWrites = fresh ^ 1;
    counter = 0;
  }

  /** Writer id of the writes that are not plain overwrites. */
  long ofContextWrites() {
    return ofContextWrites;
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
    ClientContext replaced = VersionAssignment.superseded(current, write, read);
    long named =
        Math.max(
            replaced.context().highestOf(ofOverwrites),
            replaced.context().highestOf(ofContextWrites));
    if (named > counter) {
      return new NextVersion.NeverAssigned(named, counter);
    }
    Dot dot = new Dot(write.replacesAll() ? ofOverwrites : ofContextWrites, counter + 1);
    NextVersion next = VersionAssignment.of(dot, replaced, sent, write, floor, nowMillis, limits);
    counter += next instanceof AssignedVersion ? 1 : 0;
    return next;
  }
}
