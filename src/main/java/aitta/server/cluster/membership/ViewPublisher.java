package aitta.server.cluster.membership;

import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the cluster view to the components of this node, and forwards membership changes to the
 * actors that maintain the ring. Not thread-safe.
 */
final class ViewPublisher {
  private final LocalNode self;
  private final DataDirectory data;
  private final AtomicReference<ClusterView> board;
  private final PeerDirectory knownPeers;
  private final List<ActorRef<ClusterView>> watchers = new ArrayList<>();
  private Optional<ActorRef<RingBootstrap.Command>> bootstrap = Optional.empty();
  private Optional<ActorRef<RingKeeper.Command>> keeper = Optional.empty();
  private RingBootstrap.@Nullable MembershipUpdate
      last; // null until the bootstrap actor has had one

  ViewPublisher(
      LocalNode self,
      DataDirectory data,
      AtomicReference<ClusterView> board,
      PeerDirectory knownPeers) {
    this.self = self;
    this.data = data;
    this.board = board;
    this.knownPeers = knownPeers;
  }

  /** Registers the actors that bootstrap and persist the ring. */
  void inform(Membership.RegisterRingActors actors) {
    bootstrap = Optional.of(actors.bootstrap());
    keeper = Optional.of(actors.keeper());
    actors.keeper().tell(new RingKeeper.KeepPeers(knownPeers.peers()));
    last = null;
  }

  /** Subscribes a watcher, which receives the current view and every later one. */
  void add(ActorRef<ClusterView> watcher) {
    watchers.add(watcher);
    watcher.tell(board.get());
  }

  void remove(ActorRef<ClusterView> watcher) {
    watchers.remove(watcher);
  }

  /** Asks the {@link RingKeeper} to persist the members' addresses if they have changed. */
  void keepAddresses(MemberDirectory members, List<NodeStatus> peers) {
    boolean changed = knownPeers.note(members.current().values());
    for (NodeStatus peer : peers) {
      changed |= knownPeers.learnFrom(peer);
    }
    if (changed) {
      keeper.ifPresent(to -> to.tell(new RingKeeper.KeepPeers(knownPeers.peers())));
    }
  }

  /** Builds the view, and notifies the subscribers and the bootstrap actor of any change. */
  void publish(MemberDirectory members, RingBootstrap.MembershipUpdate update) {
    ClusterView view = knownPeers.view(self, members, update.ring(), update.secrets(), data);
    if (!view.equals(board.get())) {
      board.set(view);
      watchers.forEach(watcher -> watcher.tell(view));
    }
    if (!update.equals(last)) {
      last = update;
      bootstrap.ifPresent(to -> to.tell(update));
    }
  }
}
