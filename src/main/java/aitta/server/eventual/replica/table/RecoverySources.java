package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.server.persistence.state.table.RowChange;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records which former owners can help a new owner to recover, in ranges with one or two owners.
 * Without this record, two owners could deadlock after a crash. The old owner would wait for
 * confirmation that it lost no writes, while the new owner would wait for a caught-up owner to copy
 * from.
 *
 * <p><em>[A] becomes [A, B]:</em> B can confirm that A lost no writes in a restart, although B is
 * catching up. Since B was added, every quorum has included both nodes. B has therefore
 * acknowledged each of those writes and knows A's sequence number.
 *
 * <p><em>[A, B] becomes [A, C]:</em> C can catch up from B. B has all writes that were acknowledged
 * before the change, when a quorum was A and B. C has acknowledged the later writes itself.
 *
 * @param staying the former owner that remains an owner, or null
 * @param replaced the former owner that was replaced, or null
 * @param upToEpoch the newest epoch for which this record is valid
 */
public record RecoverySources(@Nullable NodeId staying, @Nullable NodeId replaced, int upToEpoch) {
  public static final RecoverySources NONE = new RecoverySources(null, null, 0);
  private static final int FORMAT = 1;

  /**
   * Returns this record updated for a new replica set. The local replica must still be catching up.
   */
  public RecoverySources under(ReplicaSet replicaSet, NodeId self) {
    if (replicaSet.n() <= 2
        // A replica that is not yet an owner has not acknowledged any write.
        && !replicaSet.isOwner(self)) {
      return new RecoverySources(
          replicaSet.primary(),
          replicaSet.n() == 1 ? null : replicaSet.owners().get(1),
          replicaSet.epoch());
    }
    boolean none =
        staying == null
            || self.equals(staying)
            // If this replica has missed an epoch, it cannot know who the owners were in between.
            || replicaSet.epoch() > upToEpoch + 1;
    if (none || replicaSet.n() != 2 || !replicaSet.isOwner(self)) {
      return NONE;
    }
    boolean stays = replicaSet.isOwner(Objects.requireNonNull(staying));
    if (replaced == null) {
      return stays ? new RecoverySources(staying, null, replicaSet.epoch()) : NONE;
    }
    return new RecoverySources(
        stays ? staying : replaced, stays ? replaced : staying, replicaSet.epoch());
  }

  /**
   * Returns whether this replica, while catching up, may verify that the range's other owner lost
   * no writes in a restart.
   */
  public boolean canVerifyPeer(ReplicaSet replicaSet) {
    return staying != null
        && replaced == null
        && replicaSet.n() == 2
        && replicaSet.epoch() == upToEpoch;
  }

  /**
   * Returns the former owner that has every write this replica may lack, or null if there is none.
   */
  public @Nullable NodeId predecessor(ReplicaSet replicaSet, NodeId self) {
    return replicaSet.n() == 2 && replicaSet.isOwner(self) && replicaSet.epoch() == upToEpoch
        ? replaced
        : null;
  }

  /**
   * Encodes this record as a row, or as a row deletion if there are no sources. Format 1 consists
   * of the format byte, the directory id, the remaining owner, the replaced owner and the epoch.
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
   * Decodes a row written by {@link #row}. Returns {@link #NONE} if the row is null or was written
   * in a data directory other than {@code directoryId}.
   */
  public static RecoverySources decode(byte @Nullable [] row, String directoryId) {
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
