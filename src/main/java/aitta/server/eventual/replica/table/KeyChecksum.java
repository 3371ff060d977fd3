package aitta.server.eventual.replica.table;

/**
 * Summarizes a set of keys, so that a replica can tell whether it has all of them.
 *
 * @param isKnown false for a table that release 1.1.0 wrote last, and after events were lost
 * @param sum the sum of the {@linkplain KeyIndex#hash hashes} of the keys
 * @param newest the highest timestamp of their versions, or 0 if it is unknown
 */
public record KeyChecksum(boolean isKnown, long sum, long newest) {
  public static final KeyChecksum UNKNOWN = new KeyChecksum(false, 0, 0);

  public KeyChecksum plus(long hash) {
    return new KeyChecksum(isKnown, sum + hash, newest);
  }
}
