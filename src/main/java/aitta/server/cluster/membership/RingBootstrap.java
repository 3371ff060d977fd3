package aitta.server.cluster.membership;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.directory.RingVote;
import aitta.server.cluster.membership.view.Founders;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.RemoteMessage;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.config.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Obtains a ring for this node. In a new cluster, the nodes vote on the first ring by the rules of
 * {@link BootstrapVote}. Otherwise the node joins an existing ring, or resumes its previous
 * membership if it lost its disk. Afterwards, this actor keeps the node's zone and weight in the
 * ring up to date.
 *
 * <p>The actor writes votes to disk synchronously, so it needs a dispatcher that may block.
 */
public final class RingBootstrap extends AbstractBehavior<RingBootstrap.Command> {
  public static final String NAME = "founding";
  private static final Duration TICK = Duration.ofMillis(500);

  /**
   * The number of timer ticks after which this node assumes that all members have stored the ring,
   * even if the node that proposed the ring has not confirmed it.
   */
  private static final int SETTLED_AFTER_TICKS = 20;

  public sealed interface Command {}

  /**
   * Asks a node to vote for a proposed ring.
   *
   * @param granted the nodes that have already voted for it
   */
  public record Propose(NodeId proposer, HostPort at, Ring ring, Set<NodeId> granted)
      implements Command, RemoteMessage {
    public Propose {
      granted = Set.copyOf(granted);
    }
  }

  public record Voted(NodeId voter, String ring, BootstrapVote.VoteResult answer)
      implements Command, RemoteMessage {}

  /**
   * Delivers an existing or newly agreed ring to a node.
   *
   * @param at the address to which the receiver sends {@link RingStored}
   * @param settled whether all members have stored the ring on disk
   */
  public record DeliverRing(HostPort at, RingState given, List<byte[]> secrets, boolean settled)
      implements Command, RemoteMessage {
    public DeliverRing {
      secrets = List.copyOf(secrets);
    }
  }

  /** Confirms that the sender has stored the ring on disk. */
  public record RingStored(NodeId node, String ring) implements Command, RemoteMessage {}

  /**
   * Requests a ring to join. A node that has a ring responds with a {@link DeliverRing}; other
   * nodes do not respond.
   */
  public record RingRequest(NodeId node, HostPort at) implements Command, RemoteMessage {}

  /**
   * Notifies this actor of the current members and ring.
   *
   * @param members empty while this node may neither fetch a ring nor vote
   * @param holders the addresses of the nodes that have a ring to fetch
   * @param settings the complete settings that this node has received, by the id of their ring
   * @param ringExists whether any node of this cluster has ever reported a ring, or may be about to
   */
  public record MembershipUpdate(
      MemberDirectory members,
      List<HostPort> holders,
      Map<String, SettingsTable> settings,
      Optional<RingState> ring,
      List<byte[]> secrets,
      boolean ringExists)
      implements Command {}

  private record Adopted(RingKeeper.Adopted result) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private final Membership.Setup setup;
  private final LocalNode self;
  private final Founders founders;
  private final DataDirectory directory;
  private final ActorRef<Membership.Command> membership;
  private final ActorRef<RingKeeper.Command> keeper;
  private final ActorRef<RingKeeper.Adopted> adopted;

  private MemberDirectory members = MemberDirectory.EMPTY;
  private List<HostPort> holders = List.of();
  private Map<String, SettingsTable> settings = Map.of();
  private Optional<RingState> ring = Optional.empty();
  private List<byte[]> secrets = List.of();
  private boolean ringExists;

  private boolean hasWarnedOfZone;
  private Optional<RingVote> vote;
  private @Nullable RingProposal proposal;
  private Set<HostPort> waitingForKept = new LinkedHashSet<>();
  private boolean settled;
  private int ticksWithRing;

  public static Behavior<Command> create(
      Membership.Setup setup,
      ActorRef<Membership.Command> membership,
      ActorRef<RingKeeper.Command> keeper) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new RingBootstrap(context, timers, setup, membership, keeper)));
  }

  private RingBootstrap(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Membership.Setup setup,
      ActorRef<Membership.Command> membership,
      ActorRef<RingKeeper.Command> keeper)
      throws IOException {
    super(context);
    context.setLoggerName(RingBootstrap.class);
    this.setup = setup;
    this.self = setup.self();
    this.founders = Founders.of(setup.settings());
    this.directory = setup.data();
    this.membership = membership;
    this.keeper = keeper;
    this.adopted = context.messageAdapter(RingKeeper.Adopted.class, Adopted::new);
    this.vote = directory.vote();
    this.settled = directory.ring().isPresent();
    if (settled) {
      membership.tell(Membership.Settled.INSTANCE);
    }
    membership.tell(new Membership.RegisterRingActors(context.getSelf(), keeper));
    timers.startTimerAtFixedRate(Tick.INSTANCE, TICK);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(MembershipUpdate.class, this::onSurroundings)
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onMessage(Propose.class, this::onPropose)
        .onMessage(Voted.class, this::onVoted)
        .onMessage(DeliverRing.class, this::onHandOut)
        .onMessage(Adopted.class, this::onAdopted)
        .onMessage(RingStored.class, this::onKept)
        .onMessage(RingRequest.class, this::onWanted)
        .build();
  }

  private Behavior<Command> onSurroundings(MembershipUpdate message) {
    members = message.members();
    holders = message.holders();
    settings = message.settings();
    ringExists = message.ringExists();
    // Ignore an update without a ring, because this actor may have obtained the ring before the
    // Membership actor learns of it.
    if (message.ring().isPresent()) {
      ring = message.ring();
      secrets = message.secrets();
    }
    if (ring.isEmpty() && (proposal == null || !proposal.decided())) {
      lookForRing();
    }
    return this;
  }

  private Behavior<Command> onTick() {
    if (ring.isPresent()) {
      if (proposal != null && proposal.decided()) {
        handOut();
      }
      if (!settled && ++ticksWithRing >= SETTLED_AFTER_TICKS) {
        settle();
      }
      keepOwnEntry();
    } else if (proposal != null && proposal.decided()) {
      adopt(); // retry, because the last attempt to store the ring may have failed
    } else {
      lookForRing();
    }
    return this;
  }

  private void lookForRing() {
    if (members.current().containsKey(self.node())) {
      holders.forEach(at -> send(at, new RingRequest(self.node(), self.at())));
      propose();
    }
  }

  /**
   * Updates this node's zone and weight in the ring if they differ from its configuration. The
   * update waits until a majority of the ring's members is reachable. If this node was removed
   * while it was down, it then learns of the removal before it changes the ring.
   */
  private void keepOwnEntry() {
    Ring now = ring.orElseThrow().ring();
    warnIfZoneIsIgnored(now);
    long present =
        members.present().stream().filter(peer -> now.members().containsKey(peer.node())).count();
    if (2 * present > now.members().size()
        && now.members().containsKey(self.node())
        && !now.withMember(self.asRingMember()).equals(now)) {
      keeper.tell(
          new RingKeeper.Change(
              new RingChange.UpdateMember(self.asRingMember()),
              getContext().getSystem().ignoreRef()));
    }
  }

  private void warnIfZoneIsIgnored(Ring now) {
    boolean isIgnored = now.wouldLeaveRegion(self.asRingMember());
    if (isIgnored && !hasWarnedOfZone) {
      getContext()
          .getLog()
          .warn(
              "Ignoring the configured zone {}, because it is outside this node's region {}. Correct"
                  + " AITTA_ZONE. To move a node to another region, let it leave and join again",
              self.asRingMember().zone(),
              now.regionOf(self.node()).orElseThrow().name());
    }
    hasWarnedOfZone = isIgnored;
  }

  private void propose() {
    List<ObservedMember> present = members.present();
    SortedSet<NodeId> ids =
        present.stream().map(ObservedMember::node).collect(Collectors.toCollection(TreeSet::new));
    // Only the member with the lowest id proposes.
    if (!BootstrapVote.mayCreateRing(founders, present, ringExists)
        || !ids.first().equals(self.node())) {
      if (proposal != null && !proposal.decided()) {
        proposal = null;
      }
      return;
    }
    if (proposal == null || !proposal.members().equals(ids) && !proposal.decided()) {
      proposal = RingProposal.of(present, self.compat(), setup.clock().ownMillis(), setup.random());
      getContext().getLog().info("Proposing ring {} of {}", proposal.ring().id(), ids);
    }
    for (ObservedMember peer : present) {
      if (!proposal.granted().contains(peer.node())) {
        Propose request = new Propose(self.node(), self.at(), proposal.ring(), proposal.granted());
        send(peer.at(), request);
      }
    }
  }

  private Behavior<Command> onPropose(Propose message) {
    Set<NodeId> ids = message.ring().members().keySet();
    boolean bound = ring.isPresent() || proposal != null && proposal.decided();
    BootstrapVote.VoteResult answer =
        BootstrapVote.decideVote(
            self.node(), bound, vote, message.proposer(), ids, message.granted());
    if (answer == BootstrapVote.VoteResult.GRANTED) {
      List<ObservedMember> proposed =
          members.present().stream().filter(peer -> ids.contains(peer.node())).toList();
      if (!BootstrapVote.mayCreateRing(founders, proposed, ringExists)) {
        return this; // The proposer asks again, and this node's readiness says what it waits for.
      }
      RingVote next = new RingVote(message.proposer(), message.ring().id());
      if (!vote.equals(Optional.of(next))) {
        try {
          directory.keepVote(next);
        } catch (IOException e) {
          getContext()
              .getLog()
              .error("Cannot store the vote for the first ring; check the disk", e);
          return this;
        }
        vote = Optional.of(next);
      }
      if (!message.proposer().equals(self.node())) {
        proposal = null; // voting for another proposer abandons this node's proposal
      }
    }
    send(message.at(), new Voted(self.node(), message.ring().id(), answer));
    return this;
  }

  private Behavior<Command> onVoted(Voted message) {
    if (proposal == null || !proposal.ring().id().equals(message.ring())) {
      return this;
    }
    if (message.answer() == BootstrapVote.VoteResult.GRANTED) {
      boolean wasDecided = proposal.decided();
      proposal.granted().add(message.voter());
      if (!wasDecided && proposal.decided()) {
        adopt();
      }
    } else {
      getContext()
          .getLog()
          .info("Node {} rejected the proposed ring: {}", message.voter(), message.answer());
    }
    return this;
  }

  /**
   * Stores and starts using the ring that this node proposed, once all members have voted for it.
   */
  private void adopt() {
    adopt(
        new RingState(
            Objects.requireNonNull(proposal).ring(), DirectoryClaims.NONE, FeatureLevel.NEWEST),
        proposal.secrets(),
        SettingsTable.EMPTY,
        false);
  }

  private void adopt(
      RingState given, List<byte[]> itsSecrets, SettingsTable itsSettings, boolean taken) {
    keeper.tell(new RingKeeper.Adopt(given, itsSecrets, itsSettings, taken, adopted));
  }

  private Behavior<Command> onHandOut(DeliverRing message) {
    Ring given = message.given().ring();
    if (ring.isPresent()) {
      if (ring.get().ring().id().equals(given.id())) {
        send(message.at(), new RingStored(self.node(), given.id()));
        keeper.tell(new RingKeeper.MergeFetched(message.at(), message.given()));
        if (message.settled()) {
          settle();
        }
      }
      return this;
    }
    boolean votedForIt = vote.isPresent() && vote.get().ring().equals(given.id());
    // A ring that its founders are still storing has no settings yet.
    SettingsTable itsSettings =
        votedForIt && !message.settled() ? SettingsTable.EMPTY : settings.get(given.id());
    if (itsSettings == null) {
      return this; // This actor asks for the ring again when the settings have arrived.
    }
    waitingForKept.add(message.at());
    if (given.members().containsKey(self.node())) {
      adopt(message.given(), message.secrets(), itsSettings, !votedForIt);
    } else {
      getContext().getLog().info("Joining ring {} of {}", given.id(), given.members().keySet());
      RingState joined = message.given().with(given.withMember(self.asRingMember()));
      adopt(joined, message.secrets(), itsSettings, true);
    }
    if (message.settled()) {
      settle();
    }
    return this;
  }

  private Behavior<Command> onAdopted(Adopted message) {
    if (!message.result().problem().isEmpty()) {
      getContext()
          .getLog()
          .error(
              "Cannot store the cluster's ring on this node; retrying: {}",
              message.result().problem());
      return this;
    }
    String id = message.result().state().ring().id();
    try {
      directory.forgetVote();
      vote = Optional.empty();
    } catch (IOException e) {
      getContext().getLog().info("Cannot delete the obsolete vote file; no action is needed", e);
    }
    waitingForKept.forEach(at -> send(at, new RingStored(self.node(), id)));
    waitingForKept.clear();
    if (proposal != null && proposal.decided()) {
      getContext().getLog().info("Created ring {} of {}", id, proposal.members());
      proposal.kept().add(self.node());
      ring = Optional.of(message.result().state());
      secrets = proposal.secrets();
      handOut();
    }
    return this;
  }

  private void handOut() {
    boolean all = Objects.requireNonNull(proposal).kept().containsAll(proposal.members());
    for (NodeId id : proposal.members()) {
      ObservedMember peer = members.current().get(id);
      if (peer != null && !id.equals(self.node()) && (all || !proposal.kept().contains(id))) {
        send(peer.at(), new DeliverRing(self.at(), ring.orElseThrow(), secrets, all));
      }
    }
    if (all) {
      proposal = null;
      settle();
    }
  }

  private void settle() {
    if (!settled) {
      settled = true;
      membership.tell(Membership.Settled.INSTANCE);
    }
  }

  private Behavior<Command> onKept(RingStored message) {
    if (proposal != null && proposal.decided() && proposal.ring().id().equals(message.ring())) {
      proposal.kept().add(message.node());
      if (proposal.kept().containsAll(proposal.members())) {
        handOut();
      }
    }
    return this;
  }

  private Behavior<Command> onWanted(RingRequest message) {
    if (ring.isPresent() && !secrets.isEmpty()) {
      send(message.at(), new DeliverRing(self.at(), ring.get(), secrets, settled));
    }
    return this;
  }

  private void send(HostPort to, Command message) {
    if (to.equals(self.at())) {
      getContext().getSelf().tell(message);
    } else {
      setup.gossip().send(to, NAME, message);
    }
  }
}
