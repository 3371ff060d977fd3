package aitta.core.version;

import aitta.core.version.Additions.Replaced;
import aitta.core.version.Additions.ReplacedTotal;
import aitta.core.version.Additions.Total;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Numbers that are added to, see {@link Additions}. A value that was set by a write is such a
 * number if it is one in text.
 */
public final class Numbers {
  /** Media type of a number. */
  public static final String TYPE = "text/plain";

  /** Characters of a number that a client sends. */
  public static final int MAX_LENGTH = 40;

  /** Characters of a sum, which may be longer than what was added. Any small double fits. */
  static final int MAX_SUM = 512;

  /**
   * Next running total of a writer.
   *
   * @param replaced the writer's earlier versions that it replaces
   * @param begins whether it goes on with no earlier total of the writer
   */
  public record Addition(Version total, Context replaced, boolean begins) {}

  /** What has become of an addition that is not acknowledged yet. */
  public enum Fate {
    /** It is in its writer's total, or a write has replaced it. */
    COUNTED,
    /**
     * It has to be added. A adds 1 as a1, then learns of a newer value of a {@code latest} bucket,
     * which hides a1. Another client has A add 2, which begins a total a2 without the 1. The value
     * may have been acknowledged before a1 was asked for, and then the 1 has to count after it.
     */
    MISSING,
    /** It was part of a number that has expired, and its writer has begun the next one. */
    ENDED
  }

  private Numbers() {}

  /**
   * Adds to the running total of a writer. A total that has ended is not continued: that would
   * bring it back.
   *
   * @param versions they have all earlier ones of the writer
   * @param next dot, time and expiry of the addition, and the number; without a value it only makes
   *     the total newer, so that it counts beside a value of a {@code latest} bucket
   * @param isOfField whether the number ends with an object, and has no life of its own
   * @return null if there is a value that is no number
   */
  public static Addition add(
      List<Version> versions, Version next, boolean isOfField, long nowMillis) {
    if (showsText(versions, nowMillis)) {
      return null;
    }
    NumberLife life = new NumberLife(versions);
    boolean isRenewal = next.value().length == 0;
    BigDecimal sum = isRenewal ? BigDecimal.ZERO : parse(next.value());
    Dot since = next.dot();
    long renews = 0;
    Context replaced = Context.EMPTY;
    for (Version own : versions) {
      if (own.dot().writer() == next.dot().writer() && own.additions() instanceof Total total) {
        replaced = replaced.with(own.dot());
        if (life.isLive(own, nowMillis)
            || isRenewal && isBeaten(own, versions) && own.isLive(nowMillis)) {
          since = total.since();
          renews = isRenewal ? lastAdditionOf(own).counter() : 0;
          sum = sum.add(parse(own.value()));
        }
      }
    }
    Version total =
        new Version(
                next.dot(),
                next.timestamp(),
                false,
                false,
                next.expiresAtMillis(),
                TYPE,
                "",
                format(sum))
            .with(new Total(since, renews));
    boolean begins = since.equals(next.dot());
    return new Addition(isOfField ? total : life.carriedBy(total, nowMillis), replaced, begins);
  }

  /** Whether clients see a value that is no number. */
  private static boolean showsText(List<Version> versions, long nowMillis) {
    for (Version version : versions) {
      if (!version.deleted() && !(version.additions() instanceof Total)) {
        Siblings all = new Siblings(Context.EMPTY, versions, Newest.NONE);
        return ClientView.of(all, true, nowMillis) instanceof ClientView.One one
            && parse(one.version().value()) == null;
      }
    }
    return false; // most numbers
  }

  /**
   * Dot of a version, or of the one that it renews: a write that has seen that one has seen all
   * that the total has added, and must not leave it there as 0.
   */
  static Dot lastAdditionOf(Version version) {
    return version.additions() instanceof Total total && total.renews() != 0
        ? new Dot(version.dot().writer(), total.renews())
        : version.dot();
  }

  /**
   * Finds out whether an addition still counts.
   *
   * @param versions they have all that its writer has made
   */
  public static Fate fateOf(Dot addition, List<Version> versions) {
    boolean isLeftOut =
        versions.stream()
            .anyMatch(one -> one.additions() instanceof Total t && isAfter(t.since(), addition));
    if (!isLeftOut || isReplaced(addition, versions)) {
      return Fate.COUNTED;
    }
    return versions.stream().anyMatch(Version::latest) ? Fate.MISSING : Fate.ENDED;
  }

  /** Whether a client's write or delete, and no expiry, has replaced an addition. */
  public static boolean isDeleted(Dot addition, List<Version> versions) {
    return isReplaced(addition, versions.stream().filter(one -> !one.isExpiry()).toList());
  }

  private static boolean isReplaced(Dot addition, List<Version> versions) {
    return replaced(versions).stream()
        .filter(seen -> seen.since().writer() == addition.writer())
        .anyMatch(seen -> seen.counter() >= addition.counter());
  }

  private static boolean isAfter(Dot dot, Dot earlier) {
    return dot.writer() == earlier.writer() && dot.counter() > earlier.counter();
  }

  /**
   * Reads a decimal number: an optional minus, digits, and a fraction if there is one.
   *
   * @return null if the value is anything else
   */
  public static BigDecimal parse(byte[] value) {
    boolean digit = false;
    boolean point = false;
    for (int i = 0; i < value.length; i++) {
      boolean isDigit = value[i] >= '0' && value[i] <= '9';
      boolean isPoint = value[i] == '.' && digit && !point && i < value.length - 1;
      if (!isDigit && !isPoint && !(value[i] == '-' && i == 0)) {
        return null;
      }
      digit |= isDigit;
      point |= isPoint;
    }
    return digit && value.length <= MAX_SUM ? new BigDecimal(text(value)) : null;
  }

  /** Formats without an exponent, and without zeros at the end of a fraction. */
  public static byte[] format(BigDecimal number) {
    return shortest(number).getBytes(StandardCharsets.US_ASCII);
  }

  private static String shortest(BigDecimal number) {
    return number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
  }

  private static String text(byte[] value) {
    return new String(value, StandardCharsets.US_ASCII);
  }

  /** Whether a total only renews an addition that was replaced: it must not be shown as 0. */
  static boolean renewsReplaced(Version version, List<Version> versions) {
    Dot added = lastAdditionOf(version);
    return !added.equals(version.dot()) && isReplaced(added, versions);
  }

  /**
   * Whether a value or a total is hidden: by a newer version of a {@code latest} bucket, or by one
   * that has replaced all that it has added.
   */
  static boolean isBeaten(Version version, List<Version> versions) {
    for (Version other : versions) {
      if (other.latest() && other.isNewerThan(version)) {
        return true;
      }
    }
    return renewsReplaced(version, versions);
  }

  /**
   * Whether the newest of these versions is a running total: then it was written by an addition.
   */
  static boolean isAdditionLast(List<Version> versions) {
    Version last = null;
    for (Version version : versions) {
      last = last == null || version.isNewerThan(last) ? version : last;
    }
    return last != null && last.additions() instanceof Total;
  }

  /** Whether clients see the sum of these versions, and not siblings. */
  static boolean hasTotals(List<Version> versions) {
    for (Version version : versions) {
      if (version.additions() instanceof Total) {
        return true;
      }
    }
    return false;
  }

  /**
   * Adds up a key's versions.
   *
   * <p>Where additions meet a value that is no number, the newer of both is shown. A value set in a
   * {@code latest} bucket replaces all additions that are older than it.
   *
   * @param versions as {@link Siblings#shown} has them
   * @return a version that stands for all of them, and expires with the last; null if nothing is
   *     live
   */
  static Version sum(List<Version> versions, long nowMillis) {
    long now = Math.max(NumberLife.GONE, nowMillis);
    List<Version> totals = new ArrayList<>(versions.size());
    Version base = null; // the newest value that was set, to which totals are added
    Version newest = null; // of the totals
    long expires = NumberLife.GONE;
    for (Version version : versions) {
      if (!version.isLive(now) || isBeaten(version, versions)) {
        continue;
      }
      long own = version.expiresAtMillis();
      expires = expires == 0 || own == 0 ? 0 : Math.max(expires, own);
      if (version.additions() instanceof Total) {
        totals.add(version);
        newest = newest == null || version.isNewerThan(newest) ? version : newest;
      } else {
        base = base == null || version.isNewerThan(base) ? version : base;
      }
    }
    BigDecimal baseValue = base == null ? BigDecimal.ZERO : parse(base.value());
    if (newest == null || baseValue == null && base.isNewerThan(newest)) {
      return base == null ? null : base.expiringAt(expires);
    }
    List<ReplacedTotal> replaced = replaced(versions);
    BigDecimal sum = baseValue == null ? BigDecimal.ZERO : baseValue;
    for (Version total : totals) {
      sum = sum.add(addedSince(total, replaced));
    }
    Version last = base != null && base.isNewerThan(newest) ? base : newest;
    byte[] value = format(sum);
    Dot dot =
        dotOfSum(
            versions.stream().filter(one -> one.isLive(now) && !isBeaten(one, versions)).toList(),
            value);
    return new Version(dot, last.timestamp(), false, false, expires, TYPE, "", value);
  }

  /** Totals that any of the versions has replaced: also where another value is shown. */
  private static List<ReplacedTotal> replaced(List<Version> versions) {
    List<ReplacedTotal> seen = new ArrayList<>();
    for (Version version : versions) {
      if (version.additions() instanceof Replaced replaced) {
        replaced.totals().forEach(total -> keepLater(total, seen));
      }
    }
    return seen;
  }

  private static BigDecimal addedSince(Version total, List<ReplacedTotal> replaced) {
    BigDecimal sum = parse(total.value());
    ReplacedTotal seen = find(((Total) total.additions()).since(), replaced);
    return seen == null ? sum : sum.subtract(new BigDecimal(seen.sum()));
  }

  private static ReplacedTotal find(Dot since, List<ReplacedTotal> replaced) {
    for (ReplacedTotal seen : replaced) {
      if (seen.since().equals(since)) {
        return seen;
      }
    }
    return null;
  }

  /** Dot that names a sum: another one after each change of it, or of its live versions. */
  private static Dot dotOfSum(List<Version> versions, byte[] sum) {
    long hash = Arrays.hashCode(sum);
    for (Version version : versions) {
      hash = 31 * (31 * hash + version.dot().writer()) + version.dot().counter();
      hash = (hash ^ hash >>> 31) * 0xbf58476d1ce4e5b9L;
    }
    return new Dot(hash | Long.MIN_VALUE, versions.size());
  }

  /**
   * Totals that a write replaces with a value, for that version.
   *
   * @param superseded context that the write replaces
   * @param shown totals that the writer was shown: they may have grown since
   * @return null if there were no additions
   */
  public static Replaced replacedBy(
      List<Version> versions, Context superseded, List<ReplacedTotal> shown) {
    List<ReplacedTotal> seen = new ArrayList<>(shown);
    for (Version version : versions) {
      if (superseded.covers(version.dot()) && version.additions() instanceof Replaced earlier) {
        earlier.totals().forEach(total -> keepLater(total, seen));
      }
    }
    for (Version version : versions) {
      if (superseded.covers(version.dot()) && version.additions() instanceof Total total) {
        long last = version.dot().counter();
        keepLater(new ReplacedTotal(total.since(), last, text(version.value())), seen);
      }
    }
    return seen.isEmpty() ? null : new Replaced(seen);
  }

  /**
   * The same for a touch, whose value is the sum that it has found. That lacks hidden totals, so it
   * notes none. A sets 100, and B adds 1 with a clock that is behind. C touches the 100, while B
   * gives its total a later time: the number is 101.
   */
  public static Replaced replacedByTouch(List<Version> versions, Context superseded) {
    List<Version> counted =
        versions.stream()
            .filter(one -> !(one.additions() instanceof Total && isBeaten(one, versions)))
            .toList();
    return replacedBy(counted, superseded, List.of());
  }

  /** Whether the writer of a total has begun another one since. */
  static boolean isNextOf(Version version, Version earlier) {
    return version.additions() instanceof Total next
        && earlier.additions() instanceof Total total
        && isAfter(next.since(), total.since());
  }

  /** Whether a version is a marker, or a delete that also says which totals were replaced. */
  static boolean isMarker(Version version) {
    return version.deleted() && version.additions() instanceof Replaced;
  }

  /** Whether the store has made a version as a marker: no client's delete has a media type. */
  static boolean isOnlyMarker(Version version) {
    return isMarker(version) && version.contentType().equals(TYPE);
  }

  /**
   * Makes a marker: a tombstone with the sum that a total had when its object was replaced, or with
   * those that a value had replaced. Every replica makes the same one.
   */
  static Siblings markerOf(Version ended) {
    long timestamp = ended.timestamp() - (ended.latest() ? 1 : 0); // it must not win a tie
    return Siblings.of(
        new Version(ended.dot().ofDerived(), timestamp, false, true, 0, TYPE, "", Version.NOTHING)
            .with(replacedBy(List.of(ended), Context.ofDot(ended.dot()), List.of())));
  }

  /**
   * Makes markers of what values have noted that go by their time alone. A has added 5, and B sets
   * the number to 0. C has seen neither, and sets it to 100. Then A adds 2, so its total is 7: the
   * 5 must not count again as the value of B is dropped.
   *
   * @param kept versions that stay; what they have noted needs no marker
   */
  static Siblings markersOf(List<Version> dropped, List<Version> kept) {
    Siblings markers = Siblings.EMPTY;
    for (Version value : dropped) {
      if (value.additions() instanceof Replaced noted
          && !noted.totals().stream()
              .allMatch(one -> isReplaced(new Dot(one.since().writer(), one.counter()), kept))) {
        markers = markers.join(markerOf(value));
      }
    }
    return markers;
  }

  /** Joins what two contexts have seen of a number's totals. */
  static List<ReplacedTotal> joined(List<ReplacedTotal> some, List<ReplacedTotal> more) {
    if (some.isEmpty() || more.isEmpty()) {
      return some.isEmpty() ? more : some;
    }
    List<ReplacedTotal> joined = new ArrayList<>(some);
    more.forEach(seen -> keepLater(seen, joined));
    return joined;
  }

  /** Keeps one total a writer: it begins a new one only once the last was replaced for good. */
  private static void keepLater(ReplacedTotal next, List<ReplacedTotal> kept) {
    for (int i = 0; i < kept.size(); i++) {
      ReplacedTotal seen = kept.get(i);
      if (seen.since().writer() == next.since().writer()) {
        if (seen.counter() < next.counter()) {
          kept.set(i, next);
        }
        return;
      }
    }
    kept.add(next);
  }
}
