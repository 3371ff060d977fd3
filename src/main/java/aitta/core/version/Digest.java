package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.List;

/**
 * Summary of {@link Siblings} without values, sufficient to compare what two replicas know of a
 * key. A read asks one owner for the value, and the others of its quorum for this.
 *
 * @param context all dots that the siblings have seen
 * @param dots dots of the present versions, ascending
 * @param newest newest {@code latest} version ever seen
 */
public record Digest(Context context, List<Dot> dots, Newest newest) {
  public static final Digest EMPTY = new Digest(Context.EMPTY, List.of(), Newest.NONE);

  public Digest {
    dots = List.copyOf(dots);
  }

  /** Whether joining the siblings of {@code other} would change nothing. */
  public boolean includes(Digest other) {
    if (!newest.isAtLeast(other.newest) || !context.covers(other.context)) {
      return false;
    }
    for (Dot dot : dots) {
      if (other.context.covers(dot) && !other.dots.contains(dot)) {
        return false; // the other side has dropped it, this one not
      }
    }
    return true;
  }

  /**
   * Whether {@code other} has a version that is neither present nor superseded here. If not, this
   * side may still hold versions that {@code other} has dropped: see {@link #includes}.
   */
  public boolean lacksVersionOf(Digest other) {
    for (Dot dot : other.dots) {
      if (!context.covers(dot)) {
        return true;
      }
    }
    return false;
  }

  public void writeTo(Output out) {
    context.writeTo(out);
    newest.writeTo(out);
    Dot.writeAll(dots, out);
  }

  /**
   * @throws MalformedException unless the bytes are what {@link #writeTo} makes
   */
  public static Digest readFrom(Input in) {
    Context context = Context.readFrom(in);
    Newest newest = Newest.readFrom(in);
    List<Dot> dots = Dot.readAscending(in);
    if (!dots.stream().allMatch(context::covers)) {
      throw new MalformedException("a version that its context does not cover");
    }
    return new Digest(context, dots, newest);
  }
}
