package aitta.core.quorum;

import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;

/**
 * Second phase of a write: a version is on its way to the owners, and the client waits until w
 * nodes have it on disk. If the version turns out not to replace enough, another one is assigned,
 * which gets its own instance of this phase.
 */
final class Replicating extends WritePhase {
  /** What the write waits for, in addition to acknowledgements. */
  private enum Next {
    NOTHING,
    /** A moment to send the version again, because the owners are changing or catching up. */
    OWNERS,
    /** The context that another version has to replace. */
    CONTEXT,
    /** That other version. */
    VERSION
  }

  private final AssignedVersion version;
  private final OverwriteCheck check;
  private OverwriteCheck nextCheck = OverwriteCheck.passed(); // of the version after this one
  private NewerVersions newer = new NewerVersions();
  private WriteRound round;
  private int epoch; // of the owners in that round
  private Next next = Next.NOTHING;
  private long newerTimestamp; // of the key, which the next version has to exceed; 0 for none

  Replicating(PlainWrite write, AssignedVersion version, OverwriteCheck check) {
    super(write);
    this.version = version;
    this.check = check;
    this.round = write.round();
    this.epoch = write.route.epoch();
  }

  void begin(boolean isStored) {
    write.add(new WriteStep.Replicate(version, isStored));
    write.send(write.isOwner() ? round.start() : round.startAsFallback());
    if (!isStored) {
      write.send(round.startHere());
    }
    if (write.isSlow) {
      write.send(round.slow());
    }
    answerIfDecided();
  }

  @Override
  public void replied(WriteRound.Reply reply) {
    write.send(round.replied(reply));
    if (!reply.from().equals(write.self)) {
      check.replied(reply);
    }

    if (write.request.latest()
        && reply instanceof WriteRound.Stored stored
        && newer.isAt(stored, version.timestamp())) {

      // Kept until the check has passed, because each owner is considered only once.
      newerTimestamp = Math.max(newerTimestamp, stored.newestTimestamp());
    }
    if (next == Next.VERSION) {
      return;
    }
    if (!check.isPassed()) {
      if (next == Next.NOTHING && (newerTimestamp != 0 || check.isFailed())) {
        readContext();
      }
    } else if (newerTimestamp != 0) {
      replaceNewer();
    } else {
      answerIfDecided();
    }
  }

  private void readContext() {
    next = Next.CONTEXT;
    write.rereads++;
    write.add(WriteStep.ReadContext.INSTANCE);
  }

  @Override
  public void contextRead(ClientContext context, boolean isQuorum) {
    if (next == Next.CONTEXT) {
      nextCheck =
          !isQuorum && write.mayReadAgain()
              ? OverwriteCheck.ofLatecomers()
              : OverwriteCheck.passed();
      assignAnother(context);
    }
  }

  /** Has a later version assigned: those acknowledged before must not win over this write. */
  private void replaceNewer() {
    if (write.mayAssign()) {
      nextCheck = check.ofSameContext();
      assignAnother(ClientContext.NOTHING);
    } else if (write.isStrictQuorum()) {
      fail();
    } else {
      answerIfDecided();
    }
  }

  private void assignAnother(ClientContext read) {
    next = Next.VERSION;
    write.assign(read.join(new ClientContext(Context.ofDot(version.dot()), newerTimestamp)));
  }

  @Override
  public void assigned(AssignedVersion another, boolean isStored) {
    write.become(new Replicating(write, another, nextCheck)).begin(isStored);
  }

  @Override
  public void notAssigned() {
    fail();
  }

  @Override
  public boolean waitsForOwners() {
    boolean isTime = write.isTimeForOwners();
    if (isTime && next != Next.VERSION) {
      next = Next.OWNERS;
      write.wakeWithOwners();
    }
    return isTime;
  }

  @Override
  public void wake(Route present) {
    if (write.isLate()) {
      fail();
      return;
    }
    if (next == Next.OWNERS) {
      next = Next.NOTHING;
      sendAgain(present);
    } else if (next == Next.NOTHING && !check.isPassed()) {
      readContext();
    } else {
      write.replaceSilent(round);
      answerIfDecided();
    }
  }

  /**
   * Sends the version again. Owners of another epoch are sent everything: acknowledgements of two
   * epochs do not add up to a quorum of either.
   */
  private void sendAgain(Route present) {
    write.route = present;
    if (!check.isPassed()) {
      readContext();
      return;
    }
    write.wakeAfterPatience();
    if (present.epoch() == epoch) {
      write.send(round.again());
      answerIfDecided();
    } else {
      newer = new NewerVersions();
      round = write.round();
      epoch = present.epoch();
      begin(false);
    }
  }

  /**
   * The one place where a plain write succeeds: w nodes have its version on disk, and it has
   * replaced what it had to. It fails as soon as w can no longer be reached.
   */
  private void answerIfDecided() {
    if (next == Next.VERSION || !check.isPassed()) {
      return; // this version may not be the last one
    }
    if (next == Next.CONTEXT) {
      next = Next.NOTHING;
    }
    if (round.isMet()) {
      write.add(new WriteStep.Succeed(round.count()));
      write.become(new Answered(write, round)).settle();
    } else if (next == Next.NOTHING && !round.catchingUp().isEmpty() && write.isTimeForOwners()) {
      next = Next.OWNERS;
      write.wakeAfterPatience();
    } else if (next == Next.NOTHING && round.isHopeless()) {
      fail();
    }
  }

  private void fail() {
    // w nodes may have a version that has not replaced enough; a failure must not report w.
    int count = Math.min(round.count(), write.w() - 1);
    write.add(new WriteStep.Fail(count, round.catchingUp()));
    write.become(new Answered(write, round)).settle();
  }

  @Override
  public boolean isReading() {
    return next == Next.CONTEXT;
  }
}
