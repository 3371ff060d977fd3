package aitta.core.version;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * State of one key on a replica: its concurrent versions and their causal context. A dotted version
 * vector set; immutable.
 *
 * @param context every dot that was ever present or superseded here
 * @param versions versions that nothing has superseded, in the order of their dots
 * @param newest newest {@code latest} version ever seen; older {@code latest} versions are dropped
 */
public record Siblings(Context context, List<Version> versions, Newest newest) {
  public static final Siblings EMPTY = new Siblings(Context.EMPTY, List.of(), Newest.NONE);
  private static final Comparator<Version> BY_DOT = Comparator.comparing(Version::dot);

  /** Number of single dots per writer that a client's context keeps. */
  private static final int SINGLES_KEPT = 8;

  public Siblings {
    versions = List.copyOf(versions);
  }

  /** Siblings of one version, which knows of all earlier ones of its writer. */
  public static Siblings of(Version only) {
    return new Siblings(
        Context.upTo(only.dot().writer(), only.dot().counter()),
        List.of(only),
        only.latest() ? Newest.of(only) : Newest.NONE);
  }

  /**
   * Merges two states. A version stays unless the other side has seen and dropped it. For example,
   * A has a1, B has replaced a1 with b1, and C has written c1 without seeing either. In the join,
   * b1 and c1 are siblings.
   *
   * <p>The join is commutative, associative and idempotent, and depends on nothing but the two
   * states. Preguiça et al., <em>Dotted Version Vectors</em>, 2012, section 5: {@code sync}.
   */
  public Siblings join(Siblings other) {
    if (this == other || other.isEmpty()) {
      return this;
    }
    if (isEmpty()) {
      return other;
    }
    List<Version> kept = new ArrayList<>(versions.size() + other.versions.size());
    for (Version version : versions) {
      if (!other.context.covers(version.dot()) || other.has(version.dot())) {
        kept.add(version);
      }
    }
    for (Version version : other.versions) {
      if (!context.covers(version.dot())) {
        kept.add(version);
      }
    }
    return normal(context.join(other.context), kept, newest.max(other.newest));
  }

  /**
   * Adds a new version. Only for a writer that has every version it assigned before for this key.
   *
   * @param seen context that the write supersedes, unknown dots included
   * @param version the new version; its dot is the writer's next, its timestamp above those of all
   *     versions that {@code seen} covers
   * @throws IllegalArgumentException if {@code version} is older than a version that it supersedes,
   *     or that was superseded before: both would be lost
   */
  public Siblings write(Context seen, Version version) {
    Newest after = version.latest() ? newest.max(Newest.of(version)) : newest;
    boolean beaten = version.latest() && !after.dot().equals(version.dot());
    if (beaten && (seen.covers(newest.dot()) || !has(newest.dot()))) {
      throw new IllegalArgumentException(
          version + " at " + version.timestamp() + " comes after the later " + newest);
    }
    List<Version> kept = new ArrayList<>(versions.size() + 1);
    for (Version old : versions) {
      if (!seen.covers(old.dot())) {
        kept.add(old);
      }
    }
    kept.add(version);
    return normal(context.join(seen).advancedTo(version.dot()), kept, after);
  }

  /**
   * Drops the versions that {@code other} shows to be superseded. Changes nothing if {@code other}
   * has versions that are unknown here, since its context would cover them, and so drop them in a
   * later join.
   */
  public Siblings informedBy(Digest other) {
    Digest own = digest();
    if (own.equals(other) || own.lacksVersionOf(other)) {
      return this;
    }
    List<Version> shared =
        versions.stream().filter(version -> other.dots().contains(version.dot())).toList();
    return join(new Siblings(other.context(), shared, other.newest()));
  }

  /** Drops the {@code latest} versions that have lost to the newest one, and sorts the rest. */
  private static Siblings normal(Context context, List<Version> versions, Newest newest) {
    versions.removeIf(version -> version.latest() && !version.dot().equals(newest.dot()));
    versions.sort(BY_DOT);
    return new Siblings(context, versions, newest);
  }

  public boolean has(Dot dot) {
    return find(dot) != null;
  }

  /** Finds the version with this dot; null if it is not present. */
  public Version find(Dot dot) {
    for (Version version : versions) {
      if (version.dot().equals(dot)) {
        return version;
      }
    }
    return null;
  }

  /** Whether the key was never written. */
  public boolean isEmpty() {
    return versions.isEmpty() && context.isEmpty();
  }

  /** Whether joining {@code other} would change nothing. */
  public boolean includes(Siblings other) {
    return digest().includes(other.digest());
  }

  public Digest digest() {
    if (versions.size() == 1) { // nearly always
      return new Digest(context, List.of(versions.get(0).dot()), newest);
    }
    return new Digest(context, versions.stream().map(Version::dot).toList(), newest);
  }

  /**
   * Timestamp that a writer must exceed so that its next {@code latest} version wins once it is
   * joined into these siblings: that of the newest here, or one more if both are equal and the
   * writer would lose by its dot.
   *
   * @param written the writer's siblings, already joined into these
   */
  public long timestampToExceed(Siblings written) {
    boolean losesByDot =
        newest.timestamp() == written.newest.timestamp() && !newest.equals(written.newest);
    return losesByDot ? highestTimestamp() + 1 : highestTimestamp();
  }

  /** Highest timestamp; 0 for none. */
  public long highestTimestamp() {
    long highest = newest.timestamp();
    for (Version version : versions) {
      highest = Math.max(highest, version.timestamp());
    }
    return highest;
  }

  /** Total size of all values, in bytes. */
  public long valueBytes() {
    long sum = 0;
    for (Version version : versions) {
      sum += version.value().length;
    }
    return sum;
  }

  public boolean hasLive(long nowMillis) {
    return versions.stream().anyMatch(version -> version.isLive(nowMillis));
  }

  /**
   * Returns the context for a client that was shown all versions. It is {@linkplain #abbreviated
   * abbreviated} if it would have more than {@link ClientContext#MAX_ENTRIES} entries.
   */
  public ClientContext seen() {
    Context full = context.withFewSingles(SINGLES_KEPT);
    return full.size() <= ClientContext.MAX_ENTRIES
        ? new ClientContext(full, highestTimestamp())
        : abbreviated();
  }

  /**
   * Returns a context that covers all present versions, but not their history. It has one entry for
   * each writer of a present version, however many writers the key has had.
   */
  public ClientContext abbreviated() {
    Context shown = Context.EMPTY;
    for (Version version : versions) {
      long writer = version.dot().writer();
      shown = shown.join(Context.upTo(writer, context.counterOf(writer)));
    }
    return new ClientContext(shown, highestTimestamp(), true);
  }

  /**
   * Context for the client of a write: what it superseded, and the new version. If that is the only
   * version, the full context; otherwise the version is one single dot.
   *
   * <p>Leaves out the oldest single dots, or two clients that keep writing side by side would
   * collect one with each write. Replicas with the new version have dropped those already; one that
   * lags may show them again until it has caught up.
   */
  public ClientContext seenByWriterOf(Dot dot, Context superseded) {
    Version version = find(dot);
    if (version != null && versions.size() == 1) {
      return seen();
    }
    long timestamp = version == null ? highestTimestamp() : version.timestamp();
    Context full = superseded.withFewSingles(SINGLES_KEPT).with(dot);
    return full.size() <= ClientContext.MAX_ENTRIES
        ? new ClientContext(full, timestamp)
        : new ClientContext(Context.ofDot(dot), timestamp, true);
  }
}
