/**
 * Acceptance tests: Aitta as its users meet it, real JVMs that are killed, cut off and fed with
 * rubbish, judged by the HTTP contract alone. Nothing in here imports the product.
 *
 * <p>{@link aitta.cluster.TestCluster} runs {@code sh ${aitta.jar} node} once per node (the system
 * property {@code aitta.jar} defaults to {@code target/aitta.jar}) and keeps each node's output in
 * {@code target/cluster-logs/<cluster>/<node>.log}; {@link aitta.cluster.TestNetwork} gives each
 * node a network namespace of its own, so that nodes can be cut off from each other while the test
 * still reaches all of them. Every child process is ended by its process id when its cluster is
 * closed, and at the latest when the test JVM ends.
 *
 * <p>A start of a node costs seconds of processor time, so tests share clusters: {@link
 * aitta.cluster.SharedCluster} is for those that harm nobody, {@link aitta.cluster.FaultyCluster}
 * for those that kill, freeze and cut off, and mends what they leave. Two test JVMs run at a time,
 * each with clusters and ports of its own. Tests with the tag {@code external} need other software
 * or root, and tests with the tag {@code endurance} take minutes. They run only in the Maven
 * profiles with these names.
 *
 * <p>Invariants: all traffic stays on loopback or in namespaces made here; random choices come from
 * a printed seed ({@code -Daitta.seed=} repeats one); a wait ends with a state that was observed,
 * never because time has passed.
 *
 * <p>One class alone: {@code mvn -q verify -Dit.test=CartIT -Dtest=none
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
package aitta.cluster;
