package aitta.server.support.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks whether a node that is reachable from other machines authenticates its peers and clients.
 */
final class NetworkExposure {
  private static final String PEERS =
      "a shared secret for the nodes (run `aitta secret --file secret` once, copy the file to"
          + " every node and set AITTA_SECRET_FILE)";
  private static final String CLIENTS =
      "a tokens file for clients (run `aitta token ops admin --file tokens` and set"
          + " AITTA_TOKENS_FILE)";

  private NetworkExposure() {}

  /**
   * Rejects a node that listens beyond loopback without authenticating both peers and clients,
   * unless the operator has chosen insecure mode.
   *
   * @throws InvalidSettingException with a message that names the missing credentials and how to
   *     create them
   */
  static void requireAuthentication(ClusterSettings cluster, SecuritySettings security) {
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
        "is reachable from other machines, so authentication is required. Configure "
            + String.join(", and ", missing)
            + ". Alternatively, listen only on 127.0.0.1, or set AITTA_INSECURE=true if only trusted"
            + " nodes and clients can reach this network");
  }

  /**
   * Returns a warning for each missing protection: peer authentication, client authentication and
   * TLS. A node that listens only on loopback gets no warnings.
   */
  static List<String> warnings(Settings settings) {
    SecuritySettings security = settings.security();
    if (isLoopback(settings.cluster().bind())) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    if (!security.securesPeers()) {
      found.add(
          "Anyone who can connect to port "
              + settings.cluster().port()
              + " can act as a node, and read or delete all data. Set AITTA_SECRET_FILE, or"
              + " restrict the port to the cluster's nodes");
    }
    if (security.tokensFile().isEmpty()) {
      found.add(
          "Anyone who can connect to port "
              + settings.http().port()
              + " has admin access. Set AITTA_TOKENS_FILE, or restrict the port to trusted clients");
    }
    if (security.tls().isEmpty()) {
      found.add(
          "Tokens and data travel between clients and this node in the clear: set AITTA_TLS_CERT,"
              + " AITTA_TLS_KEY and AITTA_TLS_CA, or use a trusted network");
    }
    return found;
  }

  /** Returns whether {@code host} resolves only to loopback addresses. */
  private static boolean isLoopback(String host) {
    if (HostPort.isWildcard(host)) {
      return false;
    }
    try {
      return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      throw new InvalidSettingException(
          "aitta.cluster.bind",
          host,
          "must be an address of this machine, but the name cannot be resolved");
    }
  }
}
