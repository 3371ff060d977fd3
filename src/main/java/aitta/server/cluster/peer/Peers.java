package aitta.server.cluster.peer;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.clock.NodeClock;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to nodes, this one included, and correlates their responses by id. A request that
 * arrives goes to {@link LocalHandlers}, with the sender's {@link Responders responder} as its
 * {@code replyTo}. Thread-safe.
 */
public final class Peers {
  /** Receives the responses with its id, on the thread that delivers them. Must not block. */
  @FunctionalInterface
  public interface Handler {
    void replied(NodeId from, PeerMessage.Reply reply);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  /** Budget of questions whose sender wants no reply. */
  private static final int NO_DEADLINE_MILLIS = 10_000;

  /** Limit of the first id, which keeps ids within seven bytes. */
  private static final long MAX_FIRST_ID = 1L << 48;

  private final NodeId self;
  private final NodeClock clock;
  private final LocalHandlers local;
  private final PeerTransport transport;
  private final Responders responders;
  private final Map<NodeId, ActorRef<PeerMessage.Reply>> responderByNode =
      new ConcurrentHashMap<>();
  private final long startMillis;
  private final long startNanos;
  private final AtomicLong lastId;
  private final LongAdder sent = new LongAdder();
  private final LongAdder unsent = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final Map<Long, Handler> open = new ConcurrentHashMap<>();
  private final Map<NodeId, MessageDelayEstimate> delay = new ConcurrentHashMap<>();
  private final ToIntFunction<PeerMessage> levelOf;
  private final Map<NodeId, Integer> levels = new ConcurrentHashMap<>(); // as the handshake told

  public Peers(
      NodeId self,
      NodeClock clock,
      LocalHandlers local,
      PeerTransport transport,
      Responders responders) {
    this(self, clock, local, transport, responders, new SecureRandom());
  }

  /**
   * @param random chooses the first id, so that a late reply to a question from before a restart
   *     matches none of this start
   */
  public Peers(
      NodeId self,
      NodeClock clock,
      LocalHandlers local,
      PeerTransport transport,
      Responders responders,
      RandomGenerator random) {
    this(self, clock, local, transport, responders, random, PeerFormat::levelOf);
  }

  /**
   * @param levelOf feature level from which on nodes know a message
   */
  Peers(
      NodeId self,
      NodeClock clock,
      LocalHandlers local,
      PeerTransport transport,
      Responders responders,
      RandomGenerator random,
      ToIntFunction<PeerMessage> levelOf) {
    this.levelOf = levelOf;
    this.lastId = new AtomicLong(random.nextLong(MAX_FIRST_ID));
    this.self = self;
    this.clock = clock;
    this.local = local;
    this.transport = transport;
    this.responders = responders;
    this.startMillis = clock.millis();
    this.startNanos = clock.nanos();
  }

  public NodeId self() {
    return self;
  }

  /**
   * Returns an id for requests whose responses go to a handler, until {@link #close}. This is for
   * callers that are not actors, and that need more than {@link #request}.
   */
  public long open(Handler handler) {
    long id = lastId.incrementAndGet();
    open.put(id, handler);
    return id;
  }

  /**
   * Returns an id for requests whose responses go to an actor, until {@link #close}.
   *
   * @param adapt wraps a response and its sender in a message of the actor, as in {@code
   *     ActorContext.ask}; must not touch the state of the actor
   */
  public <M> long open(ActorRef<M> replyTo, BiFunction<NodeId, PeerMessage.Reply, M> adapt) {
    return open((from, reply) -> replyTo.tell(adapt.apply(from, reply)));
  }

  public void close(long id) {
    open.remove(id);
  }

  /** Number of registered handlers. */
  public int openCount() {
    return open.size();
  }

  /**
   * Sends a question. There is no reply if the node cannot be reached. One that the node does not
   * know yet is not sent: then the reply is {@link PeerMessage.Reason#NOT_UNDERSTOOD} at once.
   *
   * @param budgetMillis time in ms to wait for the reply; 0 if none is wanted
   */
  public void ask(NodeId to, PeerMessage.Question question, int budgetMillis) {
    if (to.equals(self)) {
      askSelf(question, budgetMillis, responderFor(self));
    } else if (!knows(to, question)) {
      deliver(to, notUnderstood(question.id(), "node " + to + " does not know this question yet"));
    } else {
      send(to, new Envelope(self, startMillis, upMillis(), budgetMillis, question));
    }
  }

  /**
   * Sends one question for one reply.
   *
   * @param question makes the question with this id
   * @return the reply; null if there is none within {@code millis}
   */
  public CompletableFuture<PeerMessage.Reply> request(
      NodeId to, LongFunction<PeerMessage.Question> question, int millis) {
    CompletableFuture<PeerMessage.Reply> answer = new CompletableFuture<>();
    long id = open((from, reply) -> answer.complete(reply));
    ask(to, question.apply(id), millis);
    return answer
        .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS)
        .whenComplete((reply, failure) -> close(id));
  }

  /**
   * Sends a reply, or a message to any other handler on that node; a refusal in its place if the
   * node does not know it yet.
   */
  public void tell(NodeId to, PeerMessage.Reply reply) {
    if (to.equals(self)) {
      deliver(self, reply);
      return;
    }
    PeerMessage.Reply known =
        knows(to, reply) ? reply : notUnderstood(reply.id(), "the answer is of a newer version");
    send(to, new Envelope(self, startMillis, upMillis(), 0, known));
  }

  private boolean knows(NodeId peer, PeerMessage message) {
    int needed = levelOf.applyAsInt(message);
    return needed <= FeatureLevel.FIRST.number()
        || needed <= levels.getOrDefault(peer, FeatureLevel.FIRST.number());
  }

  private static PeerMessage.Refused notUnderstood(long id, String why) {
    return new PeerMessage.Refused(id, PeerMessage.Reason.NOT_UNDERSTOOD, why);
  }

  /** Takes in a message from another node. */
  public void received(Envelope envelope) {
    received.increment();
    arrived(envelope);
  }

  private void arrived(Envelope envelope) {
    NodeId from = envelope.from();
    MessageDelayEstimate estimate = delay.computeIfAbsent(from, node -> new MessageDelayEstimate());
    boolean waits = false;
    long question = 0;
    List<Envelope> released = List.of();
    long late;
    synchronized (estimate) {
      long now = startMillis + upMillis();
      late = estimate.of(envelope.startMillis(), envelope.sentMillis(), now);
      Handshake handshake = estimate.handshake(envelope.startMillis());
      if (!handshake.isOver()) {
        if (envelope.message() instanceof PeerMessage.Reply) {
          released = estimate.replied(envelope, now);
        } else if (!handshake.isAnswered() && !(envelope.message() instanceof PeerMessage.Greet)) {
          handshake.keep(envelope);
          waits = true;
        }
        long id = lastId.incrementAndGet();
        question = handshake.ask(id, now) ? id : 0;
      }
    }
    if (question != 0) {
      int level = FeatureLevel.NEWEST.number();
      ask(from, new PeerMessage.Greet(question, level), Handshake.ANSWER_MILLIS);
    }
    if (!waits) {
      take(envelope, late);
    }
    released.forEach(this::arrived);
  }

  private void take(Envelope envelope, long lateMillis) {
    NodeId from = envelope.from();
    if (envelope.message() instanceof PeerMessage.Greeted greeted) {
      levels.put(from, greeted.level());
      return;
    }
    if (envelope.message() instanceof PeerMessage.Reply reply) {
      deliver(from, reply);
      return;
    }
    PeerMessage.Question question = (PeerMessage.Question) envelope.message();
    if (question instanceof PeerMessage.Greet greet) {
      levels.put(from, greet.level());
      tell(from, new PeerMessage.Greeted(greet.id(), FeatureLevel.NEWEST.number()));
      return;
    }
    if (question instanceof PeerMessage.Unreadable unreadable) {
      LOG.warn("Refused {} from {}", unreadable.why(), from);
      tell(from, notUnderstood(question.id(), "node " + self + " got " + unreadable.why()));
      return;
    }
    local.answer(from, question, deadline(envelope.budgetMillis(), lateMillis), responderFor(from));
  }

  /** Sends a request to this node. The response goes straight to {@code replyTo}. */
  public void askSelf(
      PeerMessage.Question question, int budgetMillis, ActorRef<PeerMessage.Reply> replyTo) {
    local.answer(self, question, deadline(budgetMillis, 0), replyTo);
  }

  private ActorRef<PeerMessage.Reply> responderFor(NodeId node) {
    ActorRef<PeerMessage.Reply> responder = responderByNode.get(node);
    return responder != null
        ? responder
        : responderByNode.computeIfAbsent(node, this::startResponder);
  }

  private ActorRef<PeerMessage.Reply> startResponder(NodeId node) {
    return responders.start(
        response -> {
          if (!node.equals(self)) {
            local.responded(response);
          }
          tell(node, response);
        });
  }

  private void send(NodeId to, Envelope envelope) {
    (transport.send(to, envelope) ? sent : unsent).increment();
  }

  /** Number of messages given to the network since the start. */
  public long sentCount() {
    return sent.sum();
  }

  /** Number of messages that could not be sent, see {@link PeerTransport#send}. */
  public long unsentCount() {
    return unsent.sum();
  }

  /** Number of messages from other nodes. */
  public long receivedCount() {
    return received.sum();
  }

  /** Time since the start by a monotonic clock, as the wall clock may be set. */
  private long upMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startNanos);
  }

  /**
   * A question from before this node's start is too late whatever its budget: it says nothing of
   * what happened while the node was down.
   */
  private long deadline(int budgetMillis, long lateMillis) {
    if (lateMillis > upMillis()) {
      return startNanos - 1;
    }
    long budget = budgetMillis == 0 ? NO_DEADLINE_MILLIS : budgetMillis;
    return clock.nanos() + TimeUnit.MILLISECONDS.toNanos(budget - lateMillis);
  }

  private void deliver(NodeId from, PeerMessage.Reply reply) {
    Handler handler = open.get(reply.id());
    if (handler != null) {
      handler.replied(from, reply);
    } else if (reply.id() != 0) {
      LOG.trace("Late reply from {}: {}", from, reply);
    }
  }
}
