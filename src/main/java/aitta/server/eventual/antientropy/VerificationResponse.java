package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeIncarnation;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The response to a restarted node that asks whether this node has ever seen a later state of its
 * replicas. A later state would prove that the restarted node has lost writes.
 *
 * <p>This node abstains for a range if its own replica is catching up or still loading, because it
 * may have lost its record of the other owners' sequence numbers. It does respond if it has lost
 * only keys to disk corruption. It also responds if it was added as the second owner of a range and
 * has lost nothing since, because no other node could confirm the first owner.
 *
 * @param confirmed ranges for which this node has seen no later state
 * @param denied ranges for which this node has seen a later state
 * @param rolledBack the denied ranges in which that state had the same incarnation. In the others,
 *     this node may only have missed that the replica got a new one
 */
public record VerificationResponse(int[] confirmed, int[] denied, int[] rolledBack) {
  /**
   * Compares the incarnations and sequence numbers that a restarted node reports with those that
   * this node has recorded for it.
   *
   * @param seen returns what this node has recorded for the restarted node's replica of a range, or
   *     null
   */
  public static VerificationResponse to(
      List<RangeIncarnation> positions,
      LocalReplicas replicas,
      Function<Integer, @Nullable PeerPosition> seen) {
    IntStream.Builder confirmed = IntStream.builder();
    IntStream.Builder denied = IntStream.builder();
    IntStream.Builder rolledBack = IntStream.builder();
    for (RangeIncarnation position : positions) {
      if (knows(replicas, position)) {
        int range = position.range();
        PeerPosition known = seen.apply(range);
        boolean isSame = known != null && known.incarnation() == position.incarnation();
        boolean isLater = known != null && (!isSame || known.seqNr() > position.seqNr());
        (isLater ? denied : confirmed).add(range);
        if (isLater && isSame) {
          rolledBack.add(range);
        }
      }
    }
    return new VerificationResponse(
        confirmed.build().toArray(), denied.build().toArray(), rolledBack.build().toArray());
  }

  private static boolean knows(LocalReplicas replicas, RangeIncarnation position) {
    return replicas
        .of(position.range())
        .filter(own ->
            own.recovery() != RecoveryState.CATCHING_UP
                || own.canVerifyPeer()
                || own.lacksAtMostKeys())
        .isPresent();
  }

  /** Returns the response as a message; see {@link RangeMessage.Confirmed} for the parameters. */
  public RangeMessage.Confirmed toMessage(long id, int[] raftRanges) {
    return new RangeMessage.Confirmed(id, confirmed, denied, rolledBack, raftRanges);
  }
}
