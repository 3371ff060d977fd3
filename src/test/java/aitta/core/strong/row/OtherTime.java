package aitta.core.strong.row;

import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Rows.Row;
import java.util.function.Function;

/** Lets tests run a request with a timestamp other than that of its log entry. */
public final class OtherTime {
  private static final int MOST_IN_ENTRY = 1_000;

  private OtherTime() {}

  /**
   * Runs {@code work} at the time {@code millis} and copies its changes into {@code objects}.
   *
   * @param number the request's index within its log entry
   */
  public static <T> T run(
      ObjectStore objects, int number, long millis, Function<ObjectStore, T> work) {
    Transaction rows = objects.rows();
    long entry = (rows.lastChange() >> 20) * MOST_IN_ENTRY + number % MOST_IN_ENTRY;
    Transaction other = new Transaction(rows, entry, millis);
    T result = work.apply(new ObjectStore(other));
    for (Row row : other.effects().rows()) {
      rows.put(row.name(), row.value());
    }
    return result;
  }
}
