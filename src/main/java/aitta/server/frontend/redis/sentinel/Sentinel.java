package aitta.server.frontend.redis.sentinel;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.support.config.HostPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Chooses the node that Sentinel clients use as their master, and announces every change of master.
 *
 * <p>The master is the oldest reachable member that has a Redis port. A restarted node becomes the
 * youngest member, so after the master crashes, clients switch once and do not switch back. A node
 * that cannot reach a majority of the cluster reports no master, which makes clients ask another
 * node. If that node has been the master, it is also <em>deposed</em>: Sentinel clients may still
 * be connected to it, and they look for the new master only when their connection is closed.
 *
 * <p>This class is thread-safe.
 */
public final class Sentinel {
  /** A node and the address of its non-cluster Redis port. */
  public record Endpoint(NodeId node, HostPort address) {}

  /**
   * The cluster as this node sees it.
   *
   * @param endpoints the reachable members that have a Redis port, in order of preference
   * @param reachable number of reachable nodes, including this one and those without a Redis port
   * @param size number of all nodes
   */
  public record View(NodeId self, List<Endpoint> endpoints, int reachable, int size) {
    public View {
      endpoints = List.copyOf(endpoints);
    }

    /**
     * Returns the view of a cluster with regions. The first region of the plan supplies the master,
     * because the Raft leaders are there. A region's share of the nodes says nothing about its
     * share of the votes, so the majority is counted among the owners of the median range.
     */
    public static View ofRegions(
        NodeId self, List<Endpoint> oldestFirst, Ring ring, Predicate<NodeId> isReachable) {
      ToIntFunction<ReplicaSet> reached =
          set -> (int) set.owners().stream().filter(isReachable).count();
      ReplicaSet median =
          ring.replicaSets().stream()
              .sorted(Comparator.comparingInt(set -> reached.applyAsInt(set) - set.majority()))
              .toList()
              .get((ring.ranges() - 1) / 2);
      ToIntFunction<Endpoint> rank =
          endpoint ->
              ring.regionOf(endpoint.node())
                  .filter(region -> region.replicas() > 0)
                  .map(ring.plan().regions()::indexOf)
                  .orElse(Integer.MAX_VALUE);
      List<Endpoint> preferred =
          oldestFirst.stream().sorted(Comparator.comparingInt(rank)).toList();
      return new View(self, preferred, reached.applyAsInt(median), median.n());
    }

    /** Returns the number of nodes that form a majority. */
    public int quorum() {
      return size / 2 + 1;
    }

    /** Returns the master, or nothing if this node does not reach a majority. */
    public Optional<Endpoint> master() {
      return reachable < quorum() ? Optional.empty() : endpoints.stream().findFirst();
    }

    /** Returns the other reachable nodes that answer Sentinel commands. */
    public List<Endpoint> otherSentinels() {
      return endpoints.stream().filter(endpoint -> !endpoint.node().equals(self)).toList();
    }
  }

  private final String masterName;
  private final Supplier<View> views;
  private final Consumer<String> announce;
  private Optional<HostPort> lastMaster = Optional.empty();
  private boolean hasBeenMaster;
  private volatile boolean isDeposed;
  private volatile long deposedNanos;

  /**
   * Creates the Sentinel of a node.
   *
   * @param masterName the name under which clients look the master up
   * @param announce publishes a message on {@code +switch-master} to the clients of this node; must
   *     not block
   */
  public Sentinel(String masterName, Supplier<View> views, Consumer<String> announce) {
    this.masterName = masterName;
    this.views = views;
    this.announce = announce;
  }

  /**
   * Returns whether this node has been the master and reached no majority at the last {@link
   * #refresh}.
   */
  public boolean isDeposed() {
    return isDeposed;
  }

  /** Returns the {@link System#nanoTime} at which a deposed node was deposed. */
  public long deposedNanos() {
    return deposedNanos;
  }

  public String masterName() {
    return masterName;
  }

  /**
   * Returns the current view of the cluster. If the master has changed since the previous call,
   * announces the new master to subscribers.
   */
  public synchronized View refresh() {
    View view = views.get();
    Optional<HostPort> master = view.master().map(Endpoint::address);
    if (master.isPresent() && !master.equals(lastMaster)) {
      lastMaster.ifPresent(
          last -> announce.accept(masterName + " " + words(last) + " " + words(master.get())));
      lastMaster = master;
    }
    hasBeenMaster |= view.master().filter(one -> one.node().equals(view.self())).isPresent();
    if (!isDeposed) {
      deposedNanos = System.nanoTime();
    }
    isDeposed = hasBeenMaster && view.reachable() < view.quorum();
    return view;
  }

  private static String words(HostPort address) {
    return address.host() + " " + address.port();
  }
}
