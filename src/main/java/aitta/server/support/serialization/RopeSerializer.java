package aitta.server.support.serialization;

import aitta.core.codec.Rope;

/**
 * An additional interface for a Pekko serializer whose events contain the values of keys. The event
 * journal prefers it to {@code toBinary}, which copies those values.
 */
public interface RopeSerializer {
  /** Returns the same bytes as {@code toBinary}. */
  Rope toRope(Object event);
}
