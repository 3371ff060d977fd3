package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Creates new versions for a replica and issues their dots (writer id and counter). Not
 * thread-safe.
 *
 * <p>A replica has two writer ids, which share one counter. Overwrites without a causal context use
 * the first id, and writes with a client's context use the second. The reason is that a context
 * entry covers all earlier dots of its writer, including dots of versions that are prepared but not
 * yet stored. An overwrite may supersede such versions, but a write with a client's context must
 * not.
 */
public final class ReplicaWriter {
  /** The maximum number of keys whose prepared overwrites are remembered. */
  private static final int MAX_PREPARED = 256;

  private final SiblingLimits limits;
  private final LongSupplier freshWriterId;
  private final SentSiblings sent = new SentSiblings();
  private final Map<Key, Long> preparedTimestamps = new HashMap<>();
  private long contextWriterId;
  private long overwriteWriterId;
  private long counter;

  /**
   * Creates a writer with fresh writer ids.
   *
   * @param freshWriterId supplies a random id that is at least {@link Dot#FIRST_RANDOM} in unsigned
   *     comparison
   */
  public ReplicaWriter(SiblingLimits limits, LongSupplier freshWriterId) {
    this.limits = limits;
    this.freshWriterId = freshWriterId;
    renew();
  }

  /** Switches to fresh writer ids. */
  void renew() {
    long fresh = freshWriterId.getAsLong();
    if (Long.compareUnsigned(fresh, Dot.FIRST_RANDOM) < 0) {
      throw new IllegalArgumentException(
          "writer id "
              + fresh
              + " is reserved; a random writer id must be at least "
              + Dot.FIRST_RANDOM);
    }
    overwriteWriterId = fresh;
    contextWriterId = fresh ^ 1;
    counter = 0;
    preparedTimestamps.clear();
  }

  /**
   * Creates the next version of a key, without storing it.
   *
   * @param current the newest siblings of the key, pending or committed
   * @param base the subset of {@code current} that may be sent to other nodes; must include the
   *     siblings sent with this writer's last version
   * @param read the causal context that was read from other owners; an overwrite without a client's
   *     context supersedes it
   * @param above an exclusive lower bound for the version's timestamp
   * @param nowMillis the wall-clock time
   */
  public NextVersion prepare(
      Siblings current,
      Siblings base,
      Request.Write write,
      ClientContext read,
      long above,
      long nowMillis) {
    long prepared = preparedTimestamps.getOrDefault(write.key(), 0L);
    long floor = Math.max(Math.max(above, prepared), current.highestTimestamp());
    ClientContext replaced = VersionAssignment.superseded(current, write, read);
    long named =
        Math.max(
            replaced.context().highestOf(overwriteWriterId),
            replaced.context().highestOf(contextWriterId));
    if (named > counter) {
      return new NextVersion.NeverAssigned(named, counter);
    }
    Dot dot = new Dot(write.replacesAll() ? overwriteWriterId : contextWriterId, counter + 1);
    NextVersion next = VersionAssignment.of(dot, replaced, base, write, floor, nowMillis, limits);
    counter += next instanceof AssignedVersion ? 1 : 0;
    return next;
  }

  /**
   * Returns whether a version that was prepared for a write with a causal context can still be
   * stored under its dot. It cannot if the key has since received a version whose context covers
   * that dot, or whose timestamp is at least as high.
   */
  public boolean isStorable(Siblings current, AssignedVersion prepared) {
    Dot dot = prepared.dot();
    return dot.writer() == contextWriterId
        && dot.counter() > current.context().highestOf(dot.writer())
        && prepared.timestamp() > current.highestTimestamp();
  }

  /**
   * Rebuilds a {@linkplain #isStorable storable} version on top of the current siblings, keeping
   * the dot and timestamp that it was prepared with.
   */
  public NextVersion prepareAgain(Siblings base, Request.Write write, AssignedVersion prepared) {
    Version version = VersionAssignment.version(prepared.dot(), prepared.timestamp(), write);
    return VersionAssignment.add(version, prepared.superseded(), base, limits);
  }

  /**
   * Remembers an overwrite in a last-write-wins bucket that is prepared but not stored. The key's
   * next overwrite supersedes it, and must therefore get a higher timestamp. Otherwise one version
   * would lose by context and the other by timestamp, and the key would have no value. The hybrid
   * clock cannot ensure this, because it ignores timestamps that are far ahead.
   */
  void rememberPrepared(Request.Write write, AssignedVersion prepared) {
    if (write.latest() && write.replacesAll()) {
      preparedTimestamps.put(write.key(), prepared.timestamp());
      if (preparedTimestamps.size() > MAX_PREPARED) {
        renew(); // Versions with fresh writer ids do not supersede the prepared ones.
      }
    }
  }

  /** Forgets a key's prepared overwrite once the key's siblings have reached its timestamp. */
  void stored(Key key, Siblings siblings) {
    preparedTimestamps.computeIfPresent(
        key, (same, timestamp) -> timestamp > siblings.highestTimestamp() ? timestamp : null);
  }

  /**
   * Returns the siblings that this replica last sent for a key. New versions build on them while
   * the replica is not caught up; see {@link SentSiblings}.
   */
  Siblings sent(Key key) {
    return sent.of(key);
  }

  void rememberSent(Key key, Siblings siblings) {
    if (!sent.remember(key, siblings)) {
      renew();
    }
  }

  void forgetSent() {
    sent.clear();
  }
}
