package aitta.server.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.PartsRound;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.server.coordinator.Caller.RequestTrace;
import aitta.server.peer.PeerMessage;
import java.util.List;

/** Coordinates a read of an object's fields: sends what {@link PartsRound} decides. */
final class PartsCoordinator implements Coordinator {
  private static final int REPAIR_BUDGET_MILLIS = 5_000;

  private final CoordinatorContext shared;
  private final Request.ReadParts request;
  private final RequestTrace trace;
  private final RunningRequest running;
  private final Route route;
  private final long deadlineNanos;
  private final PartsRound round;
  private final long id;
  private long held; // bytes of the pages

  private PartsCoordinator(
      CoordinatorContext shared, Request.ReadParts request, RunningRequest running) {
    this.shared = shared;
    this.request = request;
    this.trace = running.caller().trace();
    this.running = running;
    this.route = shared.routes().of(request.key());
    this.deadlineNanos = running.deadlineNanos();
    List<NodeId> here = route.owners().stream().filter(route.reachable()::contains).toList();
    this.round =
        new PartsRound(
            request.range(),
            shared.health().order(here, shared.self(), shared.clock().nanos()),
            request.r().of(route.owners().size()),
            request.strict());
    this.id = shared.peers().open((from, reply) -> running.tell(new Replied(from, reply)));
  }

  static Coordinator create(
      CoordinatorContext shared, Request.ReadParts request, RunningRequest running) {
    if (shared.reads().more().isExhausted()) {
      if (Retry.isTime(shared, running.deadlineNanos())) {
        return Retry.create(shared, running, () -> create(shared, request, running));
      }
      running.answer(new Outcome.Overloaded("this node has no memory left from other reads"));
      return ENDED;
    }
    PartsCoordinator coordinator = new PartsCoordinator(shared, request, running);
    coordinator.setAlarm();
    return coordinator.follow();
  }

  @Override
  public Coordinator onReplied(Replied message) {
    trace.add("answer of", message.from());
    if (message.reply() instanceof PeerMessage.PartsReply parts) {
      hold(parts.page());
      round.replied(message.from(), parts.page(), parts.caughtUp());
    } else if (Retry.isReplicaSetChanging(shared, message.reply())
        && Retry.isTime(shared, running.deadlineNanos())) {
      close();
      return Retry.create(shared, running, () -> create(shared, request, running));
    } else {
      round.failed(message.from());
    }
    return follow();
  }

  private void hold(PartPage page) {
    long size = page.parts().stream().mapToLong(part -> part.siblings().valueBytes()).sum();
    if (size > ReadMemory.SMALL) {
      held += size;
      shared.reads().more().use(size);
    }
  }

  @Override
  public Coordinator onWake() {
    if (shared.clock().nanos() - deadlineNanos >= 0) {
      round.late();
    } else {
      round.slow();
      setAlarm();
    }
    return follow();
  }

  private void setAlarm() {
    long now = shared.clock().nanos();
    long patience = Math.min((deadlineNanos - now) / 2, shared.fallbackAfter().toNanos());
    long hedge = now + Math.max(patience, shared.hedgeAfterMin().toNanos());
    running.wakeAt(hedge - deadlineNanos < 0 ? hedge : deadlineNanos);
  }

  private Coordinator follow() {
    PartsRound.Step step = round.step();
    if (step instanceof PartsRound.Asking asking) {
      for (PartsRound.Ask ask : asking.asks()) {
        trace.add("asked", ask.node());
        PeerMessage.FetchParts question =
            new PeerMessage.FetchParts(
                id, request.key(), request.range(), ask.parts(), route.epoch());
        shared.peers().ask(ask.node(), question, shared.budgetMillis(deadlineNanos));
      }
      return this;
    }
    int n = route.owners().size();
    if (step instanceof PartsRound.Answer answer) {
      running.answer(new Outcome.PartsRead(answer.page(), answer.answered(), n));
      if (shared.clock().nanos() - deadlineNanos < 0) {
        answer.repairs().forEach((node, parts) -> parts.forEach(part -> repair(node, part)));
      }
    } else {
      PartsRound.GiveUp gaveUp = (PartsRound.GiveUp) step;
      running.answer(
          new Outcome.QuorumNotMet(
              gaveUp.required(),
              gaveUp.received(),
              String.format(
                  "the fields of an object in range %s are read from %s of its owners %s, and %s"
                      + " answered within %s ms",
                  route.range(),
                  gaveUp.required(),
                  route.owners(),
                  gaveUp.received(),
                  request.timeout().toMillis())));
    }
    close();
    return ENDED;
  }

  private void repair(NodeId stale, PartPage.Part part) {
    shared.statistics().repaired();
    PeerMessage.Store store = new PeerMessage.Store(0, part.key(), part.siblings());
    shared.peers().ask(stale, store, REPAIR_BUDGET_MILLIS);
  }

  @Override
  public void close() {
    shared.peers().close(id);
    shared.reads().more().use(-held);
    held = 0;
  }
}
