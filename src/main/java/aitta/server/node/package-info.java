/**
 * Startup and wiring. No request passes through this package, and nothing in the server depends on
 * it.
 *
 * <p>A process outlives its actor systems, because a Pekko member that was removed can return only
 * as a new one. {@code NodeProcess} is the process, {@code NodeLoop} starts each actor system on
 * the same data directory, and {@code Node} is its guardian. The guardian starts {@code FrontEnds}
 * at once, and {@code DataPlane} when there is a ring.
 *
 * <p>The constructor of {@code DataWiring} shows which part talks to which. It leaves the replicas
 * of the two engines to {@code EventualWiring} and {@code StrongWiring}, and background work to
 * {@code RepairWiring}.
 *
 * <p>Invariants: one process uses the data directory; nothing of an actor system is in use when the
 * next one starts; the process ends by itself only with a logged reason, and with an exit code
 * other than 0.
 */
package aitta.server.node;
