package aitta.cluster;

import aitta.Installed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A virtual network with one namespace per host. A bridge in a further namespace connects the hosts
 * and the test JVM.
 *
 * <p>A link is cut with a permanent neighbour (ARP) entry for a MAC address that does not exist.
 * Packets are then dropped silently, as with a pulled cable, so connections hang instead of
 * failing. A blackhole route would return an error immediately. The test JVM can still reach both
 * sides.
 *
 * <p>Addresses come from 198.18.0.0/15, which RFC 2544 reserves for network tests, so they do not
 * collide with the machine's. Namespace names contain the test JVM's process id, which keeps
 * concurrent runs apart and identifies the leftovers of killed runs.
 */
public final class TestNetwork implements AutoCloseable {
  private static final String UNUSED_MAC_ADDRESS = "02:00:00:00:de:ad";
  private static final Random CHOICE = new Random();

  private static final Pattern NAME = Pattern.compile("aitta(\\d+)x\\d+(-\\d+)?");
  private static final AtomicInteger COUNTER = new AtomicInteger();

  private final String bridge =
      "aitta" + ProcessHandle.current().pid() + "x" + COUNTER.incrementAndGet();
  private final String subnet = freeSubnet();
  private final List<String> namespaces = new ArrayList<>();
  private String hostLink; // the link in the namespace of the tests, or null if there is none
  private final int hosts;

  private TestNetwork(int hosts) {
    this.hosts = hosts;
  }

  /** Creates the network, which needs root. */
  public static TestNetwork open(int hosts) {
    Installed.requireProgram("ip", "iproute2");
    TestNetwork network = new TestNetwork(hosts);
    ChildProcesses.onShutdown(network::close);
    try {
      removeLeftovers();
      network.make();
      return network;
    } catch (IOException e) {
      network.close();
      throw new UncheckedIOException(
          "Cannot create network namespaces. Run this test as root on Linux.", e);
    }
  }

  private void make() throws IOException {
    addNamespace(bridge);
    ip("-n", bridge, "link", "add", "br0", "type", "bridge");
    ip("-n", bridge, "link", "set", "br0", "up");
    HostNetworkLock lock = HostNetworkLock.forChange();
    try (lock) {
      ip("link", "add", bridge, "type", "veth", "peer", "name", "test", "netns", bridge);
      hostLink = bridge;
      // An IPv6 address would appear only a second or two later, when the lock is already released.
      ip("link", "set", bridge, "addrgenmode", "none");
      ip("addr", "add", subnet + ".1/24", "dev", bridge);
      ip("link", "set", bridge, "up");
      plugIn("test");
    }
    for (int i = 0; i < hosts; i++) {
      addNamespace(host(i));
      ip("-n", host(i), "link", "set", "lo", "up");
      String plug = "h" + i;
      ip("-n", bridge, "link", "add", plug, "type", "veth", "peer", "eth0", "netns", host(i));
      ip("-n", host(i), "addr", "add", address(i) + "/24", "dev", "eth0");
      ip("-n", host(i), "link", "set", "eth0", "up");
      plugIn(plug);
    }
  }

  /** Deletes the namespaces left behind by test JVMs that were killed. */
  private static void removeLeftovers() throws IOException {
    for (String line : ip("netns", "list").lines().toList()) {
      Matcher name = NAME.matcher(line.split(" ")[0]);
      if (name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
        ip("netns", "del", name.group());
      }
    }
  }

  private void addNamespace(String name) throws IOException {
    ip("netns", "add", name);
    namespaces.add(name);
  }

  private void plugIn(String plug) throws IOException {
    ip("-n", bridge, "link", "set", plug, "master", "br0");
    ip("-n", bridge, "link", "set", plug, "up");
  }

  private String host(int index) {
    return bridge + "-" + index;
  }

  public String address(int index) {
    return subnet + "." + (index + 10);
  }

  /**
   * Returns the command prefix that runs a program on the given host. The prefix execs the program,
   * so the process id stays the same.
   */
  public List<String> runIn(int index) {
    return List.of("ip", "netns", "exec", host(index));
  }

  /**
   * Drops all packets between the two sides, in both directions. Links within a side are
   * unaffected.
   */
  public void cut(Set<Integer> left, Set<Integer> right) {
    for (int a : left) {
      for (int b : right) {
        cutOneWay(a, b);
        cutOneWay(b, a);
      }
    }
  }

  /**
   * Drops all packets from host {@code from} to host {@code to}. Packets in the reverse direction
   * still arrive, but TCP needs both directions and so stalls.
   */
  public void cutOneWay(int from, int to) {
    run(
        "-n",
        host(from),
        "neigh",
        "replace",
        address(to),
        "lladdr",
        UNUSED_MAC_ADDRESS,
        "dev",
        "eth0",
        "nud",
        "permanent");
  }

  /** Isolates one host by dropping all packets between it and the other hosts. */
  public void cutOff(int one) {
    Set<Integer> others = new HashSet<>();
    for (int host = 0; host < hosts; host++) {
      if (host != one) {
        others.add(host);
      }
    }
    cut(Set.of(one), others);
  }

  /** Restores all links that were cut. */
  public void heal() {
    for (int from = 0; from < hosts; from++) {
      run("-n", host(from), "neigh", "flush", "dev", "eth0", "nud", "permanent");
    }
  }

  /**
   * Drops random packets on every link between hosts, in both directions.
   *
   * @param fraction the fraction of packets to drop; 0 turns packet loss off
   */
  public void lose(double fraction) {
    for (int to = 0; to < hosts; to++) {
      filter(to, "-F", "INPUT");
      if (fraction > 0) {
        String probability = Double.toString(fraction);
        filter(
            to,
            List.of(
                "-A", "INPUT", "-m", "iprange", "--src-range", address(0) + "-" + subnet + ".254"),
            List.of(
                "-m", "statistic", "--mode", "random", "--probability", probability, "-j", "DROP"));
      }
    }
  }

  /** The test JVM's own address in this network. */
  public String testAddress() {
    return subnet + ".1";
  }

  public int hosts() {
    return hosts;
  }

  /** Runs iptables on one host. */
  public void filter(int host, String... words) {
    filter(host, List.of(words), List.of());
  }

  private void filter(int host, List<String> words, List<String> more) {
    Installed.requireProgram("iptables", "iptables");
    List<String> command = new ArrayList<>(runIn(host));
    command.addAll(List.of("iptables", "-w", "5"));
    command.addAll(words);
    command.addAll(more);
    try {
      ChildProcesses.run(command);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot change packet filter rules. This test needs a kernel with netfilter.", e);
    }
  }

  /** Deletes the namespaces, which also deletes both ends of their virtual links. */
  @Override
  public synchronized void close() {
    if (hostLink != null) {
      HostNetworkLock lock = HostNetworkLock.forChange();
      try (lock) {
        ip("link", "del", hostLink);
      } catch (IOException e) {
        System.out.println(
            "link " + hostLink + " is removed with its namespace: " + e.getMessage());
      }
      hostLink = null;
    }
    for (String name : namespaces) {
      try {
        ip("netns", "del", name);
      } catch (IOException e) {
        // Do not throw: that would hide the test's own failure and skip the remaining namespaces.
        System.out.println("network namespace " + name + " was not removed: " + e.getMessage());
      }
    }
    namespaces.clear();
  }

  private static String freeSubnet() {
    Random choice = CHOICE;
    while (true) {
      String subnet = "198." + (18 + choice.nextInt(2)) + "." + choice.nextInt(256);
      if (!isUsed(subnet)) {
        return subnet;
      }
    }
  }

  private static boolean isUsed(String subnet) {
    try {
      for (NetworkInterface link : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        for (InterfaceAddress address : link.getInterfaceAddresses()) {
          if (address.getAddress().getHostAddress().startsWith(subnet + ".")) {
            return true;
          }
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void run(String... words) {
    try {
      ip(words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String ip(String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(words));
    return ChildProcesses.run(command);
  }
}
