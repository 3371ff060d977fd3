package aitta.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds latency, in both directions, to the links between one host and all others. The kernel may
 * lack {@code netem}, so peer connections are redirected through a {@link DelayingProxy} in the
 * test JVM. Existing connections are reset, because they would bypass the proxy.
 */
final class SlowLinks implements AutoCloseable {
  private final TestNetwork network;
  private final int peerPort;
  private final List<DelayingProxy> relays = new ArrayList<>();

  private SlowLinks(TestNetwork network, int peerPort) {
    this.network = network;
    this.peerPort = peerPort;
  }

  /**
   * Slows down all links of the host with index {@code slow}.
   *
   * @param delay the one-way latency to add
   */
  static SlowLinks around(TestNetwork network, int slow, int peerPort, Duration delay) {
    SlowLinks links = new SlowLinks(network, peerPort);
    try {
      DelayingProxy toSlow = links.relay(slow, delay);
      for (int other = 0; other < network.hosts(); other++) {
        if (other != slow) {
          links.redirect(slow, other, links.relay(other, delay));
          links.redirect(other, slow, toSlow);
        }
      }
      return links;
    } catch (IOException e) {
      links.close();
      throw new UncheckedIOException("Cannot relay between network namespaces.", e);
    }
  }

  private DelayingProxy relay(int target, Duration delay) throws IOException {
    InetSocketAddress peer = new InetSocketAddress(network.address(target), peerPort);
    DelayingProxy relay = new DelayingProxy(network.testAddress(), List.of(peer), delay);
    relays.add(relay);
    return relay;
  }

  private void redirect(int from, int to, DelayingProxy relay) {
    String port = Integer.toString(peerPort);
    String there = network.testAddress() + ":" + relay.port();
    network.filter(
        from,
        "-t",
        "nat",
        "-A",
        "OUTPUT",
        "-p",
        "tcp",
        "-d",
        network.address(to),
        "--dport",
        port,
        "-j",
        "DNAT",
        "--to-destination",
        there);
    network.filter(
        from,
        "-A",
        "OUTPUT",
        "-p",
        "tcp",
        "-d",
        network.address(to),
        "--dport",
        port,
        "-j",
        "REJECT",
        "--reject-with",
        "tcp-reset");
  }

  /** Returns the number of bytes that have passed through the proxies. */
  long passed() {
    return relays.stream().mapToLong(DelayingProxy::passed).sum();
  }

  /** Restores the direct links and closes the connections that went through the proxies. */
  @Override
  public void close() {
    for (int host = 0; host < network.hosts(); host++) {
      network.filter(host, "-t", "nat", "-F", "OUTPUT");
      network.filter(host, "-F", "OUTPUT");
    }
    relays.forEach(DelayingProxy::close);
  }
}
