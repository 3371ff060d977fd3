package aitta.server.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.UnawareOwners;
import aitta.core.quorum.WriteRound;
import aitta.core.version.AssignedVersion;
import aitta.server.peer.PeerMessage;

/**
 * Last phase of a {@link ConditionalCoordinator}: the version is on its way to the owners. It goes
 * on after the answer, until all have the version or a hint.
 */
final class ConditionalStoring implements ConditionalCoordinator.Phase {
  private final ConditionalCoordinator coordinator;
  private final RunningRequest running;
  private final AssignedVersion version;
  private final boolean fails; // whether the version makes the precondition fail
  private final SentVersion sent;
  private final WriteRound round;
  private final UnawareOwners unaware;
  private boolean isLed = true; // as far as the owners say

  ConditionalStoring(
      ConditionalCoordinator coordinator,
      AssignedVersion version,
      boolean fails,
      WriteRound round) {
    this.coordinator = coordinator;
    this.running = coordinator.running;
    this.version = version;
    this.fails = fails;
    this.sent =
        new SentVersion(
            coordinator.shared,
            coordinator.write,
            coordinator.route,
            version,
            running,
            this::store);
    this.round = round;
    this.unaware = new UnawareOwners(coordinator.route.owners(), round);
  }

  void begin() {
    coordinator.wakeAfter(coordinator.shared.fallbackAfter());
    round.startHere().forEach(sent::send);
    round.start().forEach(sent::send);
    settle();
  }

  private PeerMessage.Question store(long id) {
    PeerMessage.Store store =
        new PeerMessage.Store(
            id, coordinator.write.key(), version.siblings(), coordinator.route.epoch());
    return unaware.isDecided() ? store : coordinator.led(store);
  }

  @Override
  public void replied(NodeId from, PeerMessage.Reply reply) {
    if (sent.isAnswered(reply)) {
      if (reply instanceof PeerMessage.LeaderIs) {
        isLed = false;
        unaware.add(from).forEach(sent::send);
      } else {
        unaware.replied(sent.read(from, reply)).forEach(sent::send);
      }
      settle();
    }
  }

  @Override
  public void wake() {
    round.slow().forEach(sent::send);
    long next = running.deadlineNanos();
    if (coordinator.isLate()) {
      if (running.isAnswered()) {
        coordinator.close();
        return;
      }
      running.answer(notMet());
      next = coordinator.shared.clock().nanos() + coordinator.shared.fallbackAfter().toNanos();
    }
    running.wakeAt(next);
    settle();
  }

  private void settle() {
    if (round.isMet() && !coordinator.isLate()) {
      running.answer(
          fails
              ? new Outcome.PreconditionFailed(version.siblings())
              : sent.done(version, round.count()));
    } else if (round.isHopeless()) {
      running.answer(fails && !isLed ? ConditionalCoordinator.FOR_NEXT_LEADER : notMet());
    }
    if (running.isAnswered() && round.isOver()) {
      coordinator.close();
    }
  }

  private Outcome notMet() {
    return coordinator.notMet(round.count(), ConditionalCoordinator.UNCLEAR);
  }

  void close() {
    sent.close();
  }
}
