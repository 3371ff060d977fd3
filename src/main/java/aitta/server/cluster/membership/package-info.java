/**
 * Cluster membership: which nodes belong to the cluster, which are reachable, and how nodes join.
 * Dynamo (DeCandia et al., SOSP 2007), section 4.8.
 *
 * <p>Ownership and reachability are separate. The <em>ring</em> lists the nodes and the ranges that
 * each one owns. It changes only through explicit decisions and is stored on every node's disk.
 * <em>Reachability</em> comes from Pekko Cluster and from probes, and only determines which nodes
 * receive requests. A node keeps its id permanently, whereas a Pekko member is the actor system in
 * which the node currently runs.
 *
 * <p>Invariants: two rings never share a founding member ({@code BootstrapVote}), and no ring is
 * created while one of its {@code Founders} still has an earlier ring. No member is downed by a
 * timer. A member is downed only if a newer incarnation runs on the same data directory, if it is
 * unreachable and another directory holds its node id, or if it is unreachable and was removed from
 * the ring ({@code MemberDirectory}).
 *
 * <p>The node that receives a leave or remove request validates it against its own ring, and
 * notifies all other nodes before it confirms. If two concurrent requests would leave too few
 * nodes, at least one of the two receiving nodes sees both and reverts its own. If a partition
 * separates them, the merged ring keeps one leaving node as an owner ({@link
 * aitta.core.ring.Ring#placed}).
 *
 * <p>Differences from the paper: in Dynamo an operator's command creates the first ring, whereas
 * here the initial nodes vote on it. In Dynamo only seeds prevent logical partitions, whereas here
 * every node also probes the known addresses outside its cluster.
 *
 * <p>While any member is unreachable, Pekko does not admit a new member at the address of an old
 * one. A node therefore serves without waiting for Pekko, and joins in the background. Until then
 * it is an <em>outsider</em>: {@code PeerProbes} detects its failure, {@code MemberWatch} adds it
 * to the view, and {@code OutsiderReplicator} shares the ring and the settings with it. If a member
 * dies just after admitting a node, that node may remain an outsider until its next start.
 */
package aitta.server.cluster.membership;
