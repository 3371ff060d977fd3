package aitta.core.version;

import aitta.core.model.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one key on a replica: its concurrent versions and their causal context,
 * which together form a dotted version vector set.
 *
 * @param context every dot that this replica has ever stored or superseded
 * @param versions the versions that no write has superseded, ordered by dot
 * @param newest the newest last-write-wins ({@code latest}) version ever seen; older ones are
 *     dropped
 */
public record Siblings(Context context, List<Version> versions, Newest newest) {
  public static final Siblings EMPTY = new Siblings(Context.EMPTY, List.of(), Newest.NONE);
  private static final Comparator<Version> BY_DOT = Comparator.comparing(Version::dot);

  /** The maximum number of single dots per writer in a context that is returned to a client. */
  private static final int SINGLES_KEPT = 8;

  public Siblings {
    versions = List.copyOf(versions);
  }

  /**
   * Returns a state with a single version, whose context covers all earlier dots of the same
   * writer.
   */
  public static Siblings of(Version only) {
    return new Siblings(
        Context.upTo(only.dot().writer(), only.dot().counter()),
        List.of(only),
        only.latest() ? Newest.of(only) : Newest.NONE);
  }

  /**
   * Merges two states. A version stays unless the other side has seen and dropped it. For example,
   * A has a1, B has replaced a1 with b1, and C has written c1 without seeing either. In the join,
   * b1 and c1 are siblings. If one side has {@linkplain #withoutValuesExpiredBy discarded the
   * value} of an expired version, the result lacks that value too.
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
      if (!other.context.covers(version.dot())) {
        kept.add(version);
      } else {
        Version same = other.find(version.dot());
        if (same != null) {
          kept.add(same.deleted() ? same : version);
        }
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
   * Returns the state after a write. This state must include all earlier writes to the key by the
   * same writer, because the new context covers all their dots.
   *
   * @param seen the context that the write supersedes, which may contain dots unknown to this
   *     replica
   * @param version the new version, with the writer's next dot and a timestamp above those of all
   *     versions that {@code seen} covers
   * @throws IllegalArgumentException if {@code version} would lose under last-write-wins to a
   *     superseded version, because neither version would then remain
   */
  public Siblings write(Context seen, Version version) {
    Newest after = version.latest() ? newest.max(Newest.of(version)) : newest;
    boolean beaten = version.latest() && !version.dot().equals(after.dot());
    if (beaten && (seen.covers(Objects.requireNonNull(newest.dot())) || !has(newest.dot()))) {
      throw new IllegalArgumentException(
          "version %s with timestamp %s must be newer than the superseded %s"
              .formatted(version, version.timestamp(), newest));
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
   * Drops the versions that another replica's digest shows to be superseded.
   *
   * <p>Nothing changes if the digest lists versions that are unknown here. Merging the digest's
   * context would record those versions as already seen, so they would be discarded when their
   * values arrive.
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

  /**
   * Builds normalized siblings: drops all last-write-wins versions except the newest, and sorts the
   * rest by dot.
   */
  private static Siblings normal(Context context, List<Version> versions, Newest newest) {
    versions.removeIf(version -> version.latest() && !version.dot().equals(newest.dot()));
    versions.sort(BY_DOT);
    Dot before = null;
    for (Version version : versions) {
      Dot dot = version.dot();
      Invariant.check(!dot.equals(before), "two versions of a key have the dot %s", dot);
      Invariant.check(
          context.counterOf(dot.writer()) >= dot.counter(),
          "version %s lacks its causal history in the context %s",
          dot,
          context);
      before = dot;
    }
    return new Siblings(context, versions, newest);
  }

  public boolean has(Dot dot) {
    return find(dot) != null;
  }

  public @Nullable Version find(Dot dot) {
    for (Version version : versions) {
      if (version.dot().equals(dot)) {
        return version;
      }
    }
    return null;
  }

  /** Returns whether this is the state of a key that was never written. */
  public boolean isEmpty() {
    return versions.isEmpty() && context.isEmpty();
  }

  /** Returns whether merging {@code other} into this state would change nothing. */
  public boolean includes(Siblings other) {
    // The first test is implied by the second, and rejects a new write without building digests.
    return context.covers(other.context) && digest().includes(other.digest());
  }

  /** Returns whether no version of {@code other} survives a {@link #join} with this state. */
  public boolean replacesAllOf(Siblings other) {
    return other.join(this).versions.stream().noneMatch(version -> other.has(version.dot()));
  }

  public Digest digest() {
    if (versions.size() == 1) { // Fast path for the common case.
      return new Digest(context, List.of(versions.get(0).dot()), newest);
    }
    return new Digest(context, versions.stream().map(Version::dot).toList(), newest);
  }

  /**
   * Returns the timestamp that a writer's next last-write-wins version must exceed in order to win
   * against these siblings. That is normally their highest timestamp. It is one higher if the
   * writer's previous version had the same timestamp as the winner and lost the tie-break by dot.
   *
   * @param written the writer's own siblings, which have already been merged into these
   */
  public long timestampToExceed(Siblings written) {
    boolean losesByDot =
        newest.timestamp() == written.newest.timestamp() && !newest.equals(written.newest);
    return losesByDot ? highestTimestamp() + 1 : highestTimestamp();
  }

  /**
   * Returns the highest timestamp of any current version or of {@link #newest}, or 0 if there is
   * none.
   */
  public long highestTimestamp() {
    long highest = newest.timestamp();
    for (int i = 0; i < versions.size(); i++) {
      highest = Math.max(highest, versions.get(i).timestamp());
    }
    return highest;
  }

  /** Returns the total size of all values, in bytes. */
  public long valueBytes() {
    long sum = 0;
    for (int i = 0; i < versions.size(); i++) { // An iterator would be allocated for each call.
      sum += versions.get(i).value().length;
    }
    return sum;
  }

  /** Returns whether the newest version is a tombstone. Concurrent values may exist. */
  public boolean endsWithDelete() {
    Version last = null;
    for (Version version : versions) {
      last = last == null || version.isNewerThan(last) ? version : last;
    }
    return last != null && last.deleted();
  }

  /** Returns whether any version is a value, even an expired one, rather than a tombstone. */
  public boolean holdsValues() {
    for (int i = 0; i < versions.size(); i++) {
      if (!versions.get(i).deleted()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Turns the versions that have expired by {@code millis} into tombstones with the same dots. That
   * is how clients see them anyway, and the {@link #digest} stays the same.
   */
  public Siblings withoutValuesExpiredBy(long millis) {
    return new Siblings(context, versions.stream().map(one -> one.at(millis)).toList(), newest);
  }

  public boolean hasLive(long nowMillis) {
    for (Version version : versions) {
      if (version.isLive(nowMillis)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the context for a client that has read all current versions. The context is {@linkplain
   * #abbreviated abbreviated} if it would have more than {@link ClientContext#MAX_ENTRIES} entries.
   */
  public ClientContext seen() {
    Context full = context.withSingleDotsLimitedTo(SINGLES_KEPT);
    return full.size() <= ClientContext.MAX_ENTRIES
        ? new ClientContext(full, highestTimestamp())
        : abbreviated();
  }

  /**
   * Returns a context that covers all current versions but omits the writers of superseded
   * versions. It has one entry per writer of a current version, regardless of how many writers the
   * key has had.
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
   * Returns the context for the response to a write, which covers the new version and everything
   * that it superseded. If the new version has no siblings, this is the full context. Otherwise the
   * new version is included as a single dot, so that unseen siblings are not covered.
   *
   * <p>The oldest single dots are omitted, because two clients that keep writing concurrently would
   * otherwise accumulate one per write. Replicas that have the new version have already dropped
   * those old versions. A lagging replica may return them again until it has caught up.
   */
  public ClientContext seenByWriterOf(Dot dot, Context superseded) {
    Version version = find(dot);
    if (version != null && versions.size() == 1) {
      return seen();
    }
    long timestamp = version == null ? highestTimestamp() : version.timestamp();
    Context full = superseded.withSingleDotsLimitedTo(SINGLES_KEPT).with(dot);
    return full.size() <= ClientContext.MAX_ENTRIES
        ? new ClientContext(full, timestamp)
        : new ClientContext(Context.ofDot(dot), timestamp, true);
  }
}
