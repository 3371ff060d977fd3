package aitta.server.support.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Who can reach a node from other machines, and what keeps strangers among them out. */
final class Exposure {
  private static final String PEERS =
      "a secret that the nodes share (`aitta secret --file secret` makes it, once for all of them;"
          + " AITTA_SECRET_FILE names the file)";
  private static final String CLIENTS =
      "a file of tokens for clients (`aitta token ops admin --file tokens` makes it;"
          + " AITTA_TOKENS_FILE names it)";

  private Exposure() {}

  /**
   * Refuses a node that strangers could use, or join as a peer.
   *
   * @throws InvalidSettingException that says what is missing, and how to make it
   */
  static void refuseStrangers(ClusterSettings cluster, SecuritySettings security) {
    List<String> missing = new ArrayList<>();
    if (!security.securesPeers()) {
      missing.add(PEERS);
    }
    if (security.tokensFile().isEmpty()) {
      missing.add(CLIENTS);
    }
    InvalidSettingException.unless(
        missing.isEmpty() || security.insecure() || isLoopback(cluster.bind()),
        "aitta.cluster.bind",
        cluster.bind(),
        "can be reached from other machines, and nothing keeps strangers out. It takes "
            + String.join(", and ", missing)
            + ". Otherwise listen on 127.0.0.1 alone, or set AITTA_INSECURE=true where nobody but"
            + " nodes and their clients reaches this network");
  }

  /** What whoever reaches the node can do or read; empty where that is nothing. */
  static List<String> of(Settings settings) {
    SecuritySettings security = settings.security();
    if (isLoopback(settings.cluster().bind())) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    if (!security.securesPeers()) {
      found.add(
          "Whoever reaches port "
              + settings.cluster().port()
              + " is a peer, who reads and deletes everything: set AITTA_SECRET_FILE, or let nodes"
              + " alone reach it");
    }
    if (security.tokensFile().isEmpty()) {
      found.add(
          "Whoever reaches port "
              + settings.http().port()
              + " may do everything: set AITTA_TOKENS_FILE, or let clients alone reach it");
    }
    if (security.tls().isEmpty()) {
      found.add(
          "Tokens and data travel between clients and this node in the clear: set AITTA_TLS_CERT,"
              + " AITTA_TLS_KEY and AITTA_TLS_CA, or let nobody listen on the way");
    }
    return found;
  }

  /** Whether {@code host} resolves to loopback addresses only. */
  private static boolean isLoopback(String host) {
    if (HostPort.isWildcard(host)) {
      return false;
    }
    try {
      return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      throw new InvalidSettingException(
          "aitta.cluster.bind", host, "must be an address of this machine; the name is not known");
    }
  }
}
