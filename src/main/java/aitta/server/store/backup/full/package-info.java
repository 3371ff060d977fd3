/**
 * Takes a one-time backup from two checkpoints on every node. {@link
 * aitta.server.store.backup.full.BackupCoordinator} drives the nodes through the steps, and {@link
 * aitta.server.store.backup.full.NodeBackup} executes the steps on one node. The invariants are
 * listed in {@link aitta.server.store.backup}.
 */
package aitta.server.store.backup.full;
