package aitta.server.replica;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.LawRun;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Where each request reaches two of three owners, any two of them show the number and the expiry
 * that a single copy would, though additions are taken by owners that have missed writes.
 */
class NumberLawTest {
  private static final Key KEY = Key.of("bucket", "number");
  private static final int OWNERS = 3;

  @Test
  void anyTwoOwnersShowWhatASingleCopyWould() {
    LawRun.check(Run::new);
  }

  /** The rows of one key at its owners, beside a single copy of it. Times are in ms. */
  private static final class Run extends LawRun {
    private final Siblings[] rows = {Siblings.EMPTY, Siblings.EMPTY, Siblings.EMPTY};
    private final ReplicaWriter[] writers = new ReplicaWriter[OWNERS];
    private final boolean latest;
    private long now;
    private int away;

    // The single copy
    private long sum; // 0 for no number
    private long expires;

    Run(long seed) {
      super(seed);
      latest = random.nextBoolean();
      for (int owner = 0; owner < OWNERS; owner++) {
        writers[owner] = new ReplicaWriter(Writes.NO_LIMITS);
        writers[owner].renew(1L << 40 + owner);
      }
    }

    @Override
    protected void step() {
      now += 10;
      if (expires != 0 && expires <= now) {
        sum = 0;
        expires = 0;
      }
      away = random.nextInt(5) == 0 ? random.nextInt(OWNERS) : away;
      int owner = (away + 1 + random.nextInt(2)) % OWNERS;
      long until = now + 5 + 10 * random.nextLong(random.nextBoolean() ? 2 : 12);
      long number = 1L << story.size();
      int dice = random.nextInt(10);
      if (dice == 0) {
        replace(owner, Writes.delete(KEY), 0);
      } else if (dice < 3) {
        replace(owner, Writes.until(Writes.put(KEY, "" + number), dice == 1 ? 0 : until), number);
      } else {
        // Of two ends the later would hold, so only the first addition brings one.
        add(owner, number, sum == 0 && dice < 9 ? until : 0);
      }
    }

    private void replace(int owner, Request.Write write, long number) {
      tell(owner, number == 0 ? "delete" : "put " + number, write.untilMillis());
      read(owner);
      send(owner, latest ? Writes.latest(write) : write);
      sum = number;
      expires = write.untilMillis();
    }

    /** The owner reads the other's row only where a coordinator would. */
    private void add(int owner, long number, long until) {
      tell(owner, "add " + number, until);
      if (ObjectLife.isOver(rows[owner], now)) {
        read(owner);
      }
      Siblings row = rows[owner];
      rows[owner] = ObjectLife.updated(row, row, writers[owner]::ofObject, 0, 0, now);
      send(owner, Writes.until(Writes.addition(KEY, "" + number), until));
      if (rows[OWNERS - away - owner].hasOtherEndThan(rows[owner])) {
        read(owner);
      }
      expires = sum == 0 ? until : expires;
      sum += number;
    }

    private void read(int owner) {
      rows[owner] = rows[owner].join(rows[OWNERS - away - owner]);
    }

    private void send(int owner, Request.Write write) {
      Siblings row = rows[owner];
      var next = writers[owner].next(row, row, write, ClientContext.NOTHING, 0, now);
      rows[owner] = ((AssignedVersion) next).siblings();
      read(OWNERS - away - owner);
    }

    private void tell(int owner, String what, long until) {
      String end = until == 0 ? "" : " until " + until;
      story.add(now + ": " + owner + " without " + away + ", " + what + end);
    }

    @Override
    protected List<String> wrong() {
      String expected = sum == 0 ? "nothing" : sum + " until " + expires;
      List<String> wrong = new ArrayList<>();
      for (int owner = 0; owner < OWNERS; owner++) {
        Siblings both = rows[owner].join(rows[(owner + 1) % OWNERS]);
        String shown =
            ClientView.of(both, latest, now) instanceof ClientView.One one
                ? new String(one.version().value(), StandardCharsets.US_ASCII)
                    + " until "
                    + one.version().expiresAtMillis()
                : "nothing";
        if (!shown.equals(expected)) {
          wrong.add(shown + " at " + owner + ", not " + expected);
        }
      }
      return wrong;
    }
  }
}
