package aitta.core.version;

import java.nio.charset.StandardCharsets;

/** Owner with its own row of the object; times are in ms. */
final class Owner {
  private final long writer;
  private long counter;
  Siblings row = Siblings.EMPTY;

  Owner(int number) {
    this.writer = Dot.FIRST_RANDOM + number;
  }

  Owner live(long until, long now) {
    row = ObjectLife.updated(row, row, () -> new Dot(writer, ++counter), until, 0, now);
    return this;
  }

  /** Begins a number. */
  Owner add(String number, long now, long until) {
    Dot dot = new Dot(writer, ++counter);
    byte[] sum = number.getBytes(StandardCharsets.US_ASCII);
    Version total =
        new Version(dot, HybridTime.ofMillis(now), false, false, until, Numbers.TYPE, "", sum);
    row = row.write(Context.EMPTY, total.with(new Additions.Total(dot)));
    return this;
  }

  Owner delete(long now) {
    Version end =
        Version.tombstone(
                new Dot(writer, ++counter), HybridTime.next(row.highestTimestamp(), now), false)
            .after(ObjectEnd.of(row).ended(now));
    row = row.write(row.context(), end);
    return this;
  }

  Owner put(long until, long now) {
    Version value = Life.version(new Dot(writer, ++counter), HybridTime.ofMillis(now), false, "x");
    row = row.write(row.context(), value.expiringAt(until).after(ObjectEnd.of(row).ended(now)));
    return this;
  }

  Owner touch(long until, long now) {
    ClientContext seen = ObjectLife.timesToLive(row, now);
    long at = HybridTime.next(seen.timestamp(), now);
    Dot dot = new Dot(writer, ++counter);
    row = row.write(seen.context(), ObjectLife.timeToLive(row, dot, at, until, seen.ended()));
    return this;
  }

  /** Whether a field from some time is shown beside a row. */
  static boolean isShown(Siblings row, long writtenAt, long now) {
    Version field = Life.version(new Dot(99, 1), HybridTime.ofMillis(writtenAt), false, "x");
    return Siblings.of(field).withObject(row).hasLive(now);
  }
}
