package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;

/**
 * Newest {@code latest} version that a replica has ever seen of a key; older ones are dropped. Part
 * of the siblings, since otherwise a join would depend on the order of merges: A writes a1, B a
 * later b1, and C replaces b1 alone. Without this, a1 would survive if it met the state of C first,
 * and not if it met that of B.
 *
 * @param timestamp hybrid logical time; 0 for none
 * @param dot breaks ties; null for none
 */
public record Newest(long timestamp, Dot dot) {
  public static final Newest NONE = new Newest(0, null);

  static Newest of(Version version) {
    return new Newest(version.timestamp(), version.dot());
  }

  public boolean isNone() {
    return dot == null;
  }

  boolean isAtLeast(Newest other) {
    return other.isNone() || !isNone() && max(other) == this;
  }

  public Newest max(Newest other) {
    if (other.isNone() || isNone()) {
      return isNone() ? other : this;
    }
    int order = Long.compare(timestamp, other.timestamp);
    return (order != 0 ? order : dot.compareTo(other.dot)) >= 0 ? this : other;
  }

  void writeTo(Output out) {
    if (isNone()) {
      out.putByte(0);
    } else {
      dot.writeTo(out.putByte(1).putLong(timestamp));
    }
  }

  static Newest readFrom(Input in) {
    int kind = in.getByte();
    if (kind > 1) {
      throw new MalformedException("a newest version of kind " + kind);
    }
    return kind == 0 ? NONE : new Newest(in.getLong(), Dot.readFrom(in));
  }
}
