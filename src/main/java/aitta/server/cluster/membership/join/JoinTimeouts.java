package aitta.server.cluster.membership.join;

import java.time.Duration;

/**
 * The timeouts of a node that is looking for its cluster, in milliseconds. A node's rank is its
 * position among the ring members, sorted by id.
 *
 * @param probeEvery the interval between probes before the node has joined, and between probes of
 *     missing ring members afterwards
 * @param answerLifetime how long a probe response counts as evidence that a peer is alive
 * @param seedWait how long a first seed without data looks and listens for a cluster before it
 *     forms one
 * @param rankBase how long the node with rank 0 looks for the other members of its ring
 * @param rankStep the additional wait per rank
 * @param rankCap the maximum wait for any rank
 * @param joinTimeout the timeout for a join that the peers are expected to accept
 * @param blockedJoinTimeout the timeout for a join that is known to be blocked, and the least time
 *     for which each actor system tries to join peers that respond
 * @param aloneAfter the time without a cluster after which a node with a ring serves requests by
 *     itself, and after which a node that was admitted but is not up joins again
 * @param splitCheckEvery the interval between checks for split clusters
 */
public record JoinTimeouts(
    long probeEvery,
    long answerLifetime,
    long seedWait,
    long rankBase,
    long rankStep,
    long rankCap,
    long joinTimeout,
    long blockedJoinTimeout,
    long aloneAfter,
    long splitCheckEvery) {

  /**
   * Returns the default timeouts. They let a ring member become ready within 30 seconds even if no
   * peer responds and the process starts slowly.
   */
  public static JoinTimeouts of(Duration joinTimeout) {
    return new JoinTimeouts(
        200, 2500, 2000, 4000, 2000, 16_000, joinTimeout.toMillis(), 4000, 22_000, 5000);
  }

  /**
   * Returns how long a node looks for peers before it forms a single-node cluster, in milliseconds.
   *
   * @param rank the node's position among the ring members, sorted by id
   */
  public long waitOfRank(int rank) {
    return Math.min(rankBase + rank * rankStep, rankCap);
  }
}
