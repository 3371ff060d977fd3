package aitta.core.quorum;

import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import java.util.Set;

/**
 * The first phase of a write, in which the coordinator assigns the new version. An overwrite
 * normally skips reading the causal context and is checked afterwards by {@link OverwriteCheck}. If
 * that check cannot pass, this phase first reads the context from the owners.
 */
final class Preparing extends WritePhase {
  private OverwriteCheck check = OverwriteCheck.passed();
  private boolean isReading;

  Preparing(EventualWrite write) {
    super(write);
  }

  /**
   * Asks the coordinator to assign a version. If the overwrite check cannot pass, first asks it to
   * read the causal context.
   *
   * @param isInformed whether this node's replica can be expected to know all versions that the
   *     write must supersede
   */
  void begin(boolean isInformed) {
    if (write.isReplacingByTime()) {
      check = OverwriteCheck.unlessSiblingReported();
    } else if (write.request.replacesAll()) {
      check = OverwriteCheck.of(write, isInformed);
    }
    isReading = check.isFailed();
    if (isReading) {
      write.add(WriteStep.ReadContext.INSTANCE);
    } else {
      write.assign(ClientContext.NOTHING);
    }
  }

  @Override
  public void contextRead(ClientContext context, boolean isQuorum) {
    isReading = false;
    check = isQuorum ? OverwriteCheck.passed() : OverwriteCheck.unlessSiblingReported();
    write.assign(context);
  }

  @Override
  public void assigned(AssignedVersion version, boolean isStored) {
    write.become(new Replicating(write, version, check)).begin(isStored);
  }

  @Override
  public void wake(Route present) {
    if (write.isLate()) {
      write.add(new WriteStep.Fail(0, Set.of()));
      write.add(WriteStep.End.INSTANCE);
    } else {
      write.ownersAreSlow();
    }
  }

  @Override
  public boolean isReading() {
    return isReading;
  }
}
