package aitta.server.cluster.peer;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.support.clock.NodeClock;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to nodes, including the local node, and correlates their responses by id. Incoming
 * requests are passed to {@link LocalHandlers}, with the sender's {@link Responders responder} as
 * {@code replyTo}. This class is thread-safe.
 *
 * <p>A request for which the transport has no room waits here until there is room, or until its id
 * is closed. It needs no memory of its own, because its caller holds the values for that long. For
 * example, a write waits for two slow owners, but not for one frozen owner that it does not need.
 */
public final class Peers {
  /**
   * Receives the responses for one request id. It runs on the delivering thread and must not block.
   */
  @FunctionalInterface
  public interface Handler {
    void replied(NodeId from, PeerMessage.PeerResponse reply);
  }

  /**
   * Sends a request like {@link Peers#request}. It is an interface so that the simulation can run
   * the timeouts on its own clock.
   */
  public interface Requests {
    CompletionStage<PeerMessage.PeerResponse> request(
        NodeId to, LongFunction<PeerMessage.PeerRequest> request, int millis);
  }

  /** The time without a response after which a node may have failed. */
  public static final Duration SUSPECT_AFTER = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  /**
   * The timeout for executing a received request if its sender expects no response and has
   * therefore set no timeout.
   */
  private static final int NO_DEADLINE_MILLIS = 10_000;

  /**
   * The upper bound for the first request id, which is chosen at random. The bound keeps encoded
   * ids within seven bytes.
   */
  private static final long MAX_FIRST_ID = 1L << 48;

  private final NodeId self;
  private final NodeClock clock;
  private final ClusterClock clusterClock;
  private final LocalHandlers local;
  private final PeerTransport transport;
  private final Responders responders;
  private final Map<NodeId, ActorRef<PeerMessage.PeerResponse>> responderByNode =
      new ConcurrentHashMap<>();
  private final long startMillis;
  private final long startNanos;
  private final AtomicLong lastId;
  private final LongAdder sent = new LongAdder();
  private final LongAdder unsent = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final Map<Long, Handler> open = new ConcurrentHashMap<>();
  // The requests that wait for room, by node and id. A repeated request replaces the earlier one.
  private final Map<NodeId, Map<Long, Envelope>> waiting = new ConcurrentHashMap<>();
  private final Phases phases;
  private final Map<NodeId, Long> heardNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, MessageDelayEstimate> delay = new ConcurrentHashMap<>();

  public Peers(
      NodeId self,
      NodeClock clock,
      LocalHandlers local,
      PeerTransport transport,
      Responders responders) {
    this(self, clock, local, transport, responders, new SecureRandom());
  }

  /**
   * Creates an instance with a given source of randomness.
   *
   * @param random chooses the first request id, so that a late response from before a restart
   *     matches no new request
   */
  public Peers(
      NodeId self,
      NodeClock clock,
      LocalHandlers local,
      PeerTransport transport,
      Responders responders,
      RandomGenerator random) {
    this.lastId = new AtomicLong(random.nextLong(MAX_FIRST_ID));
    this.self = self;
    this.phases = new Phases(self);
    this.clock = clock;
    this.clusterClock = new ClusterClock(self, clock);
    this.local = local;
    this.transport = transport;
    this.responders = responders;
    this.startMillis = clock.millis();
    this.startNanos = clock.nanos();
  }

  public NodeId self() {
    return self;
  }

  public Phases phases() {
    return phases;
  }

  /** Returns for how long no message has arrived from another node. */
  public long silentNanos(NodeId peer) {
    return clock.nanos() - heardNanos.getOrDefault(peer, startNanos);
  }

  /** Returns how often this node has noticed, from the peer's messages, that it has restarted. */
  public int restartsOf(NodeId peer) {
    MessageDelayEstimate estimate = delay.get(peer);
    if (estimate == null) {
      return 0;
    }
    synchronized (estimate) {
      return Math.max(0, estimate.runs() - 1);
    }
  }

  public ClusterClock clusterClock() {
    return clusterClock;
  }

  /**
   * Allocates a request id whose responses go to {@code handler} until {@link #close} is called.
   * This method is for callers that are not actors; use {@link #request} instead if only one
   * response is expected.
   */
  public long open(Handler handler) {
    long id = lastId.incrementAndGet();
    open.put(id, handler);
    return id;
  }

  /**
   * Allocates a request id whose responses go to an actor until {@link #close} is called.
   *
   * @param adapt wraps a response and its sender in a message of the actor, as in {@code
   *     ActorContext.ask}; must not access the actor's state
   */
  public <M> long open(ActorRef<M> replyTo, BiFunction<NodeId, PeerMessage.PeerResponse, M> adapt) {
    return open((from, reply) -> replyTo.tell(adapt.apply(from, reply)));
  }

  public void close(long id) {
    open.remove(id);
    waiting.values().forEach(queue -> queue.remove(id));
  }

  /** Returns the number of request ids that are open. */
  public int openCount() {
    return open.size();
  }

  /**
   * Sends a request. No response arrives if the node is unreachable. A node whose version does not
   * know the request refuses it with {@link PeerMessage.Reason#NOT_UNDERSTOOD}. A request for a
   * leader that the transport does not take is refused too, because only a refusal allows its
   * sender to repeat a write.
   *
   * @param budgetMillis how long the caller waits for the response; 0 if it expects none
   */
  public void ask(NodeId to, PeerMessage.PeerRequest peerRequest, int budgetMillis) {
    ask(to, peerRequest, budgetMillis, clock.nanos());
  }

  /**
   * Like {@link #ask}, for a request that must not be executed after a time on this node's
   * monotonic clock. A pause of this process cannot postpone that deadline, because the budget and
   * the send time come from one reading of the clock. A request without time left is not sent.
   */
  public void askUntil(NodeId to, PeerMessage.PeerRequest peerRequest, long deadlineNanos) {
    long nowNanos = clock.nanos();
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos);
    if (leftMillis > 0) {
      ask(to, peerRequest, (int) Math.min(leftMillis, Integer.MAX_VALUE), nowNanos);
    }
  }

  private void ask(
      NodeId to, PeerMessage.PeerRequest peerRequest, int budgetMillis, long nowNanos) {
    if (to.equals(self)) {
      askSelfUntil(peerRequest, deadline(budgetMillis, 0, nowNanos), responderFor(self));
    } else {
      Envelope envelope =
          new Envelope(self, startMillis, upMillis(nowNanos), budgetMillis, peerRequest);
      if (!send(to, envelope)) {
        waitOrRefuse(to, envelope);
      }
    }
  }

  private void waitOrRefuse(NodeId to, Envelope envelope) {
    long id = envelope.message().id();
    if (envelope.message() instanceof StrongMessage.ForwardToLeader) {
      String why = "the request could not be queued for node " + to;
      deliver(to, new PeerMessage.Refused(id, PeerMessage.Reason.OVERLOADED, why));
      return;
    }
    Map<Long, Envelope> queue = waiting.computeIfAbsent(to, any -> new ConcurrentSkipListMap<>());
    queue.put(id, envelope);
    // Another thread may have closed the id, or made room, since the transport refused the request.
    if (open.containsKey(id)) {
      sendWaiting(to, queue);
    } else {
      queue.remove(id);
    }
  }

  /** Sends waiting requests, oldest first. Call this method whenever the transport has new room. */
  public void sendWaiting() {
    waiting.forEach(this::sendWaiting);
  }

  /** A request keeps its send time, so the wait does not postpone its deadline. */
  private void sendWaiting(NodeId to, Map<Long, Envelope> queue) {
    synchronized (queue) {
      for (Envelope envelope : queue.values()) {
        if (!transport.send(to, envelope)) {
          return;
        }
        sent.increment();
        queue.remove(envelope.message().id(), envelope);
      }
    }
  }

  /**
   * Sends a request that has a single response.
   *
   * @param peerRequest builds the request from the allocated id
   * @return the response, or null if none arrives within {@code millis}
   */
  public CompletableFuture<PeerMessage.@Nullable PeerResponse> request(
      NodeId to, LongFunction<PeerMessage.PeerRequest> peerRequest, int millis) {
    CompletableFuture<PeerMessage.PeerResponse> answer = new CompletableFuture<>();
    long id = open((from, reply) -> answer.complete(reply));
    ask(to, peerRequest.apply(id), millis);
    return answer
        .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS)
        .whenComplete((reply, failure) -> close(id));
  }

  /** Sends a response to the handler that is registered for its id on node {@code to}. */
  public void tell(NodeId to, PeerMessage.PeerResponse reply) {
    if (to.equals(self)) {
      deliver(self, reply);
      return;
    }
    long now = upMillis(clock.nanos());
    // A page of a snapshot is requested again anyway, and a refusal would restart the transfer.
    if (!send(to, new Envelope(self, startMillis, now, 0, reply))
        && !(reply instanceof StrongMessage.ObjectsPage)) {
      send(to, new Envelope(self, startMillis, now, 0, DroppedResponse.noticeFor(reply)));
    }
  }

  private static PeerMessage.Refused notUnderstood(long id, String why) {
    return new PeerMessage.Refused(id, PeerMessage.Reason.NOT_UNDERSTOOD, why);
  }

  /** Processes a message that was received from another node. */
  public void received(Envelope envelope) {
    received.increment();
    arrived(envelope);
  }

  private void arrived(Envelope envelope) {
    NodeId from = envelope.from();
    MessageDelayEstimate estimate = delay.computeIfAbsent(from, node -> new MessageDelayEstimate());
    boolean waits = false;
    long peerRequest = 0;
    List<Envelope> released = List.of();
    long likelyDelay;
    long deadlineNanos;
    synchronized (estimate) {
      long nowNanos = clock.nanos();
      heardNanos.put(from, nowNanos);
      long now = startMillis + upMillis(nowNanos);
      long late = estimate.of(envelope.startMillis(), envelope.sentMillis(), now);
      deadlineNanos = deadline(envelope.budgetMillis(), late, nowNanos);
      Handshake handshake = estimate.handshake(envelope.startMillis());
      likelyDelay = late - handshake.likelyOverestimate();
      if (!handshake.isComplete()) {
        if (envelope.message() instanceof PeerMessage.PeerResponse) {
          released = estimate.replied(envelope, now);
        } else if (!handshake.isAnswered() && !(envelope.message() instanceof PeerMessage.Greet)) {
          handshake.keep(envelope);
          waits = true;
        }
        long id = lastId.incrementAndGet();
        peerRequest = handshake.ask(id, now) ? id : 0;
      }
    }
    if (peerRequest != 0) {
      int level = FeatureLevel.NEWEST.number();
      ask(from, new PeerMessage.Greet(peerRequest, level), Handshake.RESPONSE_TIMEOUT_MILLIS);
    }
    if (!waits) {
      take(envelope, likelyDelay, deadlineNanos);
    }
    released.forEach(this::arrived);
  }

  private void take(Envelope envelope, long lateMillis, long deadlineNanos) {
    NodeId from = envelope.from();
    if (envelope.message() instanceof NodeReport report) {
      clusterClock.received(from, report.wallMillis(), lateMillis);
    }
    switch (envelope.message()) {
      case PeerMessage.Greeted greeted ->
          clusterClock.received(from, greeted.wallMillis(), lateMillis);
      case PeerMessage.PeerResponse reply -> deliver(from, reply);
      case PeerMessage.Greet greet -> {
        int level = FeatureLevel.NEWEST.number();
        tell(from, new PeerMessage.Greeted(greet.id(), level, clusterClock.ownMillis()));
      }
      case PeerMessage.Unreadable unreadable -> {
        LOG.warn("Node {} sent {}", from, unreadable.why());
        tell(from, notUnderstood(unreadable.id(), "node " + self + " got " + unreadable.why()));
      }
      case PeerMessage.PeerRequest request ->
          local.answer(from, request, deadlineNanos, responderFor(from));
    }
  }

  /** Sends a request to this node. The response goes straight to {@code replyTo}. */
  public void askSelf(
      PeerMessage.PeerRequest peerRequest,
      int budgetMillis,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    askSelfUntil(peerRequest, deadline(budgetMillis, 0, clock.nanos()), replyTo);
  }

  /** Like {@link #askSelf}, with a deadline on this node's monotonic clock. */
  public void askSelfUntil(
      PeerMessage.PeerRequest peerRequest,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    local.answer(self, peerRequest, deadlineNanos, replyTo);
  }

  private ActorRef<PeerMessage.PeerResponse> responderFor(NodeId node) {
    ActorRef<PeerMessage.PeerResponse> responder = responderByNode.get(node);
    return responder != null
        ? responder
        : responderByNode.computeIfAbsent(node, this::startResponder);
  }

  private ActorRef<PeerMessage.PeerResponse> startResponder(NodeId node) {
    return responders.start(response -> {
      if (!node.equals(self)) {
        local.responded(response);
      }
      tell(node, response);
    });
  }

  private boolean send(NodeId to, Envelope envelope) {
    boolean isSent = transport.send(to, envelope);
    (isSent ? sent : unsent).increment();
    return isSent;
  }

  /** See {@link PeerTransport#backlog}. */
  public Backlog backlog(NodeId to, long bytes) {
    return transport.backlog(to, bytes);
  }

  /** Returns the number of messages passed to the transport since startup. */
  public long sentCount() {
    return sent.sum();
  }

  /** Returns the number of messages that {@link PeerTransport#send} could not send at once. */
  public long unsentCount() {
    return unsent.sum();
  }

  /** Returns the number of messages received from other nodes. */
  public long receivedCount() {
    return received.sum();
  }

  /**
   * Returns the time since startup. It uses the monotonic clock, because the wall clock may be
   * adjusted.
   */
  private long upMillis(long nowNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
  }

  /**
   * Converts the timeout of a received request to a deadline on this node's clock. A request that
   * was sent before this node started is always treated as expired, because the data may have
   * changed while the node was down.
   */
  private long deadline(int budgetMillis, long lateMillis, long nowNanos) {
    if (lateMillis > upMillis(nowNanos)) {
      return startNanos - 1;
    }
    long budget = budgetMillis == 0 ? NO_DEADLINE_MILLIS : budgetMillis;
    return nowNanos + TimeUnit.MILLISECONDS.toNanos(budget - lateMillis);
  }

  private void deliver(NodeId from, PeerMessage.PeerResponse reply) {
    Handler handler = open.get(reply.id());
    if (handler != null) {
      handler.replied(from, reply);
    } else if (reply.id() != 0) {
      LOG.trace("Late reply from {}: {}", from, reply.getClass().getSimpleName());
    }
  }
}
