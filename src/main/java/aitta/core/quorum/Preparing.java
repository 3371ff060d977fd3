package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.quorum.Replicating.OverwriteCheck;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import java.util.Set;

/** The first version is being assigned, perhaps once it is known what it has to replace. */
final class Preparing extends WritePhase {
  private OverwriteCheck check = OverwriteCheck.passed(); // of that version
  private ClientContext replaced = ClientContext.NOTHING; // by it
  private Key present; // row of another kind that a quorum was asked for; null for none
  private boolean isReading;

  Preparing(PlainWrite write) {
    super(write);
  }

  /**
   * @param isInformed whether this node's replica may be taken to know what is to be replaced
   */
  void begin(boolean isInformed) {
    if (write.isReplacingByTime()) {
      check = OverwriteCheck.ofLatecomers();
    } else if (write.request.replacesAll()) {
      check = OverwriteCheck.of(write.self, write.route, write.w(), isInformed);
    }
    isReading = check.isFailed();
    if (isReading) {
      write.add(WriteStep.ReadContext.INSTANCE);
    } else {
      write.assign(replaced);
    }
  }

  @Override
  public void contextRead(ClientContext context, boolean isQuorum) {
    isReading = false;
    if (present == null) {
      check = isQuorum ? OverwriteCheck.passed() : OverwriteCheck.ofLatecomers();
      replaced = context;
    }
    if (present == null || isQuorum) {
      write.assign(replaced);
    } else {
      fail();
    }
  }

  /**
   * An owner that was away may have missed a delete: A has a cart as a value, which B and C have
   * deleted since. So A first asks them, and learns of the delete, before it refuses a field.
   */
  @Override
  public boolean isOfOtherKind(Key other) {
    if (other.equals(present)) {
      return false;
    }
    present = other;
    isReading = true;
    write.add(new WriteStep.ReadRow(other));
    return true;
  }

  @Override
  public void assigned(AssignedVersion version, boolean isStored) {
    write.become(new Replicating(write, version, check)).begin(isStored);
  }

  @Override
  public void wake(Route present) {
    if (write.isLate()) {
      fail();
    } else {
      write.ownersAreSlow();
    }
  }

  private void fail() {
    write.add(new WriteStep.Fail(0, Set.of()));
    write.add(WriteStep.End.INSTANCE);
  }

  @Override
  public boolean isReading() {
    return isReading;
  }
}
