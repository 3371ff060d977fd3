package aitta.server.cluster.membership.join;

import java.time.Duration;

/**
 * Waiting times of a node that looks for its cluster, in milliseconds.
 *
 * @param probeEvery interval between probes before the node has joined
 * @param answerLifetime how long an answer shows that a peer is there
 * @param seedWait how long a fresh first seed looks for a cluster before it forms one
 * @param rankBase how long the member with the lowest id looks for the others of its ring
 * @param rankStep added for each rank above the lowest
 * @param rankCap longest wait for any rank
 * @param joinTimeout limit for a join that peers should accept
 * @param blockedPatience limit for a join that is known to be blocked
 * @param aloneAfter time without a cluster after which a node with a ring serves alone
 * @param splitCheckEvery interval between checks for split clusters
 */
public record JoinTimeouts(
    long probeEvery,
    long answerLifetime,
    long seedWait,
    long rankBase,
    long rankStep,
    long rankCap,
    long joinTimeout,
    long blockedPatience,
    long aloneAfter,
    long splitCheckEvery) {

  /**
   * Timeouts with which a node is ready within 30 s without any peer, even if the process starts
   * slowly.
   */
  public static JoinTimeouts of(Duration joinTimeout) {
    return new JoinTimeouts(
        200, 2500, 2500, 4000, 2000, 16_000, joinTimeout.toMillis(), 4000, 22_000, 5000);
  }

  /** Time for which a node of this rank looks for others before it forms a cluster alone. */
  public long waitOfRank(int rank) {
    return Math.min(rankBase + rank * rankStep, rankCap);
  }
}
