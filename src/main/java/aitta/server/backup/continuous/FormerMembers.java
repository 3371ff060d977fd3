package aitta.server.backup.continuous;

import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.storage.BackupStorage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the retention period to the files of nodes that have left the cluster.
 *
 * <p>Age alone does not decide. If node C has handed its data to B, and B's backups fail, then only
 * C's files have that data. They are therefore kept until the oldest base of every remaining node
 * is from after C's departure. No restore can go back further than those bases.
 *
 * @param backup the folder of the continuous backup, which has one folder per node
 */
record FormerMembers(BackupStorage backup, String self, Duration keep) {
  /** A node's files, with the time and the manifest of its oldest base. */
  private record History(List<Increment> files, Instant from, Manifest manifest) {}

  /** Deletes the files that no restore needs. Several nodes may do so at the same time. */
  void expire(List<String> members) throws IOException {
    for (String node : backup.list().folders()) {
      History former = members.contains(node) ? null : history(node);
      if (former != null && hasExpired(node, former)) {
        IncrementFolder folder = new IncrementFolder(backup.folder(node));
        folder.deleteSuperseded(Long.MAX_VALUE);
        // An interrupted deletion must leave no gap, which a restore would report as damage.
        Comparator<Increment> newestFirst =
            Comparator.comparingLong(Increment::to).thenComparingLong(Increment::from).reversed();
        for (Increment file : former.files().stream().sorted(newestFirst).toList()) {
          folder.delete(file);
        }
      }
    }
  }

  private boolean hasExpired(String node, History former) throws IOException {
    History own = history(self);
    if (own == null
        || !own.manifest().ring().equals(former.manifest().ring())
        || own.from().isAfter(Timeline.olderThan(keep, own.files()))) {
      return false;
    }
    for (String member : own.manifest().members()) {
      History other = history(member);
      if (other == null
          || other.manifest().members().contains(node)
          || former.files().stream().anyMatch(file -> !file.until().isBefore(other.from()))) {
        return false;
      }
    }
    return true;
  }

  /** Returns null unless the node's folder has a readable base of a continuous backup. */
  private @Nullable History history(String node) throws IOException {
    IncrementFolder folder = new IncrementFolder(backup.folder(node));
    List<Increment> files = folder.list();
    if (files.isEmpty() || files.get(0).from() != 0 || !folder.isComplete(files.get(0))) {
      return null;
    }
    try {
      IncrementHeader base = folder.header(files.get(0));
      return base.contents().isOneTime()
          ? null
          : new History(files, files.get(0).until(), base.manifest());
    } catch (BackupDamagedException e) {
      return null; // Damage in another node's folder must not make this node start a new base.
    }
  }
}
