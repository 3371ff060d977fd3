package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.RangeMessage.RangeIncarnation;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.List;
import java.util.function.Function;

/**
 * Answer to a node that asks whether its replicas are as far as this node has ever seen them.
 * Ranges are left out where this node's own replica is catching up or still being read from disk:
 * what it knew may be gone. A new owner that was added to a lone one and has lost nothing since
 * does answer, as nobody else could.
 *
 * @param confirmed ranges
 * @param denied ranges of which this node has seen a later state
 */
public record VerificationAnswer(int[] confirmed, int[] denied) {
  /**
   * Judges positions.
   *
   * @param seen the latest position of the asking node's replica that this node heard of, by range;
   *     null for none
   */
  public static VerificationAnswer to(
      List<RangeIncarnation> positions,
      LocalReplicas replicas,
      Function<Integer, PeerPosition> seen) {
    int[] confirmed =
        positions.stream()
            .filter(
                position ->
                    knows(replicas, position) && isTrue(position, seen.apply(position.range())))
            .mapToInt(RangeIncarnation::range)
            .toArray();
    int[] denied =
        positions.stream()
            .filter(
                position ->
                    knows(replicas, position) && !isTrue(position, seen.apply(position.range())))
            .mapToInt(RangeIncarnation::range)
            .toArray();
    return new VerificationAnswer(confirmed, denied);
  }

  private static boolean knows(LocalReplicas replicas, RangeIncarnation position) {
    return replicas
        .of(position.range())
        .filter(own -> own.recovery() != RecoveryState.CATCHING_UP || own.canVerifyPeer())
        .isPresent();
  }

  private static boolean isTrue(RangeIncarnation position, PeerPosition seen) {
    return seen == null
        || seen.incarnation() == position.incarnation() && seen.seqNr() <= position.seqNr();
  }
}
