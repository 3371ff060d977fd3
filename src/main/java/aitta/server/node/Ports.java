package aitta.server.node;

import aitta.server.support.config.PortRange;
import aitta.server.support.config.Settings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;

/** Chooses the ports on which an actor system may listen for its peers. */
final class Ports {
  /** Lets the operating system choose a free port. */
  static final int ANY = 0;

  private Ports() {}

  /**
   * Checks that this node can listen on its address and nobody else does on its ports, before
   * anything is started.
   *
   * @throws IOException that names the address or port, and its setting
   */
  static void refuseUsed(Settings settings) throws IOException {
    String bind = settings.cluster().bind();
    refuseForeign(bind);
    refuseUsed(bind, settings.cluster().port(), "AITTA_PORT");
    refuseUsed(bind, settings.http().port(), "AITTA_HTTP_PORT");
    if (settings.redis().port() != 0) {
      refuseUsed(bind, settings.redis().port(), "AITTA_REDIS_PORT");
    }
    if (settings.redis().clusterPort() != 0) {
      refuseUsed(bind, settings.redis().clusterPort(), "AITTA_REDIS_CLUSTER_PORT");
    }
  }

  /** Refuses an address at which no port can be had. */
  static void refuseForeign(String bind) throws IOException {
    try {
      listen(bind, ANY);
    } catch (IOException e) {
      throw new IOException(
          "cannot listen at %s, which is no address of this machine (%s); AITTA_HOST has to be one,"
                  .formatted(bind, e.getMessage())
              + " or AITTA_BIND, where others reach this machine at another",
          e);
    }
  }

  private static void listen(String bind, int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(bind, port));
    }
  }

  static void refuseUsed(String bind, int port, String variable) throws IOException {
    try {
      listen(bind, port);
    } catch (IOException e) {
      throw new IOException(
          "cannot listen on port %d of %s: %s; %s chooses another"
              .formatted(port, bind, e.getMessage(), variable),
          e);
    }
  }

  /**
   * Ports to try, in order, when the last one cannot be used.
   *
   * @param configured port in the configuration
   * @param current port of the last actor system
   * @param fallback allowed ports; empty for any
   */
  static List<Integer> fallback(int configured, int current, Optional<PortRange> fallback) {
    if (fallback.isEmpty()) {
      return List.of(ANY);
    }
    List<Integer> others =
        fallback
            .get()
            .ports()
            .filter(port -> port != configured && port != current)
            .boxed()
            .toList();
    return others.isEmpty() ? List.of(configured) : others;
  }
}
