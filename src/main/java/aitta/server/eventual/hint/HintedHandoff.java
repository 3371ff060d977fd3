package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.persistence.CommandQueue;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The parent of the {@link HintStore}, and the actor to which the rest of the node sends messages
 * about hints. It handles the work that must not wait for the journal:
 *
 * <ul>
 *   <li>It delivers hints when their targets are reachable again, and expires old hints.
 *   <li>It serves lookups from the committed rows.
 *   <li>It queues commands while the store persists, and then passes them on together with one
 *       flush. It refuses writes immediately if the store is starting or the queue is full.
 *   <li>It stops the store to repair a damaged table.
 * </ul>
 *
 * <p>Both actors may block on RocksDB, so they run on the storage dispatcher.
 */
public final class HintedHandoff extends AbstractBehavior<HintedHandoff.Command> {
  public sealed interface Command
      permits HandleHintRequest,
          FindLive,
          DeliveryReplied,
          ExpiryReplied,
          ResumeDelivery,
          Timer,
          HintStore.Command,
          HintStore.Report {}

  /**
   * A request from a coordinator or a tombstone collector, on this node or another.
   *
   * @param request a {@link EventualMessage.HintRequest} or {@link RangeMessage.FindHints}
   * @param deadlineNanos when the sender stops waiting, on this node's monotonic clock
   */
  public record HandleHintRequest(
      PeerMessage.PeerRequest request, long deadlineNanos, ActorRef<PeerResponse> replyTo)
      implements Command {}

  /**
   * Asks whether any hint holds a live value in a bucket. If the hints cannot be read, the response
   * is true.
   */
  public record FindLive(String bucket, ActorRef<Boolean> replyTo) implements Command {}

  record DeliveryReplied(NodeId target, PeerResponse reply) implements Command {}

  record ExpiryReplied(NodeId from, PeerResponse reply) implements Command {}

  private record ResumeDelivery(NodeId target) implements Command {}

  private enum Timer implements Command {
    DELIVER,
    CHECK,
    START
  }

  /** The lifecycle phase of the child {@link HintStore}. */
  private enum Phase {
    STARTING,
    IDLE,
    FLUSHING,
    /** The child actor is stopping and will be replaced by a new one. */
    REPLACING
  }

  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Outlasts a collector's survey of the hints, which may have begun before a handover. */
  private static final Duration HANDOVER_MEMORY = Duration.ofSeconds(30);

  private final TimerScheduler<Command> timers;
  private final HintSetup setup;
  private final TableId table;
  private final HintRows rows;
  private final Map<NodeId, HintDelivery> deliveries = new HashMap<>();
  // The former members whose departure has already been logged.
  private final Set<NodeId> departed = new HashSet<>();
  private final HintExpiry expiry;
  private final CommandQueue<HintStore.Command> queue;
  // All nodes for which the table may have hints.
  private final Set<NodeId> targets = new HashSet<>();
  private List<HintStore.Command> flushing = List.of();
  private @Nullable ActorRef<HintStore.Command> store;
  private Phase phase;
  private long handoverEndNanos;
  private HintStore.@Nullable Damaged damage;

  /**
   * Creates the behavior.
   *
   * @param tables supplies the hint tables, oldest first; the last one is in use, and the others
   *     are damaged leftovers of release 1.1.0
   */
  public static Behavior<Command> create(HintSetup setup, Supplier<List<TableId>> tables) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new HintedHandoff(context, timers, setup, tables.get())));
  }

  /** Sends {@link FindLive} from outside an actor. The result is true if no response arrives. */
  public static CompletionStage<Boolean> mayHaveLive(
      ActorRef<Command> hints, String bucket, Scheduler scheduler) {
    return AskPattern.<Command, Boolean>ask(
            hints, replyTo -> new FindLive(bucket, replyTo), FIND_TIMEOUT, scheduler)
        .exceptionally(timeout -> true);
  }

  private HintedHandoff(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      HintSetup setup,
      List<TableId> found) {
    super(context);
    context.setLoggerName(HintedHandoff.class);
    this.timers = timers;
    // A leaving node may have passed a hint on just before it restarted.
    this.handoverEndNanos =
        setup.clock().nanos() + (setup.targets().isLeaving() ? HANDOVER_MEMORY.toNanos() : 0);
    this.setup = setup;
    table = found.get(found.size() - 1);
    found.subList(0, found.size() - 1).forEach(setup.disk().discard());
    rows = new HintRows(setup.disk().store(), table);
    expiry = new HintExpiry(setup, rows, context.getSelf().narrow());
    queue = new CommandQueue<>(setup.disk().budget());
    timers.startTimerWithFixedDelay(Timer.DELIVER, setup.throttling().get().interval());
    timers.startTimerWithFixedDelay(Timer.CHECK, CHECK_INTERVAL);
    startStore();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(HandleHintRequest.class, this::onPeerRequest)
        .onMessage(HintStore.Write.class, this::onWrite)
        .onMessage(FindLive.class, this::onFindLive)
        .onMessage(HintStore.Report.class, report -> phase == Phase.REPLACING, stale -> this)
        .onMessageEquals(HintStore.Ready.INSTANCE, this::onReady)
        .onMessage(HintStore.Restarting.class, this::onRestarting)
        .onMessage(HintStore.Damaged.class, this::onDamaged)
        .onMessage(DeliveryReplied.class, this::onDeliveryReplied)
        .onMessage(ExpiryReplied.class, this::onExpiryReplied)
        .onMessage(ResumeDelivery.class, resume -> resumeDelivery(resume.target()))
        .onMessageEquals(Timer.DELIVER, this::onDeliver)
        .onMessageEquals(Timer.CHECK, this::onCheck)
        .onMessageEquals(Timer.START, this::startStore)
        .onSignal(Terminated.class, this::onTerminated)
        .onSignal(PreRestart.class, signal -> onStop())
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Command> onPeerRequest(HandleHintRequest message) {
    if (message.request() instanceof EventualMessage.StoreHint hint) {
      return onWrite(new HintStore.Put(hint, message.deadlineNanos(), message.replyTo()));
    }
    message.replyTo().tell(read(message.request(), message.deadlineNanos()));
    return this;
  }

  // Lookups

  private PeerResponse read(PeerMessage.PeerRequest request, long deadlineNanos) {
    if (!isServing()) {
      return request.refusal(Reason.STARTING, "hints");
    }
    if (deadlineNanos - setup.clock().nanos() < 0) {
      return request.refusal(Reason.LATE, "hints");
    }
    try {
      if (request instanceof EventualMessage.FetchHint fetch) {
        Siblings known = HintRows.joined(fetch.key(), fetch.owners(), rows::stored);
        return fetch.full()
            ? new EventualMessage.DataReply(fetch.id(), known, true)
            : new EventualMessage.DigestReply(fetch.id(), known.digest(), true);
      }
      if (request instanceof RangeMessage.FindHints find) {
        return heldHints(find);
      }
      throw Invariant.unexpectedType(PeerMessage.PeerRequest.class, request);
    } catch (StorageException | MalformedException e) {
      logDiskError("Cannot look up hints", e);
      return request.refusal(LocalDisk.reasonOf(e), String.valueOf(e.getMessage()));
    }
  }

  /**
   * Finds the keys that have a hint or are about to get one. Their tombstones must be kept. A node
   * that has just passed a hint on reports all keys, because the recipient may have responded
   * before it got that hint.
   */
  private PeerResponse heldHints(RangeMessage.FindHints request) {
    if (setup.clock().nanos() - handoverEndNanos < 0) {
      return new RangeMessage.HeldHints(
          request.id(), IntStream.range(0, request.keys().size()).toArray());
    }
    Set<Key> incoming = new HashSet<>();
    for (List<HintStore.Command> commands : List.of(flushing, queue.toList())) {
      for (HintStore.Command command : commands) {
        if (command instanceof HintStore.Write write) {
          incoming.add(write.key());
        }
      }
    }
    List<Key> keys = request.keys();
    int[] held =
        IntStream.range(0, keys.size())
            .filter(i -> incoming.contains(keys.get(i)) || rows.hasHint(keys.get(i), targets))
            .toArray();
    return new RangeMessage.HeldHints(request.id(), held);
  }

  private Behavior<Command> onFindLive(FindLive request) {
    boolean mayHaveLive = true;
    try {
      mayHaveLive = !isServing() || rows.hasLive(request.bucket(), targets, setup.clock().millis());
    } catch (StorageException e) {
      logDiskError("Cannot read the hints for bucket " + request.bucket(), e);
    }
    request.replyTo().tell(mayHaveLive);
    return this;
  }

  // Commands for the store

  private Behavior<Command> onWrite(HintStore.Write write) {
    if (!isServing()) {
      write.refuse(Reason.STARTING, "hints");
      return this;
    }
    Reason refusal = queue.isFull() ? Reason.OVERLOADED : setup.disk().refusal();
    if (refusal == null) {
      submit(write, write.bytes());
    } else if (refusal == Reason.OVERLOADED) {
      HintStore.refuseAsBusy(write);
    } else {
      HintStatistics statistics = setup.statistics();
      HintStore.refuseAndCount(
          write, refusal, statistics.bytes(), statistics, getContext().getLog());
    }
    return this;
  }

  /**
   * Asks the store to delete a hint. If the store is unavailable or the queue is full, the hint is
   * kept and delivered again later.
   */
  private void delete(HintId id, Siblings acknowledged, boolean isExpired) {
    if (isServing() && !queue.isFull()) {
      submit(new HintStore.Delete(id, acknowledged.digest(), isExpired), 0);
    }
  }

  private void submit(HintStore.Command command, long bytes) {
    queue.add(command, bytes);
    flushIfIdle();
  }

  private void flushIfIdle() {
    if (phase == Phase.IDLE && !queue.isEmpty()) {
      flushing = queue.removeAll();
      flushing.forEach(Objects.requireNonNull(store)::tell);
      store.tell(HintStore.Flush.INSTANCE);
      phase = Phase.FLUSHING;
    }
  }

  private Behavior<Command> onReady() {
    targets.addAll(Objects.requireNonNull(setup.statistics().counts()).keySet());
    flushing = List.of();
    phase = Phase.IDLE;
    flushIfIdle();
    return this;
  }

  private void refuseQueued(Predicate<HintStore.Write> matches, Reason reason) {
    queue
        .removeIf(command -> command instanceof HintStore.Write write && matches.test(write))
        .forEach(command -> ((HintStore.Write) command).refuse(reason, "hints"));
  }

  // Delivery and expiry

  private Behavior<Command> onDeliver() {
    if (isServing()) {
      deliver(Objects.requireNonNull(setup.statistics().counts()));
      try {
        expiry.advance();
      } catch (StorageException | MalformedException e) {
        logDiskError("Cannot scan for hints that exceed the maximum age", e);
      }
      setup.statistics().damaged(rows.unreadableCount());
    }
    return this;
  }

  private Behavior<Command> onCheck() {
    long now = setup.clock().nanos();
    refuseQueued(write -> write.isLate(now), Reason.LATE);
    if (isServing()) {
      startPasses(Objects.requireNonNull(setup.statistics().counts()).keySet());
    }
    // A new store counts the remaining hints, and draws new writer ids.
    return isServing() && !setup.disk().store().holes(table).isEmpty() ? replaceStore() : this;
  }

  /**
   * Starts a delivery pass for each reachable target, and forgets targets that have no hints left.
   * Called once per delivery interval.
   */
  private void deliver(Map<NodeId, Long> counts) {
    counts.forEach((target, count) -> {
      if (setup.targets().isMember(target)) {
        departed.remove(target);
      } else if (departed.add(target)) {
        String text =
            "{} hints are for node {}, which has left the ring; delivering them to the current owners instead";
        getContext().getLog().info(text, count, target);
      }
    });
    deliveries.values().forEach(HintDelivery::tryAgain);
    startPasses(counts.keySet());
    // A hint that was sent twice may still have an outstanding request.
    deliveries.values().stream()
        .filter(delivery -> !counts.containsKey(delivery.target()))
        .forEach(HintDelivery::giveUp);
    deliveries.keySet().retainAll(counts.keySet());
  }

  /**
   * Starts a delivery pass for each target that has become reachable or accepted hints in its last
   * pass, and resumes passes whose last batch timed out. Called more often than {@link #deliver}.
   */
  private void startPasses(Set<NodeId> hinted) {
    ActorRef<DeliveryReplied> self = getContext().getSelf().narrow();
    for (NodeId target : hinted) {
      HintDelivery delivery =
          deliveries.computeIfAbsent(target, any -> new HintDelivery(target, setup, rows, self));
      if (!canSendTo(target)) {
        delivery.tryAgain();
      } else if (delivery.mayDeliver()) {
        advance(delivery);
      }
    }
  }

  /**
   * Returns whether a target's hints can be sent now. They go to the target if it is reachable, to
   * the current owners if the target has left the ring, or to another node if this node is leaving.
   */
  private boolean canSendTo(NodeId target) {
    return setup.targets().isReachable(target)
        || !setup.targets().isMember(target)
        || setup.targets().isLeaving();
  }

  private void advance(HintDelivery delivery) {
    NodeId target = delivery.target();
    try {
      long waitNanos = delivery.advance();
      if (waitNanos > 0) {
        timers.startSingleTimer(target, new ResumeDelivery(target), Duration.ofNanos(waitNanos));
      }
    } catch (StorageException | MalformedException e) {
      logDiskError("Cannot read the hints for node " + target, e);
    }
  }

  private Behavior<Command> onDeliveryReplied(DeliveryReplied message) {
    // A node that is leaving passes its hints on to another node, which responds with HintStored.
    boolean isPassedOn = message.reply() instanceof EventualMessage.HintStored;
    if (isPassedOn) {
      handoverEndNanos = setup.clock().nanos() + HANDOVER_MEMORY.toNanos();
    }
    boolean isAccepted = isPassedOn || message.reply() instanceof EventualMessage.Stored;
    HintDelivery delivery = deliveries.get(message.target());
    HintDelivery.Sent sent =
        delivery == null ? null : delivery.replied(message.reply().id(), isAccepted);
    if (sent != null && isAccepted) {
      setup.statistics().delivered(message.target());
      delete(sent.id(), sent.siblings(), false);
    } else if (sent != null && isObsolete(sent.id(), message.reply())) {
      if (sent.siblings().holdsValues()) {
        getContext()
            .getLog()
            .warn("Dropping the hint for {}, because its bucket is strong", sent.id().key());
      }
      delete(sent.id(), sent.siblings(), false);
    }
    return resumeDelivery(message.target());
  }

  /**
   * Returns whether this node and the recipient agree that the hint's bucket has become strong. The
   * bucket was empty on all owners then, so a hinted tombstone has nothing left to delete. A hinted
   * value comes from a node with outdated settings, and no client could read it.
   */
  private boolean isObsolete(HintId hint, PeerMessage.PeerResponse reply) {
    return reply instanceof PeerMessage.Refused refused
        && refused.reason() == PeerMessage.Reason.OTHER_CONSISTENCY
        && setup.targets().isStrong(hint.key().bucket());
  }

  /**
   * Sends the next batch of a delivery pass that is in progress. Only {@link #startPasses} begins a
   * new pass, because the delivered hints may not have been deleted yet.
   */
  private Behavior<Command> resumeDelivery(NodeId target) {
    HintDelivery delivery = deliveries.get(target);
    boolean awaitsBatch = delivery != null && delivery.isIdle() && delivery.isUnderWay();
    if (isServing() && awaitsBatch && canSendTo(target)) {
      advance(Objects.requireNonNull(delivery));
    }
    return this;
  }

  private Behavior<Command> onExpiryReplied(ExpiryReplied message) {
    HintExpiry.Expired expired = expiry.replied(message.from(), message.reply());
    if (expired != null) {
      delete(expired.id(), expired.siblings(), true);
    }
    return this;
  }

  // Store lifecycle

  private boolean isServing() {
    return phase == Phase.IDLE || phase == Phase.FLUSHING;
  }

  private void logDiskError(String what, RuntimeException e) {
    getContext().getLog().error("{}; check the disk for errors: {}", what, e.getMessage());
  }

  private Behavior<Command> startStore() {
    try {
      if (damage != null || setup.disk().store().hasLostHead(table)) {
        skipEventsUpTo(damage == null ? 0 : damage.lastMissingEvent());
        damage = null;
      }
      rows.closeHoles();
    } catch (StorageException e) {
      getContext().getLog().error("Cannot repair {} yet: {}", table, e.getMessage());
      setup.statistics().replayed(false);
      timers.startSingleTimer(Timer.START, CHECK_INTERVAL);
      phase = Phase.REPLACING;
      return this;
    }
    Behavior<HintStore.Command> behavior =
        HintStore.create(table, setup, getContext().getSelf().narrow());
    store = getContext().spawn(behavior, table.persistenceId(), DispatcherSelector.sameAsParent());
    getContext().watch(store);
    phase = Phase.STARTING;
    return this;
  }

  private Behavior<Command> onRestarting(HintStore.Restarting report) {
    refuseQueued(write -> true, Reason.DISK);
    phase = Phase.STARTING;
    // After a replay timeout, the journal may still deliver events from that replay. Start a new
    // actor, so that those events cannot mix with the next replay.
    return report.hasReplayTimedOut() ? replaceStore() : this;
  }

  private Behavior<Command> onDamaged(HintStore.Damaged report) {
    getContext()
        .getLog()
        .error(
            "Hint table {} is damaged, and keeps only its recent, readable hints. Check the disk for errors: {}",
            table,
            report.why());
    damage = report;
    return replaceStore();
  }

  private Behavior<Command> replaceStore() {
    refuseQueued(write -> true, Reason.STARTING);
    getContext().stop(store);
    phase = Phase.REPLACING;
    return this;
  }

  private Behavior<Command> onTerminated(Terminated signal) {
    if (phase != Phase.REPLACING) {
      Throwable bug = signal instanceof ChildFailed failed ? failed.getCause() : null;
      throw new IllegalStateException("the hint store stopped unexpectedly", bug);
    }
    return startStore();
  }

  private Behavior<Command> onStop() {
    refuseQueued(write -> true, Reason.STARTING);
    deliveries.values().forEach(HintDelivery::giveUp);
    expiry.giveUp();
    return this;
  }

  /**
   * Lets the next replay continue behind lost events. Those may have deleted delivered hints, so
   * the hints that are old enough to restore deleted keys are dropped first.
   */
  private void skipEventsUpTo(long seqNr) {
    RowStore disk = setup.disk().store();
    TableMark mark = disk.mark(table).orElse(TableMark.NONE);
    long[] bytes = {0};
    rows.forEach((id, hint) -> {
      if (setup.outdated().includes(hint, setup.clock())) {
        disk.repair(table, mark, List.of(RowChange.delete(id.row())));
      } else {
        bytes[0] += hint.sizeBound();
      }
    });
    byte[] note = HintStoreSerializer.encodeState(new HintStore.State(bytes[0]));
    disk.repair(table, new TableMark(Math.max(mark.seqNr(), seqNr), note), List.of());
  }
}
