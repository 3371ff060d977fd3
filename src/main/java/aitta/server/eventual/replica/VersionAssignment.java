package aitta.server.eventual.replica;

import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.function.Predicate;

/**
 * Builds the new version for a write: its content, its timestamp, and the versions that it
 * supersedes.
 */
public final class VersionAssignment {
  private VersionAssignment() {}

  /** Returns the approximate number of bytes that a queued write occupies in memory. */
  public static long sizeOf(Request.Write write) {
    return 256L
        + write.key().name().length
        + (write.content() == null ? 0 : write.content().value().length);
  }

  /**
   * Creates a version on a fallback node, under a writer id that is used only for this key.
   *
   * @param writer a fresh writer id, or one whose dots for the key are all in {@code current}
   * @param current the key's siblings in this node's hints
   */
  public static NextVersion onFallback(
      long writer,
      Siblings current,
      Request.Write write,
      ClientContext read,
      long above,
      long nowMillis,
      SiblingLimits limits) {
    ClientContext superseded = superseded(current, write, read);
    long last = current.context().join(superseded.context()).highestOf(writer);
    return of(new Dot(writer, last + 1), superseded, current, write, above, nowMillis, limits);
  }

  /**
   * Creates a version with the given dot, or reports that the key's live values would exceed the
   * sibling limits.
   *
   * <p>A write that would exceed a limit also replaces the tombstones and expired values among the
   * siblings. The other replicas drop them through the ordinary merge, which needs no clock.
   *
   * @param superseded the causal context of the versions that the new version replaces
   */
  static NextVersion of(
      Dot dot,
      ClientContext superseded,
      Siblings current,
      Request.Write write,
      long above,
      long nowMillis,
      SiblingLimits limits) {
    long floor = Math.max(Math.max(above, superseded.timestamp()), current.highestTimestamp());
    Version version = version(dot, HybridTime.next(floor, nowMillis), write);
    NextVersion next = add(version, superseded.context(), current, limits);
    if (next instanceof AssignedVersion) {
      return next;
    }
    Context dead = dots(current, one -> !one.isLive(nowMillis));
    return add(version, superseded.context().join(dead), current, limits);
  }

  /** Adds a version that replaces exactly {@code superseded}, unless that would exceed a limit. */
  static NextVersion add(
      Version version, Context superseded, Siblings current, SiblingLimits limits) {
    Siblings result = current.write(superseded, version);
    int count = result.versions().size();
    if (count > limits.maxSiblings()
        || count > 1 && result.valueBytes() > limits.maxSiblingsBytes()) {
      return new NextVersion.TooMany(count, result.valueBytes());
    }
    return new AssignedVersion(result, version.dot(), superseded, version.timestamp());
  }

  /**
   * Returns the causal context of the versions that a write replaces.
   *
   * @param held the key's siblings on this node
   * @param read the context that other owners have reported
   */
  static ClientContext superseded(Siblings held, Request.Write write, ClientContext read) {
    Context known =
        write.replacesAll()
            ? held.context()
            : write.latest() ? valuesBeforeLastWriteWins(held) : Context.EMPTY;
    return write.seen().join(ClientContext.of(known)).join(read);
  }

  /**
   * Returns the dots of the values that were written before the bucket switched to last-write-wins
   * ({@code latest}). A new version must supersede them explicitly: its timestamp hides them from
   * readers, but a merge would not remove them.
   */
  private static Context valuesBeforeLastWriteWins(Siblings held) {
    return dots(held, one -> !one.latest() && !one.deleted());
  }

  private static Context dots(Siblings held, Predicate<Version> wanted) {
    return Context.ofDots(held.versions().stream().filter(wanted).map(Version::dot).toList());
  }

  static Version version(Dot dot, long timestamp, Request.Write write) {
    Request.Content content = write.content();
    return content == null
        ? Version.tombstone(dot, timestamp, write.latest())
        : new Version(
            dot,
            timestamp,
            write.latest(),
            false,
            content.expiresAtMillis(),
            content.contentType(),
            content.contentEncoding(),
            content.value());
  }
}
