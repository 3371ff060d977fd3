package aitta.scale;

import aitta.core.model.NodeId;
import aitta.core.quorum.ReadRound;
import aitta.core.version.Siblings;
import aitta.server.cluster.request.PeerHealth;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Simulates the latency of reads when replicas respond with heavy-tailed delays, using the
 * production code for read rounds and peer health.
 *
 * @param micros the latency of each read, sorted
 * @param asked the mean number of replica requests per read
 */
record ReadLatency(long[] micros, double asked) {
  // The default hedging delay in the configuration.
  private static final long HEDGE_AFTER_MICROS = 10_000;
  private static final List<NodeId> OWNERS =
      List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));

  private record Reply(long at, ReadRound.ReplicaRequest to) {}

  static ReadLatency of(int reads, int r, boolean hedged) {
    SplittableRandom random = new SplittableRandom(7);
    PeerHealth health = new PeerHealth(random.split());
    long[] latencies = new long[reads];
    long asked = 0;
    for (int i = 0; i < reads; i++) {
      ReadRound round =
          new ReadRound(
              new ReadRound.Plan(
                  health.order(OWNERS, OWNERS.get(0), 0), List.of(), List.of(), r, true),
              0);
      PriorityQueue<Reply> replies =
          new PriorityQueue<>((one, other) -> Long.compare(one.at(), other.at()));
      Map<NodeId, Boolean> waited = new HashMap<>();
      long now = 0;
      ReadRound.Step step = round.step();
      boolean slow = !hedged;
      while (!(step instanceof ReadRound.Respond)) {
        if (step instanceof ReadRound.SendRequests asking) {
          for (ReadRound.ReplicaRequest ask : asking.requests()) {
            asked++;
            waited.put(ask.node(), true);
            replies.add(new Reply(now + delay(random), ask));
          }
        }
        Reply next = replies.peek();
        long overdue = Math.max(HEDGE_AFTER_MICROS, health.usualMicros(waited.keySet()));
        if (!slow && next.at() > overdue) {
          slow = true;
          now = overdue;
          round.slow();
        } else {
          replies.poll();
          now = next.at();
          waited.remove(next.to().node());
          health.answered(next.to().node(), now);
          if (next.to().full()) {
            round.replied(next.to().node(), Siblings.EMPTY, true);
          } else {
            round.replied(next.to().node(), Siblings.EMPTY.digest(), true);
          }
        }
        step = round.step();
      }
      latencies[i] = now;
    }
    Arrays.sort(latencies);
    return new ReadLatency(latencies, (double) asked / reads);
  }

  /**
   * Returns the delay of one reply in µs. It is at least 500, has a Pareto tail, and occasionally
   * includes a pause of the node.
   */
  private static long delay(SplittableRandom random) {
    double tail = 500 * Math.pow(1 - random.nextDouble(), -1 / 1.6);
    double pause = random.nextInt(500) == 0 ? random.nextDouble() * 200_000 : 0;
    return (long) Math.min(2_000_000, tail + pause);
  }

  double millisOf(double quantile) {
    return micros[(int) Math.min(micros.length - 1L, (long) (quantile * micros.length))] / 1e3;
  }
}
