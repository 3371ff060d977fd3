package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
  @Test
  void errorForBusyPortNamesItsEnvironmentVariable() throws IOException {
    try (ServerSocket used = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      int port = used.getLocalPort();
      // The operating system gives the reason in the user's language.
      String reason =
          catchIOException(() -> new ServerSocket(port, 1, used.getInetAddress()).close())
              .getMessage();
      assertThatThrownBy(() -> Ports.requireFree("127.0.0.1", port, "AITTA_PORT"))
          .hasMessage(
              "cannot listen on port %d of 127.0.0.1: %s; choose a free port"
                      .formatted(port, reason)
                  + " with AITTA_PORT");
    }
  }

  /** The network 192.0.2.0/24 is reserved for documentation, so no machine has an address in it. */
  @Test
  void errorForANonLocalBindAddressBlamesTheAddressRatherThanThePort() throws IOException {
    Ports.requireLocalAddress("127.0.0.1");
    for (String foreign : List.of("192.0.2.1", "no-such-host.invalid")) {
      assertThatThrownBy(() -> Ports.requireLocalAddress(foreign))
          .hasMessageContainingAll(
              foreign, "not an address of this machine", "AITTA_HOST", "AITTA_BIND")
          .hasMessageNotContaining("port");
    }
  }
}
