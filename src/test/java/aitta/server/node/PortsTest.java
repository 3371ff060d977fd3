package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import aitta.server.support.config.PortRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PortsTest {
  @Test
  void operatingSystemChoosesTheFallbackPortIfNoPortRangeIsConfigured() {
    assertThat(Ports.fallback(7600, 7600, Optional.empty())).containsExactly(Ports.ANY);
  }

  @Test
  void fallbackPortsExcludeTheConfiguredAndCurrentPorts() {
    assertThat(Ports.fallback(7600, 7602, Optional.of(new PortRange(7600, 7603))))
        .containsExactly(7601, 7603);
  }

  @Test
  void configuredPortIsRetriedIfNoOtherFallbackPortIsAllowed() {
    assertThat(Ports.fallback(7600, 7601, Optional.of(new PortRange(7601, 7601))))
        .containsExactly(7600);
  }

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
