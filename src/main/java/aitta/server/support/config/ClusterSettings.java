package aitta.server.support.config;

import java.util.List;

/**
 * Settings for the addresses of this node and for joining a cluster.
 *
 * @param name the cluster name; nodes with a different name are rejected
 * @param host the host name or IP address at which peers and clients reach this node, IPv6 without
 *     brackets
 * @param bind the address to listen on, in the same form; it may be a wildcard
 * @param port the port for connections from peers
 * @param seeds the distinct seed nodes in configured order; empty if none are configured
 * @param initialNodes the number of members that a new cluster waits for before it creates its
 *     ring, or 0 if this node only joins existing clusters
 */
public record ClusterSettings(
    String name, String host, String bind, int port, List<HostPort> seeds, int initialNodes) {

  public ClusterSettings {
    checkHost("aitta.cluster.host", host);
    InvalidSettingException.unless(
        !HostPort.isWildcard(host),
        "aitta.cluster.host",
        host,
        "must be an address at which others reach this node; to listen on all addresses set"
            + " aitta.cluster.bind (AITTA_BIND) to "
            + host);
    checkHost("aitta.cluster.bind", bind);
    seeds = seeds.stream().distinct().toList();
    for (HostPort seed : seeds) {
      InvalidSettingException.unless(
          !HostPort.isWildcard(seed.host()),
          "aitta.cluster.seeds",
          seed,
          "must be an address at which this node reaches the seed");
    }
  }

  /** Returns the address at which peers reach this node. */
  public HostPort address() {
    return new HostPort(host, port);
  }

  static ClusterSettings read(SettingReader reader) {
    String host = HostPort.canonical(reader.text("aitta.cluster.host"));
    checkHost("aitta.cluster.host", host);
    int port = reader.port("aitta.cluster.port");
    List<HostPort> seeds =
        reader.words("aitta.cluster.seeds").stream().map(ClusterSettings::seed).distinct().toList();
    return new ClusterSettings(
        reader.name("aitta.cluster.name"),
        host,
        HostPort.canonical(reader.text("aitta.cluster.bind")),
        port,
        seeds,
        reader.isAuto("aitta.cluster.initial-nodes")
            ? Math.max(1, seeds.size())
            : reader.integer("aitta.cluster.initial-nodes", 0, 1000));
  }

  private static HostPort seed(String word) {
    try {
      return HostPort.parse(word);
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingException("aitta.cluster.seeds", word, e.getMessage());
    }
  }

  private static void checkHost(String setting, String host) {
    InvalidSettingException.unless(
        HostPort.isWildcard(host) || HostPort.isHost(host),
        setting,
        host,
        "must be " + HostPort.HOST + " or an address, without a port");
  }
}
