package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.core.raft.Message;
import aitta.server.cluster.peer.LocalHandlers;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.store.PeerRequests;
import aitta.server.strong.table.RaftMessages;
import aitta.testing.DirectRef;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** Answers questions to a node like production, changed by the run's {@link BugHooks}. */
final class NodeAnswers implements LocalHandlers {
  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final BooleanSupplier dead;
  private ListingParts listings; // null in runs without listings
  private final PeerRequests all = new PeerRequests();

  NodeAnswers(SimulatedNode node, SimulatedCluster cluster, BooleanSupplier dead) {
    this.node = node;
    this.cluster = cluster;
    this.dead = dead;
  }

  /** Sets the parts that answer. To be called once. */
  void by(PeerRequests.DataParts parts, ListingParts lists) {
    listings = lists;
    all.open(parts, this::answerOther);
  }

  private void answerOther(
      NodeId from,
      PeerMessage.Question question,
      long deadlineNanos,
      ActorRef<PeerMessage.Reply> reply) {
    if (question instanceof FeedMessage.Watch watch) {
      node.process().watchers().answer(from, watch, reply);
    } else if (listings != null) {
      listings.answer(from, question, deadlineNanos, reply);
    }
  }

  /** The ledger hears of it all the same: it may still come as a hint. */
  private boolean isLostVersion(PeerMessage.Question question) {
    return question instanceof PeerMessage.Store
        && cluster.timeline().now() < node.losesVersionsUntil;
  }

  private boolean isLost(PeerMessage.Question question) {
    return cluster.timeline().now() < node.losesEntriesUntil
        && question instanceof PeerMessage.OfRaft ofLog
        && RaftMessages.of(ofLog).body() instanceof Message.Append append
        && !append.entries().isEmpty();
  }

  @Override
  public void answer(
      NodeId from,
      PeerMessage.Question asked,
      long deadlineNanos,
      ActorRef<PeerMessage.Reply> replied) {
    if (dead.getAsBoolean() || isLost(asked)) {
      return;
    }
    cluster.asked(node, asked);
    PeerMessage.Question question = cluster.bug().question(node, from, asked, replied);
    if (question != null && !isLostVersion(question)) {
      all.answer(
          from,
          question,
          deadlineNanos,
          DirectRef.of(
              answer -> {
                if (!dead.getAsBoolean()) {
                  cluster.answered(node, from, question, answer);
                  replied.tell(cluster.bug().reply(node, from, question, answer));
                }
              }));
    }
  }
}
