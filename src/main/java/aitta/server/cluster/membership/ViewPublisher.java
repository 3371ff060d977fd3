package aitta.server.cluster.membership;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.cluster.membership.view.ViewBoard;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tells all parts of this node who is in the cluster, and what of that belongs into the ring. For
 * one actor.
 */
final class ViewPublisher {
  private final LocalNode self;
  private final DataDirectory data;
  private final ViewBoard board;
  private final PeerDirectory knownPeers;
  private final List<ActorRef<ClusterView>> watchers = new ArrayList<>();
  private Optional<ActorRef<RingBootstrap.Command>> bootstrap = Optional.empty();
  private Optional<ActorRef<RingKeeper.Command>> keeper = Optional.empty();

  ViewPublisher(LocalNode self, DataDirectory data, ViewBoard board, PeerDirectory knownPeers) {
    this.self = self;
    this.data = data;
    this.board = board;
    this.knownPeers = knownPeers;
  }

  /** Takes the actors that work on the ring. */
  void inform(Membership.Inform actors) {
    bootstrap = Optional.of(actors.bootstrap());
    keeper = Optional.of(actors.keeper());
  }

  /** Sends the current view and each new one. */
  void add(ActorRef<ClusterView> watcher) {
    watchers.add(watcher);
    watcher.tell(board.get());
  }

  void remove(ActorRef<ClusterView> watcher) {
    watchers.remove(watcher);
  }

  /** Has the addresses of members kept for the next start. */
  void keepAddresses(MemberDirectory members) {
    if (knownPeers.note(members.current().values())) {
      keeper.ifPresent(to -> to.tell(new RingKeeper.KeepPeers(knownPeers.peers())));
    }
  }

  /**
   * @param state of the ring; empty without one
   * @param ringExists whether a node of this cluster has ever reported a ring
   */
  void publish(
      MemberDirectory members,
      Optional<RingState> state,
      List<byte[]> secrets,
      boolean ringExists) {
    state.ifPresent(known -> raiseLevel(members, known));
    ClusterView view = knownPeers.view(self, members, state, secrets, data);
    board.publish(view);
    watchers.forEach(watcher -> watcher.tell(view));
    bootstrap.ifPresent(
        to -> to.tell(new RingBootstrap.Surroundings(members, state, secrets, ringExists)));
  }

  /** Raises the feature level once every member of the ring has told that it knows the next one. */
  private void raiseLevel(MemberDirectory members, RingState known) {
    FeatureLevel all =
        FeatureLevel.ofAll(
            FeatureLevel.KNOWN,
            known.ring().members().keySet().stream()
                .map(id -> members.current().get(id))
                .map(member -> member == null ? 0 : member.roles().level())
                .toList());
    if (all.number() > known.level().number()) {
      keeper.ifPresent(to -> to.tell(new RingKeeper.Raise(all)));
    }
  }
}
