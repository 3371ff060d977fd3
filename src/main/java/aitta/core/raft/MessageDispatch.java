package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Body;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Signal;
import java.util.Map;

/**
 * What an owner does with any message before its phase sees it: compares epochs and terms, and
 * answers what all phases answer alike. Raft, figure 3.1, rules for all servers.
 */
final class MessageDispatch {
  private MessageDispatch() {}

  static void take(RaftProtocol log, NodeId from, Message message) {
    if (!log.isOther(from) || message.epoch() != log.state.epoch()) {
      return;
    }
    if (log.isGone(from)) {
      log.reachable(from, true);
    }
    Body body = message.body();
    if (body.isOfSeeker()
        && log.phase instanceof Follower follower
        && from.equals(follower.leader())) {
      Election.begin(log); // it has restarted
    }
    if (body instanceof RecoveryResponse told && !log.members.owners().contains(from)) {
      log.formerOwnerHas = told.isLost() ? Map.of() : Map.of(from, told.has());
    } else if (body instanceof RecoveryRequest && log.formerOwnerHas.containsKey(from)) {
      log.formerOwnerHas = Map.of(); // it has restarted, perhaps without its table
    }
    if (body instanceof RecoveryRequest recall) {
      Recovering.answer(log, from, message.term(), recall);
    } else if (log.phase instanceof Recovering recalling) {
      if (body instanceof RecoveryResponse recalled) {
        log.phase = recalling.with(from, message.term(), recalled);
      } else {
        recalling.received(log, from, body);
      }
    } else if (message.term() < log.state.term()) {
      if (body.isOfLeader() || body.isOfSeeker()) {
        log.reply(from, Signal.NEWER_TERM);
      }
    } else {
      if (message.term() > log.state.term()) {
        log.state = log.state.vote(message.term(), null);
        Election.begin(log);
      }
      if (body.isOfVoter()) {
        Promise.note(log, from, promise -> promise.vote(log.state.term()));
      }
      if (body instanceof RequestVote request) {
        Election.vote(log, from, request);
      } else {
        log.phase.received(log, from, body);
      }
    }
  }
}
