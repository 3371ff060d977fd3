package aitta.core.version;

import aitta.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Gives versions from the backup of a strong bucket dots that are unique in an eventual bucket.
 *
 * <p>All strong buckets share the writer id {@link Dot#DECIDED}, and its counters start from 1 in
 * every cluster. Restored versions therefore get a writer id that is derived from the secret of the
 * cluster that made the backup.
 */
public final class ContextTransplant {
  private final long writer;

  private ContextTransplant(long writer) {
    this.writer = writer;
  }

  /**
   * @param secret with which the old cluster signed context tokens
   */
  public static ContextTransplant from(byte[] secret) {
    MessageDigest digest = Hashes.digest("SHA-256");
    digest.update("strong buckets of".getBytes(StandardCharsets.US_ASCII));
    byte[] hash = digest.digest(secret);
    long writer = 0;
    for (int i = 0; i < 8; i++) {
      writer = writer << 8 | hash[i] & 0xff;
    }
    return new ContextTransplant(writer | Long.MIN_VALUE); // far above the reserved ids
  }

  /** Returns the siblings to store. Those from an eventual bucket stay as they are. */
  public Siblings of(Siblings siblings) {
    return siblings.renamed(Dot.DECIDED, writer);
  }
}
