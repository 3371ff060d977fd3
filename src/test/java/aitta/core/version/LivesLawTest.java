package aitta.core.version;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * The law of {@link Lives}: where each request reaches two of three owners, any two of them show
 * the fields that a single copy would, whatever the third has missed and writes down by itself.
 */
class LivesLawTest {
  private static final int OWNERS = 3;
  private static final long SECOND = 1_000;

  @Test
  void anyTwoOwnersShowWhatASingleCopyWould() {
    LawRun.check(Run::new);
  }

  /** The rows of one object at its owners, beside a single copy of it. Times are in ms. */
  private static final class Run extends LawRun {
    private final Siblings[] rows = {Siblings.EMPTY, Siblings.EMPTY, Siblings.EMPTY};
    private long counter;
    private long now = SECOND;
    private int away;

    // The single copy
    private final List<Version> live = new ArrayList<>();
    private final List<Version> expired = new ArrayList<>(); // and not replaced by a write since
    private boolean hasValue;
    private long expires;

    Run(long seed) {
      super(seed);
    }

    @Override
    protected void step() {
      now += 10 * SECOND;
      if (expires != 0 && expires <= now) {
        expired.addAll(live);
        live.clear();
        hasValue = false;
        expires = 0;
      }
      away = random.nextInt(5) == 0 ? random.nextInt(OWNERS) : away;
      int owner = (away + 1 + random.nextInt(2)) % OWNERS;
      int other = OWNERS - away - owner;
      long until = now + (5 + 10 * random.nextLong(random.nextBoolean() ? 2 : 12)) * SECOND;
      int dice = random.nextInt(10);
      if (dice < 2) {
        tell(away, "by itself", 0);
        update(away, 0);
      } else if (dice < 4) {
        write(owner, other, dice == 2 ? 0 : until);
      } else if (dice < 6 && !live.isEmpty()) {
        touch(owner, other, until);
      } else if (!hasValue) {
        field(owner, other, random.nextBoolean() ? until : 0);
      }
    }

    /** Deletes the object, or puts a value with an expiry. */
    private void write(int owner, int other, long until) {
      tell(owner, until == 0 ? "delete" : "put", until);
      Dot dot = new Dot(Dot.FIRST_RANDOM + OWNERS + owner, ++counter);
      long at = HybridTime.ofMillis(now);
      Version version =
          until == 0
              ? Version.tombstone(dot, at, false)
              : Life.version(dot, at, false, "x").expiringAt(until);
      change(
          owner,
          other,
          row -> row.write(row.context(), version.after(ObjectEnd.of(row).ended(now))));
      live.clear();
      expired.clear();
      hasValue = until != 0;
      expires = until;
    }

    private void touch(int owner, int other, long until) {
      tell(owner, "touch", until);
      change(
          owner,
          other,
          row -> {
            ClientContext seen = ObjectLife.timesToLive(row, now);
            long at = HybridTime.ofMillis(now);
            return row.write(
                seen.context(), ObjectLife.timeToLive(row, dotOf(owner), at, until, seen.ended()));
          });
      expires = until;
    }

    private void change(int owner, int other, UnaryOperator<Siblings> change) {
      rows[owner] = change.apply(rows[owner].join(rows[other]));
      rows[other] = rows[owner];
    }

    /** The owner reads the other's row only where a coordinator would. */
    private void field(int owner, int other, long until) {
      tell(owner, "field", until);
      Version field = Life.version(new Dot(99, ++counter), HybridTime.ofMillis(now), false, "x");
      if (ObjectLife.isOver(rows[owner], now) || rows[owner].hasLive(now)) {
        rows[owner] = rows[owner].join(rows[other]);
      }
      if (isObjectedTo(field, owner, other, until)) {
        rows[owner] = rows[owner].join(rows[other]);
        isObjectedTo(field, owner, other, until);
      }
      live.add(field);
      expires = Math.max(expires, until);
    }

    /** Sends a field, and says whether the other owner finds that something was missed. */
    private boolean isObjectedTo(Version field, int owner, int other, long until) {
      update(owner, until);
      Siblings sent = Siblings.of(field).withObject(rows[owner]);
      rows[other] = rows[other].join(sent.related().ends());
      if (ObjectLife.isEndMissedBy(sent, rows[other])) {
        update(other, 0);
      }
      return ObjectEnd.of(rows[other]).isMissedBy(sent);
    }

    private void update(int owner, long until) {
      rows[owner] = ObjectLife.updated(rows[owner], rows[owner], () -> dotOf(owner), until, 0, now);
    }

    private Dot dotOf(int owner) {
      return new Dot(Dot.FIRST_RANDOM + owner, ++counter);
    }

    private void tell(int owner, String what, long until) {
      String end = until == 0 ? "" : " until " + until / SECOND;
      story.add(now / SECOND + ": " + owner + " without " + away + ", " + what + end);
    }

    @Override
    protected List<String> wrong() {
      List<String> wrong = new ArrayList<>();
      for (int owner = 0; owner < OWNERS; owner++) {
        ObjectEnd end = ObjectEnd.of(rows[owner].join(rows[(owner + 1) % OWNERS]));
        for (Version field : live) {
          List<Version> shown = end.of(Siblings.of(field), now).versions();
          if (shown.isEmpty() || shown.get(0).expiresAtMillis() != expires) {
            wrong.add(field.lastModifiedMillis() / SECOND + " has another end at " + owner);
          }
        }
        for (Version field : expired) {
          if (!end.hasEnded(field, now)) {
            wrong.add(field.lastModifiedMillis() / SECOND + " is back at " + owner);
          }
        }
      }
      return wrong;
    }
  }
}
