package aitta.simulation.bug;

import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.strong.table.RaftMessages;
import aitta.simulation.cluster.SimulatedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pekko.actor.typed.ActorRef;

/** Planted Raft bugs that {@link aitta.simulation.scenario.LostEntryScenarios} expose. */
final class LostEntryBugs {
  private LostEntryBugs() {}

  static BugHooks entryAfterGap() {
    return new AcknowledgesAfterGap();
  }

  static BugHooks oldTermCommitted() {
    return new CountsOldTerms();
  }

  static BugHooks sealedOwnerAppends() {
    return new AcknowledgesSealed();
  }

  static BugHooks previousOwnersIgnored() {
    return new BugHooks() {
      @Override
      public Members members(Members members) {
        return new Members(members.epoch(), members.owners(), List.of());
      }
    };
  }

  static BugHooks epochWithoutLeader() {
    return new BugHooks() {
      @Override
      public boolean waitsForLogs() {
        return false;
      }
    };
  }

  /**
   * Base class of bugs that rewrite a follower's response to the entries that the leader last sent
   * it.
   */
  private abstract static class RewritesAppendResponses extends BugHooks {
    private record Link(NodeId to, int range, long term) {}

    /** The Raft entries that each node last sent, by receiver, range and term. */
    private final Map<SimulatedNode, Map<Link, Message.Append>> sent = new WeakHashMap<>();

    abstract Message.Body instead(Message.Append append, Message response);

    private Map<Link, Message.Append> sentBy(SimulatedNode node) {
      return sent.computeIfAbsent(node, any -> new HashMap<>());
    }

    @Override
    public void sent(SimulatedNode node, NodeId to, PeerMessage message) {
      if (message instanceof StrongMessage.RaftPayload ofLog) {
        Message raftMessage = RaftMessages.of(ofLog);
        if (raftMessage.body() instanceof Message.Append append && !append.entries().isEmpty()) {
          sentBy(node).put(new Link(to, ofLog.range(), raftMessage.term()), append);
        }
      }
    }

    @Override
    public PeerMessage.PeerRequest rewriteRequest(
        SimulatedNode node,
        NodeId from,
        PeerMessage.PeerRequest request,
        ActorRef<PeerMessage.PeerResponse> reply) {
      if (!(request instanceof StrongMessage.RaftPayload ofLog)) {
        return request;
      }
      Message response = RaftMessages.of(ofLog);
      Message.Append append = sentBy(node).get(new Link(from, ofLog.range(), response.term()));
      return append == null ? request : RaftMessages.with(ofLog, instead(append, response));
    }
  }

  /**
   * Makes a follower acknowledge entries although it lacks the preceding entry, so the leader never
   * fills the gap.
   */
  private static final class AcknowledgesAfterGap extends RewritesAppendResponses {
    @Override
    Message.Body instead(Message.Append append, Message response) {
      return response.body() instanceof Message.AppendRejected lacks
              && lacks.index() >= append.before().index()
          ? new Message.Appended(StrongBugs.last(append))
          : response.body();
    }
  }

  /**
   * Makes a leader commit entries of earlier terms by counting replicas, which Raft forbids. The
   * follower receives the old entries without the leader's no-op entry, as if the message had been
   * full. The follower's acknowledgement is then rewritten to include the no-op entry.
   */
  private static final class CountsOldTerms extends RewritesAppendResponses {
    /**
     * Returns the message's entries of earlier terms, if they are followed by exactly one entry of
     * the current term (the leader's no-op). Otherwise returns an empty list.
     */
    private static List<Entry> older(Message.Append append, long term) {
      List<Entry> all = append.entries();
      List<Entry> older = all.stream().filter(entry -> entry.at().term() < term).toList();
      return older.size() == all.size() - 1 ? older : List.of();
    }

    @Override
    Message.Body instead(Message.Append append, Message response) {
      int older = older(append, response.term()).size();
      return response.body() instanceof Message.Appended appended
              && older > 0
              && appended.index() == append.before().index() + older
          ? new Message.Appended(appended.index() + 1)
          : response.body();
    }

    @Override
    public PeerMessage.PeerRequest rewriteRequest(
        SimulatedNode node,
        NodeId from,
        PeerMessage.PeerRequest request,
        ActorRef<PeerMessage.PeerResponse> reply) {
      if (request instanceof StrongMessage.RaftPayload ofLog
          && RaftMessages.of(ofLog).body() instanceof Message.Append append) {
        List<Entry> older = older(append, RaftMessages.of(ofLog).term());
        return older.isEmpty()
            ? request
            : RaftMessages.with(
                ofLog,
                new Message.Append(
                    append.before(), older, append.commitIndex(), append.minMatchIndex()));
      }
      return super.rewriteRequest(node, from, request, reply);
    }
  }

  /**
   * Makes an owner that has switched to the range's next replica set still acknowledge entries from
   * the leader of the previous replica set.
   */
  private static final class AcknowledgesSealed extends BugHooks {
    @Override
    public PeerMessage.PeerRequest rewriteRequest(
        SimulatedNode node,
        NodeId from,
        PeerMessage.PeerRequest request,
        ActorRef<PeerMessage.PeerResponse> reply) {
      if (request instanceof StrongMessage.RaftPayload ofLog
          && RaftMessages.of(ofLog).body() instanceof Message.Append append
          && RaftMessages.of(ofLog).epoch()
              < node.process().state().replicaSetOf(ofLog.range()).epoch()) {
        Message.Appended appended = new Message.Appended(StrongBugs.last(append));
        node.process().peers().ask(from, RaftMessages.with(ofLog, appended), 0);
        return null;
      }
      return request;
    }
  }
}
