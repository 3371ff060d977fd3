package aitta.server.cluster.membership;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.join.JoinPlan;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.join.Joiner;
import aitta.server.cluster.membership.join.SplitDetector;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.Founders;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.membership.view.RemoteMessage;
import aitta.server.cluster.membership.view.RestartHistory;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.cluster.membership.view.ViewBoard;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.ClusterSettings;
import aitta.server.support.config.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Joins this node to its cluster, maintains its membership, and publishes the {@link ClusterView}.
 * The actor gathers the facts; {@link JoinPlan}, {@link MemberDirectory} and {@link SplitDetector}
 * make the decisions.
 */
public final class Membership extends AbstractBehavior<Membership.Command> {
  public static final String NAME = "membership";

  /** How many distinct problems with other nodes are remembered, so that each is logged once. */
  private static final int MAX_LOGGED_PROBLEMS = 256;

  public sealed interface Command {}

  /**
   * Requests the status of a node. The response is a {@link StatusResponse} with the same nonce.
   *
   * @param missing the id of the member of the sender's ring that is configured at the probed
   *     address and is not reachable, or empty.
   */
  public record Probe(long nonce, NodeStatus from, String missing)
      implements Command, RemoteMessage {}

  public record StatusResponse(long nonce, NodeStatus from) implements Command, RemoteMessage {}

  /** Reports this node's ring, when it is first known and after each change. */
  public record RingUpdated(RingState state, List<byte[]> secrets) implements Command {}

  /** Reports that all initial members of a new ring have stored that ring on disk. */
  public enum Settled implements Command {
    INSTANCE
  }

  /** Registers the actors that bootstrap and persist the ring. */
  public record RegisterRingActors(
      ActorRef<RingBootstrap.Command> bootstrap, ActorRef<RingKeeper.Command> keeper)
      implements Command {}

  /**
   * Terminates the actor system. If several of these commands arrive, only the first has an effect.
   */
  public record Terminate(ExitReason reason) implements Command {}

  /** Subscribes to the cluster view. The watcher receives the current view and every later view. */
  public record Watch(ActorRef<ClusterView> watcher) implements Command {}

  public record Unwatch(ActorRef<ClusterView> watcher) implements Command {}

  /** Reports the nodes that this node now reaches through a relay. */
  public record RelayedChanged(Set<NodeId> nodes) implements Command {}

  /**
   * Announces to the peers that this actor system is shutting down, so that they need not wait for
   * the failure detector. The response is sent once the reachable peers have received the
   * announcement.
   */
  public record AnnounceShutdown(ActorRef<Done> replyTo) implements Command {}

  private enum MembersChanged implements Command {
    INSTANCE
  }

  private enum Tick implements Command {
    INSTANCE
  }

  private final Setup setup;
  private final LocalNode self;
  private final Gossip gossip;
  private final MemberWatch watch;
  private final PeerDirectory knownPeers;
  private final ViewPublisher views;
  private final JoinPlan plan;
  private final SplitDetector split;
  private final PeerProbes probes;
  private final Joiner joiner;
  private final Founders founders;
  private final long startedAtMillis;
  private final Set<String> loggedProblems = new HashSet<>();

  private Optional<RingState> state;
  private List<byte[]> secrets;
  private long admittedAtMillis; // when this node last had no entry in the cluster's members
  private boolean settled;
  private boolean ringExists;
  private boolean ended;
  private Optional<ActorRef<Done>> goodbye = Optional.empty();

  /**
   * The dependencies of the membership actor.
   *
   * @param readiness is notified whether this node has a ring and has joined its cluster
   * @param end terminates the actor system; called at most once
   */
  public record Setup(
      LocalNode self,
      Gossip gossip,
      NodeClock clock,
      ClusterSettings settings,
      JoinTimeouts times,
      RestartHistory history,
      DataDirectory data,
      ViewBoard board,
      ActorRef<Readiness> readiness,
      Consumer<ExitReason> end) {}

  public static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Membership(context, timers, setup)));
  }

  private Membership(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup)
      throws IOException {
    super(context);
    context.setLoggerName(Membership.class);
    ClusterSettings settings = setup.settings();
    JoinTimeouts times = setup.times();
    DataDirectory data = setup.data();
    this.setup = setup;
    this.startedAtMillis = nowMillis();
    this.self = setup.self();
    this.gossip = setup.gossip();
    this.watch = new MemberWatch(gossip, self);
    DirectoryClaims claims = data.claims();
    FeatureLevel level = data.level();
    this.state = data.ring().map(ring -> new RingState(ring, claims, level));
    this.secrets = data.secrets();
    this.knownPeers = new PeerDirectory(self.node(), data.peers());
    this.views = new ViewPublisher(self, data, setup.board(), knownPeers);
    this.split = new SplitDetector(self.node(), settings.seeds(), times.splitCheckEvery() / 2);
    this.probes = new PeerProbes(gossip, self, times, settings.seeds(), knownPeers);
    this.joiner = new Joiner(gossip, self.at(), context.getLog(), nowMillis());
    this.plan = JoinPlan.of(self, settings, state, claims, times);
    this.founders = Founders.of(settings);
    if (self.roles().foundsAlone() && RingState.membersOf(state).size() > 1) {
      context
          .getLog()
          .warn(
              "This node would create a second cluster if it lost its disk; restart it with"
                  + " AITTA_INITIAL_NODES=0");
    }
    gossip.subscribe(
        context, MembersChanged.INSTANCE, reason -> new Terminate(ExitReason.restart(reason)));
    timers.startTimerWithFixedDelay(
        Tick.INSTANCE, Duration.ZERO, Duration.ofMillis(times.probeEvery()));
    publish();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onMessageEquals(MembersChanged.INSTANCE, this::onChanged)
        .onMessage(RelayedChanged.class, this::onRelayedChanged)
        .onMessage(Probe.class, this::onProbe)
        .onMessage(StatusResponse.class, this::onStatusResponse)
        .onMessage(RingUpdated.class, this::onRingIs)
        .onMessageEquals(Settled.INSTANCE, this::onSettled)
        .onMessage(RegisterRingActors.class, this::onInform)
        .onMessage(Terminate.class, this::onEnd)
        .onMessage(Watch.class, this::onWatch)
        .onMessage(Unwatch.class, this::onUnwatch)
        .onMessage(AnnounceShutdown.class, this::onSayGoodbye)
        .build();
  }

  private Behavior<Command> onTick() {
    refreshMembers();
    if (goodbye.isPresent()) {
      return this;
    }
    if (watch.isUp()) {
      maintainMembership();
    } else if (watch.ownStatus().isEmpty() && !watch.hasBeenMember()) {
      admittedAtMillis = nowMillis();
      join();
    } else if (watch.ownStatus().equals(Optional.of(MemberStage.JOINING))) {
      restartIfForgotten();
    }
    tellReadiness();
    return this;
  }

  // Joining a cluster

  private void join() {
    long now = nowMillis();
    Set<HostPort> candidates = probes.candidates();
    probes.askAll(candidates, status(), now);
    JoinPlan.Step step =
        plan.next(
            new JoinPlan.Progress(
                joiner.quietFor(now),
                now - setup.history().unservingSinceMillis(),
                now - startedAtMillis,
                joiner.joiningFor(now),
                probes.recent(now),
                candidates));
    joiner.follow(step, now).ifPresent(this::end);
  }

  /**
   * Starts over if this node was admitted long ago and is still not up. If the member that admitted
   * it has died before gossiping that news, the other members ignore this actor system forever.
   */
  private void restartIfForgotten() {
    long waitedMillis = nowMillis() - admittedAtMillis;
    if (waitedMillis >= setup.times().aloneAfter()) {
      end(
          ExitReason.restart(
              "this node was admitted to the cluster, but was not up after "
                  + waitedMillis
                  + " ms"));
    }
  }

  private Behavior<Command> onProbe(Probe message) {
    NodeStatus from = message.from();
    NodeStatus own = status();
    Optional<String> secondCluster = SplitDetector.secondCluster(own, from, message.missing());
    if (secondCluster.isPresent()) {
      // Do not respond, because the other cluster might then take itself for the mistaken one.
      end(new ExitReason.SecondCluster(secondCluster.get()));
      return this;
    }
    if (!message.missing().isEmpty() || from.ringMembers().contains(self.node())) {
      noteRing(from);
    }
    probes.answer(message, own);
    String refusal = JoinPlan.refusal(from, own);
    if (refusal.isEmpty()) {
      probes.addCandidate(from.at());
    } else if (!from.joined() && isNewProblem(from.node() + ": " + refusal)) {
      getContext().getLog().warn("Node {} at {} cannot join: {}", from.node(), from.at(), refusal);
    }
    return this;
  }

  /** Returns whether a problem has not been logged yet. A refused node asks many times a second. */
  private boolean isNewProblem(String problem) {
    if (loggedProblems.size() > MAX_LOGGED_PROBLEMS) {
      loggedProblems.clear();
    }
    return loggedProblems.add(problem);
  }

  private Behavior<Command> onStatusResponse(StatusResponse message) {
    Optional<NodeStatus> accepted = probes.accept(message, nowMillis());
    accepted.ifPresent(this::noteRing);
    accepted
        .flatMap(
            from ->
                JoinPlan.findDuplicateId(self.node(), self.roles().directory(), self.at(), from))
        .ifPresent(duplicate -> probes.addCandidate(duplicate.at()));
    if (accepted.isPresent() && watch.isUp()) {
      watch.directory().provenOver(accepted.get()).forEach(this::down);
      if (probes.isFromSplitCheck(message)) {
        follow(split.onProbeResponse(status(), accepted.get(), message.nonce(), nowMillis()));
      }
    }
    return this;
  }

  /**
   * Records that a compatible peer already has a ring, so that this node does not create a second
   * ring.
   */
  private void noteRing(NodeStatus from) {
    if (!ringExists && from.hasRing() && from.compat().refusals(self.compat()).isEmpty()) {
      ringExists = true;
      publish();
    }
  }

  // Maintaining membership after the join

  private void maintainMembership() {
    watch.directory().superseded().forEach(this::down);
    state.ifPresent(known -> watch.directory().removedFrom(known.ring()).forEach(this::down));
    watch.idConflict().ifPresent(holder -> end(ExitReason.idInUse(self.node(), holder.at())));
    probes.askAbsent(watch.directory(), status(), nowMillis());
  }

  private void follow(SplitDetector.Finding finding) {
    if (finding instanceof SplitDetector.GiveUp giveUp && setup.history().mayMerge(nowMillis())) {
      end(new ExitReason.Restart(ExitReason.Port.SAME, true, giveUp.reason()));
    } else if (finding instanceof SplitDetector.Foreign foreign) {
      if (isNewProblem(foreign.reason())) {
        getContext().getLog().error("{}", foreign.reason());
      }
      if (foreign.ends()) {
        end(ExitReason.refusal(foreign.reason()));
      }
    }
  }

  private void down(ObservedMember over) {
    if (!over.status().isOver() && !watch.isSelf(over)) {
      getContext()
          .getLog()
          .info("Node {} no longer runs at {}; downing that member", over.node(), over.at());
      gossip.down(over.at());
    }
  }

  // Views and readiness

  private Behavior<Command> onChanged() {
    refreshMembers();
    tellReadiness();
    return this;
  }

  private Behavior<Command> onRelayedChanged(RelayedChanged message) {
    knownPeers.setRelayed(message.nodes());
    publish();
    return this;
  }

  private void refreshMembers() {
    boolean changed = watch.refresh();
    if (watch.isGone()) {
      goodbye.ifPresent(waiting -> waiting.tell(Done.getInstance()));
      end(ExitReason.restart("the other nodes removed this node's actor system from the cluster"));
    } else if (changed) {
      views.keepAddresses(watch.directory());
      publish();
    }
  }

  private NodeStatus status() {
    return NodeStatus.of(self, watch.isUp(), watch.observedMembers(), state);
  }

  private void publish() {
    views.publish(watch.directory(), state, secrets, ringExists);
  }

  private void tellReadiness() {
    if (state.filter(known -> known.ring().isRemoved(self.node())).isPresent()) {
      setup.readiness().tell(Readiness.not("this node has left the ring and is stopping"));
      return;
    }
    setup
        .readiness()
        .tell(
            Readiness.ofMembership(
                watch.ownStatus(),
                watch.directory(),
                state.isPresent(),
                settled,
                ringExists,
                founders,
                probes.candidates()));
  }

  private Behavior<Command> onRingIs(RingUpdated message) {
    state = Optional.of(message.state());
    secrets = message.secrets();
    publish();
    tellReadiness();
    return this;
  }

  private Behavior<Command> onSettled() {
    settled = true;
    tellReadiness();
    return this;
  }

  private Behavior<Command> onInform(RegisterRingActors message) {
    views.inform(message);
    publish();
    return this;
  }

  private Behavior<Command> onWatch(Watch message) {
    views.add(message.watcher());
    getContext().watchWith(message.watcher(), new Unwatch(message.watcher()));
    return this;
  }

  private Behavior<Command> onUnwatch(Unwatch message) {
    views.remove(message.watcher());
    getContext().unwatch(message.watcher());
    return this;
  }

  // Shutdown

  private Behavior<Command> onEnd(Terminate message) {
    end(message.reason());
    return this;
  }

  private Behavior<Command> onSayGoodbye(AnnounceShutdown message) {
    if (!watch.hasBeenMember() || gossip.isTerminated()) {
      message.replyTo().tell(Done.getInstance());
    } else {
      goodbye = Optional.of(message.replyTo());
      gossip.down(self.at());
    }
    return this;
  }

  private void end(ExitReason reason) {
    if (!ended) {
      ended = true;
      setup.end().accept(reason);
    }
  }

  private long nowMillis() {
    return setup.clock().nanos() / 1_000_000;
  }
}
