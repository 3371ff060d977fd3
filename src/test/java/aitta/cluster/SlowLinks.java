package aitta.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Adds latency, in both directions, to the links between groups of hosts. The kernel may lack
 * {@code netem}, so peer connections are redirected through a {@link DelayingProxy} in the test
 * JVM. Existing connections are reset, because they would bypass the proxy.
 */
public final class SlowLinks implements AutoCloseable {
  private record Link(int from, int to) {}

  private final List<Link> slowed = new ArrayList<>();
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
  public static SlowLinks around(TestNetwork network, int slow, int peerPort, Duration delay) {
    return between(network, (from, to) -> (from == slow) != (to == slow), peerPort, delay);
  }

  /** Slows down the links between the pairs of hosts that {@code isSlow} selects by index. */
  public static SlowLinks between(
      TestNetwork network, BiPredicate<Integer, Integer> isSlow, int peerPort, Duration delay) {
    SlowLinks links = new SlowLinks(network, peerPort);
    try {
      for (int to = 0; to < network.hosts(); to++) {
        DelayingProxy relay = links.relay(to, delay);
        for (int from = 0; from < network.hosts(); from++) {
          if (isSlow.test(from, to)) {
            links.redirect(from, to, relay);
          }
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
    slowed.add(new Link(from, to));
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

  /** Silently drops all packets on the slow links. */
  public void cut() {
    changeDropRules("-A");
    // Connections to a fallback port bypass the proxies.
    slowed.forEach(link -> network.cutOneWay(link.from(), link.to()));
  }

  /** Undoes {@link #cut}. The links remain slow. */
  public void heal() {
    changeDropRules("-D");
    network.heal();
  }

  private void changeDropRules(String action) {
    String ports = String.join(",", relays.stream().map(relay -> "" + relay.port()).toList());
    for (int host = 0; host < network.hosts(); host++) {
      for (String chain : List.of("OUTPUT -d", "PREROUTING -t mangle -s")) {
        String rule = "%s %s %s -p tcp -m multiport --ports %s -j DROP";
        network.filter(
            host, rule.formatted(action, chain, network.testAddress(), ports).split(" "));
      }
    }
  }

  /** Returns the number of bytes that have passed through the proxies. */
  public long passed() {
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
