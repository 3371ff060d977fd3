package aitta.server.support.config;

import aitta.core.model.NodeId;
import java.nio.file.Path;

/**
 * Identity of this node.
 *
 * @param zone failure zone, by the same rule as a node id
 * @param weight share of the ring relative to other nodes, 0.1 to 100
 * @param dataDir folder of all durable data; may be relative, need not exist yet
 */
public record NodeSettings(NodeId id, String zone, double weight, Path dataDir) {
  static NodeSettings read(SettingReader reader) {
    String id = reader.name("aitta.node.id");
    // The data would otherwise lie in the parent folder.
    InvalidSettingException.unless(
        !id.equals(".") && !id.equals(".."),
        "aitta.node.id",
        id,
        "must be a name that a folder can have");
    return new NodeSettings(
        new NodeId(id),
        reader.name("aitta.node.zone"),
        reader.number("aitta.node.weight", 0.1, 100),
        reader.folder("aitta.node.data-dir"));
  }
}
