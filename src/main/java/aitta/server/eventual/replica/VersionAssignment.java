package aitta.server.eventual.replica;

import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.Version;

/** Makes the version of a write: what it replaces, its timestamp, its content. */
public final class VersionAssignment {
  private VersionAssignment() {}

  /** Returns the approximate number of bytes that a write holds in memory while it waits. */
  public static long sizeOf(Request.Write write) {
    return 256L
        + write.key().name().length
        + (write.content() == null ? 0 : write.content().value().length);
  }

  /**
   * Assigns a version on a fallback node, under a writer id that is used for this key alone.
   *
   * @param writer writer id whose dots for the key are all in {@code current}, or a fresh one
   * @param current siblings in the hints for the key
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
   * Assigns a version with a given dot.
   *
   * @param superseded context that it replaces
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
    Siblings result = current.write(superseded.context(), version);
    int count = result.versions().size();
    if (count > limits.maxSiblings()
        || count > 1 && result.valueBytes() > limits.maxSiblingsBytes()) {
      return new NextVersion.TooMany(count, result.valueBytes());
    }
    return new AssignedVersion(result, dot, superseded.context(), version.timestamp());
  }

  /**
   * Context that a write replaces.
   *
   * @param held all that this node has of the key
   * @param read what other owners have reported
   */
  static ClientContext superseded(Siblings held, Request.Write write, ClientContext read) {
    Context known =
        write.replacesAll() ? held.context() : write.latest() ? beatenBy(held) : Context.EMPTY;
    return write.seen().join(ClientContext.of(known)).join(read);
  }

  /**
   * Returns the values from before the bucket's policy became {@code latest}. A new version hides
   * them by its timestamp, but a join would not drop them.
   */
  private static Context beatenBy(Siblings held) {
    return Context.ofDots(
        held.versions().stream()
            .filter(one -> !one.latest() && !one.deleted())
            .map(Version::dot)
            .toList());
  }

  private static Version version(Dot dot, long timestamp, Request.Write write) {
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
