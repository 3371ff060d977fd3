package aitta.server.membership.directory;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Settings that must be equal on all nodes of a cluster.
 *
 * @param hash name of the hash that places keys on the ring
 * @param wire version of the messages between nodes. It only keeps out the builds before the range
 *     logs; later ones differ by their {@link aitta.core.codec.FeatureLevel}
 */
public record ConfigCompatibility(String cluster, int ranges, int replicas, String hash, int wire) {
  /** Hash by which {@code aitta.core.model.Key} places a key. */
  public static final String HASH = "md5-128";

  /** Builds before the range logs have 1, and refuse any other. */
  private static final int WITH_LOGS = 2;

  /** Paths of the values in the configuration that Pekko compares when a node joins. */
  public static final List<String> PATHS =
      List.of(
          "aitta-compat.cluster",
          "aitta-compat.ranges",
          "aitta-compat.replicas",
          "aitta-compat.hash",
          "aitta-compat.wire");

  public ConfigCompatibility {
    wire = wire == 0 ? WITH_LOGS : wire; // the first builds with logs tell none
  }

  public static ConfigCompatibility of(String cluster, int ranges, int replicas) {
    return new ConfigCompatibility(cluster, ranges, replicas, HASH, WITH_LOGS);
  }

  public Config toConfig() {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put(PATHS.get(0), cluster);
    values.put(PATHS.get(1), ranges);
    values.put(PATHS.get(2), replicas);
    values.put(PATHS.get(3), hash);
    values.put(PATHS.get(4), wire);
    return ConfigFactory.parseMap(values, "what all nodes must agree on");
  }

  /**
   * @throws com.typesafe.config.ConfigException if a value is missing or of another type
   */
  public static ConfigCompatibility of(Config config) {
    return new ConfigCompatibility(
        config.getString(PATHS.get(0)),
        config.getInt(PATHS.get(1)),
        config.getInt(PATHS.get(2)),
        config.getString(PATHS.get(3)),
        config.hasPath(PATHS.get(4)) ? config.getInt(PATHS.get(4)) : 0);
  }

  /**
   * Explains each difference that keeps {@code joining} out of this cluster; empty if it may join.
   */
  public List<String> refusals(ConfigCompatibility joining) {
    List<String> reasons = new ArrayList<>();
    refuse(reasons, "the cluster is named (AITTA_CLUSTER)", cluster, joining.cluster);
    refuse(reasons, "the number of ranges (AITTA_RANGES) is", ranges, joining.ranges);
    refuse(reasons, "the number of replicas (AITTA_REPLICAS) is", replicas, joining.replicas);
    refuse(reasons, "the hash of keys is", hash, joining.hash);
    if (wire != joining.wire) {
      reasons.add(
          (wire < joining.wire ? "the cluster" : "the joining node")
              + " is of a build before the range logs, which cannot work with later ones; its data"
              + " comes over by 'aitta export' and 'aitta import'");
    }
    return reasons;
  }

  private static void refuse(List<String> reasons, String what, Object here, Object there) {
    if (!here.equals(there)) {
      reasons.add(what + " " + here + " in the cluster and " + there + " at the joining node");
    }
  }
}
