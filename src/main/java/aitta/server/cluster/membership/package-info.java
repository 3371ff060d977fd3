/**
 * Members of the cluster: who belongs to it, who can be reached, and how nodes join. Dynamo
 * (DeCandia et al., SOSP 2007), section 4.8.
 *
 * <p>Two things are kept apart. The <em>ring</em> says which nodes there are and what each owns. It
 * changes only by decisions, and lies on every node's disk. <em>Reachability</em> comes from Pekko
 * Cluster, and only decides which nodes are asked. A node keeps its name for ever; a Pekko member
 * is the actor system in which it runs at the moment.
 *
 * <p>Invariants: two rings never share a founding member ({@code BootstrapVote}); clusters merge
 * only within one ring ({@code SplitMergeRule}); no member is downed by a timer, but only when a
 * newer start on the same data directory exists, when it is unreachable and another directory has
 * its name, or when it is unreachable and was removed from the ring ({@code MemberDirectory}).
 *
 * <p>The node that is asked for a leave or a removal checks it against its own ring, and tells all
 * others before it confirms. If two simultaneous requests leave too few nodes, at least one of the
 * two nodes sees both, and takes its own back. If a partition separates them, the merged ring keeps
 * one leaver as an owner ({@link aitta.core.ring.Ring#placed}).
 *
 * <p>Departures from the paper: there an operator's command makes the first ring, here a fresh
 * cluster waits for its initial nodes and has them vote. There seeds keep rings from drifting
 * apart, here every node also probes the known addresses outside its cluster.
 *
 * <p>While any member is unreachable, Pekko does not admit a new member at the address of an old
 * one. A node that restarts while another node is down therefore rejoins on a fallback port.
 */
package aitta.server.cluster.membership;
