package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the leader's cost per command, with the committed rows in memory and 20 commands per log
 * entry.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ObjectStoreBenchmark {
  private static final int KEYS = 100_000;
  private static final int IN_ENTRY = 20;

  private final DecidedRows decided = new DecidedRows();
  private final Key[] values = new Key[KEYS];
  private final Key[] others = new Key[KEYS];
  private final byte[] value = new byte[100];
  private final byte[] field = {'f'};
  private int next;

  private interface Command {
    Object run(ObjectStore objects, int key);
  }

  @Setup
  public void fill() {
    for (int i = 0; i < KEYS; i++) {
      values[i] = Key.of("b", "value-" + i);
      others[i] = Key.of("b", "other-" + i);
    }
    for (int i = 0; i < KEYS; i++) {
      int key = i;
      decided.run(objects -> {
        objects.setValue(values[key], value, ObjectStore.NEVER);
        objects.fields(others[key], ObjectType.MAP).put(field, value);
      });
    }
  }

  private Object entry(Command command) {
    Transaction entry = new Transaction(decided, ++decided.entry, ++decided.millis);
    ObjectStore objects = new ObjectStore(entry);
    for (int i = 0; i < IN_ENTRY; i++) {
      next = (next + 7919) % KEYS;
      objects.atomically(() -> command.run(objects, next));
    }
    return entry.isEmpty() ? entry : entry.effects();
  }

  @Benchmark
  @OperationsPerInvocation(IN_ENTRY)
  public Object get() {
    return entry((objects, key) -> objects.value(values[key]));
  }

  @Benchmark
  @OperationsPerInvocation(IN_ENTRY)
  public Object set() {
    return entry((objects, key) -> {
      objects.setValue(values[key], value, ObjectStore.NEVER);
      return null;
    });
  }

  @Benchmark
  @OperationsPerInvocation(IN_ENTRY)
  public Object increment() {
    return entry((objects, key) -> {
      String sum = Long.toString(objects.value(values[key]).length + 1L);
      objects.changeValue(values[key], sum.getBytes(StandardCharsets.US_ASCII));
      return sum;
    });
  }

  @Benchmark
  @OperationsPerInvocation(IN_ENTRY)
  public Object putField() {
    return entry((objects, key) -> objects.fields(others[key], ObjectType.MAP).put(field, value));
  }
}
