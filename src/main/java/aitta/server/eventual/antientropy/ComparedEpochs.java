package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Epochs under which a range was last compared with each peer, to the end, since both could last be
 * reached again. The next replica set may be proposed once all owners are compared under the
 * present one. Safe for use by many threads.
 */
public final class ComparedEpochs {
  /** Stands for an epoch while a peer is away: either side may miss writes from now on. */
  private static final int AWAY = -1;

  /** Stands for an epoch once an exchange has begun since. */
  private static final int BACK = 0;

  private final Map<Integer, Map<NodeId, Integer>> epochs = new ConcurrentHashMap<>();

  private Map<NodeId, Integer> of(int range) {
    return epochs.computeIfAbsent(range, r -> new ConcurrentHashMap<>());
  }

  /** Notes that a peer is away. */
  void away(NodeId peer, Collection<Integer> ranges) {
    ranges.forEach(range -> of(range).put(peer, AWAY));
  }

  /** Notes that an exchange with {@code peer} begins. */
  void begins(int range, NodeId peer) {
    of(range).replace(peer, AWAY, BACK);
  }

  /**
   * Notes that an exchange with {@code peer} is complete, both replicas knowing this epoch. It does
   * not count if the peer was away meanwhile.
   */
  void compared(int range, NodeId peer, int epoch) {
    of(range).merge(peer, epoch, (under, now) -> under == AWAY ? AWAY : Math.max(under, now));
  }

  /**
   * Exchanges that this node has to begin with owners that are back, or new. Whoever saw an owner
   * away begins, as that one may not know: a machine that was paused with all its clocks does not.
   * Where both know, the second exchange finds nothing to do, so these come last.
   */
  List<Task> due(Owners owners, Collection<Integer> ranges) {
    List<Task> due = new ArrayList<>();
    List<Task> last = new ArrayList<>();
    for (int range : ranges) {
      int epoch = owners.replicaSet(range).epoch();
      List<NodeId> partners = owners.partnersIn(range);
      for (NodeId other : owners.owns(range) ? owners.othersOf(range) : List.<NodeId>of()) {
        boolean isPartner = partners.contains(other);
        int under = of(range).getOrDefault(other, isPartner ? BACK : epoch);
        if (owners.isReachable(other) && under < (isPartner ? epoch : 1)) {
          (isPartner ? due : last).add(new Task(range, other, false));
        }
      }
    }
    due.addAll(last);
    return due;
  }

  /** Number of exchanges in {@link #due} with each peer. */
  public Map<NodeId, Long> countDue(Owners owners, Collection<Integer> ranges) {
    return due(owners, ranges).stream()
        .collect(Collectors.groupingBy(Task::peer, Collectors.counting()));
  }

  /** Peers with which the range was compared under this epoch. */
  public List<NodeId> with(int range, int epoch) {
    List<NodeId> peers = new ArrayList<>();
    epochs
        .getOrDefault(range, Map.of())
        .forEach(
            (peer, under) -> {
              if (under == epoch) {
                peers.add(peer);
              }
            });
    return peers;
  }
}
