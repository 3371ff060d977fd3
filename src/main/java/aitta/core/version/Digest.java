package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * A summary of {@link Siblings} without the values, which suffices to compare the states of a key
 * on two replicas. A read fetches the values from one owner and only digests from the rest of its
 * quorum.
 *
 * @param context all dots that the replica has seen for the key
 * @param dots the dots of the current versions, in ascending order
 * @param newest the newest last-write-wins version that the replica has ever seen
 */
public record Digest(Context context, List<Dot> dots, Newest newest) {

  public Digest {
    dots = List.copyOf(dots);
  }

  /**
   * Returns whether this replica is at least as up to date as the one that {@code other} describes,
   * so that merging the other replica's siblings would change nothing.
   */
  public boolean includes(Digest other) {
    if (!newest.isAtLeast(other.newest) || !context.covers(other.context)) {
      return false;
    }
    for (Dot dot : dots) {
      if (other.context.covers(dot) && !other.dots.contains(dot)) {
        return false; // The other replica has dropped this version, but this one still has it.
      }
    }
    return true;
  }

  /**
   * Returns whether {@code other} has a version that this replica has never seen. Even if the
   * result is false, this replica may hold versions that {@code other} has dropped; {@link
   * #includes} checks for both.
   */
  public boolean lacksVersionOf(Digest other) {
    return !context.coversAll(other.dots);
  }

  /** Returns tombstones with this digest. Those whose timestamp is unknown get the given one. */
  public Siblings asTombstones(long timestamp) {
    List<Version> tombstones = new ArrayList<>();
    for (Dot dot : dots) {
      boolean isNewest = dot.equals(newest.dot());
      tombstones.add(Version.tombstone(dot, isNewest ? newest.timestamp() : timestamp, isNewest));
    }
    return new Siblings(context, tombstones, newest);
  }

  public void writeTo(Output out) {
    context.writeTo(out);
    newest.writeTo(out);
    Dot.writeAll(dots, out);
  }

  /**
   * Reads a digest that {@link #writeTo} wrote.
   *
   * @throws MalformedException if the input is not a valid encoding
   */
  public static Digest readFrom(Input in) {
    Context context = Context.readFrom(in);
    Newest newest = Newest.readFrom(in);
    List<Dot> dots = Dot.readAscending(in);
    if (!context.coversAll(dots)) {
      throw new MalformedException(
          "invalid digest: the context does not cover the dot of a version");
    }
    return new Digest(context, dots, newest);
  }
}
