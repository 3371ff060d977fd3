package aitta.cli.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOSupplier;

/**
 * Measures the CPU time of the server processes on this machine. It finds the processes in {@code
 * /proc} by their listening ports, so it works only on Linux and only for processes of the same
 * user.
 */
record ServerCpu(Path proc, List<Long> pids) {
  /** The CPU time that a process has used, and the bytes that it has written to disk. */
  record ResourceUsage(double userSeconds, double systemSeconds, long writtenBytes) {
    static final ResourceUsage NOTHING = new ResourceUsage(0, 0, 0);

    ResourceUsage minus(ResourceUsage before) {
      return new ResourceUsage(
          userSeconds - before.userSeconds,
          systemSeconds - before.systemSeconds,
          writtenBytes - before.writtenBytes);
    }

    ResourceUsage plus(ResourceUsage other) {
      return new ResourceUsage(
          userSeconds + other.userSeconds,
          systemSeconds + other.systemSeconds,
          writtenBytes + other.writtenBytes);
    }

    double seconds() {
      return userSeconds + systemSeconds;
    }
  }

  // Linux reports CPU time in /proc in ticks of 10 ms.
  private static final double TICKS_A_SECOND = 100;
  private static final String LISTENING = "0A";

  static ServerCpu of(List<URI> urls) {
    return of(Path.of("/proc"), urls);
  }

  static ServerCpu of(Path proc, List<URI> urls) {
    List<String> ports =
        urls.stream()
            .filter(ServerCpu::isHere)
            .map(url -> ":%04X".formatted(url.getPort()))
            .toList();
    Set<String> sockets =
        Stream.of("net/tcp", "net/tcp6")
            .flatMap(table -> orNone(() -> Files.lines(proc.resolve(table))))
            .map(line -> line.trim().split("\\s+"))
            .filter(cells -> cells.length > 9 && cells[3].equals(LISTENING))
            .filter(cells -> ports.stream().anyMatch(cells[1]::endsWith))
            .map(cells -> "socket:[" + cells[9] + "]")
            .collect(Collectors.toSet());
    return new ServerCpu(proc, sockets.isEmpty() ? List.of() : holders(proc, sockets));
  }

  private static List<Long> holders(Path proc, Set<String> sockets) {
    return orNone(() -> Files.list(proc))
        .map(process -> process.getFileName().toString())
        .filter(pid -> pid.matches("[0-9]+"))
        .filter(pid -> holdsAny(proc.resolve(pid), sockets))
        .map(Long::valueOf)
        .toList();
  }

  private static boolean holdsAny(Path process, Set<String> sockets) {
    return orNone(() -> Files.list(process.resolve("fd")))
        .flatMap(file -> orNone(() -> Stream.of(Files.readSymbolicLink(file))))
        .anyMatch(target -> sockets.contains(target.toString()));
  }

  private static boolean isHere(URI url) {
    try {
      InetAddress address = InetAddress.getByName(url.getHost());
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Reads from {@code /proc}. A process that has exited or belongs to another user yields nothing.
   */
  private static <T> Stream<T> orNone(IOSupplier<Stream<T>> source) {
    try (Stream<T> items = source.get()) {
      return items.toList().stream();
    } catch (IOException | UncheckedIOException e) {
      return Stream.empty();
    }
  }

  /** Returns the cumulative usage of each running server, by process id. */
  Map<Long, ResourceUsage> read() {
    Map<Long, ResourceUsage> used = new TreeMap<>();
    for (long pid : pids) {
      read(proc.resolve(Long.toString(pid))).ifPresent(usage -> used.put(pid, usage));
    }
    return used;
  }

  /** Returns the cumulative usage of this process, or zeros if it is unavailable. */
  static ResourceUsage self() {
    return read(Path.of("/proc/self")).orElse(ResourceUsage.NOTHING);
  }

  private static Optional<ResourceUsage> read(Path process) {
    long written =
        orNone(() -> Files.lines(process.resolve("io")))
            .filter(line -> line.startsWith("write_bytes: "))
            .mapToLong(line -> Long.parseLong(line.split(" ")[1]))
            .sum();
    // The process name is in parentheses and may contain spaces, so count fields after it.
    return orNone(() -> Stream.of(Files.readString(process.resolve("stat"))))
        .map(stat -> stat.substring(stat.lastIndexOf(')') + 2).split(" "))
        .map(cells -> new ResourceUsage(seconds(cells[11]), seconds(cells[12]), written))
        .findAny();
  }

  private static double seconds(String ticks) {
    return Long.parseLong(ticks) / TICKS_A_SECOND;
  }
}
