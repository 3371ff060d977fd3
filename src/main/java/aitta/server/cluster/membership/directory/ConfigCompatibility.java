package aitta.server.cluster.membership.directory;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings that must be equal on all nodes of a cluster.
 *
 * @param hash the name of the hash function that maps keys to the ring
 * @param wire the version of the protocol between nodes. It changes only when a rolling upgrade is
 *     impossible; compatible changes use a {@link aitta.core.codec.FeatureLevel} instead.
 */
public record ConfigCompatibility(String cluster, int ranges, int replicas, String hash, int wire) {
  /**
   * The name of the hash function with which {@code aitta.core.model.Key} maps a key to the ring.
   */
  public static final String HASH = "md5-128";

  private static final int WIRE = 3;

  /** The configuration paths of the settings that Pekko compares when a node joins. */
  public static final List<String> PATHS =
      List.of(
          "aitta-compat.cluster",
          "aitta-compat.ranges",
          "aitta-compat.replicas",
          "aitta-compat.hash",
          "aitta-compat.wire");

  public static ConfigCompatibility of(String cluster, int ranges, int replicas) {
    return new ConfigCompatibility(cluster, ranges, replicas, HASH, WIRE);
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
   * Reads the values that {@link #toConfig} wrote.
   *
   * @throws com.typesafe.config.ConfigException if a value is missing or has the wrong type
   */
  public static ConfigCompatibility of(Config config) {
    return new ConfigCompatibility(
        config.getString(PATHS.get(0)),
        config.getInt(PATHS.get(1)),
        config.getInt(PATHS.get(2)),
        config.getString(PATHS.get(3)),
        config.getInt(PATHS.get(4)));
  }

  /**
   * Returns one message for each mismatch that prevents {@code joining} from joining this cluster.
   * The list is empty if the settings are compatible.
   */
  public List<String> refusals(ConfigCompatibility joining) {
    List<String> reasons = new ArrayList<>();
    refuse(reasons, "the cluster name (AITTA_CLUSTER) is", cluster, joining.cluster);
    refuse(reasons, "the number of ranges (AITTA_RANGES) is", ranges, joining.ranges);
    refuse(reasons, "the number of replicas (AITTA_REPLICAS) is", replicas, joining.replicas);
    refuse(reasons, "the key hash function is", hash, joining.hash);
    if (wire != joining.wire) {
      reasons.add(
          String.format(
              "the cluster uses message format %d and the joining node uses format %d, so they"
                  + " cannot work together; start a separate cluster and move the data with 'aitta"
                  + " export' and 'aitta import'",
              wire, joining.wire));
    }
    return reasons;
  }

  private static void refuse(List<String> reasons, String what, Object here, Object there) {
    if (!here.equals(there)) {
      reasons.add(what + " " + here + " in the cluster but " + there + " on the joining node");
    }
  }
}
