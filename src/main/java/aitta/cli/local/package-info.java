/**
 * Runs a trial cluster on one machine. Each node has its own process, so that a user can kill a
 * node to simulate a machine failure.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No node outlives the {@code aitta cluster} process, even if that process is killed: each
 *       node reads a pipe that closes when its parent exits ({@link aitta.cli.local.ParentWatch}).
 *   <li>After startup, the other nodes keep running when one dies. A node that is restarted by its
 *       script is again a child of the cluster process ({@link aitta.cli.local.StartRequest}).
 *   <li>Running the same command on the same directory reuses the existing data.
 * </ul>
 */
package aitta.cli.local;
