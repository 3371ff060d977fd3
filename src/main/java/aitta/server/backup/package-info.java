/**
 * Backs up a running cluster, and restores a backup into the same or another cluster. The Dynamo
 * paper has no counterpart. The files that one node contributes to a backup are called its
 * <em>share</em>.
 *
 * <p>A one-time backup is coordinated by the node that receives the request. Each node prepares and
 * takes a checkpoint of its state. Once all nodes have done so, each takes a second checkpoint, and
 * writes the data of both to one file. {@link aitta.server.backup.full.NodeBackup} writes a node's
 * share, and {@link aitta.server.backup.full.BackupCoordinator} drives the steps. Checkpoints are
 * hard links and cost little more than a flush, but writing the file may take hours. A node drops
 * out of the backup if it stalls.
 *
 * <p>A continuous backup needs no coordinator. At each interval, {@link
 * aitta.server.backup.continuous.ContinuousBackup} writes the keys that changed on the node to an
 * immutable file, an incremental backup. Compaction and restore use the same code to merge the
 * files of one node, in which the latest state of each key wins.
 *
 * <p>Both kinds write the same file format to a {@link aitta.server.backup.storage.BackupStorage},
 * which is a directory or a bucket.
 *
 * <p>{@link aitta.server.backup.StoppedNode} reads a data directory with the same readers.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A backup contains every write that was acknowledged before the backup began. Data that
 *       moves between nodes during the backup is in the old node's first checkpoint or in the new
 *       node's second checkpoint. A node deletes its first checkpoint if no data can have left the
 *       node.
 *   <li>No tombstones are garbage-collected during a one-time backup, so the saved replicas differ
 *       by at most one collection. During a continuous backup, a range runs only a limited number
 *       of collections ahead of any owner's backup. The lists of collected keys are backed up too,
 *       and remove those keys from a replica that was saved earlier. A restore skips a replica that
 *       is further behind. A collection never removes what a replica stored after it.
 *   <li>A restore merges all nodes' replicas of a range before it sends any key, so a tombstone on
 *       one node supersedes the value on another.
 *   <li>A file counts only once it is complete, which its trailer shows. A failure of the storage
 *       is never taken for damage.
 *   <li>A restored key keeps its versions if it is new to the cluster. Otherwise its values become
 *       new versions, unless the operator asks for a merge; see {@link
 *       aitta.server.backup.restore.KeyRestorer}. Restoring is idempotent.
 *   <li>Reading a backup never writes to its folder.
 * </ul>
 */
package aitta.server.backup;
