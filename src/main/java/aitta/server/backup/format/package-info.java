/**
 * What all backups have in common. Each node writes its files (its <em>share</em>) into its own
 * folder, together with a manifest and the cluster's secrets. This package defines these records,
 * merges saved replicas, and reads RocksDB checkpoints.
 *
 * <p>Invariants: reading a backup never writes to its folder. Damage is reported as an exception
 * that names the file or folder.
 */
package aitta.server.backup.format;
