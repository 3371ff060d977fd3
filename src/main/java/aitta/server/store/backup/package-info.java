/**
 * Backup of a running cluster, and restore into the same or another cluster. Not in Dynamo.
 *
 * <p>The node that receives the request coordinates. Each node prepares, makes a checkpoint of its
 * state, and once all have done so makes a second one. {@link
 * aitta.server.store.backup.full.NodeBackup} makes a node's share, {@link
 * aitta.server.store.backup.full.BackupCoordinator} leads the nodes. Checkpoints are hard links and
 * cost little more than a flush; on another disk the files are copied, which may take hours. A node
 * drops out once its copy stands still.
 *
 * <p>A continuous backup needs no coordinator: {@link
 * aitta.server.store.backup.continuous.ContinuousBackup} saves what a node's replicas list as
 * changed since the last time, into a file that is never changed. Everything in it joins, like
 * replicas, so files of any times and nodes are merged by the same code: to fold old ones, and to
 * restore.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A backup has everything acknowledged before it began. Data that moves between nodes during
 *       the backup is in the first checkpoint of the old node or the second one of the new node.
 *       The first is deleted if nothing can have left.
 *   <li>No tombstones are collected during a backup, so saved replicas differ by one collection at
 *       most. While a continuous one goes on, a range has its next collection once all owners have
 *       saved the last. What a collection has deleted is saved, too, and deletes it in the replicas
 *       that miss it. Those that miss two are left out.
 *   <li>A restore joins what all nodes have of a range before it sends anything: a delete that one
 *       of them knows meets the value that another has.
 *   <li>A share gets its final name only once it is complete and on disk.
 *   <li>A restored key keeps its versions if it is new to the cluster. Otherwise its values become
 *       new versions, unless the operator asks for a merge; see {@link
 *       aitta.server.store.backup.restore.KeyRestorer}. Repeating a restore does no harm.
 *   <li>Reading a backup never writes to its folder.
 * </ul>
 */
package aitta.server.store.backup;
