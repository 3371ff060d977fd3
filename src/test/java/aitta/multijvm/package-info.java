/**
 * Tests that start real processes, with one JVM per node, and kill, pause, partition or overload
 * them. Pekko's multi-JVM plugin exists only for sbt, so the fixtures in {@link aitta.cluster}
 * start the JVMs.
 */
package aitta.multijvm;
