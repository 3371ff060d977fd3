package aitta.server.store;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.LocalHandlers;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.coordinator.CoordinatorActor;
import aitta.server.eventual.hint.HintedHandoff;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.store.admin.RepairAnswers;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.support.throttle.ServedTransfers;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Passes each request of a node, which may be this one, to the actor that handles it: a replica,
 * the hint store, a coordinator or a Raft replica. Thread-safe.
 */
public final class PeerRequests implements LocalHandlers {
  /**
   * Parts that answer questions about data.
   *
   * @param ranges number of ranges of the ring
   * @param owners answers questions about replica sets; returns false for other ones
   * @param served throttles the data that other nodes fetch for their replicas
   * @param asked called for each request of another node
   * @param saving whether a backup still needs the tombstones of a range: if only some of the saved
   *     replicas had one, a restore would bring back deleted data
   */
  public record DataParts(
      int ranges,
      ReplicaRouter replicas,
      RaftRouter logs,
      ActorRef<HintedHandoff.Command> hints,
      Consumer<CoordinatorActor.Accept> coordinators,
      RepairAnswers repairs,
      BiPredicate<PeerMessage.Question, ActorRef<PeerMessage.Reply>> owners,
      ServedTransfers served,
      Runnable asked,
      Predicate<RangeMessage.ApproveCollection> saving) {}

  private LocalHandlers others; // published by the write to data
  private volatile DataParts data;

  /**
   * Begins to pass requests on. Earlier ones got no response. To be called once.
   *
   * @param services handles the requests that concern none of the parts
   */
  public void open(DataParts parts, LocalHandlers services) {
    others = services;
    data = parts;
  }

  @Override
  public void answer(
      NodeId from,
      PeerMessage.Question question,
      long deadlineNanos,
      ActorRef<PeerMessage.Reply> replyTo) {
    DataParts parts = data;
    if (parts == null
        || parts.repairs.to(from, question, replyTo)
        || parts.owners.test(question, replyTo)) {
      return;
    }
    if (question instanceof PeerMessage.OfReplica ofReplica) {
      int range = ofReplica.key().range(parts.ranges);
      if (!from.equals(parts.replicas.self())) {
        parts.asked.run();
      }
      parts.replicas.ask(
          range, new ReplicaGuardian.PeerRequest(from, question, deadlineNanos, replyTo));
    } else if (question instanceof PeerMessage.Forward forward) {
      parts.coordinators.accept(new CoordinatorActor.Accept(forward, deadlineNanos, replyTo));
    } else if (parts.logs.answer(from, question, deadlineNanos, replyTo)) {
      return;
    } else if (question instanceof RangeMessage.HintsAbout about) {
      parts.hints.tell(new HintedHandoff.PeerRequest(about, deadlineNanos, replyTo));
    } else if (question instanceof PeerMessage.OfHints ofHints) {
      parts.hints.tell(new HintedHandoff.PeerRequest(ofHints, deadlineNanos, replyTo));
    } else if (question instanceof RangeMessage.ApproveCollection approve
        && parts.saving.test(approve)) {
      replyTo.tell(
          new PeerMessage.Refused(
              question.id(), PeerMessage.Reason.NOT_CAUGHT_UP, "a backup has not saved them"));
    } else if (question instanceof OwnerMessage.OfOwners ofOwners) {
      int range = ofOwners.range();
      parts.replicas.ask(
          range, new ReplicaGuardian.PeerRequest(from, question, deadlineNanos, replyTo));
    } else if (isToBeFilledWith(question) && !from.equals(parts.replicas.self())) {
      parts.served.answer(
          () ->
              parts.replicas.ask(
                  ((RangeMessage.OfRange) question).range(),
                  new ReplicaGuardian.PeerRequest(from, question, deadlineNanos, replyTo)));
    } else if (question instanceof RangeMessage.OfRange ofRange) {
      int range = ofRange.range();
      parts.replicas.ask(
          range, new ReplicaGuardian.PeerRequest(from, question, deadlineNanos, replyTo));
    } else {
      others.answer(from, question, deadlineNanos, replyTo);
    }
  }

  private static boolean isToBeFilledWith(PeerMessage.Question question) {
    return question instanceof RangeMessage.FetchSiblings
        || question instanceof RangeMessage.ListKeys;
  }

  /** Counts the responses whose rate is limited, see {@link #isToBeFilledWith}. */
  @Override
  public void responded(PeerMessage.Reply response) {
    if (response instanceof RangeMessage.SiblingsPage || response instanceof RangeMessage.KeyList) {
      data.served.sent(PeerFormat.sizeOf(response));
    }
  }
}
