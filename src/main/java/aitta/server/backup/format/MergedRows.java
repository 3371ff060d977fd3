package aitta.server.backup.format;

import aitta.core.version.Siblings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Merges several sorted sources of the same range into one iterator that returns each key once.
 * Only the next row name of each source is held in memory. Values are read and merged one at a
 * time, so their memory does not grow with the number of sources.
 */
public final class MergedRows implements SavedRows {
  private record Head(byte[] row, int source) {}

  private final BinaryOperator<Siblings> merge;
  private final List<SavedRows> sources;
  // The indexes of the sources that supplied the current key and must be advanced next.
  private final List<Integer> taken = new ArrayList<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(
          Comparator.comparing(Head::row, Arrays::compareUnsigned).thenComparingInt(Head::source));

  public MergedRows(Collection<? extends SavedRows> sources) {
    this(sources, Siblings::join);
  }

  /**
   * Creates an iterator with a custom merge function.
   *
   * @param merge combines the result so far with the next state of the same key, in the order of
   *     the sources
   */
  public MergedRows(Collection<? extends SavedRows> sources, BinaryOperator<Siblings> merge) {
    this.merge = merge;
    this.sources = List.copyOf(sources);
    IntStream.range(0, sources.size()).forEach(taken::add);
  }

  @Override
  public byte @Nullable [] next() throws IOException {
    for (int source : taken) {
      byte[] row = sources.get(source).next();
      if (row != null) {
        heads.add(new Head(row, source));
      }
    }
    taken.clear();
    if (heads.isEmpty()) {
      return null;
    }
    byte[] first = heads.peek().row;
    while (!heads.isEmpty() && Arrays.equals(heads.peek().row, first)) {
      taken.add(heads.poll().source);
    }
    return first;
  }

  @Override
  public Siblings siblings() throws IOException {
    Siblings siblings = Siblings.EMPTY;
    for (int source : taken) {
      siblings = merge.apply(siblings, sources.get(source).siblings());
    }
    return siblings;
  }

  /**
   * Merges two states that one replica had at different times. The later versions replace the
   * earlier state. A join would be wrong, because a replica forgets a key's history when it
   * collects the tombstone, and can then store an old version again, for example from a restore.
   *
   * <p>A state without versions records such a collection, and removes the earlier versions that it
   * covers. The result covers both contexts, so that it can be merged with even earlier states. A
   * replica that lost versions in a crash has never seen them, so those states are joined too.
   */
  public static Siblings newestFirst(Siblings later, Siblings earlier) {
    return later.versions().isEmpty() || later.digest().lacksVersionOf(earlier.digest())
        ? later.join(earlier)
        : new Siblings(later.context().join(earlier.context()), later.versions(), later.newest());
  }
}
