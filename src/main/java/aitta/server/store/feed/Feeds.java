package aitta.server.store.feed;

import aitta.core.fairness.Shares;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.memory.Permit;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * The actor that runs the change feeds of all clients of this node. It sends the fetch requests
 * that {@link FollowedBucket} decides on, and long-polls every node for change notifications.
 */
public final class Feeds extends AbstractBehavior<Feeds.Command> {
  public sealed interface Command {}

  /** Opens a feed. The response arrives within the request's timeout. */
  public record Open(FeedRequest request, Tenant tenant, ActorRef<FeedOutcome> replyTo)
      implements Command {}

  private record Take(long feed, ActorRef<StatusReply<Feed.Batch>> replyTo) implements Command {}

  private record Close(long feed) implements Command {}

  private record Replied(Followed followed, FetchRequest fetch, PeerMessage.PeerResponse reply)
      implements Command {}

  private record Noticed(NodeId node, long pollNumber, PeerMessage.PeerResponse reply)
      implements Command {}

  private record WatchAgain(NodeId node) implements Command {}

  private record Due(Client client) implements Command {}

  private enum Tick implements Command {
    LOOK,
    RETRY
  }

  /**
   * The timeout of Pekko asks to this actor. The actor enforces the feeds' timeouts itself, so this
   * timeout only frees the memory of asks that never get a response.
   */
  static final Duration ASK_TIMEOUT = Duration.ofDays(1);

  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofMillis(200);

  /** The delay before a node is polled again, which lets notifications accumulate into batches. */
  private static final Duration WATCH_DELAY = Duration.ofMillis(10);

  /** How long to wait for an owner's response before trying another owner. */
  private static final int FETCH_TIMEOUT_MILLIS = 2_000;

  /**
   * The shorter fetch timeout used while a feed is opening, so that another owner can still respond
   * within the client's timeout.
   */
  private static final int OPENING_TIMEOUT_MILLIS = 1_000;

  /** How long to wait for a node's response to a long poll before failing over to other owners. */
  private static final int WATCH_TIMEOUT_MILLIS = 3_000;

  private record Name(String bucket, boolean strong, boolean values) {}

  private record Followed(Name name, FollowedBucket bucket) {}

  /** The client's handle to an open feed. */
  private record Subscription(ActorRef<Command> feeds, long id, Scheduler scheduler)
      implements Feed {
    @Override
    public CompletionStage<Batch> next() {
      return Stages.direct(
          AskPattern.askWithStatus(
              feeds, replyTo -> new Take(id, replyTo), ASK_TIMEOUT, scheduler));
    }

    @Override
    public void close() {
      feeds.tell(new Close(id));
    }
  }

  /** The state of one client's feed. */
  private static final class Client {
    private final long id;
    private final Followed followed;
    private final BucketReader reader;
    private @Nullable ActorRef<FeedOutcome> opening; // null once the feed is open
    private @Nullable ActorRef<StatusReply<Feed.Batch>>
        taking; // null unless the client waits for changes

    Client(long id, Followed followed, BucketReader reader, ActorRef<FeedOutcome> opening) {
      this.id = id;
      this.followed = followed;
      this.reader = reader;
      this.opening = opening;
    }
  }

  private final FeedSetup setup;
  private final TimerScheduler<Command> timers;
  private final Map<Name, Followed> buckets = new HashMap<>();
  private final Map<BucketReader, Client> clients = new HashMap<>();
  private final Map<Long, Client> clientsById = new HashMap<>();
  private final Map<NodeId, WatchedNode> watched = new HashMap<>();
  private final BitSet slots = new BitSet(); // the hash slots of all followed buckets
  private final Shares<Long> shares; // held by the ids of the clients

  private Feeds(ActorContext<Command> context, TimerScheduler<Command> timers, FeedSetup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.shares = new Shares<>(setup.max(), setup.statistics().shares());
    timers.startTimerWithFixedDelay(Tick.LOOK, LOOK);
  }

  public static Behavior<Command> create(FeedSetup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Feeds(context, timers, setup)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Open.class, this::onOpen)
        .onMessage(Take.class, this::onTake)
        .onMessage(Close.class, this::onClose)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Noticed.class, this::onNoticed)
        .onMessage(WatchAgain.class, this::onWatchAgain)
        .onMessage(Due.class, this::onDue)
        .onMessageEquals(Tick.LOOK, this::onHealthCheck)
        .onMessageEquals(Tick.RETRY, this::onRetry)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  // Requests from clients

  private Behavior<Command> onOpen(Open message) {
    FeedRequest request = message.request();
    long id = ThreadLocalRandom.current().nextLong(); // unique across actor restarts
    if (!shares.claim(message.tenant(), id, 1, this::displace)) {
      message.replyTo().tell(overloaded());
      return this;
    }
    Name name = new Name(request.bucket(), request.strong(), request.values());
    Followed followed = buckets.get(name);
    if (followed == null) {
      followed = new Followed(name, new FollowedBucket(owners(name), name.strong(), name.values()));
      buckets.put(name, followed);
      followedHaveChanged();
    }
    Permit memory = setup.memory().newPermit(message.tenant());
    Client client = new Client(id, followed, new BucketReader(request, memory), message.replyTo());
    clients.put(client.reader, client);
    clientsById.put(client.id, client);
    if (client.reader.waits()) {
      watch();
    }
    timers.startSingleTimer(client, new Due(client), request.timeout());
    followed.bucket().open(client.reader, now());
    return applyEffects(followed);
  }

  private FeedOutcome overloaded() {
    return new FeedOutcome.Overloaded(
        "this node is at its limit of %s open feeds, and your tenant has its share of them"
            .formatted(setup.max()));
  }

  private void displace(long id) {
    Client client = Objects.requireNonNull(clientsById.get(id));
    abort(client, overloaded());
    applyEffects(client.followed);
  }

  private IntFunction<List<NodeId>> owners(Name name) {
    return name.strong() ? setup.strongOwners() : setup.eventualOwners();
  }

  private Behavior<Command> onTake(Take message) {
    Client client = clientsById.get(message.feed());
    if (client == null) {
      message.replyTo().tell(StatusReply.error(new Feed.CutException("the feed has ended")));
      return this;
    }
    client.taking = message.replyTo();
    serve(client);
    return applyEffects(client.followed);
  }

  private Behavior<Command> onClose(Close message) {
    Client client = clientsById.get(message.feed());
    if (client != null) {
      close(client);
      if (client.taking != null) {
        client.taking.tell(StatusReply.error(new Feed.CutException("the feed was closed")));
      }
    }
    return this;
  }

  private void close(Client client) {
    if (clients.remove(client.reader) == null) {
      return;
    }
    clientsById.remove(client.id);
    timers.cancel(client);
    shares.release(client.id);
    client.followed.bucket().close(client.reader);
    client.reader.releaseMemory();
    if (client.followed.bucket().isUnused()) {
      buckets.remove(client.followed.name());
      followedHaveChanged();
    }
  }

  private void followedHaveChanged() {
    slots.clear();
    buckets.keySet().forEach(name -> slots.set(Watchers.slotOf(name.bucket())));
  }

  /**
   * Handles a client's timer: either its feed did not open in time, or a cursor or the idle timeout
   * may be due.
   */
  private Behavior<Command> onDue(Due message) {
    Client client = message.client();
    if (client.opening != null && !client.reader.isOpen()) {
      int range = client.followed.bucket().unanswered(client.reader);
      end(
          client,
          new FeedOutcome.Incomplete(
              "no owner of range " + range + " could serve the feed in time; try again"));
    } else if (clients.containsKey(client.reader)) {
      serve(client);
    }
    return applyEffects(client.followed);
  }

  private void serve(Client client) {
    if (client.reader.failure() != null) {
      end(client, client.reader.failure());
      return;
    }
    if (client.opening != null && client.reader.isOpen()) {
      Feed feed =
          new Subscription(getContext().getSelf(), client.id, getContext().getSystem().scheduler());
      client.opening.tell(new FeedOutcome.Opened(feed));
      client.opening = null;
    }
    if (client.taking == null) {
      return;
    }
    Feed.Batch batch = client.followed.bucket().take(client.reader, now());
    if (batch == null) {
      Duration quiet = Duration.ofNanos(client.reader.nanosUntilDue(now()));
      timers.startSingleTimer(client, new Due(client), quiet);
      return;
    }
    long changes = batch.lines().stream().filter(Feed.Change.class::isInstance).count();
    setup.statistics().delivered().add(changes);
    client.taking.tell(StatusReply.success(batch));
    client.taking = null;
    if (batch.isLast()) {
      close(client);
    }
  }

  /**
   * Closes a feed that cannot continue. A feed that is still opening is refused with {@code
   * outcome}; an open feed is aborted.
   */
  private void end(Client client, FeedOutcome outcome) {
    if (client.opening == null) {
      setup.statistics().cut().increment();
    }
    abort(client, outcome);
  }

  private void abort(Client client, FeedOutcome outcome) {
    close(client);
    if (client.opening != null) {
      client.opening.tell(outcome);
    } else if (client.taking != null) {
      client.taking.tell(
          StatusReply.error(new Feed.CutException("the feed was aborted: " + outcome)));
    }
  }

  // Responses from owners

  private Behavior<Command> onReplied(Replied message) {
    FollowedBucket bucket = message.followed().bucket();
    if (message.reply() instanceof RangeMessage.Changes changes) {
      bucket.onResponse(message.fetch(), changes, now());
    } else {
      if (message.reply() instanceof OwnerMessage.NewerReplicaSet newer) {
        setup.shared().owners().learn(newer.replicaSet());
      }
      bucket.onFailure(message.fetch(), failureOf(message.reply()), now());
    }
    return applyEffects(message.followed());
  }

  private static FollowedBucket.Failure failureOf(PeerMessage.@Nullable PeerResponse reply) {
    if (reply == null) {
      return FollowedBucket.Failure.TIMEOUT;
    }
    if (!(reply instanceof PeerMessage.Refused refused)) {
      return FollowedBucket.Failure.UNAVAILABLE;
    }
    return switch (refused.reason()) {
      case FORGOTTEN -> FollowedBucket.Failure.FORGOTTEN;
      case ROLLED_BACK -> FollowedBucket.Failure.ROLLED_BACK;
      default -> FollowedBucket.Failure.UNAVAILABLE;
    };
  }

  /**
   * Carries out what {@link FollowedBucket} has decided: delivers new lines to waiting clients,
   * sends fetch requests, and schedules a retry if needed.
   */
  private Behavior<Command> applyEffects(Followed followed) {
    FollowedBucket bucket = followed.bucket();
    for (Set<BucketReader> woken = bucket.drainReadyReaders();
        !woken.isEmpty();
        woken = bucket.drainReadyReaders()) {
      woken.stream().map(clients::get).filter(client -> client != null).forEach(this::serve);
    }
    bucket.drainRequests().forEach(fetch -> send(followed, fetch));
    if (bucket.hasFailed() && !timers.isTimerActive(Tick.RETRY)) {
      timers.startSingleTimer(Tick.RETRY, RETRY);
    }
    return this;
  }

  private void send(Followed followed, FetchRequest fetch) {
    var self = getContext().getSelf();
    Name name = followed.name();
    int epoch = setup.epochs().applyAsInt(fetch.range());
    boolean latest = setup.latest().test(name.bucket());
    setup
        .requests()
        .request(
            fetch.owner(),
            id -> fetch.message(id, epoch, name.bucket(), name.strong(), latest, name.values()),
            fetch.fetcher().isEstablished() ? FETCH_TIMEOUT_MILLIS : OPENING_TIMEOUT_MILLIS)
        .thenAccept(reply -> self.tell(new Replied(followed, fetch, reply)));
  }

  private Behavior<Command> onRetry() {
    each(bucket -> bucket.retry(now()));
    return this;
  }

  private void each(Consumer<FollowedBucket> action) {
    for (Followed followed : List.copyOf(buckets.values())) {
      action.accept(followed.bucket());
      applyEffects(followed);
    }
  }

  // Change notifications

  /**
   * Starts a long poll to each node that is not being polled, or whose current poll does not cover
   * all buckets that clients follow.
   */
  private void watch() {
    for (NodeId node : setup.nodes().get()) {
      WatchedNode polled = watched.get(node);
      if (!slots.isEmpty() && (polled == null || !polled.covers(slots))) {
        watch(node);
      }
    }
  }

  private void watch(NodeId node) {
    var self = getContext().getSelf();
    WatchedNode watchedNode = watched.computeIfAbsent(node, any -> new WatchedNode());
    watchedNode.startPoll(slots);
    long pollNumber = watchedNode.pollNumber();
    setup
        .requests()
        .request(node, watchedNode::message, WATCH_TIMEOUT_MILLIS)
        .thenAccept(reply -> self.tell(new Noticed(node, pollNumber, reply)));
  }

  private Behavior<Command> onNoticed(Noticed message) {
    NodeId node = message.node();
    WatchedNode watchedNode = watched.get(node);
    if (watchedNode == null || watchedNode.pollNumber() != message.pollNumber()) {
      return this; // a newer poll has superseded this one
    }
    if (!(message.reply() instanceof FeedMessage.WatchResponse noticed)) {
      watched.remove(node); // the next periodic check polls the node again
      each(bucket -> bucket.onNodeLost(node, now()));
      return this;
    }
    Map<Integer, BitSet> changed = watchedNode.onResponse(noticed);
    for (Followed followed : List.copyOf(buckets.values())) {
      int slot = Watchers.slotOf(followed.name().bucket());
      if (changed.containsKey(slot)) {
        followed.bucket().changed(node, changed.get(slot), now());
        applyEffects(followed);
      }
    }
    timers.startSingleTimer(node, new WatchAgain(node), WATCH_DELAY);
    return this;
  }

  private Behavior<Command> onWatchAgain(WatchAgain message) {
    if (!slots.isEmpty() && setup.nodes().get().contains(message.node())) {
      watch(message.node());
    } else {
      watched.remove(message.node());
    }
    return this;
  }

  private Behavior<Command> onHealthCheck() {
    watch();
    Map<Integer, List<NodeId>> strong = new HashMap<>();
    Map<Integer, List<NodeId>> eventual = new HashMap<>();
    for (Followed followed : List.copyOf(buckets.values())) {
      Map<Integer, List<NodeId>> known = followed.name().strong() ? strong : eventual;
      IntFunction<List<NodeId>> owners = owners(followed.name());
      followed.bucket().checkOwners(range -> known.computeIfAbsent(range, owners::apply), now());
      applyEffects(followed);
    }
    each(bucket -> bucket.resume(now())); // Some readers may have waited for memory.
    for (Followed followed : List.copyOf(buckets.values())) {
      if (setup.strong().test(followed.name().bucket()) == followed.name().strong()) {
        followed.bucket().failStalledReaders(setup.stall().toNanos(), now());
        applyEffects(followed);
      } else {
        List.copyOf(followed.bucket().readers())
            .forEach(reader ->
                end(Objects.requireNonNull(clients.get(reader)), FeedOutcome.Expired.INSTANCE));
      }
    }
    return this;
  }

  private Behavior<Command> onEnd() {
    List.copyOf(clients.values())
        .forEach(client -> end(client, new FeedOutcome.Incomplete("this node is stopping")));
    return this;
  }

  private long now() {
    return setup.shared().clock().nanos();
  }
}
