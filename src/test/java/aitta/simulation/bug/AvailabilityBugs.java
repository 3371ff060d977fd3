package aitta.simulation.bug;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** Planted bugs that make requests fail although enough nodes are reachable. */
final class AvailabilityBugs {
  private AvailabilityBugs() {}

  /** Assumes six owners. */
  static BugHooks quorumOfAllRegions() {
    return new BugHooks() {
      @Override
      public Request request(Request request) {
        return request instanceof Request.Read read
            ? new Request.Read(read.key(), new ConsistencyLevel(4), read.strict(), read.timeout())
            : request;
      }
    };
  }

  static BugHooks gossipBelieved() {
    return new BugHooks() {
      @Override
      public boolean trustsHeartbeats(SimulatedNode node) {
        return !node.suspects().isEmpty();
      }
    };
  }

  static BugHooks noDiskWatch() {
    return new BugHooks() {
      @Override
      public boolean watchesDisks() {
        return false;
      }
    };
  }

  static BugHooks noDrain() {
    return new BugHooks() {
      @Override
      public boolean drains() {
        return false;
      }
    };
  }

  static BugHooks startingNodeServes() {
    return new BugHooks() {
      @Override
      public boolean servesWhileStarting() {
        return true;
      }
    };
  }

  static BugHooks unnoticedNodeServes() {
    return new BugHooks() {
      @Override
      public boolean waitsUntilNoticed() {
        return false;
      }
    };
  }

  static BugHooks noRelay() {
    return new BugHooks() {
      @Override
      public boolean probesForRelays() {
        return false;
      }
    };
  }

  static BugHooks sealedOwnerRefusesHint() {
    return refusedWhileSealed((node, request) ->
        request instanceof EventualMessage.StoreHint hint && hint.targets().contains(node.id));
  }

  static BugHooks sealedOwnerRefusesSloppyRead() {
    return refusedWhileSealed((node, request) -> request instanceof EventualMessage.Fetch);
  }

  private static BugHooks refusedWhileSealed(
      BiPredicate<SimulatedNode, PeerMessage.PeerRequest> isRefused) {
    return BugHooks.asked((node, request, reply) -> {
      if (!isRefused.test(node, request) || !isSealed(node)) {
        return request;
      }
      reply.tell(new PeerMessage.Refused(request.id(), PeerMessage.Reason.DISK, "sealed"));
      return null;
    });
  }

  private static boolean isSealed(SimulatedNode node) {
    ReplicaStatistics replicas = node.process().state().statistics();
    return IntStream.range(0, SimulatedCluster.RANGES)
        .anyMatch(range -> replicas.of(range).filter(replica -> replica.sealed()).isPresent());
  }
}
