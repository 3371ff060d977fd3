package aitta.server.strong.routing;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.VirtualTime;
import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.request.RequestActor;
import aitta.server.cluster.request.RequestPool;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a blocked client's node resends, retries and ends the client's blocking command. */
class BlockingCommandTrackerTest {
  private static final NodeId SELF = new NodeId("self");
  private static final NodeId LEADER = new NodeId("leader");
  private static final Key JOBS = Key.of("redis-0", "jobs");
  private static final Outcome JOB = new Outcome.CommandsDone(new byte[] {1});
  private static final Outcome BLOCKED = new Outcome.Blocked(List.of(), new byte[] {9});

  private final ActorTestKit kit = ActorTestKit.create(VirtualTime.config());
  private final VirtualTime time = VirtualTime.of(kit.system());
  private final NodeClock clock = time.clock();
  private final Peers peers =
      new Peers(
          SELF,
          clock,
          (from, peerRequest, deadline, reply) -> {},
          (to, envelope) -> true,
          DirectRef::of);
  private final LeaderCache leaders = new LeaderCache(1, 7, range -> null);
  private final Queue<RequestActor.Command> attempts = new ConcurrentLinkedQueue<>();
  private final ActorRef<RequestActor.Command> router =
      kit.spawn(
          Behaviors.receiveMessage(attempt -> {
            attempts.add(attempt);
            return Behaviors.same();
          }));
  private final Queue<Outcome> answers = new ConcurrentLinkedQueue<>();
  private volatile Set<NodeId> reachable = Set.of(SELF, LEADER);
  private final ActorRef<BlockingCommandTracker.Command> clients =
      kit.spawn(BlockingCommandTracker.create(shared(), new RequestPool(List.of(router))));

  private RoutingContext shared() {
    Route.Routes routes =
        new Route.Routes() {
          @Override
          public Route of(Key key) {
            return new Route(0, List.of(LEADER, SELF), 1, reachable, List.of(), Set.of());
          }

          @Override
          public Set<NodeId> reachable() {
            return reachable;
          }
        };
    leaders.learn(0, LEADER);
    return new RoutingContext(peers, clock, routes, null, leaders);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private void begin(long maxMillis) {
    begin(maxMillis, Duration.ofSeconds(60));
  }

  private void begin(long maxMillis, Duration timeout) {
    Request.Waiter client = new Request.Waiter(5, 1, maxMillis);
    Request.RunCommands request =
        new Request.RunCommands(JOBS, new byte[] {8}, false, timeout, client);
    clients.tell(
        new BlockingCommandTracker.Submit(
            request, Tenant.SYSTEM, RequestTrace.NONE, DirectRef.of(answers::add)));
  }

  /** Responds to the next attempt in place of the leader, and returns that attempt's request. */
  private Request.RunCommands answer(Outcome outcome) {
    RequestActor.Submit next = (RequestActor.Submit) next(attempts);
    next.replyTo().tell(outcome);
    return (Request.RunCommands) next.request();
  }

  private Outcome nextOutcome() {
    return next(answers);
  }

  /** Takes the next element, which must not be the result of the periodic resend after 60 s. */
  private <T> T next(Queue<T> queue) {
    time.advanceUntil(() -> !queue.isEmpty());
    assertThat(Duration.ofNanos(time.nanos())).isLessThan(Duration.ofSeconds(30));
    return queue.remove();
  }

  @Test
  void blockedClientReceivesTheResultThatTheLeaderPushes() {
    begin(Request.Waiter.FOR_EVER);
    long replyId = answer(BLOCKED).waiter().replyId();
    peers.tell(SELF, new StrongMessage.LeaderHint(replyId, List.of()));
    // The resent request contains the commands that the leader returned, not the original commands.
    assertThat(answer(BLOCKED).commands()).containsExactly(9);
    peers.tell(SELF, new PeerMessage.Forwarded(replyId, JOB));
    assertThat(nextOutcome()).isEqualTo(JOB);
    assertThat(peers.openCount()).isZero();
  }

  /**
   * The leader may already have served the client with a response that was lost. If this node then
   * refuses the final attempt because of overload, it must retry, or the popped element would be
   * lost.
   */
  @Test
  void timedOutBlockingCommandRetriesFetchingItsResultIfTheNodeIsOverloaded() {
    begin(1);
    answer(BLOCKED);
    assertThat(answer(new Outcome.Overloaded("too many")).waiter().replyId()).isZero();
    answer(JOB);
    assertThat(nextOutcome()).isEqualTo(JOB);
  }

  /**
   * The leader's response and its resend request take different paths to this actor, so they can
   * arrive in either order.
   */
  @Test
  void commandIsResentEvenIfTheLeadersResendRequestArrivesBeforeItsFirstResponse() {
    begin(Request.Waiter.FOR_EVER);
    RequestActor.Submit first = (RequestActor.Submit) next(attempts);
    long replyId = ((Request.RunCommands) first.request()).waiter().replyId();
    peers.tell(SELF, new StrongMessage.LeaderHint(replyId, List.of()));
    first.replyTo().tell(BLOCKED);
    answer(JOB);
    assertThat(nextOutcome()).isEqualTo(JOB);
  }

  @Test
  void commandIsResentWhenTheLeaderBecomesUnreachable() {
    begin(Request.Waiter.FOR_EVER);
    answer(BLOCKED);
    reachable = Set.of(SELF);
    answer(new Outcome.QuorumNotMet(2, 1, "they have no leader yet"));
    assertThat(answer(JOB).waiter().number()).isEqualTo(1);
    assertThat(nextOutcome()).isEqualTo(JOB);
  }

  @Test
  void commandIsResentAfterTheRequestTimeoutInCaseAResponseWasLost() {
    begin(Request.Waiter.FOR_EVER, Duration.ofMillis(100));
    answer(BLOCKED);
    assertThat(answer(JOB).waiter().mayWait()).isTrue();
    assertThat(nextOutcome()).isEqualTo(JOB);
  }

  @Test
  void retriesAfterAQuorumFailureShareAFiveSecondBudget() {
    begin(Request.Waiter.FOR_EVER);
    Outcome failure = new Outcome.QuorumNotMet(2, 1, "they have no leader yet");
    assertThat(answer(failure).timeout()).hasSeconds(60);
    assertThat(answer(JOB).timeout()).isLessThan(Duration.ofSeconds(5));
    assertThat(nextOutcome()).isEqualTo(JOB);
  }

  @Test
  void clientStopsWaitingWhenItTimesOutIsUnblockedOrDisconnects() {
    begin(1);
    answer(BLOCKED);
    assertThat(answer(JOB).waiter().mayWait()).isFalse();
    assertThat(nextOutcome()).isEqualTo(JOB);
    begin(Request.Waiter.FOR_EVER);
    answer(BLOCKED);
    clients.tell(new BlockingCommandTracker.Release(5, false));
    assertThat(answer(JOB).waiter().mayWait()).isFalse();
    assertThat(nextOutcome()).isEqualTo(JOB);
    begin(Request.Waiter.FOR_EVER);
    answer(BLOCKED);
    clients.tell(new BlockingCommandTracker.Release(5, true));
    assertThat(nextOutcome()).isInstanceOf(Outcome.NotReady.class);
  }

  @Test
  void closeLetsTheFirstAttemptCompleteButNotBlock() {
    begin(Request.Waiter.FOR_EVER);
    clients.tell(new BlockingCommandTracker.Release(5, true));
    answer(JOB);
    assertThat(nextOutcome()).isEqualTo(JOB);
    begin(Request.Waiter.FOR_EVER);
    clients.tell(new BlockingCommandTracker.Release(5, true));
    answer(BLOCKED);
    assertThat(nextOutcome()).isInstanceOf(Outcome.NotReady.class);
  }

  @Test
  void disconnectCancelsALaterAttemptInFlight() {
    begin(Request.Waiter.FOR_EVER, Duration.ofSeconds(2));
    answer(BLOCKED);
    assertThat(next(attempts)).isInstanceOf(RequestActor.Submit.class);
    clients.tell(new BlockingCommandTracker.Release(5, true));
    assertThat(next(attempts)).isEqualTo(new RequestActor.Cancel(5));
  }

  @Test
  void commandThatTriggeredABugIsNotResent() {
    begin(Request.Waiter.FOR_EVER);
    long replyId = answer(BLOCKED).waiter().replyId();
    peers.tell(SELF, new PeerMessage.Refused(replyId, PeerMessage.Reason.INTERNAL_ERROR, "bug"));
    assertThat(nextOutcome()).isEqualTo(new Outcome.Failed("bug"));
  }

  @Test
  void commandThatMayHavePoppedIsNeverReportedAsRefused() {
    begin(Request.Waiter.FOR_EVER);
    answer(BLOCKED);
    reachable = Set.of(SELF); // The resend shows that the first response has been handled.
    next(attempts);
    kit.stop(clients);
    assertThat(((Outcome.QuorumNotMet) nextOutcome()).leavesEffectUnknown()).isTrue();
  }
}
