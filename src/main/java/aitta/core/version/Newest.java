package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the newest last-write-wins ({@code latest}) version of a key that a replica has ever
 * seen. Older last-write-wins versions are dropped.
 *
 * <p>This record is stored in {@link Siblings}, because the result of merges would otherwise depend
 * on their order. For example, A writes a1, B later writes b1, and C replaces only b1. Without this
 * record, a1 would survive if it were merged with C's state first, but not if it were merged with
 * B's first.
 *
 * @param timestamp the version's hybrid logical time, or 0 if there is no such version
 * @param dot the version's dot, which breaks ties, or null if there is no such version
 */
public record Newest(long timestamp, @Nullable Dot dot) {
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
    if (other.dot == null || dot == null) {
      return isNone() ? other : this;
    }
    int order = Long.compare(timestamp, other.timestamp);
    return (order != 0 ? order : dot.compareTo(other.dot)) >= 0 ? this : other;
  }

  void writeTo(Output out) {
    if (dot == null) {
      out.putByte(0);
    } else {
      dot.writeTo(out.putByte(1).putLong(timestamp));
    }
  }

  static Newest readFrom(Input in) {
    int kind = in.getByte();
    if (kind > 1) {
      throw new MalformedException(
          "the presence flag of the newest version must be 0 or 1, not " + kind);
    }
    return kind == 0 ? NONE : new Newest(in.getLong(), Dot.readFrom(in));
  }
}
