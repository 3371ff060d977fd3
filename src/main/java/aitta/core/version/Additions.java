package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * What a version knows of additions to its key's number. Each writer keeps one running total, which
 * replaces its last one; the number is the sum of all of them, and of the value that was set. Say A
 * has added 5, and B sets the number to 0, which records that it replaced 5 of A. Meanwhile A adds
 * 2, so its total is 7. Joined, the number is 0 + 7 - 5 = 2. Shapiro et al., <em>Conflict-free
 * Replicated Data Types</em>, 2011, section 3.1, with removal as in Almeida et al., <em>Delta State
 * Replicated Data Types</em>, 2018.
 */
public sealed interface Additions {
  /**
   * The version is a running total; its value is the sum of what its writer has added.
   *
   * @param since dot of the first addition in it, which identifies the total
   * @param renews if the version adds nothing and only has a later time, the counter of the last
   *     one that has added; else 0
   */
  record Total(Dot since, long renews) implements Additions {
    public Total(Dot since) {
      this(since, 0);
    }
  }

  /**
   * The version has set the value, and replaced totals. What was added to these later still counts.
   */
  record Replaced(List<ReplacedTotal> totals) implements Additions {
    public Replaced {
      totals = List.copyOf(totals);
    }
  }

  /**
   * Running total at the time when it was replaced.
   *
   * @param counter of its last addition
   */
  record ReplacedTotal(Dot since, long counter, String sum) {}

  /** Upper bound of the bytes that {@link #writeTo} takes. */
  default int sizeBound() {
    return this instanceof Replaced replaced
        ? 8 + replaced.totals().stream().mapToInt(seen -> 32 + seen.sum().length()).sum()
        : 52;
  }

  default void writeTo(Output out) {
    if (this instanceof Total total) {
      total.since().writeTo(out.putByte(1));
      long renews = total.renews(); // in the room at the end of the record
      out.putBytes(renews == 0 ? Version.NOTHING : new Output(10).putVarint(renews).toBytes());
    } else {
      writeTotals(((Replaced) this).totals(), out.putByte(2));
      out.endRecord();
    }
  }

  /** Writes the number of totals, then each of them. */
  static void writeTotals(List<ReplacedTotal> totals, Output out) {
    out.putVarint(totals.size());
    for (ReplacedTotal seen : totals) {
      seen.since().writeTo(out);
      out.putVarint(seen.counter()).putString(seen.sum());
    }
  }

  /** Reads what {@link #writeTotals} wrote. */
  static List<ReplacedTotal> readTotals(Input in) {
    List<ReplacedTotal> totals = new ArrayList<>();
    for (int left = in.getCount(11); left > 0; left--) {
      totals.add(new ReplacedTotal(Dot.readFrom(in), in.getVarint(), in.getString()));
    }
    return totals;
  }

  /**
   * @throws MalformedException unless the bytes are what {@link #writeTo} makes
   */
  static Additions readFrom(Input in) {
    int kind = in.getByte();
    return switch (kind) {
      case 1 -> new Total(Dot.readFrom(in), new Input(in.getBytes()).optional().getVarint());
      case 2 -> {
        Replaced replaced = new Replaced(readTotals(in));
        in.endRecord();
        yield replaced;
      }
      default -> throw new MalformedException("additions of unknown kind " + kind);
    };
  }
}
