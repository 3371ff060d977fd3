package aitta.api.wire;

import aitta.api.BackupReport;
import java.util.List;

/**
 * The most recent backups of a cluster, returned by {@code GET /v1/cluster/backup}.
 *
 * @param backups the backups, newest first
 * @param unlisted the nodes whose backups could not be listed. Each is either unreachable, or has
 *     failed to read its backup directory
 */
public record BackupList(List<BackupReport> backups, List<BackupReport.Node> unlisted) {
  public BackupList {
    backups = List.copyOf(backups);
    unlisted = List.copyOf(unlisted);
  }
}
