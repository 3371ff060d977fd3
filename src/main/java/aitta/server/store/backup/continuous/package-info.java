/**
 * Saves the changes of a node at regular intervals, and compacts and reads the resulting files.
 * Each node works without a coordinator, and reads both engines through {@link
 * aitta.server.cluster.engine.LiveReplica}.
 *
 * <p>Invariants: a finished file never changes. A failed save does not affect requests, and the
 * next save includes its changes. See also {@link aitta.server.store.backup}.
 */
package aitta.server.store.backup.continuous;
