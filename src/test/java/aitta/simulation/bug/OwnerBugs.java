package aitta.simulation.bug;

import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.antientropy.LocalReplicas;
import aitta.server.eventual.replica.RecoveryProtocol.ApplyVerdict;
import aitta.server.eventual.replica.RecoveryProtocol.Verdict;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.TableId;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Planted bugs in ownership changes.
 *
 * <p>Two deviations look like bugs but are harmless, and are therefore not planted. First, a sealed
 * replica (one that has voted for the next replica set) may accept writes, because a new owner
 * catches up from enough sealed replicas to get every quorum write. Only reads from a sealed
 * replica are wrong. Second, a replica set may be decided before its new owner has the data,
 * because that owner does not count towards quorums until it has caught up.
 */
final class OwnerBugs {
  private OwnerBugs() {}

  static BugHooks newOwnerTrusted() {
    return new BugHooks() {
      @Override
      public LocalReplicas replicas(LocalReplicas replicas) {
        return caughtUpWhenBegun(replicas);
      }
    };
  }

  static BugHooks silentDeparture() {
    return new BugHooks() {
      @Override
      public boolean leavesBeforeRingSpreads() {
        return true;
      }

      @Override
      public boolean sendsFinalRing() {
        return false;
      }
    };
  }

  static BugHooks newOwnerVerifiesNobody() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof RangeMessage.Confirmed said
            ? new RangeMessage.Confirmed(
                said.id(),
                ofCaughtUp(node, said.confirmed()),
                ofCaughtUp(node, said.denied()),
                ofCaughtUp(node, said.rolledBack()),
                said.raftRanges())
            : reply);
  }

  static BugHooks forcedOwnerTrusted() {
    return new BugHooks() {
      @Override
      public LocalReplicas replicas(LocalReplicas replicas) {
        return caughtUpWhere(replicas, replica -> replica.replicaSet().epoch() > 16);
      }
    };
  }

  static BugHooks replicaDroppedEarly() {
    return new BugHooks() {
      @Override
      public boolean dropsOldReplicas() {
        return true;
      }
    };
  }

  static BugHooks formerOwnerHidesReplica() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        request instanceof RangeMessage.Compare compare
                && !node.process().state().replicaSetOf(compare.range()).isOwner(node.id)
            ? new PeerMessage.Refused(request.id(), PeerMessage.Reason.NOT_OWNER, "by mistake")
            : reply);
  }

  static BugHooks stepWithoutComparison() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof OwnerMessage.OwnerState state
            ? new OwnerMessage.OwnerState(
                state.id(),
                state.replicaSet(),
                state.sealed(),
                state.caughtUp(),
                state.keys(),
                state.bytes(),
                state.replicaSet().owners(),
                state.hasRaftLog())
            : reply);
  }

  static BugHooks learnerNotAwaited() {
    return BugHooks.asked((node, request, reply) ->
        request instanceof OwnerMessage.Fill fill
            ? new OwnerMessage.Fill(fill.id(), fill.replicaSet(), fill.giver(), fill.bytes(), false)
            : request);
  }

  /** Ends each exchange with a former owner at once, which has the effect of never starting it. */
  static BugHooks droppedOwnerNotAsked() {
    return new BugHooks() {
      @Override
      public PeerMessage.PeerRequest rewriteRequest(
          SimulatedNode node,
          NodeId from,
          PeerMessage.PeerRequest request,
          ActorRef<PeerMessage.PeerResponse> reply) {
        if (request instanceof RangeMessage.Compare compare
            && !from.equals(node.id)
            && !node.process().state().replicaSetOf(compare.range()).isOwner(node.id)) {
          reply.tell(
              new PeerMessage.Refused(request.id(), PeerMessage.Reason.NOT_OWNER, "by mistake"));
          return null;
        }
        return request;
      }
    };
  }

  static BugHooks sealedReplicaRead() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof EventualMessage.Fetch fetch
          && fetch.epoch() != EventualMessage.ReplicaRequest.ANY_EPOCH
          && isOf(
              node,
              fetch,
              replica -> replica.sealed() && fetch.epoch() == replica.replicaSet().epoch())) {
        return new EventualMessage.Fetch(
            fetch.id(), fetch.key(), fetch.maxBytes(), EventualMessage.ReplicaRequest.ANY_EPOCH);
      }
      return request;
    });
  }

  static BugHooks oldEpochWrite() {
    return BugHooks.asked(takingWrites((replica, epoch) -> epoch < replica.replicaSet().epoch()));
  }

  static BugHooks acceptedSetHidden() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof OwnerMessage.Voted voted && voted.reply() instanceof Acceptor.Promised
            ? new OwnerMessage.Voted(voted.id(), new Acceptor.Promised(null))
            : reply);
  }

  static BugHooks voteLostInRestart() {
    return ReplicaBugs.forgetting((byte) 0, (byte) 'o');
  }

  /**
   * Marks every replica that was created by an ownership change as caught up immediately, before it
   * has any data.
   */
  private static LocalReplicas caughtUpWhenBegun(LocalReplicas replicas) {
    return caughtUpWhere(
        replicas, replica -> replica.table().taken() >= 2 * TableId.TABLES_PER_EPOCH);
  }

  private static LocalReplicas caughtUpWhere(
      LocalReplicas replicas, Predicate<ReplicaStatistics.ReplicaSummary> where) {
    ReplicaStatistics statistics = ((ReplicaRouter) replicas).statistics();
    return (LocalReplicas)
        ReplicaBugs.wrapped(
            LocalReplicas.class,
            replicas,
            (method, arguments) -> {
              int range = (int) arguments[0];
              if (statistics.of(range).filter(where).isPresent()) {
                replicas
                    .of(range)
                    .ifPresent(replica ->
                        replicas.send(
                            range, new ApplyVerdict(Verdict.CAUGHT_UP, replica.incarnation())));
              }
            },
            "of");
  }

  private static int[] ofCaughtUp(SimulatedNode node, int[] ranges) {
    ReplicaStatistics statistics = node.process().state().statistics();
    return IntStream.of(ranges)
        .filter(range ->
            statistics.of(range).filter(c -> c.recovery() != RecoveryState.CATCHING_UP).isPresent())
        .toArray();
  }

  private static boolean isOf(
      SimulatedNode node,
      EventualMessage.ReplicaRequest request,
      Predicate<ReplicaStatistics.ReplicaSummary> is) {
    int range = request.key().range(SimulatedCluster.RANGES);
    return node.process().state().statistics().of(range).filter(is).isPresent();
  }

  /**
   * Returns a hook that makes a replica accept a write without checking the write's epoch (the
   * version of the replica set). The hook applies only if {@code where} matches the replica and
   * that epoch.
   */
  private static BugHooks.RequestRewriter takingWrites(
      BiPredicate<ReplicaStatistics.ReplicaSummary, Integer> where) {
    return (node, request, reply) -> {
      if (!(request instanceof EventualMessage.Store store)
          || store.epoch() == EventualMessage.ReplicaRequest.ANY_EPOCH) {
        return request;
      }
      boolean taken = isOf(node, store, replica -> where.test(replica, store.epoch()));
      return taken
          ? new EventualMessage.Store(
              store.id(),
              store.key(),
              store.siblings(),
              store.incarnation(),
              store.seqNr(),
              EventualMessage.ReplicaRequest.ANY_EPOCH)
          : request;
    };
  }
}
