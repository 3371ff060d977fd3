package aitta.core.codec;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * An immutable sequence of bytes that consists of slices of other arrays. The arrays are shared,
 * not copied, and must not be modified.
 *
 * <p>An encoded message or event is a rope of a few header bytes and the array of the value itself.
 * The messages to all peers and the journal record therefore share that one array, until each is
 * copied into its network frame or into the journal's write buffer.
 */
public final class Rope {
  public static final Rope EMPTY = new Rope(List.of());

  /** The {@code length} bytes of an array that start at index {@code from}. */
  public record Slice(byte[] array, int from, int length) {
    public Slice {
      Objects.checkFromIndexSize(from, length, array.length);
    }
  }

  private final List<Slice> slices;
  private final int size;

  Rope(List<Slice> slices) {
    this(List.copyOf(slices), slices.stream().map(Slice::length).reduce(0, Math::addExact));
  }

  /** Creates a rope from an immutable list, whose slices have {@code size} bytes in all. */
  Rope(List<Slice> slices, int size) {
    this.slices = slices;
    this.size = size;
  }

  public static Rope of(byte[] array) {
    return of(array, 0, array.length);
  }

  public static Rope of(byte[] array, int from, int length) {
    return new Rope(List.of(new Slice(array, from, length)), length);
  }

  public static Rope concat(List<Rope> ropes) {
    if (ropes.size() == 1) {
      return ropes.get(0);
    }
    List<Slice> all = new ArrayList<>();
    ropes.forEach(rope -> all.addAll(rope.slices));
    return new Rope(all);
  }

  public List<Slice> slices() {
    return slices;
  }

  public int size() {
    return size;
  }

  /** Returns a view of the bytes from index {@code from}, inclusive, to {@code to}, exclusive. */
  public Rope subRope(int from, int to) {
    Objects.checkFromToIndex(from, to, size);
    List<Slice> kept = new ArrayList<>();
    int offset = 0;
    for (Slice slice : slices) {
      int start = Math.max(from - offset, 0);
      int end = Math.min(to - offset, slice.length());
      if (start < end) {
        kept.add(new Slice(slice.array(), slice.from() + start, end - start));
      }
      offset += slice.length();
    }
    return new Rope(kept);
  }

  /** Copies the bytes into a new array. */
  public byte[] toBytes() {
    ByteBuffer joined = ByteBuffer.allocate(size);
    for (Slice slice : slices) {
      joined.put(slice.array(), slice.from(), slice.length());
    }
    return joined.array();
  }

  /** Compares the bytes, regardless of how they are sliced. This copies both ropes. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Rope that && Arrays.equals(toBytes(), that.toBytes());
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(toBytes());
  }

  @Override
  public String toString() {
    return size + " bytes";
  }
}
