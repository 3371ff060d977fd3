package aitta.core.version;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * With {@linkplain Siblings#renewed renewed} versions the order of joins matters. Still owners come
 * to the same row, and it has each version that no writer has seen.
 */
class RenewalLawTest {
  @Test
  void ownersAgreeAndKeepWhatNoWriterHasSeen() {
    LawRun.check(Run::new);
  }

  private static final class Run extends LawRun {
    private final Siblings[] rows = {Siblings.EMPTY, Siblings.EMPTY, Siblings.EMPTY};

    /** Every state so far: a message may be late, and a client may keep its context. */
    private final List<Siblings> states = new ArrayList<>(List.of(Siblings.EMPTY));

    private final Set<Dot> seen = new HashSet<>(); // first dots that some writer has read
    private final Set<Dot> plain = new HashSet<>();
    private Dot conditional; // first dot of the last one written or renewed: it replaces the others
    private long counter;

    Run(long seed) {
      super(seed);
    }

    @Override
    protected void step() {
      int owner = random.nextInt(rows.length);
      Siblings other = states.get(Math.max(0, states.size() - 1 - random.nextInt(6)));
      Siblings both = rows[owner].join(other);
      rows[owner] =
          switch (random.nextInt(6)) {
            case 0 -> write(rows[owner], other, Dot.FIRST_RANDOM + owner);
            case 1 -> write(both, both, Dot.CONDITIONAL);
            case 2 -> renew(both);
            case 3 -> rows[owner].informedBy(other.digest());
            default -> both;
          };
      states.add(rows[owner]);
      story.add(owner + " has " + firstDots(rows[owner]) + " in " + rows[owner].context());
    }

    private Siblings write(Siblings row, Siblings read, long writer) {
      Dot dot = new Dot(writer, ++counter);
      seen.addAll(firstDots(read));
      if (writer == Dot.CONDITIONAL) {
        conditional = dot;
      } else {
        plain.add(dot);
      }
      return row.write(read.context(), Life.version(dot, counter, false, "x"));
    }

    private Siblings renew(Siblings row) {
      for (Dot first : firstDots(row)) {
        conditional = first.writer() == Dot.CONDITIONAL ? first : conditional;
      }
      return row.renewed(++counter);
    }

    private static List<Dot> firstDots(Siblings row) {
      return row.versions().stream().map(Version::firstDot).toList();
    }

    @Override
    protected List<String> wrong() {
      List<String> wrong = new ArrayList<>();
      Siblings left = rows[0].join(rows[1]).join(rows[2]);
      Siblings right = rows[0].join(rows[1].join(rows[2]));
      Siblings met = left.join(right);
      if (!met.equals(right.join(left))) {
        wrong.add("an exchange leaves two rows");
      }
      for (Siblings late : states) {
        Siblings after = met.join(late); // it may still replace a renewed version
        if (!met.versions().containsAll(after.versions()) || !met.join(after).equals(after)) {
          wrong.add("a late message brings something back");
        }
        if (met.includes(after) != met.equals(after)) {
          wrong.add("repair would not see what a late message has changed");
        }
        met = after;
      }
      Set<Dot> lost = new HashSet<>(plain);
      if (conditional != null) {
        lost.add(conditional);
      }
      lost.removeAll(seen);
      firstDots(met).forEach(lost::remove);
      lost.forEach(dot -> wrong.add(dot + " is lost"));
      return wrong;
    }
  }
}
