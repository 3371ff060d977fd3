package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the owners have the strong objects of the ranges that this node has handed off.
 * Its own logs cannot tell: when {A,B,C} has become {A,B,D}, C gives up its table as soon as A and
 * B have everything, and D may copy for long after that.
 */
public final class StrongHandoff {
  private static final Logger LOG = LoggerFactory.getLogger(StrongHandoff.class);
  private static final int MAX_ASKED = 500; // in one look
  private static final int ANSWER_MILLIS = 5_000;

  /** Look at which it says whom it waits for. At the first ones nobody has answered yet. */
  private static final int TELLING_LOOK = 5;

  /** Asks one question, as {@link Peers#request} does. */
  public interface Requests {
    CompletionStage<PeerMessage.Reply> request(
        NodeId to, LongFunction<PeerMessage.Question> question, int millis);
  }

  private record Replica(int range, int epoch, NodeId owner) {}

  private final Owners owners;
  private final Requests peers;
  private final Set<Replica> caughtUp = ConcurrentHashMap.newKeySet();
  private int looksWaited;

  public StrongHandoff(Owners owners, Requests peers) {
    this.owners = owners;
    this.peers = peers;
  }

  /**
   * Whether all reachable owners, a majority at least, have said that they have caught up. Asks
   * those that have not, and logs them once. Never to be called by two threads at once.
   *
   * @param ranges whose logs this node has
   */
  public boolean isDone(Collection<Integer> ranges) {
    Set<NodeId> awaited = new TreeSet<>();
    boolean isDone = true;
    int asked = 0;
    for (int range : ranges) {
      ReplicaSet set = owners.replicaSet(range);
      if (!set.before().contains(owners.self())) {
        continue; // it has changed again, for which its owners had to have everything
      }
      List<NodeId> there = set.owners().stream().filter(owners::isReachable).toList();
      if (there.size() <= set.n() / 2) {
        isDone = false;
        set.owners().stream().filter(owner -> !there.contains(owner)).forEach(awaited::add);
      }
      for (NodeId owner : there) {
        Replica replica = new Replica(range, set.epoch(), owner);
        if (!caughtUp.contains(replica)) {
          isDone = false;
          awaited.add(owner);
          if (asked++ < MAX_ASKED) {
            ask(replica);
          }
        }
      }
    }
    looksWaited = isDone ? 0 : looksWaited + 1;
    if (looksWaited == TELLING_LOOK) {
      LOG.warn(
          "This node was asked to leave and stays for now: the owners {} have not confirmed that they"
              + " have its strong objects. It goes once they can be reached and have copied them",
          awaited);
    }
    return isDone;
  }

  private void ask(Replica replica) {
    peers
        .request(
            replica.owner(), id -> new OwnerMessage.AskStands(id, replica.range()), ANSWER_MILLIS)
        .thenAccept(
            reply -> {
              if (reply instanceof OwnerMessage.Stands stands && stands.caughtUp()) {
                caughtUp.add(
                    new Replica(replica.range(), stands.replicaSet().epoch(), replica.owner()));
              }
            });
  }
}
