package aitta.server.cluster.membership.directory;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The attributes of a node that stay constant while its actor system runs. They are encoded as
 * Pekko member roles of the form {@code name=value}, so every node that sees the member knows them.
 *
 * @param start the number of actor systems started on the node's data directory; if a node appears
 *     as several members, the member with the highest number is current
 * @param ring the id of the node's ring at startup, or empty
 * @param directory the id of the node's data directory
 * @param level the number of the newest {@link FeatureLevel} that the node supports
 * @param port the node's port for peers, which only releases up to 2.1.0 read
 * @param foundsAlone whether the node would create a cluster by itself if its directory were empty
 * @param startedAtMillis when the actor system started, in ms since 1970. It must not be 0, which
 *     releases 2.0.0 and 2.1.0 take for a node of release 1.x.
 * @param redis the host and port of the node's plain Redis port, or empty
 * @param redisCluster the host and port of the node's port for Redis Cluster clients, or empty
 */
public record MemberRoles(
    NodeId node,
    String zone,
    double weight,
    HostPort http,
    long start,
    String ring,
    String directory,
    int level,
    int port,
    boolean foundsAlone,
    long startedAtMillis,
    String redis,
    String redisCluster) {

  private static final String NONE = "none";
  private static final Set<String> NAMES =
      Set.of("node", "zone", "weight", "http", "start", "ring", "dir", "level");

  /** Returns whether this release can run in one cluster with the node's release. */
  public boolean isSupported() {
    return level >= FeatureLevel.THIRD.number();
  }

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
    roles.add("port=" + port);
    roles.add("founds-alone=" + foundsAlone);
    roles.add("started-at=" + startedAtMillis);
    if (!redis.isEmpty()) {
      roles.add("redis=" + redis);
    }
    if (!redisCluster.isEmpty()) {
      roles.add("redis-cluster=" + redisCluster);
    }
    return roles;
  }

  /** Parses the roles of a Pekko member. Returns empty if the member is not an Aitta node. */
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
      UnaryOperator<String> role = name -> Objects.requireNonNull(named.get(name));
      String ring = role.apply("ring");
      return Optional.of(
          new MemberRoles(
              new NodeId(role.apply("node")),
              role.apply("zone"),
              Double.parseDouble(role.apply("weight")),
              HostPort.parse(role.apply("http")),
              Long.parseLong(role.apply("start")),
              ring.equals(NONE) ? "" : ring,
              role.apply("dir"),
              Integer.parseInt(role.apply("level")),
              Integer.parseInt(named.getOrDefault("port", "0")),
              Boolean.parseBoolean(named.get("founds-alone")),
              Long.parseLong(named.getOrDefault("started-at", "0")),
              named.getOrDefault("redis", ""),
              named.getOrDefault("redis-cluster", "")));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
