/**
 * The fixtures of the acceptance tests in {@link aitta.contract} and {@link aitta.multijvm}, which
 * run complete Aitta nodes. The tests observe the nodes through the public interfaces: HTTP, the
 * Redis protocol, the Java client, the command line and the console.
 *
 * <p>{@link aitta.cluster.TestCluster} starts one process per node from the jar named by the system
 * property {@code aitta.jar} (default {@code target/aitta.jar}), and writes each node's output to
 * {@code target/cluster-logs/<cluster>/<node>.log}. {@link aitta.cluster.TestNetwork} gives each
 * node its own network namespace, so that a test can partition the nodes and still reach all of
 * them. Every child process is killed by its process id when its cluster is closed, or at the
 * latest when the test JVM exits.
 *
 * <p>Starting a node costs seconds of CPU time, so tests share clusters. {@link
 * aitta.cluster.SharedCluster} serves tests that inject no faults, from nodes in the test JVM.
 * {@link aitta.cluster.FaultyCluster} serves tests that kill, pause or partition nodes, and repairs
 * the cluster afterwards. Two test JVMs run concurrently, each with its own clusters and ports.
 * Tests tagged {@code extended} are too slow for every build, tests tagged {@code external} need
 * other software or root, and tests tagged {@code endurance} take minutes. They run only in the
 * Maven profiles with these names.
 *
 * <p>Invariants: all traffic stays on loopback or in namespaces that the tests create. Random
 * choices come from a printed seed, which {@code -Daitta.seed=} reproduces. A test waits for an
 * observed state rather than for a fixed time.
 *
 * <p>To run a single class: {@code mvn -q verify -Dit.test=ClientIT -Dtest=none
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
package aitta.cluster;
