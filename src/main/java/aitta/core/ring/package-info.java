/**
 * Ownership of key ranges. {@link aitta.core.ring.Placement} computes the owners that each range
 * should have. {@link aitta.core.ring.Ring} holds the owners that it currently has, as a replica
 * set with an epoch. Dynamo, SOSP 2007, sections 4.2, 4.3, 4.6 and 6.2 (strategy 3: Q equal-sized
 * ranges).
 *
 * <h2>Placement</h2>
 *
 * Each node has one token on every range, and ranks its tokens in an order hashed from its id. A
 * range is placed on the N nodes with the lowest ranks relative to their weights, in different
 * zones if possible. No node exceeds 1.05 × its fair share (1.06 × or one range more if zones
 * require it); see Mirrokni et al., <em>Consistent Hashing with Bounded Loads</em>, 2016. Dynamo's
 * random tokens would leave shares uneven and move more data, as the right-hand columns below show.
 *
 * <p>The table was measured on 100 random rings of S nodes, for one join and one leave. It shows
 * the moved replicas relative to the minimum, the load of the fullest node relative to its fair
 * share, and the ranges of the busiest primary relative to Q / S.
 *
 * <pre>
 *                               moved         fullest  primary    moved with 64 hashed tokens
 *    S     Q  N              mean  worst                          mean  worst
 *    5   128  3              1.01   1.09        1.04     1.13     1.03   1.11
 *   12   256  3              1.06   1.15        1.05     1.13     1.09   1.24
 *   25   512  3              1.12   1.25        1.04     1.12     1.17   1.35
 *   50  1024  3              1.20   1.37        1.04     1.12     1.26   1.44
 *   16  1024  3              1.02   1.07        1.05     1.14     1.09   1.18
 *   50  8192  3              1.01   1.02        1.05     1.14     1.18   1.26
 *   12   256  3  3 zones     1.05   1.12        1.05     1.13
 *   12   256  3  6 zones     1.18   1.36        1.05     1.13
 *   48  1024  3  4 zones     1.47   1.68        1.05     1.13
 *   50  1024  5              1.08   1.16        1.05     1.12
 *   50  1024  2              1.35   1.60        1.05     1.12
 *   50  1024  1              1.70   2.13        1.03     1.03
 *   weights 0.7 to 1.3:
 *   12   256  3              1.09   1.19        1.05     1.15
 *   25   512  3              1.15   1.35        1.05     1.15
 *   50  1024  3              1.24   1.41        1.05     1.15
 * </pre>
 *
 * With all nodes in one zone, the worst case stays below 1.25 if Q × N is at least 4 × S².
 *
 * <p>A {@link aitta.core.ring.ReplicationPlan} with several regions is placed once per region, with
 * that region's nodes and number of replicas.
 *
 * <h2>Changing a replica set</h2>
 *
 * A majority of the owners in one epoch decides the owners of the next, with one Paxos instance per
 * range and epoch (Lamport, <em>Paxos Made Simple</em>, 2001). Dynamo (section 4.8) leaves this to
 * gossip and operators.
 *
 * <ul>
 *   <li>Each epoch adds, replaces or removes one owner, so majorities of successive epochs overlap.
 *   <li>An owner that has accepted the next replica set is <em>sealed</em>: until it learns the
 *       decision, its replica accepts no writes and does not count for strict reads. Any node may
 *       complete the decision.
 *   <li>The next epoch is proposed only when no owner is catching up and all owners have
 *       synchronized their data.
 *   <li>Until it has caught up, an owner that may have lost data does not vote, and a new owner
 *       does not count for strict reads.
 * </ul>
 */
package aitta.core.ring;
