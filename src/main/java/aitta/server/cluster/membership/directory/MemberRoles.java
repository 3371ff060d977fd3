package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Description of a node that does not change while its actor system runs. It travels as roles of
 * the Pekko member, {@code name=value}, so every node that sees the member knows it.
 *
 * @param start number of actor systems started on its data directory; the highest one is current
 * @param ring id of the node's ring when it started, or empty
 * @param directory id of its data directory
 * @param level number of the newest {@link aitta.core.codec.FeatureLevel} that it knows
 */
public record MemberRoles(
    NodeId node,
    String zone,
    double weight,
    HostPort http,
    long start,
    String ring,
    String directory,
    int level) {

  private static final String NONE = "none";
  private static final Set<String> NAMES =
      Set.of("node", "zone", "weight", "http", "start", "ring", "dir", "level");

  public Set<String> toRoles() {
    Set<String> roles = new TreeSet<>();
    roles.add("node=" + node);
    roles.add("zone=" + zone);
    roles.add("weight=" + weight);
    roles.add("http=" + http);
    roles.add("start=" + start);
    roles.add("ring=" + (ring.isEmpty() ? NONE : ring));
    roles.add("dir=" + directory);
    roles.add("level=" + level);
    return roles;
  }

  /** Parses the roles of a member; empty if it is not an Aitta node. */
  public static Optional<MemberRoles> of(Iterable<String> roles) {
    Map<String, String> named = new HashMap<>();
    for (String role : roles) {
      int end = role.indexOf('=');
      if (end > 0) {
        named.put(role.substring(0, end), role.substring(end + 1));
      }
    }
    if (!named.keySet().containsAll(NAMES)) {
      return Optional.empty();
    }
    try {
      String ring = named.get("ring");
      return Optional.of(
          new MemberRoles(
              new NodeId(named.get("node")),
              named.get("zone"),
              Double.parseDouble(named.get("weight")),
              HostPort.parse(named.get("http")),
              Long.parseLong(named.get("start")),
              ring.equals(NONE) ? "" : ring,
              named.get("dir"),
              Integer.parseInt(named.get("level"))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
