/**
 * The scrub, which finds damage on a node's disk before a client or a recovery needs the data. The
 * Dynamo paper has no counterpart; the model is the deep scrub of Ceph.
 *
 * <p>A pass reads every file that was in use at its start and still is. The scrub discards no data.
 * It passes damage to the storage, and the engines fetch the missing rows from other owners.
 */
package aitta.server.store.scrub;
