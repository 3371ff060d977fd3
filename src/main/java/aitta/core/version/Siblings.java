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
 * @param related what travels with them from other rows of their object
 */
public record Siblings(Context context, List<Version> versions, Newest newest, Related related) {
  public static final Siblings EMPTY = new Siblings(Context.EMPTY, List.of(), Newest.NONE);
  static final Comparator<Version> BY_DOT = Comparator.comparing(Version::dot);

  /** Single dots of each writer in a client's context, so that its token stays small. */
  private static final int SINGLES_KEPT = 8;

  public Siblings {
    versions = List.copyOf(versions);
  }

  /** Creates siblings as they are stored. */
  public Siblings(Context context, List<Version> versions, Newest newest) {
    this(context, versions, newest, Related.NOTHING);
  }

  /** Siblings of one version, which knows of all earlier ones of its writer. */
  public static Siblings of(Version only) {
    return new Siblings(
        Context.upTo(only.dot().writer(), only.dot().counter()),
        List.of(only),
        only.latest() ? Newest.of(only) : Newest.NONE);
  }

  /**
   * Merges both states: a version stays unless the other side has seen and dropped it. A has a1; B
   * has replaced a1 with b1; C has written c1, having seen neither. Joined, b1 and c1 are siblings.
   * Preguiça et al., 2012, section 5: {@code sync}.
   *
   * <p>Associative up to markers, see {@link Numbers#markersOf}: one may be made that another order
   * does not need. Clients see none, and the next exchange makes the rows equal. So it does where
   * one order keeps a renewed version that another has dropped, see {@link #hasReplacedFirstOf}.
   */
  public Siblings join(Siblings other) {
    if (this == other || other.isEmpty() && other.related == Related.NOTHING) {
      return this;
    }
    if (isEmpty() && related == Related.NOTHING) {
      return other;
    }
    List<Version> kept = new ArrayList<>(versions.size() + other.versions.size());
    for (Version version : versions) {
      if (other.context.covers(version.dot())
          ? other.has(version.dot())
          : !other.hasReplacedFirstOf(version)) {
        kept.add(version);
      }
    }
    for (Version version : other.versions) {
      if (!context.covers(version.dot()) && !hasReplacedFirstOf(version)) {
        kept.add(version);
      }
    }
    return normal(
        context.join(other.context), kept, newest.max(other.newest), related.join(other.related));
  }

  /**
   * Whether a plain write has replaced a {@linkplain #renewed renewed} version under its first dot.
   * A and B have c1, and a client deletes it. Meanwhile the leader has read only A and C, and
   * renews c1 as c2. The delete has seen that very write, so c2 must not stay beside it.
   */
  private boolean hasReplacedFirstOf(Version version) {
    return endsWithFirstOf(context, version) && !has(version.firstDot());
  }

  /** A context with a later conditional write covers that dot, too, but need not have seen it. */
  private static boolean endsWithFirstOf(Context seen, Version version) {
    Dot first = version.firstDot();
    return isConditional(version)
        && first.counter() != version.dot().counter()
        && seen.highestOf(Dot.CONDITIONAL) == first.counter();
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
      if (!seen.covers(old.dot()) && !endsWithFirstOf(seen, old)) {
        kept.add(old);
      }
    }
    kept.add(version);
    return normal(context.join(seen).advancedTo(version.dot()), kept, after, related);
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
    List<Version> shared = new ArrayList<>();
    for (Version version : versions) {
      if (other.dots().contains(version.dot())) {
        shared.add(version);
      } else if (other.dots().contains(version.firstDot())) { // not renewed there, nor replaced
        shared.add(version.renewed(version.firstDot().counter()));
      }
    }
    Siblings known = join(new Siblings(other.context(), shared, other.newest()));
    return related.object() == null || other.object() == null
        ? known
        : known.withObject(related.object().informedBy(other.object()));
  }

  private static Siblings normal(
      Context context, List<Version> versions, Newest newest, Related related) {
    Siblings markers = EMPTY;
    if (!newest.isNone() && (versions.size() != 1 || isOlder(versions.get(0), newest))) {
      List<Version> older = versions.stream().filter(one -> isOlder(one, newest)).toList();
      versions.removeAll(older);
      markers = Numbers.markersOf(older, versions);
    }
    versions.sort(BY_DOT);
    return new Siblings(context, versions, newest, related).join(markers);
  }

  private static boolean isOlder(Version version, Newest newest) {
    return version.latest()
        && !version.dot().equals(newest.dot())
        && !version.isNewerThan(newest.timestamp(), newest.dot());
  }

  /**
   * Changes the writer id of some dots.
   *
   * @param to a writer without dots in these siblings
   */
  Siblings renamed(long from, long to) {
    if (context.highestOf(from) == 0) {
      return this;
    }
    List<Version> renamed =
        versions.stream().map(version -> version.as(version.dot().renamed(from, to))).toList();
    Newest latest =
        newest.isNone() ? newest : new Newest(newest.timestamp(), newest.dot().renamed(from, to));
    return normal(context.renamed(from, to), new ArrayList<>(renamed), latest, related);
  }

  /**
   * Gives the version of a conditional write, if there is one, a new number.
   *
   * @param counter higher than all that were used for the key
   */
  public Siblings renewed(long counter) {
    if (versions.stream().noneMatch(Siblings::isConditional)) {
      return this;
    }
    List<Version> renewed =
        versions.stream().map(v -> isConditional(v) ? v.renewed(counter) : v).toList();
    Context above = context.join(Context.upTo(Dot.CONDITIONAL, counter));
    return new Siblings(above, renewed, newest, related);
  }

  private static boolean isConditional(Version version) {
    return version.dot().writer() == Dot.CONDITIONAL;
  }

  /** Whether the versions are parts of one number that was added to. */
  public boolean isNumber() {
    return Numbers.hasTotals(versions);
  }

  /** Whether a version is a total, or has replaced one. */
  public boolean hasAdditions() {
    return versions.stream().anyMatch(version -> version.additions() != null);
  }

  /**
   * Whether totals or an end are noted here of which a writer does not know. In a {@code latest}
   * bucket the value that notes them goes by its time alone: the totals would count again once they
   * grow, and expired fields would be back.
   */
  public boolean hasNotesUnseenBy(Siblings written) {
    return !written.context.covers(context)
        && (hasAdditions() || ended(0).millis() > written.ended(0).millis());
  }

  /** Copies siblings of a field with those of its object, which say what has ended with it. */
  public Siblings withObject(Siblings object) {
    return with(Related.to(object));
  }

  /** Copies siblings of a field with what is known of its object elsewhere. */
  public Siblings joinObject(Siblings object) {
    return with(related.join(Related.to(object)));
  }

  /** Returns siblings of a field as they are stored: without what belongs to their object. */
  public Siblings withoutObject() {
    return new Siblings(
        context, versions.stream().map(version -> version.expiringAt(0)).toList(), newest);
  }

  /** Whether there is more than markers of ended totals, see {@link ObjectEnd#endedTotals}. */
  public boolean hasMoreThanMarkers() {
    return versions.stream().anyMatch(one -> !Numbers.isMarker(one));
  }

  /** Copies the siblings with what travels with them. */
  public Siblings with(Related other) {
    return other.equals(related) ? this : new Siblings(context, versions, newest, other);
  }

  /**
   * Returns what is left of a field, given its object; values with the expiry of fields beside
   * them.
   *
   * @param nowMillis wall clock; 0 to leave out only what a write has ended
   */
  public Siblings shown(long nowMillis) {
    return related.object() == null
        ? ObjectValues.shown(this)
        : ObjectEnd.of(related.object()).of(this, nowMillis);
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
    Digest object = related.object() == null ? null : related.object().digest();
    if (versions.size() == 1) { // nearly always
      return new Digest(context, List.of(versions.get(0).dot()), newest, object);
    }
    return new Digest(context, versions.stream().map(Version::dot).toList(), newest, object);
  }

  /**
   * Timestamp that a writer must exceed so that its next {@code latest} version wins once it is
   * joined into these siblings: that of the newest here, or one more if both are equal and the
   * writer would lose by its dot. An addition has to exceed the writes and deletes that its writer
   * has missed, and nothing else.
   *
   * @param written the writer's siblings, already joined into these
   */
  public long timestampToExceed(Siblings written) {
    if (Numbers.isAdditionLast(written.versions)) {
      long value = newest.equals(written.newest) ? 0 : newest.timestamp() + 1;
      return Math.max(value, NumberLife.timestampToExceed(this, written));
    }
    boolean losesByDot =
        newest.timestamp() == written.newest.timestamp() && !newest.equals(written.newest);
    return losesByDot ? highestTimestamp() + 1 : highestTimestamp();
  }

  /**
   * Whether the writer of an addition does not know when its number ends. A has missed that it ends
   * at 10:00, and adds 1 at 9:59. Unless it learns of that, its total would go on at 10:01, with
   * the 1 and without an end.
   *
   * @param written the writer's siblings, already joined into these
   */
  public boolean hasOtherEndThan(Siblings written) {
    return Numbers.isAdditionLast(written.versions)
        && !written.context.covers(context)
        && !NumberLife.endSame(versions, written.versions);
  }

  /** Highest timestamp; 0 for none. */
  public long highestTimestamp() {
    long highest = newest.timestamp();
    for (Version version : versions) {
      highest = Math.max(highest, version.timestamp());
    }
    return highest;
  }

  /**
   * Time of the last change, which later writes of the key must exceed; 0 for none. It can be above
   * all timestamps: a touched value of a {@code latest} bucket keeps an old one.
   */
  public long modifiedAt() {
    long last = newest.timestamp();
    for (Version version : versions) {
      last = Math.max(last, version.modifiedAt());
    }
    return last;
  }

  /** Total size of all values, in bytes. */
  public long valueBytes() {
    long sum = 0;
    for (Version version : versions) {
      sum += version.value().length;
    }
    return sum;
  }

  /** Returns what is left of a field, still with its object: new versions build on it. */
  public Siblings withoutEnded(long nowMillis) {
    return shown(nowMillis).withoutObject().with(related);
  }

  public boolean hasLive(long nowMillis) {
    return shown(nowMillis).versions.stream().anyMatch(version -> version.isLive(nowMillis));
  }

  /**
   * Context for a client that was shown all versions. Leaves out the oldest single dots: present
   * versions have superseded them.
   */
  public ClientContext seen() {
    return seen(context.withFewSingles(SINGLES_KEPT), modifiedAt());
  }

  /**
   * The same, with an expiry of the object that no write has recorded yet.
   *
   * @param nowMillis wall clock
   */
  public ClientContext seen(long nowMillis) {
    return seen().after(ended(nowMillis));
  }

  private ClientContext seen(Context shown, long timestamp) {
    return new ClientContext(shown, timestamp).withTotalsOf(versions).after(ended(0));
  }

  private ObjectEnd.Ended ended(long nowMillis) {
    for (Version version : versions) {
      if (version.expiresAtMillis() != 0 || version.more().length > 0) {
        return Lives.ofFields(versions).ended(nowMillis);
      }
    }
    return ObjectEnd.Ended.NOTHING; // most values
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
    Context context = superseded.withFewSingles(SINGLES_KEPT).with(dot);
    return seen(context, version == null ? highestTimestamp() : version.timestamp());
  }
}
