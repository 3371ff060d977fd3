package aitta.server.replica;

import aitta.core.quorum.Request;
import aitta.core.version.Additions;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.Numbers;
import aitta.core.version.ObjectEnd;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.replica.ReplicaState.Limits;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Makes the version of a write: what it replaces, its timestamp, its content. */
public final class VersionAssignment {
  private VersionAssignment() {}

  /**
   * Makes the version of a plain write, on an owner or a fallback node. Before a write to a field,
   * or an addition, it is written down what has expired. The time to live of a field follows only
   * once it has a version: what is refused sets none.
   *
   * @param own siblings of the key
   * @param untilMillis time to live to be set now for a field; 0 for none
   * @param object stores the object's row with such a time, see {@link ObjectLife#updated}, and
   *     returns it
   * @param next makes the version on top of some siblings, without storing it
   * @return what {@code next} has made; a field with the row of its object
   */
  public static NextVersion withExpiry(
      Request.Write write,
      Siblings own,
      long untilMillis,
      long nowMillis,
      LongFunction<Siblings> object,
      Function<Siblings, NextVersion> next) {
    if (!write.key().isPart()) {
      return next.apply(write.adds() ? object.apply(0) : own);
    }
    NextVersion outcome = next.apply(own.joinObject(object.apply(0)).withoutEnded(nowMillis));
    if (untilMillis == 0 || !(outcome instanceof AssignedVersion field)) {
      return outcome;
    }
    return field.joinObject(object.apply(untilMillis));
  }

  /**
   * Assigns a version on a fallback node, under a writer id that is used for this key alone.
   *
   * @param writer writer id whose dots for the key are all in {@code current}, or a fresh one
   * @param current siblings in the hints for the key
   */
  public static NextVersion onFallback(
      long writer,
      Siblings current,
      Request.Write write,
      ClientContext read,
      long above,
      long nowMillis,
      Limits limits) {
    if (write.adds()) {
      Dot next = new Dot(writer, current.context().highestOf(writer) + 1);
      return add(next, current, current, write, read.context(), above, nowMillis);
    }
    ClientContext superseded = superseded(current, write, read);
    long last = current.context().join(superseded.context()).highestOf(writer);
    return of(new Dot(writer, last + 1), superseded, current, write, above, nowMillis, limits);
  }

  /**
   * Assigns the writer's next running total, which replaces its last one.
   *
   * @param held all that this node has of the key: it says when the number ends
   * @param current the part of that on which the version builds
   * @param made version of the same addition that this writer has assigned before; empty for none.
   *     Then the total only becomes newer than what others have set, unless it has lost the
   *     addition
   */
  static NextVersion add(
      Dot dot,
      Siblings held,
      Siblings current,
      Request.Write write,
      Context made,
      long above,
      long nowMillis) {
    if (!made.isEmpty() && made.highestOf(dot.writer()) == 0) {
      return NextVersion.NoTotal.INSTANCE; // by a replica that has started anew
    }
    long timestamp = HybridTime.next(Math.max(above, ObjectLife.floor(current)), nowMillis);
    boolean isOfField = write.key().isPart();
    List<Version> known =
        isOfField ? withoutReplacedText(current, held) : held.join(current).versions();
    Dot before = made.isEmpty() ? null : new Dot(dot.writer(), made.highestOf(dot.writer()));
    Siblings object = current.related().object();
    if (before != null
        && (Numbers.isDeleted(before, known)
            || object != null && object.context().covers(before))) {
      return NextVersion.NotNeeded.INSTANCE;
    }
    Numbers.Fate fate = before == null ? Numbers.Fate.MISSING : Numbers.fateOf(before, known);
    byte[] number = fate == Numbers.Fate.MISSING ? write.content().value() : new byte[0];
    Version asked =
        new Version(dot, timestamp, false, false, expiryOf(write), Numbers.TYPE, "", number);
    Numbers.Addition next = Numbers.add(known, asked, isOfField, nowMillis);
    if (next == null) { // a text that has come since the first version stands after the addition
      boolean isHidden = before != null && fate != Numbers.Fate.ENDED;
      return isHidden ? NextVersion.NotNeeded.INSTANCE : new NextVersion.WrongKind(write.key());
    }
    if (fate == Numbers.Fate.ENDED || fate == Numbers.Fate.COUNTED && next.begins()) {
      return NextVersion.NoTotal.INSTANCE; // it must not come back as 0
    }
    return new AssignedVersion(
        current.write(next.replaced(), next.total()), dot, next.replaced(), timestamp);
  }

  /**
   * A replica that has not caught up builds on what it has sent itself. A text among that must not
   * make it refuse an addition if it knows that the text was replaced.
   */
  private static List<Version> withoutReplacedText(Siblings sent, Siblings held) {
    return sent.versions().stream()
        .filter(
            one ->
                one.deleted()
                    || held.has(one.dot())
                    || !held.context().covers(one.dot())
                    || Numbers.parse(one.value()) != null)
        .toList();
  }

  /**
   * Assigns a version with a given dot.
   *
   * @param superseded context that it replaces, with its totals
   */
  static NextVersion of(
      Dot dot,
      ClientContext superseded,
      Siblings current,
      Request.Write write,
      long above,
      long nowMillis,
      Limits limits) {
    long floor = Math.max(Math.max(above, superseded.timestamp()), ObjectLife.floor(current));
    List<Additions.ReplacedTotal> totals = superseded.totals();
    Version version =
        version(
                dot,
                current,
                superseded.ended(),
                HybridTime.next(floor, nowMillis),
                write,
                write.latest())
            .with(totals.isEmpty() ? null : new Additions.Replaced(totals));
    Siblings result = current.write(superseded.context(), version);
    int count = result.versions().size();
    if (count > limits.maxSiblings()
        || count > 1 && result.valueBytes() > limits.maxSiblingsBytes()) {
      return new NextVersion.TooMany(count, result.valueBytes());
    }
    return new AssignedVersion(result, dot, superseded.context(), version.timestamp());
  }

  /**
   * Context that a write replaces.
   *
   * @param held all that this node has of the key
   * @param read what other nodes have told
   */
  static ClientContext superseded(Siblings held, Request.Write write, ClientContext read) {
    Context known =
        write.replacesAll()
            ? held.context()
            : write.givesTimeToLive()
                ? ObjectLife.timesToLive(held, 0).context()
                : write.latest() ? beatenBy(held) : Context.EMPTY;
    return shownTo(write).join(ClientContext.of(known)).join(read).withTotalsOf(held.versions());
  }

  /**
   * Versions that a new one of a {@code latest} bucket hides by its time, and that a join would not
   * drop, or drop with the totals that they have noted.
   */
  private static Context beatenBy(Siblings held) {
    return Context.ofDots(
        held.versions().stream()
            .filter(one -> one.additions() != null || !one.latest() && !one.deleted())
            .map(Version::dot)
            .toList());
  }

  /** Context that the client of a write has brought. */
  static ClientContext shownTo(Request.Write write) {
    return write.supersedes() instanceof Request.Supersedes.Exactly exactly
        ? exactly.seen()
        : ClientContext.NOTHING;
  }

  /**
   * Returns the version of a conditional write whose condition holds. The version supersedes {@code
   * current} and every earlier conditional write, so that a half-failed attempt cannot become its
   * sibling. It is never marked {@code latest}: such an attempt may have a later timestamp, and
   * would take the winner with it.
   *
   * @param current siblings read from a strict quorum
   * @param dot higher than those of all earlier conditional writes of the key
   */
  public static AssignedVersion conditional(
      Siblings current, Request.Write write, Dot dot, long above, long nowMillis) {
    long floor = Math.max(above, ObjectLife.floor(current));
    floor = Math.max(floor, current.related().newest().timestamp()); // of the fields that it ends
    Context superseded = current.context().join(current.related().fields());
    Request.Write present = write.over(current, nowMillis);
    long timestamp = HybridTime.next(floor, nowMillis);
    Version version =
        version(dot, current, ObjectEnd.Ended.NOTHING, timestamp, present, false)
            .with(
                write.givesTimeToLive()
                    ? Numbers.replacedByTouch(current.versions(), superseded)
                    : Numbers.replacedBy(current.versions(), superseded, List.of()));
    if (write.latest() && write.givesTimeToLive() && !version.deleted()) {
      // A touch brings no new value, so it must not win over one that is being written.
      version =
          version.writtenAt(current.highestTimestamp() + 1).touchedAt(HybridTime.millis(timestamp));
    }
    Siblings result = current.write(superseded, version);
    return new AssignedVersion(result, dot, superseded, version.timestamp());
  }

  /**
   * Returns the version of a conditional write of a field with the row of its object, which has got
   * the write's time to live. It becomes newer than all in that row: the object may have expired
   * since the condition was judged, and the field then begins the next one.
   */
  static AssignedVersion withObject(AssignedVersion judged, Siblings object, long nowMillis) {
    long floor = Math.max(judged.timestamp(), object.highestTimestamp());
    Version version =
        judged.siblings().find(judged.dot()).writtenAt(HybridTime.next(floor, nowMillis));
    Siblings result = judged.siblings().write(Context.ofDot(judged.dot()), version);
    return new AssignedVersion(
        result.joinObject(object), judged.dot(), judged.superseded(), version.timestamp());
  }

  private static Version version(
      Dot dot,
      Siblings current,
      ObjectEnd.Ended seen,
      long timestamp,
      Request.Write write,
      boolean latest) {
    Request.Content content = write.content();
    if (write.givesTimeToLive()) {
      ObjectEnd.Ended ended = ObjectEnd.of(current).ended(0).orLater(seen);
      return ObjectLife.timeToLive(current, dot, timestamp, content.expiresAtMillis(), ended);
    }
    Version version =
        content == null
            ? Version.tombstone(dot, timestamp, latest)
            : new Version(
                dot,
                timestamp,
                latest,
                false,
                expiryOf(write),
                content.contentType(),
                content.contentEncoding(),
                content.value());
    if (write.key().isPart()) {
      return version;
    }
    Context shown = shownTo(write).context();
    return version.after(ObjectEnd.of(current).ended(HybridTime.millis(timestamp), seen, shown));
  }

  /** Time to live of a field is that of its object. */
  private static long expiryOf(Request.Write write) {
    return write.key().isPart() ? 0 : write.content().expiresAtMillis();
  }
}
