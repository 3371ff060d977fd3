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
 * Records, for each range and peer, the epoch in which the last anti-entropy exchange completed.
 * The record is reset when the peer becomes unreachable. The next replica set may be proposed only
 * after all owners have been compared in the current epoch. This class is thread-safe.
 */
public final class ComparedEpochs {
  /**
   * Stored in place of an epoch after a peer was seen unreachable, because either replica may have
   * missed writes since then.
   */
  private static final int AWAY = -1;

  /**
   * Stored in place of an epoch once an exchange has started with a peer that was unreachable,
   * until an exchange completes.
   */
  private static final int BACK = 0;

  private final Map<Integer, Map<NodeId, Integer>> epochs = new ConcurrentHashMap<>();

  private Map<NodeId, Integer> of(int range) {
    return epochs.computeIfAbsent(range, r -> new ConcurrentHashMap<>());
  }

  /** Records that a peer is unreachable, which invalidates earlier exchanges with it. */
  void markUnreachable(NodeId peer, Collection<Integer> ranges) {
    ranges.forEach(range -> of(range).put(peer, AWAY));
  }

  /** Records that an exchange with {@code peer} has started. */
  void begins(int range, NodeId peer) {
    of(range).replace(peer, AWAY, BACK);
  }

  /**
   * Records that an exchange with {@code peer} has completed with both replicas in this epoch. The
   * exchange does not count if the peer was unreachable while it ran.
   */
  void compared(int range, NodeId peer, int epoch) {
    of(range).merge(peer, epoch, (under, now) -> under == AWAY ? AWAY : Math.max(under, now));
  }

  /**
   * Returns the exchanges that this node must start with owners that are new or reachable again.
   *
   * <p>Any node that saw an owner as unreachable starts an exchange, because that owner may be
   * unaware of its absence, for example if its VM was paused with all its clocks. Exchanges that
   * the peer would normally start come last, since the peer may already have done the work.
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

  /** Returns the number of {@link #due} exchanges with each peer. */
  public Map<NodeId, Long> countDue(Owners owners, Collection<Integer> ranges) {
    return due(owners, ranges).stream()
        .collect(Collectors.groupingBy(Task::peer, Collectors.counting()));
  }

  /** Returns the peers with which an exchange of this range has completed in the given epoch. */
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
