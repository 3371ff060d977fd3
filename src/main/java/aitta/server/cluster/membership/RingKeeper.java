package aitta.server.cluster.membership;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.directory.KnownPeer;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.RingRegistry;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.concurrent.ReplicatorClient;
import aitta.server.support.config.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.commons.io.function.Uncheck;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Persists this node's ring and merges it with the rings of other nodes. The actor also stores the
 * addresses of peers. It coalesces merges that arrive close together into one write. It writes
 * synchronously, so it needs a dispatcher that may block.
 */
public final class RingKeeper extends AbstractBehavior<RingKeeper.Command> {
  private static final Duration COALESCE = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /**
   * How long to wait for other nodes to acknowledge a ring. Nodes that miss the update receive it
   * later by gossip.
   */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

  public sealed interface Command {}

  /**
   * Gives a ring and its settings to a node that has none. Both are stored on disk before the
   * response is sent.
   *
   * @param taken whether the ring held data before this node joined it, so that the node's replicas
   *     must catch up
   */
  record Adopt(
      RingState given,
      List<byte[]> secrets,
      SettingsTable settings,
      boolean taken,
      ActorRef<Adopted> replyTo)
      implements Command {}

  /**
   * The response to {@link Adopt}.
   *
   * @param problem why the ring could not be stored; empty on success
   */
  record Adopted(RingState state, String problem) {}

  /**
   * Records in the ring that a range's owners have agreed on a new replica set. These updates are
   * batched briefly and then gossiped to all nodes. The affected replicas are notified separately.
   */
  public record Decided(ReplicaSet replicaSet) implements Command {}

  /**
   * Changes the ring. The response is sent after the change is on this node's disk and all
   * reachable nodes have received it. A node without a ring does not respond. If two connected
   * nodes change the ring concurrently, at least one of the two responses contains both changes.
   */
  public record Change(RingChange change, ActorRef<ChangeResult> replyTo) implements Command {}

  /**
   * The response to {@link Change}.
   *
   * @param before the ring to which the change was applied
   * @param ring the latest ring
   * @param problem why the change could not be stored on this node's disk; empty on success
   */
  public record ChangeResult(Ring before, Ring ring, String problem) {}

  /** Sends this node's ring to all other nodes. A node without a ring does not respond. */
  public record Spread(ActorRef<SpreadResult> replyTo) implements Command {}

  /** The response to {@link Spread}: how many of the other nodes have acknowledged the ring. */
  public enum SpreadResult {
    ALL,
    SOME,
    NONE
  }

  /**
   * Adds signing secrets, so that this node accepts context tokens signed with them.
   *
   * @param replyTo receives an empty string once the secrets are on disk, or otherwise the reason
   *     for the failure
   */
  public record AddSecrets(List<byte[]> more, ActorRef<String> replyTo) implements Command {}

  /**
   * Raises the cluster's feature level to the newest one. The sender must check that all members of
   * the ring support it. A node without a ring does not respond.
   *
   * @param replyTo receives the level on this node's disk, which is unchanged if the write failed
   */
  public record RaiseFeatureLevel(ActorRef<FeatureLevel> replyTo) implements Command {}

  /** Stores the known peer addresses for the next start of this node. */
  public record KeepPeers(List<KnownPeer> peers) implements Command {
    public KeepPeers {
      peers = List.copyOf(peers);
    }
  }

  /** Raises the number of this node's claim; see {@link DirectoryClaims}. */
  enum RenewClaim implements Command {
    /** The other nodes receive the claim by gossip. */
    GOSSIP,
    /** The claim is sent to all other nodes at once, because this node is stopping. */
    PUSH
  }

  /** Merges the ring that a peer has sent, and reports that to the membership actor. */
  record MergeFetched(HostPort from, RingState given) implements Command {}

  private enum TakeDecided implements Command {
    INSTANCE
  }

  private enum Save implements Command {
    INSTANCE
  }

  // Responses of the Distributed Data replicator

  private record Gossiped(Replicator.SubscribeResponse<RingRegistry> response) implements Command {}

  private enum Published implements Command {
    INSTANCE
  }

  private record ChangePublished(Ring before, ActorRef<ChangeResult> replyTo) implements Command {}

  private record ChangeReread(
      Replicator.GetResponse<RingRegistry> response, Ring before, ActorRef<ChangeResult> replyTo)
      implements Command {}

  /**
   * Reports the result of one attempt to replicate the ring.
   *
   * @param attempted whether the attempt needed acknowledgements from all other nodes or only from
   *     some
   * @param confirmed whether the needed acknowledgements arrived
   */
  private record SpreadEnded(
      SpreadResult attempted, boolean confirmed, ActorRef<SpreadResult> replyTo)
      implements Command {}

  private final DataDirectory directory;
  private final RingFiles files;
  private final ActorRef<Membership.Command> membership;
  private final TimerScheduler<Command> timers;
  private final ReplicatorClient<Command, RingRegistry> replicator;
  private final NodeId self;
  private @Nullable RingState state; // null until this node has a ring

  // Replica sets that are decided but not yet merged into the ring, keyed by range.
  private final Map<Integer, ReplicaSet> decided = new HashMap<>();
  private boolean unsaved;
  private @Nullable Ring savedRing; // the ring that onSave has stored last
  private RingRegistry heard = RingRegistry.EMPTY;

  public static Behavior<Command> create(
      Membership.Setup setup, ActorRef<Membership.Command> membership) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new RingKeeper(context, timers, setup, membership)));
  }

  private RingKeeper(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Membership.Setup setup,
      ActorRef<Membership.Command> membership)
      throws IOException {
    super(context);
    context.setLoggerName(RingKeeper.class);
    this.self = setup.self().node();
    this.directory = setup.data();
    this.membership = membership;
    this.timers = timers;
    this.files = new RingFiles(self, directory, setup.settingsFile(), setup.clock());
    this.replicator =
        new ReplicatorClient<>(context, setup.replicator().narrow(), RingRegistry.EMPTY);
    replicator.subscribe(RingRegistry.KEY, Gossiped::new);
    this.state = files.read().orElse(null);
    if (state != null && state.ring().isRemoved(self)) {
      membership.tell(new Membership.Terminate(ExitReason.removed("its own ring")));
    } else if (state != null) {
      tellMembership();
      gossip();
    }
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Adopt.class, this::onAdopt)
        .onMessage(Decided.class, this::onDecided)
        .onMessageEquals(TakeDecided.INSTANCE, this::onTakeDecided)
        .onMessage(Change.class, this::onChange)
        .onMessage(Spread.class, this::onSpread)
        .onMessage(AddSecrets.class, this::onAddSecrets)
        .onMessage(RaiseFeatureLevel.class, this::onRaise)
        .onMessage(KeepPeers.class, this::onKeepPeers)
        .onMessage(RenewClaim.class, this::onRenewClaim)
        .onMessage(MergeFetched.class, this::onMergeFetched)
        .onMessage(Gossiped.class, this::onGossiped)
        .onMessageEquals(Published.INSTANCE, Behaviors::same)
        .onMessage(ChangePublished.class, this::onChangePublished)
        .onMessage(ChangeReread.class, this::onChangeReread)
        .onMessage(SpreadEnded.class, this::onSpreadEnded)
        .onMessageEquals(Save.INSTANCE, this::onSave)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Command> onAdopt(Adopt message) {
    Ring given = message.given().ring();
    if (state != null) {
      String id = state.ring().id();
      String problem = id.equals(given.id()) ? "" : "this node already has ring " + id;
      message.replyTo().tell(new Adopted(state, problem));
      return this;
    }
    try {
      if (directory.hasClaimed()
          && directory.claims().isOvertakenIn(message.given().claims(), self, directory.id())) {
        endOvertaken(given.id());
        return this;
      }
      state = files.adopt(message.given(), message.secrets(), message.settings(), message.taken());
    } catch (IOException e) {
      getContext().getLog().error("Cannot store ring {}", given.id(), e);
      message.replyTo().tell(new Adopted(message.given(), e.toString()));
      return this;
    }
    tellMembership();
    heard.ring(given.id()).ifPresent(this::merge);
    gossip();
    message.replyTo().tell(new Adopted(state, ""));
    return this;
  }

  /**
   * Collects new replica sets briefly before merging them into the ring, because building a ring
   * takes time proportional to the number of ranges.
   */
  private Behavior<Command> onDecided(Decided message) {
    ReplicaSet replicaSet = message.replicaSet();
    decided.merge(replicaSet.range(), replicaSet, (a, b) -> a.epoch() >= b.epoch() ? a : b);
    if (!timers.isTimerActive(TakeDecided.INSTANCE)) {
      timers.startSingleTimer(TakeDecided.INSTANCE, TakeDecided.INSTANCE, COALESCE);
    }
    return this;
  }

  private Behavior<Command> onTakeDecided() {
    if (state != null && merge(state.with(withDecided()))) {
      gossip();
    }
    return this;
  }

  private Ring withDecided() {
    Ring newest = Objects.requireNonNull(state).ring().withReplicaSets(decided.values());
    decided.clear();
    return newest;
  }

  private Behavior<Command> onStop() {
    if (state != null && !decided.isEmpty()) {
      state = state.with(withDecided());
      unsaved = true;
    }
    return unsaved ? onSave() : this;
  }

  private Behavior<Command> onChange(Change message) {
    if (state == null) {
      return this;
    }
    onTakeDecided();
    Ring before = state.ring();
    Ring changed = message.change().applyTo(before);
    if (changed.equals(before)) {
      // The replicator reports updates with a delay, and one of them may have undone this change.
      return onChangePublished(new ChangePublished(before, message.replyTo()));
    }
    try {
      directory.keepRing(changed);
    } catch (IOException e) {
      getContext().getLog().error("Cannot store a change of the ring", e);
      message.replyTo().tell(new ChangeResult(before, before, e.toString()));
      return this;
    }
    state = state.with(changed);
    tellMembership();
    publish(
        new Replicator.WriteAll(CONFIRM_TIMEOUT),
        response -> new ChangePublished(before, message.replyTo()));
    return this;
  }

  /** Reads the ring again, because the response must include concurrent changes of other nodes. */
  private Behavior<Command> onChangePublished(ChangePublished message) {
    replicator.readLocal(
        RingRegistry.KEY,
        response -> new ChangeReread(response, message.before(), message.replyTo()));
    return this;
  }

  private Behavior<Command> onChangeReread(ChangeReread message) {
    if (message.response() instanceof Replicator.GetSuccess<RingRegistry> known) {
      mergeRegistry(known.get(RingRegistry.KEY));
    }
    message
        .replyTo()
        .tell(new ChangeResult(message.before(), Objects.requireNonNull(state).ring(), ""));
    return this;
  }

  private Behavior<Command> onSpread(Spread message) {
    if (state != null) {
      onTakeDecided();
      spread(new Replicator.WriteAll(CONFIRM_TIMEOUT), SpreadResult.ALL, message.replyTo());
    }
    return this;
  }

  private Behavior<Command> onSpreadEnded(SpreadEnded message) {
    if (message.confirmed()) {
      message.replyTo().tell(message.attempted());
    } else if (message.attempted() == SpreadResult.ALL) {
      // Not all nodes acknowledged, so retry with just one other node. The argument is 2 because
      // WriteTo counts the local node.
      spread(new Replicator.WriteTo(2, CONFIRM_TIMEOUT), SpreadResult.SOME, message.replyTo());
    } else {
      message.replyTo().tell(SpreadResult.NONE);
    }
    return this;
  }

  private void spread(
      Replicator.WriteConsistency consistency,
      SpreadResult attempted,
      ActorRef<SpreadResult> replyTo) {
    publish(
        consistency,
        response ->
            new SpreadEnded(
                attempted, response instanceof Replicator.UpdateSuccess<RingRegistry>, replyTo));
  }

  /** Publishes the ring without waiting for other nodes. */
  private void gossip() {
    publish(Replicator.writeLocal(), response -> Published.INSTANCE);
  }

  private void publish(
      Replicator.WriteConsistency consistency,
      Function<Replicator.UpdateResponse<RingRegistry>, Command> adapt) {
    RingState ring = state;
    Logger log = getContext().getLog();
    replicator.update(
        RingRegistry.KEY,
        consistency,
        registry -> registry.with(Objects.requireNonNull(ring)),
        response -> {
          if (response instanceof Replicator.UpdateTimeout<RingRegistry>) {
            log.info(
                "Some nodes have not acknowledged the latest ring; they will get it by gossip");
          } else if (!(response instanceof Replicator.UpdateSuccess<RingRegistry>)) {
            log.warn("Cannot replicate the ring to the other nodes: {}", response);
          }
          return adapt.apply(response);
        });
  }

  private Behavior<Command> onAddSecrets(AddSecrets message) {
    if (state == null) {
      message.replyTo().tell("has no ring yet");
      return this;
    }
    String problem;
    try {
      problem =
          files.add(message.more()) ? "" : "already has the maximum number of signing secrets";
      tellMembership();
    } catch (IOException e) {
      getContext()
          .getLog()
          .error("Cannot store the signing secrets from a backup; check the disk", e);
      problem = e.toString();
    }
    message.replyTo().tell(problem);
    return this;
  }

  private Behavior<Command> onRaise(RaiseFeatureLevel message) {
    if (state != null) {
      if (merge(new RingState(state.ring(), state.claims(), FeatureLevel.NEWEST))) {
        gossip();
      }
      message.replyTo().tell(state.level());
    }
    return this;
  }

  private Behavior<Command> onKeepPeers(KeepPeers message) {
    try {
      directory.keepPeers(message.peers());
    } catch (IOException e) {
      // The previous addresses remain on disk. The write is repeated when an address next changes.
      getContext().getLog().error("Cannot store the addresses of the peers", e);
    }
    return this;
  }

  private Behavior<Command> onRenewClaim(RenewClaim message) {
    if (state == null) {
      return this;
    }
    try {
      state = new RingState(state.ring(), directory.renewClaim(state.claims()), state.level());
    } catch (IOException e) {
      getContext()
          .getLog()
          .warn("Cannot store the renewed claim of the data directory: {}", e.toString());
      return this;
    }
    tellMembership();
    publish(
        message == RenewClaim.PUSH
            ? new Replicator.WriteAll(CONFIRM_TIMEOUT)
            : Replicator.writeLocal(),
        response -> Published.INSTANCE);
    return this;
  }

  private Behavior<Command> onMergeFetched(MergeFetched message) {
    if (state != null) {
      if (merge(message.given())) {
        gossip();
      }
      membership.tell(new Membership.RingFetched(message.from()));
    }
    return this;
  }

  private Behavior<Command> onGossiped(Gossiped message) {
    if (message.response() instanceof Replicator.Changed<RingRegistry> changed) {
      mergeRegistry(changed.get(RingRegistry.KEY));
    }
    return this;
  }

  private void mergeRegistry(RingRegistry news) {
    heard = news;
    if (state != null) {
      heard.ring(state.ring().id()).ifPresent(this::merge);
    }
  }

  /** Merges another node's ring into this node's ring. Returns whether anything has changed. */
  private boolean merge(RingState other) {
    if (!Objects.requireNonNull(state).ring().isSameRing(other.ring())) {
      return false;
    }
    if (state.claims().isOvertakenIn(other.claims(), self, directory.id())) {
      endOvertaken(state.ring().id());
      return false;
    }
    if (Uncheck.get(() -> directory.isRolledBackIn(other.claims()))) {
      membership.tell(new Membership.RolledBack("another member has seen a later state of it"));
      return false;
    }
    RingState joined = state.join(other);
    if (joined.ring().isRemoved(self)) {
      // The node does not adopt this ring, so that it keeps its replicas. If it has removed itself,
      // Decommission stops it once the other nodes know.
      if (!state.ring().isRemoved(self)) {
        membership.tell(new Membership.Terminate(ExitReason.removed("another member")));
      }
      return false;
    }
    if (joined.equals(state) || !storeLevel(joined.level())) {
      return false;
    }
    boolean hasNewMember =
        !state.ring().members().keySet().containsAll(joined.ring().members().keySet());
    state = joined;
    unsaved = true;
    if (hasNewMember) {
      onSave(); // A new member serves once this node reports it, so a crash must not undo that.
    } else if (!timers.isTimerActive(Save.INSTANCE)) {
      timers.startSingleTimer(Save.INSTANCE, Save.INSTANCE, COALESCE);
    }
    tellMembership();
    return true;
  }

  /**
   * Stores a higher feature level on disk, before this node writes any data that needs it.
   *
   * @return false if this version does not support the level, or if the write failed
   */
  private boolean storeLevel(FeatureLevel level) {
    if (level.equals(Objects.requireNonNull(state).level())) {
      return true;
    }
    if (!level.isKnown()) {
      membership.tell(
          new Membership.Terminate(
              ExitReason.refusal(
                  "this version of Aitta is too old: the cluster now needs "
                      + level.describeRequirement())));
      return false;
    }
    try {
      directory.keepLevel(level);
    } catch (IOException e) {
      getContext().getLog().error("Cannot store the feature level; check the disk", e);
      return false; // the next gossip round triggers a retry
    }
    getContext()
        .getLog()
        .info(
            "The cluster now has feature level {} ({}): versions before {} can no longer be started",
            level.number(),
            level.what(),
            level.build());
    return true;
  }

  private void endOvertaken(String ringId) {
    membership.tell(
        new Membership.Terminate(ExitReason.refusal(DirectoryClaims.overtaken(self, ringId))));
  }

  private Behavior<Command> onSave() {
    try {
      directory.keepClaims(Objects.requireNonNull(state).claims());
      if (!Objects.equals(state.ring(), savedRing)) { // Most changes only renew a claim.
        directory.keepRing(state.ring());
        savedRing = state.ring();
      }
      unsaved = false;
    } catch (IOException e) {
      getContext().getLog().error("Cannot store the ring; trying again", e);
      timers.startSingleTimer(Save.INSTANCE, Save.INSTANCE, RETRY);
    }
    return this;
  }

  private void tellMembership() {
    membership.tell(new Membership.RingUpdated(Objects.requireNonNull(state), files.secrets()));
  }
}
