package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Members;
import aitta.core.strong.request.RequestExecutor;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.antientropy.LocalReplicas;
import aitta.server.eventual.coordinator.VersionAssigner;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.strong.table.LostRaftLogs;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The places at which a {@link PlantedBug} can change the behavior of a node. This base class
 * changes nothing. Each run has its own instance.
 */
class BugHooks {
  static final Supplier<BugHooks> NONE = BugHooks::new;

  /** Replaces a question to a part of the node; null drops it. */
  interface Asked {
    PeerMessage.Question instead(
        SimulatedNode node, PeerMessage.Question question, ActorRef<PeerMessage.Reply> reply);
  }

  /** Replaces a reply. */
  interface Answered {
    PeerMessage.Reply instead(
        SimulatedNode node, PeerMessage.Question question, PeerMessage.Reply reply);
  }

  static BugHooks asked(Asked change) {
    return new BugHooks() {
      @Override
      PeerMessage.Question question(
          SimulatedNode node,
          NodeId from,
          PeerMessage.Question question,
          ActorRef<PeerMessage.Reply> reply) {
        return change.instead(node, question, reply);
      }
    };
  }

  static BugHooks answered(Answered change) {
    return new BugHooks() {
      @Override
      PeerMessage.Reply reply(
          SimulatedNode node, NodeId to, PeerMessage.Question question, PeerMessage.Reply reply) {
        return change.instead(node, question, reply);
      }
    };
  }

  RandomGenerator random(SimulatedNode node, RandomGenerator random) {
    return random;
  }

  /** Runs requests on strong buckets. */
  RequestExecutor judge(SimulatedNode node, RequestExecutor judge) {
    return judge;
  }

  /** Called for each message that a node sends to another one. */
  void sent(SimulatedNode node, NodeId to, PeerMessage message) {}

  RowStore store(RowStore store) {
    return store;
  }

  Request request(Request request) {
    return request;
  }

  /** Whether nodes know which of them lacks something. */
  boolean knowsWhoLacks() {
    return true;
  }

  /** Owners of each range that a listing asks. */
  ConsistencyLevel asked(ConsistencyLevel r) {
    return r;
  }

  /** Changes a page that a deletion of all keys works on. */
  ListOutcome page(ListOutcome page) {
    return page;
  }

  /** Says whether a client still waits. */
  BooleanSupplier connection(BooleanSupplier isWaiting) {
    return isWaiting;
  }

  /** Number of acknowledged events that a crash loses. */
  int eventsLostAtCrash() {
    return 0;
  }

  boolean fresh(boolean isFresh) {
    return isFresh;
  }

  /** Changes which logs know that they may have forgotten something. */
  LostRaftLogs lostLogs(LostRaftLogs lost) {
    return lost;
  }

  /** Changes who votes in a log. */
  Members members(Members members) {
    return members;
  }

  /** Whether an owner votes for the next epoch only once its log has an entry of this one. */
  boolean waitsForLogs() {
    return true;
  }

  /** Whether a log is noted as lost on the disk before its damaged table is dropped. */
  boolean recordsDamage() {
    return true;
  }

  /** Chooses the first request id after a start. */
  RandomGenerator numbers(RandomGenerator random) {
    return random;
  }

  /** Whether a node trusts its own heartbeats over the reports of other nodes. */
  boolean trustsHeartbeats(SimulatedNode node) {
    return true;
  }

  boolean probesForRelays() {
    return true;
  }

  /** Whether tombstones wait for the continuous backup. */
  boolean savesDeletesFirst() {
    return true;
  }

  boolean takesNoHintsAtTheEnd() {
    return true;
  }

  boolean forgetsOldHints() {
    return true;
  }

  /** Whether a node drops its replica as soon as it no longer owns the range. */
  boolean dropsOldReplicas() {
    return false;
  }

  /** Whether a leaving node stops although others may not know the newest ring. */
  boolean leavesUnheard() {
    return false;
  }

  /** Whether a node that leaves sends the others its ring once more. */
  boolean saysGoodbye() {
    return true;
  }

  LocalReplicas replicas(LocalReplicas replicas) {
    return replicas;
  }

  VersionAssigner assigner(SimulatedNode node, VersionAssigner assigner) {
    return assigner;
  }

  /**
   * Replaces a question to a part of the node.
   *
   * @return null to drop the question
   */
  PeerMessage.Question question(
      SimulatedNode node,
      NodeId from,
      PeerMessage.Question question,
      ActorRef<PeerMessage.Reply> reply) {
    return question;
  }

  /** Replaces a reply. */
  PeerMessage.Reply reply(
      SimulatedNode node, NodeId to, PeerMessage.Question question, PeerMessage.Reply reply) {
    return reply;
  }
}
