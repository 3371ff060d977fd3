package aitta.server.eventual.antientropy;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.ReplicaStatistics.ReplicaSummary;
import aitta.server.eventual.replica.TombstoneProtocol;
import aitta.server.eventual.replica.TombstoneProtocol.FindDeadKeys;
import aitta.server.support.config.TombstoneSettings;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The actor that garbage-collects deleted and expired keys in the ranges whose first owner is this
 * node. It runs at most one {@link CollectionPass} per range at a time. The range's scheduler (its
 * steward) normally requests the rounds. If no request arrives for three intervals, this actor
 * starts them itself.
 *
 * <p>No round starts while a member of the ring is unreachable, because any member may hold a hint.
 * An owner approves a round only after it has applied the previous one, so it never misses two.
 */
public final class TombstoneCollector extends AbstractBehavior<TombstoneCollector.Command> {
  public sealed interface Command {}

  /** Requests garbage collection of a range's tombstones that are older than the grace period. */
  public record Collect(int range) implements Command {}

  /**
   * How much of a backlog of tombstones the node takes on at once.
   *
   * @param pages the number of pages that all passes together may remember in addition to their
   *     first ones; each takes {@link #PAGE_BYTES} of the heap
   * @param concurrency the number of ranges that may work on such pages at once
   */
  public record Backlog(int pages, int concurrency) {
    public static final int PAGE_BYTES = MAX_KEYS * Long.BYTES;
  }

  private enum CheckStewards implements Command {
    INSTANCE
  }

  private record Dead(TombstoneProtocol.DeadKeys page) implements Command {}

  private record Replied(int range, NodeId from, PeerMessage.PeerResponse reply)
      implements Command {}

  private record Settled(int range) implements Command {}

  private record Late(int range) implements Command {}

  /**
   * A pass of tombstone garbage collection that is in progress, with the ids of its outstanding
   * requests.
   */
  private static final class Running {
    private final CollectionPass pass;
    private final int epoch; // The replica set epoch in which the round started.
    private final Set<NodeId> members;
    private final OpenRequests<NodeId> open;
    private long proposal;
    private boolean isListing;

    private Running(CollectionPass pass, int epoch, Set<NodeId> members, Peers peers) {
      this.open = new OpenRequests<>(peers);
      this.pass = pass;
      this.epoch = epoch;
      this.members = members;
    }
  }

  /**
   * The maximum number of keys per round of tombstone garbage collection. Each owner looks them all
   * up at once, and client requests wait meanwhile.
   */
  private static final int MAX_KEYS = 1024;

  /**
   * The maximum number of concurrent rounds of tombstone garbage collection. This bounds memory,
   * since a full round takes about 300 KB.
   */
  private static final int MAX_ROUNDS = 64;

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(60);

  private final SharedContext shared;
  private final Owners owners;
  private final LocalReplicas replicas;
  private final TombstoneSettings settings;
  private final Backlog backlog;
  private final TimerScheduler<Command> timers;
  private final ActorRef<TombstoneProtocol.DeadKeys> deadKeys;
  private final Map<Integer, Running> running = new HashMap<>();
  // For each range, the monotonic time at which garbage collection was last requested.
  private final Map<Integer, Long> requestedNanos = new HashMap<>();
  private final long startNanos;
  private final Set<Integer> looking = new HashSet<>();
  // The ranges to check for tombstones, in FIFO order.
  private final Set<Integer> due = new LinkedHashSet<>();
  // The ranges that are working through further pages, and those that wait to list a page.
  private final Set<Integer> paging = new HashSet<>();
  private final Map<Integer, CollectionRound.ListPage> waiting = new LinkedHashMap<>();

  private TombstoneCollector(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      LocalReplicas replicas,
      TombstoneSettings settings,
      Backlog backlog) {
    super(context);
    context.setLoggerName(TombstoneCollector.class);
    this.shared = shared;
    this.owners = shared.owners();
    this.replicas = replicas;
    this.settings = settings;
    this.backlog = backlog;
    this.timers = timers;
    this.deadKeys = context.messageAdapter(TombstoneProtocol.DeadKeys.class, Dead::new);
    this.startNanos = shared.clock().nanos();
    timers.startTimerWithFixedDelay(CheckStewards.INSTANCE, interval(settings.grace()));
  }

  public static Behavior<Command> create(
      SharedContext shared, LocalReplicas replicas, TombstoneSettings settings, Backlog backlog) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            new TombstoneCollector(context, timers, shared, replicas, settings, backlog)));
  }

  /**
   * Returns the interval between rounds of tombstone garbage collection in a range: a quarter of
   * the grace period, but at least 1 s and at most 60 s.
   */
  public static Duration interval(Duration grace) {
    Duration quarter = grace.dividedBy(4);
    Duration atMost = quarter.compareTo(MAX_INTERVAL) > 0 ? MAX_INTERVAL : quarter;
    return atMost.compareTo(MIN_INTERVAL) < 0 ? MIN_INTERVAL : atMost;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Collect.class, this::onCollect)
        .onMessageEquals(CheckStewards.INSTANCE, this::onCheckStewards)
        .onMessage(Dead.class, this::onDead)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Settled.class, this::onSettled)
        .onMessage(Late.class, this::onLate)
        .onSignal(PreRestart.class, signal -> closeAll())
        .onSignal(PostStop.class, signal -> closeAll())
        .build();
  }

  private Behavior<Command> onCollect(Collect message) {
    requestedNanos.put(message.range(), shared.clock().nanos());
    due.add(message.range());
    startDueRounds();
    return this;
  }

  private Behavior<Command> onCheckStewards() {
    long now = shared.clock().nanos();
    long limit =
        interval(settings.grace()).multipliedBy(RepairScheduler.SILENT_INTERVALS).toNanos();
    for (int range : replicas.ranges()) {
      if (now - requestedNanos.getOrDefault(range, startNanos) >= limit) {
        due.add(range);
      }
    }
    startDueRounds();
    return this;
  }

  private void startDueRounds() {
    if (!owners.members().stream().allMatch(owners::isReachable)) {
      return;
    }
    Iterator<Integer> next = due.iterator();
    while (next.hasNext() && running.size() + looking.size() < MAX_ROUNDS) {
      int range = next.next();
      next.remove();
      findDeadKeys(range);
    }
  }

  private void findDeadKeys(int range) {
    boolean first = owners.of(range).get(0).equals(owners.self());
    boolean caughtUp = caughtUpReplica(range) != null;
    if (first
        && caughtUp
        && !isMoving(range)
        && !running.containsKey(range)
        && looking.add(range)) {
      replicas.send(range, new FindDeadKeys(range, null, MAX_KEYS, deadKeys));
    }
  }

  /**
   * Returns whether a range is moving to a new owner. If that node missed two rounds of garbage
   * collection, its transfer would have to start from scratch.
   */
  private boolean isMoving(int range) {
    return !owners.of(range).containsAll(owners.ring().target().get(range));
  }

  private @Nullable ReplicaSummary caughtUpReplica(int range) {
    return replicas.of(range).filter(ReplicaSummary::isCaughtUp).orElse(null);
  }

  private Behavior<Command> onDead(Dead message) {
    TombstoneProtocol.DeadKeys page = message.page();
    int range = page.range();
    Running one = running.get(range);
    if (looking.remove(range)) {
      startPass(page);
      startDueRounds();
    } else if (one != null && one.isListing) {
      one.isListing = false;
      follow(range, one.pass.listed(page.keys(), page.next()));
    }
    return this;
  }

  private void startPass(TombstoneProtocol.DeadKeys page) {
    int range = page.range();
    ReplicaSummary replica = caughtUpReplica(range);
    if (page.keys().isEmpty() || replica == null) {
      return;
    }
    Set<NodeId> members = Set.copyOf(owners.members());
    Set<NodeId> approvers = Set.copyOf(owners.of(range));
    CollectionPass pass =
        new CollectionPass(
            replica.status().collections() + 1,
            page.keys(),
            page.next(),
            (number, keys) ->
                new CollectionRound(number, shared.random()::nextLong, approvers, members, keys),
            this::mayAddPage);
    running.put(
        range, new Running(pass, owners.replicaSet(range).epoch(), members, shared.peers()));
    follow(range, pass.start());
  }

  private boolean mayAddPage() {
    int remembered = running.values().stream().mapToInt(one -> one.pass.rememberedPages()).sum();
    return remembered < backlog.pages();
  }

  private void follow(int range, CollectionRound.Step step) {
    Running one = Objects.requireNonNull(running.get(range));
    if (step instanceof CollectionRound.Wait) {
      return;
    }
    one.open.closeAll();
    if (!(step instanceof CollectionRound.End) && hasChanged(range, one)) {
      ended(
          range,
          new CollectionRound.End(
              0, "the range's owners or the ring's members changed during the round"));
      return;
    }
    switch (step) {
      case CollectionRound.Wait _ -> {}
      case CollectionRound.Approve approve -> {
        one.proposal = approve.proposal();
        ask(
            range,
            owners.of(range),
            id ->
                new RangeMessage.ApproveCollection(
                    id, range, approve.number(), approve.proposal(), approve.keys()));
      }
      case CollectionRound.Apply apply ->
          ask(
              range,
              owners.of(range),
              id ->
                  new RangeMessage.ApplyCollection(
                      id, range, apply.number(), apply.proposal(), apply.keys()));
      case CollectionRound.AskHints hints -> {
        List<Key> keys = hints.keys().stream().map(DeadKey::key).toList();
        ask(range, owners.members(), id -> new RangeMessage.FindHints(id, range, keys));
      }
      case CollectionRound.ListPage page -> listPage(range, page);
      case CollectionRound.End end -> ended(range, end);
      case CollectionRound.Pause _, CollectionRound.Settle _ -> {
        Duration wait = step == CollectionRound.Pause.INSTANCE ? PAUSE : settings.settleTime();
        timers.startSingleTimer(new Settled(range), new Settled(range), wait);
        stopPaging(range);
      }
    }
  }

  private void listPage(int range, CollectionRound.ListPage page) {
    if (isMoving(range)) {
      ended(range, new CollectionRound.End(0, "the range is about to get a new owner"));
    } else if (paging.contains(range) || paging.size() < backlog.concurrency()) {
      paging.add(range);
      Objects.requireNonNull(running.get(range)).isListing = true;
      timers.startSingleTimer(new Late(range), new Late(range), RESPONSE_TIMEOUT);
      replicas.send(range, new FindDeadKeys(range, page.from(), MAX_KEYS, deadKeys));
    } else {
      waiting.put(range, page);
    }
  }

  private void stopPaging(int range) {
    paging.remove(range);
    while (paging.size() < backlog.concurrency() && !waiting.isEmpty()) {
      int next = waiting.keySet().iterator().next();
      listPage(next, Objects.requireNonNull(waiting.remove(next)));
    }
  }

  /**
   * Returns whether the owners or members have changed since the round started. That invalidates
   * the round, because a new owner has approved nothing and a new member was not asked for hints.
   */
  private boolean hasChanged(int range, Running one) {
    return owners.replicaSet(range).epoch() != one.epoch || !owners.members().equals(one.members);
  }

  private void ended(int range, CollectionRound.End end) {
    running.remove(range);
    timers.cancel(new Late(range));
    stopPaging(range);
    if (end.why() == null) {
      getContext().getLog().debug("range {}: {} deleted keys collected", range, end.keys());
      due.add(range); // The range may have more tombstones, so queue it again.
    } else {
      getContext().getLog().debug("range {}: no tombstones collected, {}", range, end.why());
    }
    startDueRounds();
  }

  private void ask(
      int range, Collection<NodeId> nodes, LongFunction<PeerMessage.PeerRequest> message) {
    ActorRef<Command> self = getContext().getSelf();
    timers.startSingleTimer(new Late(range), new Late(range), RESPONSE_TIMEOUT);
    Running one = Objects.requireNonNull(running.get(range));
    for (NodeId node : nodes) {
      long id = one.open.add(node, self, (from, reply) -> new Replied(range, from, reply));
      shared.peers().ask(node, message.apply(id), (int) RESPONSE_TIMEOUT.toMillis());
    }
  }

  private Behavior<Command> onReplied(Replied message) {
    Running one = running.get(message.range());
    if (one == null || one.open.close(message.reply().id()) == null) {
      return this;
    }
    follow(message.range(), one.pass.after(answered(one, message.from(), message.reply())));
    return this;
  }

  private static CollectionRound.Step answered(
      Running one, NodeId from, PeerMessage.PeerResponse reply) {
    if (reply instanceof RangeMessage.Approved approved) {
      return one.pass.round().approved(from, one.proposal, approved.held());
    }
    if (reply instanceof RangeMessage.HeldHints hints) {
      return one.pass.round().hinted(from, hints.held());
    }
    if (reply instanceof EventualMessage.Stored) {
      return one.pass.round().applied(from);
    }
    String why =
        reply instanceof PeerMessage.Refused refused
            ? refused.reason() + ", " + refused.detail()
            : reply.getClass().getSimpleName();
    return one.pass.round().failed(from, why);
  }

  private Behavior<Command> onSettled(Settled message) {
    Running one = running.get(message.range());
    if (one != null) {
      follow(message.range(), one.pass.settled());
    }
    return this;
  }

  private Behavior<Command> onLate(Late message) {
    Running one = running.get(message.range());
    if (one != null && one.isListing) {
      ended(message.range(), new CollectionRound.End(0, "the local replica did not respond"));
    } else if (one != null) {
      follow(message.range(), one.pass.after(one.pass.round().late()));
    }
    return this;
  }

  private Behavior<Command> closeAll() {
    running.values().forEach(one -> one.open.closeAll());
    return this;
  }
}
