package aitta.core.version;

import aitta.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/**
 * Translates contexts and versions of one cluster for another one that restores its data.
 *
 * <p>Random writer ids never collide, but conditional writes share one writer id, and their numbers
 * start anew in each cluster. So the conditional writes of the old cluster get a writer id derived
 * from its secret.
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
    digest.update("conditional writes of".getBytes(StandardCharsets.US_ASCII));
    byte[] hash = digest.digest(secret);
    long writer = 0;
    for (int i = 0; i < 8; i++) {
      writer = writer << 8 | hash[i] & 0xff;
    }
    return new ContextTransplant(writer | Long.MIN_VALUE); // far above the ids that mean something
  }

  /** For an eventual bucket. What was saved from a strong one has a shared writer id, too. */
  public Siblings of(Siblings siblings) {
    Siblings object = siblings.related().object();
    return object == null
        ? renamed(siblings)
        : renamed(withoutReplaced(siblings, ObjectEnd.of(object))).withObject(renamed(object));
  }

  private Siblings renamed(Siblings siblings) {
    return siblings
        .renamed(Dot.CONDITIONAL, writer)
        .renamed(Dot.derivedFrom(Dot.CONDITIONAL), Dot.derivedFrom(writer))
        .renamed(Dot.DECIDED, writer ^ 1);
  }

  /**
   * Deletes the conditional write of a field if a later write of its object has ended it. That
   * holds by their times, and under another writer id it would have to be named in the object's
   * context.
   */
  private Siblings withoutReplaced(Siblings field, ObjectEnd end) {
    for (Version version : field.versions()) {
      if (version.dot().writer() == Dot.CONDITIONAL && end.isReplaced(version)) {
        Dot dot = new Dot(writer ^ 2, version.dot().counter());
        return field.versions().size() == 1
            ? field.write(
                Context.ofDot(version.dot()), Version.tombstone(dot, version.timestamp(), false))
            : field.join(new Siblings(Context.ofDot(version.dot()), List.of(), Newest.NONE));
      }
    }
    return field;
  }

  public Context of(Context context) {
    return context
        .renamed(Dot.CONDITIONAL, writer)
        .renamed(Dot.derivedFrom(Dot.CONDITIONAL), Dot.derivedFrom(writer));
  }
}
