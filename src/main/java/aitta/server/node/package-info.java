/**
 * Startup and wiring. No request passes through this package, and nothing else in the server
 * depends on it.
 *
 * <p>A process outlives its actor systems, because a member that Pekko Cluster has removed can
 * rejoin only with a new actor system. {@code NodeProcess} runs the process, {@code NodeLoop}
 * starts each actor system on the same data directory, and {@code Node} is the guardian actor. The
 * guardian starts {@code FrontEnds} immediately, and {@code DataPlane} once the node has a ring.
 *
 * <p>The constructor of {@code DataWiring} shows how the components are connected. It delegates the
 * replicas of the two engines to {@code EventualWiring} and {@code StrongWiring}, and background
 * work to {@code RepairWiring}.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Only one process uses a data directory at a time.
 *   <li>All resources of an actor system are released before the next one starts.
 *   <li>If the process exits without being asked to, it logs the reason and uses a non-zero exit
 *       code.
 * </ul>
 */
package aitta.server.node;
