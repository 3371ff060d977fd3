package aitta.simulation.bug;

import aitta.core.codec.Rope;
import aitta.core.raft.Message;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage.Confirmed;
import aitta.server.cluster.peer.message.StrongMessage.RaftPayload;
import aitta.server.strong.table.RaftFormat;
import java.util.function.Function;

/** Planted bugs in how whole nodes return from volume snapshots. */
final class RollbackBugs {
  private RollbackBugs() {}

  static BugHooks noTermStride() {
    return new BugHooks() {
      @Override
      public boolean drawsTermStride() {
        return false;
      }
    };
  }

  static BugHooks declarationIgnored() {
    return new BugHooks() {
      @Override
      public boolean marksRestored() {
        return false;
      }
    };
  }

  static BugHooks evidenceStaysInRange() {
    return reportingRollbacks(response -> new int[0]);
  }

  static BugHooks restartTakenForRollback() {
    return reportingRollbacks(Confirmed::confirmed);
  }

  private static BugHooks reportingRollbacks(Function<Confirmed, int[]> ranges) {
    return new BugHooks() {
      @Override
      public PeerMessage arriving(PeerMessage message) {
        return message instanceof Confirmed one
            ? new Confirmed(
                one.id(), one.confirmed(), one.denied(), ranges.apply(one), one.raftRanges())
            : message;
      }
    };
  }

  static BugHooks promisesIgnored() {
    return new BugHooks() {
      @Override
      public PeerMessage arriving(PeerMessage message) {
        if (message instanceof RaftPayload payload) {
          Message raft = RaftFormat.decodeMessage(payload.message());
          if (raft.body() instanceof RecoveryResponse one) {
            RecoveryResponse kept =
                new RecoveryResponse(one.id(), one.newest(), one.has(), false, one.loss());
            Rope changed = RaftFormat.encode(new Message(raft.epoch(), raft.term(), kept));
            return new RaftPayload(payload.id(), payload.range(), changed);
          }
        }
        return message;
      }
    };
  }
}
