package aitta.core.version;

import static aitta.core.version.Owner.isShown;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Owners write by themselves and meet at random. Their rows, joined, have to end the same fields as
 * the list of all requests would, of which they remember only a little.
 */
class PartitionLawTest {

  /** A time to live that was set, in ms. */
  private record Asked(long at, long until) {
    boolean has(long millis) {
      return at < millis && millis < until;
    }
  }

  @Test
  void joinedRowsEndWhatAllRequestsWould() {
    LawRun.check(Run::new);
  }

  private static final class Run extends LawRun {
    private final List<Owner> owners = List.of(new Owner(0), new Owner(1), new Owner(2));
    private final List<Asked> asked = new ArrayList<>(); // since the last delete
    private long deleted;
    private long now;

    Run(long seed) {
      super(seed);
    }

    @Override
    protected void step() {
      now += 100;
      int index = random.nextInt(owners.size());
      Owner owner = owners.get(index);
      int dice = random.nextInt(10);
      if (dice < 3) {
        int other = (index + 1 + random.nextInt(2)) % owners.size();
        story.add(now + ": " + index + " hears " + other);
        owner.row = owner.row.join(owners.get(other).row);
      } else if (dice == 3) {
        story.add(now + ": " + index + " deletes");
        owner.delete(now);
        deleted = now;
        asked.clear();
      } else {
        long ttl = 100 * random.nextLong(random.nextBoolean() ? 2 : 8) + 50 + story.size();
        long until = dice < 6 ? 0 : now + ttl;
        story.add(now + ": " + index + " writes until " + until);
        if (until == ObjectEnd.of(owner.live(until, now).row).expiresAtMillis()) {
          asked.add(new Asked(now, until));
        }
      }
    }

    /** Judges fields from after the last delete: that may or may not have seen the others. */
    @Override
    protected List<String> wrong() {
      long ended =
          asked.stream()
              .mapToLong(Asked::until)
              .filter(end -> end <= now && asked.stream().noneMatch(other -> other.has(end)))
              .reduce(0, Math::max);
      long later = asked.stream().filter(one -> ended < one.until() && one.until() <= now).count();
      if (later >= Past.KEPT) {
        return List.of(); // more ends have turned out to be none than a row remembers
      }
      boolean mayBeBack = deleted != 0; // a side that has missed it may prolong the life before
      Siblings row = owners.stream().map(one -> one.row).reduce(Siblings.EMPTY, Siblings::join);
      List<String> wrong = new ArrayList<>();
      for (long written = deleted + 100; written <= now; written += 100) {
        if (isShown(row, written, now) ? written < ended && !mayBeBack : written > ended) {
          wrong.add(written + (written > ended ? " is lost" : " is back"));
        }
      }
      return wrong;
    }
  }
}
