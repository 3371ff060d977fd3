/**
 * Restores a backup. {@link aitta.server.backup.restore.SavedCluster} merges the backup files of
 * all nodes into batches, and {@link aitta.server.backup.restore.RestoreIntake} writes the batches
 * into a running cluster.
 *
 * <p>Invariants: all saved replicas of a range are merged before any of its keys is sent, so a
 * delete on one replica supersedes the value on another. Restoring is idempotent.
 */
package aitta.server.backup.restore;
