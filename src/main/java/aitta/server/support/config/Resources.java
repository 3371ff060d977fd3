package aitta.server.support.config;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The memory, cores and file descriptors that a process may use, and the sizes of the thread pools
 * that follow from the cores. The dispatchers derive their own sizes; see pekko.conf and
 * reference.conf.
 *
 * @param memoryBytes the container's memory limit, or the machine's memory if there is no limit
 * @param heapBytes the usable size of the Java heap, which can be slightly less than {@code -Xmx}
 * @param fileDescriptors the number of files and sockets that the process may have open
 */
public record Resources(long memoryBytes, long heapBytes, int cores, long fileDescriptors) {
  private static final long UNKNOWN_FILE_DESCRIPTORS = 2048;

  public static Resources ofThisProcess() {
    Runtime runtime = Runtime.getRuntime();
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new Resources(
        system.getTotalMemorySize(),
        runtime.maxMemory(),
        runtime.availableProcessors(),
        system instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : UNKNOWN_FILE_DESCRIPTORS);
  }

  /** Returns the file descriptors that the tables of RocksDB may use, which is half of them. */
  public long tableDescriptors() {
    return fileDescriptors / 2;
  }

  /**
   * Returns the file descriptors that are left for clients. Peers, the event journal, backups and
   * the JVM keep a quarter of all descriptors, or 2,048 if that is less.
   */
  public long clientDescriptors() {
    return fileDescriptors - tableDescriptors() - Math.min(2048, fileDescriptors / 4);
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
