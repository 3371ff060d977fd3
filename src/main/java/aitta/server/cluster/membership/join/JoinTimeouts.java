package aitta.server.cluster.membership.join;

/**
 * The timing of membership probes, in milliseconds. None of these times restarts a node or forms a
 * Pekko cluster.
 *
 * @param probeEvery the interval between probes of the nodes that Pekko Cluster lacks
 * @param searchEvery the interval between probes of seeds and remembered addresses at which no
 *     member of the ring is expected
 * @param voteAfter how long a node without a ring listens for one before it votes for a new ring
 * @param serveAfter how long a node with a ring waits for silent peers before it serves
 */
public record JoinTimeouts(long probeEvery, long searchEvery, long voteAfter, long serveAfter) {
  public static final JoinTimeouts DEFAULT = new JoinTimeouts(500, 5000, 2000, 4000);
}
