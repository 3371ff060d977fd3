package aitta.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Allocates unused TCP ports on the loopback address.
 *
 * <p>The ports are below the ephemeral range, so that an outgoing connection cannot take the port
 * of a node that is temporarily down. For the same reason, each concurrent test JVM has its own
 * block of ports.
 */
public final class FreeTestPorts {
  private static final int FIRST = 15_000;
  private static final int END = 21_000;
  private static final int FORKS = 4;
  private static final int SHARE = (END - FIRST) / FORKS;

  /** The index of this JVM among the test JVMs that run concurrently. */
  static final int FORK = Integer.getInteger("aitta.fork", 0) % FORKS;

  // Unseeded, so that concurrent test runs pick different ports.
  private static final Random CHOICE = new Random();
  private static final Set<Integer> TAKEN = new HashSet<>();

  private FreeTestPorts() {}

  public static synchronized int free() {
    for (int tries = 0; tries < 1000; tries++) {
      int port = FIRST + FORK * SHARE + CHOICE.nextInt(SHARE);
      if (take(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no free port from " + FIRST + " to " + END);
  }

  /** Allocates {@code count} consecutive ports and returns the first. */
  public static synchronized int freeConsecutive(int count) {
    for (int tries = 0; tries < 1000; tries++) {
      int first = free();
      if (IntStream.range(first + 1, first + count).allMatch(FreeTestPorts::take)) {
        return first;
      }
    }
    throw new IllegalStateException("cannot find " + count + " consecutive free ports");
  }

  private static boolean take(int port) {
    return !TAKEN.contains(port) && isFree(port) && TAKEN.add(port);
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false; // The port is in use.
    }
  }
}
