/**
 * Sends rare administrative requests between nodes, each with a typed topic. Backups, changes of a
 * bucket's consistency, lookups of deletions and the comparison of disks use it. It is not part of
 * the Dynamo paper.
 *
 * <p>Invariants: a handler never blocks, so one topic cannot delay another. A node refuses a topic
 * that it does not know, and responds even if the handler fails.
 */
package aitta.server.cluster.control;
