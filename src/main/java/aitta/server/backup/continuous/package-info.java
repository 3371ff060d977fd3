/**
 * Writes incremental backups of a node at regular intervals, and compacts and reads the resulting
 * files. Each node works without a coordinator, and reads both engines through {@link
 * aitta.server.cluster.engine.LiveReplica}. A <em>part</em> is the eventual or the strong data of
 * one range. A <em>base</em> is a file with all of the node's data. A one-time backup is a single
 * base; see {@link aitta.server.backup.continuous.BaseFile}.
 *
 * <p>Invariants: a finished file never changes. A failed incremental backup does not affect
 * requests, and the next one includes its changes. See also {@link aitta.server.backup}.
 */
package aitta.server.backup.continuous;
