package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;

/** The {@link Phase} of each node, as this node knows it. This class is thread-safe. */
public final class Phases {
  private final NodeId self;
  private final Set<Phase> own = new CopyOnWriteArraySet<>(Set.of(Phase.SERVING));
  private final Set<NodeId> noticedBy = ConcurrentHashMap.newKeySet();
  private volatile Map<NodeId, Phase> notServing = Map.of();
  private volatile Consumer<NodeId> onChange = node -> {};
  private volatile Consumer<NodeId> onSuspicion = node -> {};

  /** Creates a table in which every node is serving. */
  public Phases(NodeId self) {
    this.self = self;
  }

  /** Sets the listeners, which run on the caller's thread and must not block. */
  public void listen(Consumer<NodeId> onChange, Consumer<NodeId> onSuspicion) {
    this.onChange = onChange;
    this.onSuspicion = onSuspicion;
  }

  public Phase of(NodeId node) {
    return notServing.getOrDefault(node, Phase.SERVING);
  }

  public Phase own() {
    return of(self);
  }

  /** Returns whether this node's disk is slow, which {@link #own} does not show during a drain. */
  public boolean hasSlowDisk() {
    return own.contains(Phase.SLOW_DISK);
  }

  public boolean isServing(NodeId node) {
    return !notServing.containsKey(node);
  }

  public boolean isKnown(NodeId node) {
    return of(node) != Phase.UNKNOWN;
  }

  /** Returns an immutable snapshot of the nodes that are not serving. */
  public Map<NodeId, Phase> notServing() {
    return notServing;
  }

  /** Moves the other nodes that are not serving to the end, and otherwise keeps the order. */
  public List<NodeId> servingFirst(List<NodeId> nodes) {
    Map<NodeId, Phase> last = notServing;
    return last.isEmpty()
        ? nodes
        : nodes.stream()
            .sorted(Comparator.comparing(node -> last.containsKey(node) && !node.equals(self)))
            .toList();
  }

  /** Records whether a phase other than {@link Phase#SERVING} applies to this node. */
  public void setOwn(Phase phase, boolean applies) {
    boolean hasChanged;
    synchronized (this) {
      hasChanged =
          (applies ? own.add(phase) : own.remove(phase)) && put(self, Collections.max(own));
    }
    if (hasChanged) {
      onChange.accept(self);
    }
  }

  /** Records the phase of another node. */
  public void set(NodeId peer, Phase phase) {
    if (put(peer, phase)) {
      onChange.accept(peer);
    }
  }

  /** Records that a peer has noticed that this node is up. */
  public void noticedBy(NodeId peer) {
    noticedBy.add(peer);
  }

  /**
   * Returns whether all reachable members have noticed that this node is up. Until then, some of
   * them would send it no requests even if it were a leader.
   */
  public boolean isNoticedByAll(Owners owners) {
    return owners.otherMembers().stream().filter(owners::isReachable).allMatch(noticedBy::contains);
  }

  /** Reports that a node has left a request unanswered, so that its phase may be outdated. */
  public void suspect(NodeId node) {
    onSuspicion.accept(node);
  }

  private synchronized boolean put(NodeId node, Phase phase) {
    if (of(node) == phase) {
      return false;
    }
    Map<NodeId, Phase> next = new HashMap<>(notServing);
    next.put(node, phase);
    next.remove(node, Phase.SERVING);
    notServing = Map.copyOf(next);
    return true;
  }
}
