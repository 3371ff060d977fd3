package aitta.server.eventual.hint;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;

/**
 * Versions of one key that wait for one target node.
 *
 * <p>Format 1: version byte, time, siblings.
 *
 * @param sinceMillis wall clock when the first version was stored, ms since 1970
 * @param siblings empty in {@link #DELETED}, which stands for a deletion that is not on disk yet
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
