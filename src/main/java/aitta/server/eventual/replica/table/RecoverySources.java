package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.server.persistence.state.table.RowChange;

/**
 * Former owners on which a replica that is catching up can rely, in ranges with one or two owners.
 * Without them two owners could wait for each other after a crash: one to be confirmed, the other
 * to catch up.
 *
 * <p><em>[A] becomes [A, B]:</em> B can verify A after a restart, although B is catching up. Since
 * B was added, a quorum has been both. So B has acknowledged each such write itself, and knows how
 * far A was.
 *
 * <p><em>[A, B] becomes [A, C]:</em> C can catch up from B. B has all writes that were acknowledged
 * before the change, when a quorum was A and B. C has acknowledged the later ones itself.
 *
 * @param staying former owner that stays; null for none
 * @param replaced former owner that was replaced; null for none
 * @param upToEpoch newest epoch for which this holds
 */
public record RecoverySources(NodeId staying, NodeId replaced, int upToEpoch) {
  public static final RecoverySources NONE = new RecoverySources(null, null, 0);
  private static final int FORMAT = 1;

  /** Returns the sources under a new replica set, for a replica that is still catching up. */
  public RecoverySources under(ReplicaSet replicaSet, NodeId self) {
    if (replicaSet.n() <= 2
        && !replicaSet.isOwner(self)) { // a pending replica has acknowledged nothing
      return new RecoverySources(
          replicaSet.primary(),
          replicaSet.n() == 1 ? null : replicaSet.owners().get(1),
          replicaSet.epoch());
    }
    boolean none =
        staying == null
            || self.equals(staying)
            || replicaSet.epoch() > upToEpoch + 1; // owners in between are unknown
    if (none || replicaSet.n() != 2 || !replicaSet.isOwner(self)) {
      return NONE;
    }
    boolean stays = replicaSet.isOwner(staying);
    if (replaced == null) {
      return stays ? new RecoverySources(staying, null, replicaSet.epoch()) : NONE;
    }
    return new RecoverySources(
        stays ? staying : replaced, stays ? replaced : staying, replicaSet.epoch());
  }

  /** Whether this replica may confirm or deny the other owner. */
  public boolean canVerifyPeer(ReplicaSet replicaSet) {
    return staying != null
        && replaced == null
        && replicaSet.n() == 2
        && replicaSet.epoch() == upToEpoch;
  }

  /** Returns the former owner that has all this replica may lack; null for none. */
  public NodeId predecessor(ReplicaSet replicaSet, NodeId self) {
    return replicaSet.n() == 2 && replicaSet.isOwner(self) && replicaSet.epoch() == upToEpoch
        ? replaced
        : null;
  }

  /**
   * Format 1: version byte, directory id, the owner that stays, the replaced one, epoch. No row if
   * there are no sources.
   */
  public RowChange row(String directoryId) {
    byte[] row =
        new Output(64)
            .putByte(FORMAT)
            .putString(directoryId)
            .putString(staying == null ? "" : staying.value())
            .putString(replaced == null ? "" : replaced.value())
            .putVarint(upToEpoch)
            .toBytes();
    return new RowChange(RowNames.RECOVERY_SOURCES, staying == null ? null : row);
  }

  /**
   * @param row null for none
   * @param directoryId id of the data directory
   */
  public static RecoverySources decode(byte[] row, String directoryId) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row).expectFormat(FORMAT, "recovery sources");
    boolean here = in.getString().equals(directoryId);
    String staying = in.getString();
    String replaced = in.getString();
    int upToEpoch = (int) in.optional().getVarint();
    try {
      NodeId other = replaced.isEmpty() ? null : new NodeId(replaced);
      return here ? new RecoverySources(new NodeId(staying), other, upToEpoch) : NONE;
    } catch (IllegalArgumentException e) {
      throw new MalformedException(e.getMessage());
    }
  }
}
