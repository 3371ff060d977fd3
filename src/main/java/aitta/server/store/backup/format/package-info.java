/**
 * The layout of a backup on disk: the folder of a node's share, its manifest and secrets, and
 * readers for the saved replicas.
 *
 * <p>Invariants: reading a backup never writes to its folder. Damage is reported as an exception
 * that names the file or folder.
 */
package aitta.server.store.backup.format;
