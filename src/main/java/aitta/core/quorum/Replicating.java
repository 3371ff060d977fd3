package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import java.util.HashSet;
import java.util.Set;

/** A version is on its way to the owners, and the client waits until w nodes have it on disk. */
final class Replicating extends WritePhase {
  /** What the client waits for beside acknowledgements. */
  private enum Next {
    NOTHING,
    /** Sending it again: the owners change, or are catching up. */
    OWNERS,
    /** What another version has to replace, as this one has not replaced enough. */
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
    write.send(round.start());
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
    boolean isOutdated = false;
    if (write.request.latest()
        && reply instanceof WriteRound.Stored stored
        && newer.isAt(stored, version.timestamp())) {
      isOutdated = true;
      // Kept until the check has passed, because each owner is considered only once.
      newerTimestamp = Math.max(newerTimestamp, stored.newestTimestamp());
    }
    if (next == Next.VERSION) {
      return;
    }
    if (!check.isPassed()) {
      if (next == Next.NOTHING && (isOutdated || check.isFailed())) {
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

  /**
   * Detects owners that hold a newer version of a {@code latest} bucket than the one being written.
   * Considers each owner once, and once more after it has caught up: it then knows all writes
   * acknowledged before this one began. Newer versions that arrive later are concurrent, and either
   * may win; so writers of one key do not keep assigning ever newer ones.
   */
  static final class NewerVersions {
    private record Answer(NodeId owner, boolean caughtUp) {}

    private final Set<Answer> considered = new HashSet<>();

    /** Whether that owner holds a newer version than {@code timestamp}, and is considered. */
    boolean isAt(WriteRound.Stored reply, long timestamp) {
      return considered.add(new Answer(reply.from(), reply.caughtUp()))
          && reply.newestTimestamp() > timestamp;
    }
  }

  /**
   * Finds out whether a plain overwrite has replaced all that a quorum of owners knows, although it
   * got its version from the coordinator's replica alone. Nearly always it has: then no round of
   * questions is needed before it. An owner with other versions beside it says so when it has
   * stored it.
   */
  static final class OverwriteCheck {
    private int wanted; // owners beside the coordinator that make a quorum with it
    private final Set<NodeId> waiting; // owners that have not answered
    private final boolean isNeeded;
    private int agreeing;

    private OverwriteCheck(int wanted, Set<NodeId> waiting, boolean isNeeded) {
      this.wanted = wanted;
      this.waiting = waiting;
      this.isNeeded = isNeeded;
    }

    /**
     * Creates the check of a version that is assigned without asking others. It has failed if too
     * few owners would answer, or the coordinator's replica may lack too much: then the context has
     * to be read first.
     *
     * @param isCaughtUp whether that replica has caught up
     */
    static OverwriteCheck of(NodeId self, Route route, int w, boolean isCaughtUp) {
      int n = route.owners().size();
      Set<NodeId> others = new HashSet<>(route.owners());
      boolean isPossible = others.remove(self) && w > n / 2 && isCaughtUp;
      others.retainAll(route.reachable());
      return new OverwriteCheck(isPossible ? n / 2 : n, others, true);
    }

    /**
     * Creates the check of a version whose context came from fewer owners than a quorum, as no more
     * could be reached. It has passed unless one of those that store it has something beside it.
     */
    static OverwriteCheck ofLatecomers() {
      return new OverwriteCheck(0, new HashSet<>(), true);
    }

    /** Returns the check of a version that replaces all that it has to: it has passed. */
    static OverwriteCheck passed() {
      return new OverwriteCheck(0, Set.of(), false);
    }

    /** Returns, once this has passed, the check of a version that only has a later timestamp. */
    OverwriteCheck ofSameContext() {
      return isNeeded && wanted == 0 ? ofLatecomers() : passed();
    }

    void replied(WriteRound.Reply reply) {
      if (!isNeeded) {
        return;
      }
      if (!(reply instanceof WriteRound.Stored stored)) {
        waiting.remove(reply.from());
      } else if (wanted == 0 && stored.concurrent()) {
        wanted = 1; // a latecomer has a sibling; nobody is awaited, so the check has failed
      } else if (waiting.remove(stored.from()) && stored.caughtUp() && !stored.concurrent()) {
        agreeing++;
      }
    }

    /** Whether a quorum knows nothing beside the new version. */
    boolean isPassed() {
      return agreeing >= wanted;
    }

    boolean isFailed() {
      return agreeing + waiting.size() < wanted;
    }
  }
}
