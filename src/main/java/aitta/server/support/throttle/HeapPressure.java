package aitta.server.support.throttle;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects that live objects nearly fill the old generation of the heap. Unlike a byte budget, this
 * measure includes every queue and every copy of a value. Not thread-safe.
 *
 * <p>The JVM measures the live objects only during a garbage collection, and a node that sheds load
 * may not need another collection for a long time. A measurement therefore counts for only one
 * second after it is first seen. A heap that is still full is soon collected and measured again.
 */
public final class HeapPressure {
  private static final int HIGH_PERCENT = 90;
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<MemoryUsage> afterCollection;
  private final LongSupplier nanos;
  private long liveBytes;
  private long seenNanos;

  /**
   * Creates a detector for a given source of measurements.
   *
   * @param afterCollection returns the usage of the old generation after its last collection
   */
  public HeapPressure(Supplier<MemoryUsage> afterCollection, LongSupplier nanos) {
    this.afterCollection = afterCollection;
    this.nanos = nanos;
  }

  /** Returns a detector for the heap of this JVM. */
  public static HeapPressure ofThisJvm(LongSupplier nanos) {
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      // The pools of the young generation support no usage threshold.
      if (pool.getType() == MemoryType.HEAP
          && pool.isUsageThresholdSupported()
          && pool.isCollectionUsageThresholdSupported()) {
        return new HeapPressure(pool::getCollectionUsage, nanos);
      }
    }
    return new HeapPressure(() -> new MemoryUsage(0, 0, 0, 0), nanos);
  }

  /** Returns whether a recent collection left the old generation nearly full. */
  public boolean isHigh() {
    MemoryUsage usage = afterCollection.get();
    long now = nanos.getAsLong();
    if (usage.getUsed() != liveBytes) {
      liveBytes = usage.getUsed();
      seenNanos = now;
    }
    return usage.getMax() > 0
        && liveBytes * 100 >= usage.getMax() * HIGH_PERCENT
        && now - seenNanos < VALID_NANOS;
  }
}
