package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Transaction;
import aitta.core.version.Dot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * In-memory committed rows for tests. As on a replica, they change only by applying log entries.
 */
public final class DecidedRows implements Rows {
  final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
  long entry;
  long sought; // Counts the seeks, that is, the calls of first and last.
  public long millis = 1_000_000;
  private final long writer;

  public DecidedRows() {
    this(Dot.DECIDED);
  }

  /**
   * Creates an empty table.
   *
   * @param writer the leader's writer id
   */
  public DecidedRows(long writer) {
    this.writer = writer;
  }

  /** Advances the log time to {@code now}. The time never moves backwards. */
  public void passTo(long now) {
    millis = Math.max(millis, now);
  }

  /** Runs {@code work} in a new log entry and applies the entry. */
  public <T> T decide(Function<ObjectStore, T> work) {
    return decide(Meter.unlimited(), work);
  }

  public <T> T decide(Meter meter, Function<ObjectStore, T> work) {
    Transaction transaction = new Transaction(this, ++entry, millis, writer, meter);
    T result = work.apply(new ObjectStore(transaction));
    apply(transaction.effects());
    return result;
  }

  public void run(Consumer<ObjectStore> work) {
    decide(store -> {
      work.accept(store);
      return null;
    });
  }

  /** Runs an {@link IndexRebuild}, and returns the keys that it reports as lost. */
  List<Key> rebuild() {
    List<Key> lost = new ArrayList<>();
    IndexRebuild rebuild = new IndexRebuild(lost::add);
    boolean isDone = false;
    while (!isDone) {
      isDone = decide(objects -> rebuild.next(objects.rows()));
    }
    return lost;
  }

  void apply(EntryEffects effects) {
    for (Row row : EntryEffects.decode(effects.encode()).rows()) {
      if (row.value() == null) {
        rows.remove(row.name());
      } else {
        rows.put(row.name(), row.value());
      }
    }
  }

  @Override
  public byte[] get(byte[] row) {
    return rows.get(row);
  }

  @Override
  public Row first(byte[] from, byte[] to) {
    sought++;
    return row(rows.ceilingEntry(from), from, to);
  }

  @Override
  public Row last(byte[] from, byte[] to) {
    sought++;
    return row(rows.lowerEntry(to), from, to);
  }

  private static Row row(Map.Entry<byte[], byte[]> entry, byte[] from, byte[] to) {
    return entry == null
            || Arrays.compareUnsigned(entry.getKey(), from) < 0
            || Arrays.compareUnsigned(entry.getKey(), to) >= 0
        ? null
        : new Row(entry.getKey(), entry.getValue());
  }

  /** Returns the names of all rows except those of the change index. */
  public List<byte[]> ofObjects() {
    return rows.keySet().stream().filter(row -> "dekxy".indexOf(row[2]) < 0).toList();
  }

  void assertSameAs(DecidedRows other) {
    assertThat(rows.keySet()).containsExactlyElementsOf(other.rows.keySet());
    rows.forEach((row, value) -> assertThat(value).isEqualTo(other.rows.get(row)));
  }
}
