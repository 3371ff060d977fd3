package aitta.cli.load;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/** Faults that a test can inject into the write path of a {@link FakeStore}. */
final class FakeStoreFaults {
  private FakeStoreFaults() {}

  /** Returns a hook that acknowledges every write but keeps only the first value of each key. */
  static UnaryOperator<byte[]> keepingTheFirst() {
    Map<Integer, byte[]> first = new ConcurrentHashMap<>();
    return value -> first.computeIfAbsent(ByteBuffer.wrap(value).getInt(4), key -> value);
  }

  /** Returns a hook that delays each write by {@code time}. */
  static UnaryOperator<byte[]> taking(Duration time) {
    return value -> {
      long end = System.nanoTime() + time.toNanos();
      for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      return value;
    };
  }
}
