package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.strong.table.RaftMessages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pekko.actor.typed.ActorRef;

/** Planted bugs of range logs that show in {@link LostEntryScenarios}. */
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
      Members members(Members members) {
        return new Members(members.epoch(), members.owners(), List.of());
      }
    };
  }

  static BugHooks epochWithoutLeader() {
    return new BugHooks() {
      @Override
      boolean waitsForLogs() {
        return false;
      }
    };
  }

  /** Changes an owner's answer to the entries that a leader has sent it last. */
  private abstract static class OfAnswers extends BugHooks {
    private record Link(NodeId to, int range, long term) {}

    /** By the sender, which is another object in each run. */
    private final Map<SimulatedNode, Map<Link, Message.Append>> sent = new WeakHashMap<>();

    abstract Message.Body instead(Message.Append append, Message answer);

    private Map<Link, Message.Append> sentBy(SimulatedNode node) {
      return sent.computeIfAbsent(node, any -> new HashMap<>());
    }

    @Override
    void sent(SimulatedNode node, NodeId to, PeerMessage message) {
      if (message instanceof PeerMessage.OfRaft ofLog) {
        Message told = RaftMessages.of(ofLog);
        if (told.body() instanceof Message.Append append && !append.entries().isEmpty()) {
          sentBy(node).put(new Link(to, ofLog.range(), told.term()), append);
        }
      }
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        ActorRef<PeerMessage.Reply> reply) {
      if (!(question instanceof PeerMessage.OfRaft ofLog)) {
        return question;
      }
      Message answer = RaftMessages.of(ofLog);
      Message.Append append = sentBy(node).get(new Link(from, ofLog.range(), answer.term()));
      return append == null ? question : RaftMessages.with(ofLog, instead(append, answer));
    }
  }

  /**
   * An owner that lacks the entry before those that it gets acknowledges them, and asks for none.
   */
  private static final class AcknowledgesAfterGap extends OfAnswers {
    @Override
    Message.Body instead(Message.Append append, Message answer) {
      return answer.body() instanceof Message.AppendRejected lacks
              && lacks.index() >= append.before().index()
          ? new Message.Appended(StrongBugs.last(append))
          : answer.body();
    }
  }

  /**
   * Entries of earlier terms arrive alone, as they do where they fill a message. The leader takes
   * their acknowledgement for that of its own empty entry, and so counts them as decided.
   */
  private static final class CountsOldTerms extends OfAnswers {
    /** Entries that come with the empty one of a term, and with no later one. */
    private static List<Entry> older(Message.Append append, long term) {
      List<Entry> all = append.entries();
      List<Entry> older = all.stream().filter(entry -> entry.at().term() < term).toList();
      return older.size() == all.size() - 1 ? older : List.of();
    }

    @Override
    Message.Body instead(Message.Append append, Message answer) {
      int older = older(append, answer.term()).size();
      return answer.body() instanceof Message.Appended appended
              && older > 0
              && appended.index() == append.before().index() + older
          ? new Message.Appended(appended.index() + 1)
          : answer.body();
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        ActorRef<PeerMessage.Reply> reply) {
      if (question instanceof PeerMessage.OfRaft ofLog
          && RaftMessages.of(ofLog).body() instanceof Message.Append append) {
        List<Entry> older = older(append, RaftMessages.of(ofLog).term());
        return older.isEmpty()
            ? question
            : RaftMessages.with(
                ofLog,
                new Message.Append(append.before(), older, append.decided(), append.everywhere()));
      }
      return super.question(node, from, question, reply);
    }
  }

  /** An owner that has gone on to the next epoch still answers the leader of the last one. */
  private static final class AcknowledgesSealed extends BugHooks {
    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        ActorRef<PeerMessage.Reply> reply) {
      if (question instanceof PeerMessage.OfRaft ofLog
          && RaftMessages.of(ofLog).body() instanceof Message.Append append
          && RaftMessages.of(ofLog).epoch()
              < node.process().state().replicaSetOf(ofLog.range()).epoch()) {
        Message.Appended appended = new Message.Appended(StrongBugs.last(append));
        node.process().peers().ask(from, RaftMessages.with(ofLog, appended), 0);
        return null;
      }
      return question;
    }
  }
}
