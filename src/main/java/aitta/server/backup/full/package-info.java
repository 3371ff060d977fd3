/**
 * Takes a one-time backup from two checkpoints on every node. {@link
 * aitta.server.backup.full.BackupCoordinator} drives the nodes through the steps, and {@link
 * aitta.server.backup.full.NodeBackup} executes the steps on one node. The invariants are listed in
 * {@link aitta.server.backup}.
 */
package aitta.server.backup.full;
