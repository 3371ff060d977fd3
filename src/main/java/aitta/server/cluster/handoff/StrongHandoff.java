package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.OwnerMessage;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks, before this node leaves, whether the new owners of its ranges have copied the data of
 * strongly consistent buckets. This node's own Raft replicas cannot determine that: after {A,B,C}
 * has become {A,B,D}, C deletes its data as soon as A and B have everything, while D may need much
 * longer to copy it.
 */
public final class StrongHandoff {
  private static final Logger LOG = LoggerFactory.getLogger(StrongHandoff.class);
  private static final int MAX_REQUESTS = 500; // requests per call of isDone
  private static final int TIMEOUT_MILLIS = 5_000;

  /**
   * The number of unsuccessful checks after which a warning names the owners that have not
   * confirmed. An earlier warning would be premature, because the responses may still be in flight.
   */
  private static final int WARN_AFTER_CHECKS = 5;

  private record Replica(int range, int epoch, NodeId owner) {}

  private final Owners owners;
  private final Peers.Requests peers;
  private final Set<Replica> caughtUp = ConcurrentHashMap.newKeySet();
  private int failedChecks;

  public StrongHandoff(Owners owners, Peers.Requests peers) {
    this.owners = owners;
    this.peers = peers;
  }

  /**
   * Returns whether, for each range, all reachable owners have reported that they have caught up,
   * and these owners form a majority. The method polls the owners that have not reported yet, and
   * logs one warning if they take too long. It must not be called concurrently.
   *
   * @param ranges the ranges for which this node has a Raft log
   */
  public boolean isDone(Collection<Integer> ranges) {
    Set<NodeId> awaited = new TreeSet<>();
    boolean isDone = true;
    int asked = 0;
    for (int range : ranges) {
      ReplicaSet set = owners.replicaSet(range);
      if (!set.before().contains(owners.self())) {
        // The replica set has changed again since this node left it. That change was possible only
        // because the owners had all data.
        continue;
      }
      List<NodeId> reachableOwners = set.owners().stream().filter(owners::isReachable).toList();
      if (reachableOwners.size() <= set.n() / 2) {
        isDone = false;
        set.owners().stream()
            .filter(owner -> !reachableOwners.contains(owner))
            .forEach(awaited::add);
      }
      for (NodeId owner : reachableOwners) {
        Replica replica = new Replica(range, set.epoch(), owner);
        if (!caughtUp.contains(replica)) {
          isDone = false;
          awaited.add(owner);
          if (asked++ < MAX_REQUESTS) {
            ask(replica);
          }
        }
      }
    }
    failedChecks = isDone ? 0 : failedChecks + 1;
    if (failedChecks == WARN_AFTER_CHECKS) {
      LOG.warn(
          "This node was asked to leave and stays for now: the owners {} have not confirmed that they"
              + " have its strong objects. It will leave once they are reachable and have caught up",
          awaited);
    }
    return isDone;
  }

  private void ask(Replica replica) {
    peers
        .request(
            replica.owner(),
            id -> new OwnerMessage.FetchOwnerState(id, replica.range()),
            TIMEOUT_MILLIS)
        .thenAccept(
            reply -> {
              if (reply instanceof OwnerMessage.OwnerState ownerState && ownerState.caughtUp()) {
                caughtUp.add(
                    new Replica(replica.range(), ownerState.replicaSet().epoch(), replica.owner()));
              }
            });
  }
}
