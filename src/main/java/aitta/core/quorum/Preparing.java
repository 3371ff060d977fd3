package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.quorum.Replicating.OverwriteCheck;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import java.util.HashSet;
import java.util.Set;

/** The first version is being assigned, perhaps once it is known what it has to replace. */
final class Preparing extends WritePhase {
  /** What the other owners are being asked for. */
  private enum Reading {
    NOTHING,
    /** What the write has to replace. */
    CONTEXT,
    /** Whether the object has expired. */
    EXPIRY,
    /** Whether it is of another kind. */
    KIND
  }

  private OverwriteCheck check = OverwriteCheck.passed(); // of that version
  private ClientContext replaced = ClientContext.NOTHING; // by it
  private final Set<Key> asked = new HashSet<>(); // rows of another kind
  private ExpiryCheck expiryCheck = ExpiryCheck.OPEN;
  private Reading reading = Reading.NOTHING;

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
    if (check.isFailed()) {
      reading = Reading.CONTEXT;
      write.add(WriteStep.ReadContext.INSTANCE);
    } else {
      write.assign(replaced);
    }
  }

  @Override
  public void contextRead(ClientContext context, boolean isQuorum) {
    Reading done = reading;
    reading = Reading.NOTHING;
    if (done == Reading.CONTEXT) {
      check = isQuorum ? OverwriteCheck.passed() : OverwriteCheck.ofLatecomers();
      replaced = context;
    }
    if (done == Reading.EXPIRY) {
      expiryCheck = isQuorum ? ExpiryCheck.CONFIRMED : ExpiryCheck.UNCONFIRMED;
    }
    if (done == Reading.KIND && !isQuorum) {
      fail();
    } else {
      write.assign(replaced);
    }
  }

  @Override
  public ExpiryCheck expiryCheck() {
    return expiryCheck;
  }

  /**
   * An owner that was away may have missed a prolongation: A has a cart until 10:00, which B and C
   * have until 11:00. Were A to end it, an addition to a field would begin at 0. So A first asks
   * them, and goes by what it knows only if they do not answer.
   */
  @Override
  public void confirmExpiry() {
    reading = Reading.EXPIRY;
    write.add(new WriteStep.ReadRow(write.request.key().object()));
  }

  /**
   * An owner that was away may have missed a delete: A has a cart as a value, which B and C have
   * deleted since. So A first asks them, and learns of the delete, before it refuses a field. The
   * row of the object comes first: a value there may have replaced the field that is in the way.
   */
  @Override
  public boolean isOfOtherKind(Key other) {
    Key row = asked.contains(other.object()) ? other : other.object();
    if (!asked.add(row)) {
      return false;
    }
    reading = Reading.KIND;
    write.add(new WriteStep.ReadRow(row));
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
    return reading != Reading.NOTHING;
  }
}
