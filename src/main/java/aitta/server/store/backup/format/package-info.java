/**
 * The layout of a backup on disk. Each node writes its files (its <em>share</em>) into its own
 * folder, together with a manifest and the cluster's secrets. This package defines that folder, and
 * reads the replicas saved in it.
 *
 * <p>Invariants: reading a backup never writes to its folder. Damage is reported as an exception
 * that names the file or folder.
 */
package aitta.server.store.backup.format;
