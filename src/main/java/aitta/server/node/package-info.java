/**
 * Starts a node and connects its components. No request passes through this package, and nothing
 * else in the server depends on it.
 *
 * <p>A process may run several actor systems in sequence, because a member that Pekko Cluster has
 * removed can rejoin only with a new actor system. {@code NodeProcess} runs the process, {@code
 * NodeLoop} starts each actor system on the same data directory, and {@code Node} is the guardian
 * actor. The guardian starts {@code FrontEnds} immediately, and {@code DataPlane} once the node has
 * a ring.
 *
 * <p>The simulation assembles its nodes with the same classes as production. {@code Lifecycle}
 * decides what happens between actor systems and creates the guardian. {@code EngineWiring} creates
 * both storage engines from an {@code EngineSetup}. It starts the Raft groups, {@code
 * EventualWiring} creates the eventual replicas, and {@code RepairWiring} creates the background
 * work. {@code DataWiring} gives the engines RocksDB and Artery, and adds the services that are
 * built on them.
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
