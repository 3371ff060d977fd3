package aitta.server.frontend.redis.command;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.model.Md5;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.function.Function;

/**
 * Cursors of scans. A cursor is a hash of the next name, by which any leader finds it. This node
 * remembers the newest, which spares the search. Where the name is gone and nobody remembers it,
 * the scan begins anew, so that it misses nothing. Safe for use by many threads.
 */
public final class Cursors {
  /** Cursors in memory; some 5 MB with the longest names. */
  private static final int MOST = 4096;

  /** Some clients take no numbers of more than 53 bits, and a cluster needs some for the range. */
  public static final int BITS = 39;

  private final Map<Long, byte[]> names = BoundedMap.ofLastAdded(MOST);

  /**
   * Returns a cursor that goes on at a name.
   *
   * @param of the object whose fields are scanned; null for the keys of a bucket
   */
  public long at(String bucket, Key of, byte[] name) {
    long cursor = cursorOf(bucket, of, name);
    synchronized (names) {
      names.remove(cursor); // so that it is the newest
      names.put(cursor, name);
    }
    return cursor;
  }

  private static long cursorOf(String bucket, Key of, byte[] name) {
    MessageDigest digest = Md5.start();
    digest.update(bucket.getBytes(StandardCharsets.US_ASCII));
    if (of != null) {
      digest.update((byte) 0);
      digest.update(of.name());
    }
    digest.update((byte) 0);
    long hash = ByteBuffer.wrap(digest.digest(name)).getLong();
    return Math.max(1, hash >>> Long.SIZE - BITS);
  }

  /** Finds the name at which a scan goes on; no bytes for its start. */
  public <T> byte[] find(
      long cursor, String bucket, Key of, Iterable<T> all, Function<T, byte[]> nameOf) {
    if (cursor == 0) {
      return Call.NOTHING;
    }
    synchronized (names) {
      byte[] known = names.get(cursor);
      if (known != null) {
        return known;
      }
    }
    int left = Arguments.MOST; // as all other commands wait meanwhile
    for (T one : all) {
      if (left-- == 0) {
        break;
      }
      if (cursorOf(bucket, of, nameOf.apply(one)) == cursor) {
        return nameOf.apply(one);
      }
    }
    return Call.NOTHING;
  }
}
