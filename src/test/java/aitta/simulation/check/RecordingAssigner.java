package aitta.simulation.check;

import aitta.core.model.NodeId;
import aitta.core.version.AssignedVersion;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.coordinator.VersionAssigner;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.VersionRequester;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.testing.DirectRef;
import java.util.function.Consumer;

/**
 * Wraps a {@link VersionAssigner} and reports every version that it assigns to the simulation's
 * checks.
 */
public record RecordingAssigner(VersionAssigner real, SimulatedNode node, SimulatedCluster cluster)
    implements VersionAssigner {
  private static VersionRequester watched(
      VersionRequester real, Consumer<AssignedVersion> onAssigned) {
    return new VersionRequester(
        real.id(),
        real.deadlineNanos(),
        DirectRef.of(response -> {
          if (response instanceof VersionRequester.Assigned assignment
              && assignment.outcome() instanceof AssignedVersion version) {
            onAssigned.accept(version);
          }
          real.replyTo().tell(response);
        }));
  }

  @Override
  public boolean isCaughtUp(int range) {
    return real.isCaughtUp(range);
  }

  @Override
  public ReplicaStatus ownReplica(int range) {
    return real.ownReplica(range);
  }

  @Override
  public void recordPosition(int range, NodeId peer, long incarnation, long seqNr) {
    real.recordPosition(range, peer, incarnation, seqNr);
  }

  @Override
  public void assign(int range, RangeReplica.AssignVersion request) {
    Consumer<AssignedVersion> report =
        version -> {
          cluster.quorums().assigned(node.id, request.write().key(), version.dot());
          if (request.mode() instanceof RangeReplica.Mode.StorePrepared prepared
              && prepared.version().dot().equals(version.dot())) {
            cluster.ledger().sent(request.write().key(), version.siblings());
          } else {
            cluster
                .ledger()
                .assigned(
                    request.write(), version, request.mode() != RangeReplica.Mode.Store.INSTANCE);
          }
        };
    real.assign(
        range,
        new RangeReplica.AssignVersion(
            request.epoch(),
            request.write(),
            request.replaced(),
            request.mode(),
            watched(request.requester(), report)));
  }

  @Override
  public void assign(HintStore.AssignVersion request) {
    Consumer<AssignedVersion> report =
        version -> {
          cluster.quorums().assigned(node.id, request.write().key(), version.dot());
          cluster.ledger().assigned(request.write(), version, false);
        };
    real.assign(
        new HintStore.AssignVersion(
            request.owners(),
            request.write(),
            request.replaced(),
            watched(request.requester(), report)));
  }
}
