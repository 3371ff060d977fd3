package aitta.server.eventual.hint;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;

/**
 * The versions of one key that this node holds on behalf of one unreachable owner, the target.
 *
 * <p>Format 1 consists of the format byte, the time and the siblings.
 *
 * @param sinceMillis when the hint last gained a version, in ms since 1970
 * @param siblings the versions; empty only in {@link #DELETED}, which marks a deletion that is not
 *     yet durable
 */
public record Hint(long sinceMillis, Siblings siblings) {
  static final Hint DELETED = new Hint(0, Siblings.EMPTY);
  private static final int FORMAT = 1;

  boolean isDeleted() {
    return siblings.isEmpty();
  }

  int sizeBound() {
    return 16 + SiblingsFormat.sizeBound(siblings);
  }

  public byte[] encode() {
    Output out = new Output(sizeBound()).putByte(FORMAT).putVarint(sinceMillis);
    SiblingsFormat.write(siblings, out);
    return out.toBytes();
  }

  static Hint decode(byte[] bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "a hint");
    long since = in.getVarint();
    return new Hint(since, SiblingsFormat.read(in));
  }
}
