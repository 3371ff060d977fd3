package aitta.server.cluster.membership.directory;

import java.util.ArrayList;
import java.util.List;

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

  public static ConfigCompatibility of(String cluster, int ranges, int replicas) {
    return new ConfigCompatibility(cluster, ranges, replicas, HASH, WIRE);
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
