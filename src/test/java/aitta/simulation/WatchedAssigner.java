package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.core.quorum.ExpiryCheck;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.server.coordinator.VersionAssigner;
import aitta.server.hint.HintStore;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.ReplicaStatus;
import aitta.server.replica.RangeReplica;
import aitta.server.replica.WaitingWrite;

/** Reports every version that a node assigns to the ledger. */
record WatchedAssigner(VersionAssigner real, WriteLedger ledger) implements VersionAssigner {
  /**
   * @param prepares whether the version is sent only if another node agrees
   * @param known version that the ledger knows, as it was prepared before; null for none
   */
  private record Watched(
      WaitingWrite real,
      WriteLedger ledger,
      Request.Write write,
      boolean prepares,
      AssignedVersion known)
      implements WaitingWrite {
    @Override
    public boolean isWanted() {
      return real.isWanted();
    }

    @Override
    public ExpiryCheck expiryCheck() {
      return real.expiryCheck();
    }

    @Override
    public void assigned(WaitingWrite.Assignment reply) {
      if (!write.key().bucket().equals(FieldScenes.BUCKET)
          && reply instanceof WaitingWrite.Assigned assignment
          && assignment.outcome() instanceof AssignedVersion version) {
        if (known != null && known.dot().equals(version.dot())) {
          ledger.sent(write.key(), version.siblings());
        } else {
          ledger.assigned(write, version, prepares);
        }
      }
      real.assigned(reply);
    }

    @Override
    public void stored(PeerMessage.Reply reply) {
      real.stored(reply);
    }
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
    boolean prepares = !request.storeNow() || request.prepared() != null;
    real.assign(
        range,
        new RangeReplica.AssignVersion(
            request.epoch(),
            request.write(),
            request.replaced(),
            request.prepared(),
            request.storeNow(),
            request.sentField(),
            new Watched(request.waiting(), ledger, request.write(), prepares, request.prepared())));
  }

  @Override
  public void assign(HintStore.AssignVersion request) {
    real.assign(
        new HintStore.AssignVersion(
            request.owners(),
            request.write(),
            request.replaced(),
            new Watched(request.waiting(), ledger, request.write(), false, null)));
  }
}
