package aitta.core.version;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.server.replica.VersionAssignment;
import aitta.server.replica.Writes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Random history of a number in a {@code latest} bucket: owners add to it, set it and delete it,
 * with and without times to live, and get each other's states late.
 */
final class NumberHistory {
  /** How long a history lasts, from 1970 on. */
  static final long MILLIS = 400;

  private static final Key KEY = Key.of("bucket", "number");
  private static final long FIRST_WRITER = 1L << 40;
  private static final int OWNERS = 4;

  private NumberHistory() {}

  /** Returns all states that owners have had. */
  static List<Siblings> states(RandomGenerator random) {
    List<Siblings> owners = new ArrayList<>(Collections.nCopies(OWNERS, Siblings.EMPTY));
    List<Siblings> states = new ArrayList<>(List.of(Siblings.EMPTY));
    for (long now = 10; now <= MILLIS; now += 10) {
      int owner = random.nextInt(OWNERS);
      Siblings held = owners.get(owner);
      Siblings other = states.get(random.nextInt(states.size() / 2, states.size()));
      if (random.nextInt(5) < 3) {
        Request.Write write = Writes.latest(write(random, now, other.seen()));
        NextVersion next =
            VersionAssignment.onFallback(
                FIRST_WRITER + owner, held, write, ClientContext.NOTHING, 0, now, Writes.NO_LIMITS);
        other = ((AssignedVersion) next).siblings();
      }
      owners.set(owner, held.join(other));
      states.add(owners.get(owner));
    }
    return states;
  }

  /** Whether an owner has assigned a dot: else it is that of a marker. */
  static boolean isWritten(Dot dot) {
    return dot.writer() >= FIRST_WRITER && dot.writer() < FIRST_WRITER + OWNERS;
  }

  private static Request.Write write(RandomGenerator random, long now, ClientContext seen) {
    long until = random.nextBoolean() ? 0 : now + random.nextLong(1, MILLIS);
    String number = "" + random.nextInt(1, 1000);
    return switch (random.nextInt(7)) {
      case 0 -> Writes.delete(KEY);
      case 1 -> Writes.until(Writes.put(KEY, number), until);
      case 2 -> Writes.until(Writes.put(KEY, number, seen), until);
      default -> Writes.until(Writes.addition(KEY, number), until);
    };
  }
}
