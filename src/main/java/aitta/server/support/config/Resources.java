package aitta.server.support.config;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The memory and cores that a process may use, and the sizes of the thread pools that follow from
 * the cores. The dispatchers derive their own sizes; see pekko.conf and reference.conf.
 *
 * @param memoryBytes the container's memory limit, or the machine's memory if there is no limit
 * @param heapBytes the usable size of the Java heap, which can be slightly less than {@code -Xmx}
 */
public record Resources(long memoryBytes, long heapBytes, int cores) {
  private static final long UNKNOWN_FILE_DESCRIPTORS = 2048;

  public static Resources ofThisProcess() {
    Runtime runtime = Runtime.getRuntime();
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new Resources(
        system.getTotalMemorySize(), runtime.maxMemory(), runtime.availableProcessors());
  }

  /** Returns the number of files and sockets that this process may have open. */
  public static long fileDescriptors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : UNKNOWN_FILE_DESCRIPTORS;
  }

  /** Returns the number of selector threads for each client port. */
  public int socketThreads() {
    return within(cores / 4, 1, 4);
  }

  /**
   * Returns the number of Artery lanes that deserialize messages from peers. Artery chooses the
   * lane by the sending node and the recipient, so the messages of one peer to one actor stay in
   * order.
   */
  public int inboundLanes() {
    return within(cores / 4, 1, 4);
  }

  /** Returns the number of flushes and compactions that RocksDB may run concurrently. */
  public int compactionThreads() {
    return within(cores / 4, 2, 8);
  }

  private static int within(int value, int least, int most) {
    return Math.max(least, Math.min(most, value));
  }
}
