package aitta.server.backup.format;

import aitta.core.codec.FeatureLevel;
import java.util.List;

/** Identifies a node and its cluster in the manifests of backups. */
public record NodeIdentity(String cluster, String ring, String node, int ranges, int replicas) {
  /** Builds the {@link Manifest} of one of this node's backup files. */
  public Manifest manifest(
      String backup,
      String started,
      List<String> members,
      List<String> missing,
      String fileName,
      FeatureLevel level) {
    return new Manifest(
        Manifest.FORMAT,
        backup,
        cluster,
        ring,
        node,
        ranges,
        replicas,
        started,
        members,
        missing,
        List.of(new Manifest.SavedFile(fileName, 0)),
        level);
  }
}
