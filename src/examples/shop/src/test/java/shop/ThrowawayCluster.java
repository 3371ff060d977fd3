package shop;

import java.io.IOException;
import java.net.*;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;

/** Runs {@code aitta node} from the PATH, as on the page "Testing an application". */
final class ThrowawayCluster implements AutoCloseable {
  final List<Process> nodes = new ArrayList<>();
  final List<String> urls = new ArrayList<>();

  ThrowawayCluster(Path folder, int size) throws Exception {
    List<String> ports = freePorts(2 * size);
    List<String> seeds = ports.stream().limit(size).map(port -> "127.0.0.1:" + port).toList();
    try {
      for (int i = 0; i < size; i++) {
        ProcessBuilder node = new ProcessBuilder("aitta", "node").directory(folder.toFile());
        node.environment().keySet().removeIf(name -> name.startsWith("AITTA_"));
        node.environment()
            .putAll(
                Map.of(
                    "AITTA_NODE_ID",
                    "n" + i,
                    "AITTA_SEEDS",
                    String.join(",", seeds),
                    "AITTA_RANGES",
                    "16",
                    "AITTA_PORT",
                    ports.get(i),
                    "AITTA_HTTP_PORT",
                    ports.get(size + i),
                    "JAVA_OPTS",
                    "-Xmx384m -XX:TieredStopAtLevel=1"));
        nodes.add(
            node.redirectErrorStream(true)
                .redirectOutput(folder.resolve(i + ".log").toFile())
                .start());
        urls.add("http://127.0.0.1:" + ports.get(size + i));
      }
      Instant deadline = Instant.now().plusSeconds(300);
      for (int i = 0; i < size; i++) {
        while (!isReady(urls.get(i))) {
          if (!nodes.stream().allMatch(Process::isAlive) || Instant.now().isAfter(deadline)) {
            throw new IOException(
                "Aitta did not start:\n" + Files.readString(folder.resolve(i + ".log")));
          }
          Thread.sleep(200);
        }
      }
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private static List<String> freePorts(int count) throws IOException {
    Set<String> ports = new HashSet<>();
    while (ports.size() < count) {
      try (ServerSocket socket = new ServerSocket(0)) {
        ports.add("" + socket.getLocalPort());
      }
    }
    return List.copyOf(ports);
  }

  private static boolean isReady(String url) {
    try {
      URLConnection probe = URI.create(url + "/health/ready").toURL().openConnection();
      probe.setReadTimeout(5000);
      probe.getInputStream().close();
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.destroyForcibly().onExit().join());
  }
}
