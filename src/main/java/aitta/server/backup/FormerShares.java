package aitta.server.backup;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.core.model.NodeId;
import aitta.server.backup.continuous.StoredShare;
import aitta.server.backup.full.BackupCoordinator;
import aitta.server.backup.storage.BackupStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the shares of one-time backups whose nodes have left the cluster, and so cannot report
 * them. This succeeds only if the nodes share their storage. The methods block while they read it.
 *
 * @param members returns the current members
 */
record FormerShares(BackupStorage root, Supplier<Set<NodeId>> members) {
  /** Returns a node's finished share, unless the node is a member or its share cannot be read. */
  Optional<BackupReport.Node> find(String backup, String node) {
    if (members.get().stream().anyMatch(member -> member.value().equals(node))) {
      return Optional.empty();
    }
    BackupStorage folder = root.folder(backup).folder(node);
    try {
      return StoredShare.list(folder).kind() instanceof StoredShare.OneTime share
          ? Optional.of(
              new BackupReport.Node(
                  node,
                  State.DONE,
                  share.manifest().started(),
                  share.bytes(),
                  folder.toString(),
                  null))
          : Optional.empty();
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty(); // The node's entry in the report stays unreachable.
    }
  }

  /** Returns the report with the finished shares of the nodes that have left. */
  BackupReport addTo(BackupReport report) {
    List<BackupReport.Node> shares =
        report.nodes().stream().map(one -> find(report.name(), one.node()).orElse(one)).toList();
    return BackupCoordinator.summarize(report.name(), shares);
  }
}
