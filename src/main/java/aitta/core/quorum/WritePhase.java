package aitta.core.quorum;

import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;

/** Phase of a {@link PlainWrite}. It takes facts; those that it does not wait for come too late. */
public abstract sealed class WritePhase permits Preparing, Replicating, Answered {
  final PlainWrite write;

  WritePhase(PlainWrite write) {
    this.write = write;
  }

  /**
   * Takes what {@link WriteStep.ReadContext} has found.
   *
   * @param isQuorum whether it comes from a quorum, the coordinator included
   */
  public void contextRead(ClientContext context, boolean isQuorum) {}

  /**
   * Takes the version that was asked for with {@link WriteStep.Assign}.
   *
   * @param isStored whether this node stores it already
   */
  public void assigned(AssignedVersion version, boolean isStored) {
    write.become(new Replicating(write, version, OverwriteCheck.passed())).begin(isStored);
  }

  /** Takes the refusal to assign another version than the first. */
  public void notAssigned() {}

  /** Takes the word of a node about the version that was sent last. */
  public void replied(WriteRound.Reply reply) {}

  /**
   * Takes the refusal of an owner whose replica set is changing.
   *
   * @return whether the version is sent again in a moment; else this is a reply like others
   */
  public boolean waitsForOwners() {
    return false;
  }

  /**
   * The time of {@link PlainWrite#wakeAt} has come.
   *
   * @param present route of the key by now
   */
  public abstract void wake(Route present);

  /** Whether the result of a read is awaited. */
  public boolean isReading() {
    return false;
  }
}
