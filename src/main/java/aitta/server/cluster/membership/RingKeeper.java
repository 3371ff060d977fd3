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
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;
import org.slf4j.Logger;

/**
 * Keeps this node's ring on disk and merges it with those of other nodes. Also stores the addresses
 * of peers. Writes to disk on its own thread, so it needs a dispatcher that may block. Several
 * changes within a moment are one write.
 */
public final class RingKeeper extends AbstractBehavior<RingKeeper.Command> {
  private static final Duration COALESCE = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** Limit for other nodes to confirm a ring. Those that miss it get the ring by gossip. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Limit for the local replicator. The actor fails after it, so it allows for a very slow machine.
   */
  private static final Duration REPLICATOR_TIMEOUT = Duration.ofMinutes(10);

  public sealed interface Command {}

  /**
   * Gives a ring to a node without one. It is on disk before {@code replyTo} is answered.
   *
   * @param taken whether the node's place in the ring is older than its data directory
   */
  record Adopt(RingState given, List<byte[]> secrets, boolean taken, ActorRef<Adopted> replyTo)
      implements Command {}

  /**
   * Answer to {@link Adopt}.
   *
   * @param problem why the ring could not be stored; empty if it was
   */
  record Adopted(RingState state, String problem) {}

  /**
   * Enters a decided replica set into the ring. It reaches all nodes within a moment, together with
   * others. The replicas themselves learn of it by messages of their own.
   */
  public record Decided(ReplicaSet replicaSet) implements Command {}

  /**
   * Changes the ring. The response comes after the change is on this node's disk and all reachable
   * nodes know it; a node without a ring does not respond. If two nodes that reach each other make
   * concurrent changes, at least one of the responses has a ring with both.
   */
  public record Change(RingChange change, ActorRef<Kept> replyTo) implements Command {}

  /**
   * The response to {@link Change}.
   *
   * @param before the ring to which the change was applied
   * @param ring the newest ring
   * @param problem why the change is not on this node's disk; empty if it is
   */
  public record Kept(Ring before, Ring ring, String problem) {}

  /** Sends this node's ring to all other nodes. A node without a ring never answers. */
  public record Spread(ActorRef<SpreadResult> replyTo) implements Command {}

  /** Answer to {@link Spread}: how many of the other nodes have confirmed the ring. */
  public enum SpreadResult {
    ALL,
    SOME,
    NONE
  }

  /**
   * Adds secrets, so that context tokens signed with them are valid here.
   *
   * @param replyTo told why they could not be stored; empty once they are on disk
   */
  public record AddSecrets(List<byte[]> more, ActorRef<String> replyTo) implements Command {}

  /** Raises the feature level: all members of the ring know this one. */
  public record Raise(FeatureLevel level) implements Command {}

  /** Stores what is known of the peers, for the next start. */
  public record KeepPeers(List<KnownPeer> peers) implements Command {
    public KeepPeers {
      peers = List.copyOf(peers);
    }
  }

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

  private record ChangePublished(Ring before, ActorRef<Kept> replyTo) implements Command {}

  private record ChangeReread(
      Replicator.GetResponse<RingRegistry> response, Ring before, ActorRef<Kept> replyTo)
      implements Command {}

  /** Reports whether as many nodes as {@code attempted} have confirmed the ring. */
  private record SpreadEnded(
      SpreadResult attempted, boolean confirmed, ActorRef<SpreadResult> replyTo)
      implements Command {}

  private final DataDirectory directory;
  private final RingFiles files;
  private final ActorRef<Membership.Command> membership;
  private final TimerScheduler<Command> timers;
  private final ReplicatorMessageAdapter<Command, RingRegistry> replicator;
  private final NodeId self;
  private RingState state; // null without a ring
  private final Map<Integer, ReplicaSet> decided = new HashMap<>(); // not in the ring yet; by range
  private boolean unsaved;
  private RingRegistry heard = RingRegistry.EMPTY;

  public static Behavior<Command> create(
      NodeId self, DataDirectory directory, ActorRef<Membership.Command> membership) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new RingKeeper(context, timers, self, directory, membership)));
  }

  private RingKeeper(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeId self,
      DataDirectory directory,
      ActorRef<Membership.Command> membership)
      throws IOException {
    super(context);
    context.setLoggerName(RingKeeper.class);
    this.self = self;
    this.directory = directory;
    this.membership = membership;
    this.timers = timers;
    this.files = new RingFiles(self, directory);
    this.replicator =
        new ReplicatorMessageAdapter<>(
            context, DistributedData.get(context.getSystem()).replicator(), REPLICATOR_TIMEOUT);
    replicator.subscribe(RingRegistry.KEY, Gossiped::new);
    this.state = files.read().orElse(null);
    if (state != null) {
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
        .onMessage(Raise.class, this::onRaise)
        .onMessage(KeepPeers.class, this::onKeepPeers)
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
      String problem = id.equals(given.id()) ? "" : "has ring " + id + " already";
      message.replyTo().tell(new Adopted(state, problem));
      return this;
    }
    try {
      if (directory.hasClaimed()
          && directory.claims().isOvertakenIn(message.given().claims(), self, directory.id())) {
        endOvertaken(given.id());
        return this;
      }
      state = files.adopt(message.given(), message.secrets(), message.taken());
    } catch (IOException e) {
      getContext().getLog().error("Cannot store ring {}", given.id(), e);
      message.replyTo().tell(new Adopted(message.given(), e.toString()));
      return this;
    }
    tellMembership();
    heard.ring(given.id()).ifPresent(this::take);
    gossip();
    message.replyTo().tell(new Adopted(state, ""));
    return this;
  }

  /** Collects decisions for a moment, as each new ring costs time in proportion to its ranges. */
  private Behavior<Command> onDecided(Decided message) {
    ReplicaSet replicaSet = message.replicaSet();
    decided.merge(replicaSet.range(), replicaSet, (a, b) -> a.epoch() >= b.epoch() ? a : b);
    if (!timers.isTimerActive(TakeDecided.INSTANCE)) {
      timers.startSingleTimer(TakeDecided.INSTANCE, TakeDecided.INSTANCE, COALESCE);
    }
    return this;
  }

  private Behavior<Command> onTakeDecided() {
    if (state != null && take(state.with(withDecided()))) {
      gossip();
    }
    return this;
  }

  private Ring withDecided() {
    Ring newest = state.ring().withReplicaSets(decided.values());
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
      message.replyTo().tell(new Kept(before, before, ""));
      return this;
    }
    try {
      directory.keepRing(changed);
    } catch (IOException e) {
      getContext().getLog().error("Cannot store a change of the ring", e);
      message.replyTo().tell(new Kept(before, before, e.toString()));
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
    replicator.askGet(
        replyTo -> new Replicator.Get<>(RingRegistry.KEY, Replicator.readLocal(), replyTo),
        response -> new ChangeReread(response, message.before(), message.replyTo()));
    return this;
  }

  private Behavior<Command> onChangeReread(ChangeReread message) {
    if (message.response() instanceof Replicator.GetSuccess<RingRegistry> known) {
      hear(known.get(RingRegistry.KEY));
    }
    message.replyTo().tell(new Kept(message.before(), state.ring(), ""));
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
      // This node counts as one of the two.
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
    replicator.askUpdate(
        replyTo ->
            new Replicator.Update<>(
                RingRegistry.KEY,
                RingRegistry.EMPTY,
                consistency,
                replyTo,
                registry -> registry.with(ring)),
        response -> {
          if (response instanceof Replicator.UpdateTimeout<RingRegistry>) {
            log.info("Some nodes do not have the newest ring yet");
          } else if (!(response instanceof Replicator.UpdateSuccess<RingRegistry>)) {
            log.warn("Cannot spread the ring: {}", response);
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
      problem = files.add(message.more()) ? "" : "has as many secrets as it keeps";
      tellMembership();
    } catch (IOException e) {
      getContext().getLog().error("Cannot store the secrets of another ring", e);
      problem = e.toString();
    }
    message.replyTo().tell(problem);
    return this;
  }

  private Behavior<Command> onRaise(Raise message) {
    if (state != null
        && take(new RingState(state.ring(), state.claims(), state.level().join(message.level())))) {
      gossip();
    }
    return this;
  }

  private Behavior<Command> onKeepPeers(KeepPeers message) {
    try {
      directory.keepPeers(message.peers());
    } catch (IOException e) {
      // The next change writes them again; until then the older addresses serve.
      getContext().getLog().error("Cannot store the addresses of the peers", e);
    }
    return this;
  }

  private Behavior<Command> onGossiped(Gossiped message) {
    if (message.response() instanceof Replicator.Changed<RingRegistry> changed) {
      hear(changed.get(RingRegistry.KEY));
    }
    return this;
  }

  private void hear(RingRegistry news) {
    heard = news;
    if (state != null) {
      heard.ring(state.ring().id()).ifPresent(this::take);
    }
  }

  /** Merges another node's ring into this one. Returns whether anything has changed. */
  private boolean take(RingState other) {
    if (!state.ring().isSameRing(other.ring())) {
      return false;
    }
    if (state.claims().isOvertakenIn(other.claims(), self, directory.id())) {
      endOvertaken(state.ring().id());
      return false;
    }
    RingState joined = state.join(other);
    if (joined.equals(state) || !rise(joined.level())) {
      return false;
    }
    boolean removed = joined.ring().isRemoved(self) && !state.ring().isRemoved(self);
    state = joined;
    tellMembership();
    unsaved = true;
    if (removed) {
      onSave();
      membership.tell(new Membership.End(ExitReason.removed("one of its members")));
      return true;
    }
    if (!timers.isTimerActive(Save.INSTANCE)) {
      timers.startSingleTimer(Save.INSTANCE, Save.INSTANCE, COALESCE);
    }
    return true;
  }

  /**
   * Keeps a higher feature level before anything of it is written here.
   *
   * @return false if this node cannot go on with that level, or not now
   */
  private boolean rise(FeatureLevel level) {
    if (level.equals(state.level())) {
      return true;
    }
    if (!level.isKnown()) {
      membership.tell(
          new Membership.End(ExitReason.failure("the cluster has risen to " + level.needed())));
      return false;
    }
    try {
      directory.keepLevel(level);
    } catch (IOException e) {
      getContext().getLog().error("Cannot store the feature level; trying again", e);
      return false; // gossip brings it again
    }
    getContext()
        .getLog()
        .info(
            "All nodes know feature level {} ({}): versions before {} can no longer be started",
            level.number(),
            level.what(),
            level.build());
    return true;
  }

  private void endOvertaken(String ringId) {
    membership.tell(
        new Membership.End(ExitReason.failure(DirectoryClaims.overtaken(self, ringId))));
  }

  private Behavior<Command> onSave() {
    try {
      directory.keepClaims(state.claims());
      directory.keepRing(state.ring());
      unsaved = false;
    } catch (IOException e) {
      getContext().getLog().error("Cannot store the ring; trying again", e);
      timers.startSingleTimer(Save.INSTANCE, Save.INSTANCE, RETRY);
    }
    return this;
  }

  private void tellMembership() {
    membership.tell(new Membership.RingIs(state, files.secrets()));
  }
}
