package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.LEADERS_OUTCOME;
import static aitta.server.eventual.coordinator.FakeReplicas.STRONG_KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.ClientContext;
import aitta.core.version.Precondition;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.request.RequestActor;
import aitta.server.store.Engines;
import aitta.server.store.RequestScope;
import aitta.server.support.concurrent.Spawner;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests requests that need a strong bucket. Nodes a, b and c are the owners, and a is the initial
 * leader.
 */
class StrongBucketTest {
  private static final Content VALUE = new Content(new byte[] {'1'}, "text/plain", "", 0);
  private static final Supersedes ALL = Supersedes.AllKnown.INSTANCE;
  private static final Request.Write WRITE =
      write(STRONG_KEY, VALUE, ALL, Precondition.NothingLive.INSTANCE);

  private static final Request REDIS_WRITE =
      new Request.RunCommands(STRONG_KEY, new byte[0], false, TIMEOUT);

  private final FakeReplicas cluster = new FakeReplicas(4, 3);
  private final FakeReplicas.Node d = cluster.node("d");

  @AfterEach
  void assertOneOutcomePerRequestAndNoLeaks() {
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    cluster.close();
  }

  private static Request.Write write(
      Key key, Content content, Supersedes supersedes, Precondition condition) {
    return new Request.Write(
        key, content, supersedes, condition, ConsistencyLevel.QUORUM, false, false, TIMEOUT);
  }

  private static Request read(Key key, Duration timeout) {
    return new Request.Read(key, ConsistencyLevel.QUORUM, true, timeout);
  }

  @Test
  void eventuallyConsistentBucketRefusesOperationsThatNeedStrongConsistency() {
    cluster.network.holdWhere((to, envelope) -> true);
    FieldRange fields = new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], 1);
    for (Request request :
        List.of(
            write(KEY, VALUE, ALL, Precondition.NothingLive.INSTANCE),
            write(KEY, VALUE, Supersedes.Increment.INSTANCE, null),
            write(KEY, Content.present(1), ALL, null),
            write(KEY.inMap("field"), VALUE, ALL, null),
            read(KEY.inMap("field"), TIMEOUT),
            new Request.ReadFields(KEY, fields, TIMEOUT))) {
      for (FakeReplicas.Node node : List.of(cluster.node("a"), d)) {
        assertThat(node.ask(request)).isEqualTo(new Outcome.StrongBucketRequired(KEY.bucket()));
      }
      cluster.settle();
      assertThat(cluster.node("a").replica.stored(request.key()).isEmpty()).isTrue();
    }
    assertThat(cluster.network.heldCount()).isZero();
    assertThat(cluster.executedBy).isEmpty();
  }

  @Test
  void writeSentToAnyNodeIsExecutedOnceByTheCurrentLeader() {
    for (String leader : List.of("b", "c", "a")) {
      cluster.elect(leader);
      for (FakeReplicas.Node through : cluster.nodes.values()) {
        cluster.executedBy.clear();
        assertThat(through.ask(WRITE)).isEqualTo(LEADERS_OUTCOME);
        assertThat(cluster.executedBy).containsExactly(leader);
      }
    }
  }

  @Test
  void writeWaitsForAnOverloadedLeaderAndIsRefusedAtItsDeadline() {
    cluster.isLeaderOverloaded = true;
    assertThat(d.ask(WRITE)).isInstanceOf(Outcome.Overloaded.class);
    CompletableFuture<Outcome> outcome = d.submit(WRITE);
    cluster.pass(TIMEOUT.dividedBy(2));
    cluster.isLeaderOverloaded = false;
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
    assertThat(cluster.executedBy).containsExactly("a");
  }

  @Test
  void onlyALimitedNumberOfRequestsWaitForAnUnreachableMajority() {
    cluster.elect(null);
    cluster.takeAway("a");
    cluster.takeAway("b");
    List<CompletableFuture<Outcome>> waiting =
        Stream.generate(() -> d.submit(WRITE)).limit(FakeReplicas.MAX_WAITING).toList();

    Outcome.QuorumNotMet refused = (Outcome.QuorumNotMet) d.ask(WRITE);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    assertThat(refused.leavesEffectUnknown()).isFalse();

    cluster.bringBack("b");
    CompletableFuture<Outcome> duringElection = d.submit(WRITE);
    cluster.pass(Duration.ZERO);
    cluster.elect("b");
    assertThat(cluster.get(duringElection)).isEqualTo(LEADERS_OUTCOME);
    assertThat(waiting).map(cluster::get).containsOnly(LEADERS_OUTCOME);
  }

  @Test
  void writeIsNotSentAfterItsDeadline() {
    RequestScope expired = RequestScope.NONE.since(d.clock.nanos() - TIMEOUT.toNanos());
    for (Request write : List.of(WRITE, REDIS_WRITE)) {
      assertThat(cluster.get(d.submit(write, expired))).isInstanceOf(Outcome.QuorumNotMet.class);
    }
    assertThat(cluster.executedBy).isEmpty();
  }

  @Test
  void cancelledBlockingCommandDoesNotFollowARedirect() {
    List<PeerMessage> requests = holdRequests();
    Request.Waiter client = new Request.Waiter(7, 1, Request.Waiter.FOR_EVER);
    CompletableFuture<Outcome> outcome =
        d.submit(new Request.RunCommands(STRONG_KEY, new byte[] {1}, false, TIMEOUT, client));
    cluster.passUntil(() -> requests.size() == 1);
    d.leaderRouter.tell(new RequestActor.Cancel(client.id()));
    respond(new StrongMessage.LeaderHint(requests.get(0).id(), List.of(new NodeId("b"))));
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(requests).hasSize(1);
  }

  @Test
  void requestThatItsActorLosesStillGetsAnOutcome() {
    Spawner losesMessages =
        new Spawner() {
          @Override
          public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
            return cluster.kit.spawn(Behaviors.ignore());
          }
        };
    Engines engines =
        new Engines(
            losesMessages,
            cluster.kit.system(),
            new Engines.Setup(bucket -> true, bucket -> false, 1, 1 << 20, 1),
            d.shared,
            d.leaders);
    CompletableFuture<Outcome> outcome =
        engines.submit(REDIS_WRITE, RequestScope.NONE).toCompletableFuture();
    cluster.pass(TIMEOUT.plus(RequestActor.LOST_AFTER));
    assertThat(cluster.get(outcome)).isEqualTo(RequestActor.aborted(d.id));
  }

  @Test
  void aWriteIsNotSentToALeaderThatIsUnreachable() {
    d.ask(WRITE);
    cluster.takeAway("a");
    cluster.elect("b");
    assertThat(d.ask(WRITE)).isEqualTo(LEADERS_OUTCOME);
    assertThat(cluster.executedBy).containsExactly("a", "b");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void writeNotifiesFollowersThatStillNameADeadLeader(boolean seemsReachable) {
    NodeId dead = cluster.node("a").id;
    d.peers.phases().set(dead, Phase.UNKNOWN);
    if (!seemsReachable) {
      cluster.takeAway("a");
    }
    cluster.network.holdWhere((to, envelope) ->
        envelope.message() instanceof StrongMessage.LeaderSuspected suspicion
            && suspicion.leader().equals(dead));
    CompletableFuture<Outcome> outcome = d.submit(WRITE);
    cluster.pass(Duration.ofMillis(100));
    assertThat(cluster.network.heldCount()).isPositive();
    cluster.elect("b");
    cluster.network.release();
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
    assertThat(cluster.executedBy).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(classes = {StrongMessage.ForwardToLeader.class, PeerMessage.Forwarded.class})
  void redisWriteIsResentAfterALostMessage(Class<?> lost) {
    cluster.leadersOutcome = new Outcome.CommandsDone(new byte[] {'+'});
    cluster.network.holdWhere((to, envelope) -> lost.isInstance(envelope.message()));
    CompletableFuture<Outcome> outcome =
        d.submit(new Request.RunCommands(STRONG_KEY, new byte[0], false, Duration.ofSeconds(2)));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.network.lose();
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.CommandsDone.class);
  }

  @Test
  void cachedLeaderIsSkippedOnceItIsNoLongerAnOwner() {
    FakeReplicas.Node b = cluster.node("b");
    b.leaders.learn(0, d.id);
    cluster.network.holdWhere((to, envelope) -> to.equals(d.id));
    assertThat(b.ask(WRITE)).isEqualTo(LEADERS_OUTCOME);
    assertThat(cluster.network.heldCount()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"a", "d"})
  void leaderCanWakeABlockedRedisClientThatIsConnectedToAnyNode(String through) {
    FakeReplicas.Node node = cluster.node(through);
    CompletableFuture<PeerMessage.PeerResponse> woken = new CompletableFuture<>();
    long back =
        node.peers.open(
            DirectRef.<PeerMessage.PeerResponse>of(woken::complete), (from, reply) -> reply);
    Request.Waiter client = new Request.Waiter(1, 1, Request.Waiter.FOR_EVER, 0, back);
    node.ask(new Request.RunCommands(STRONG_KEY, new byte[] {1}, false, TIMEOUT, client));

    cluster.leadersReplyTo.tell(new PeerMessage.Forwarded(back, LEADERS_OUTCOME));

    assertThat(cluster.get(woken)).isEqualTo(new PeerMessage.Forwarded(back, LEADERS_OUTCOME));
    node.peers.close(back);
  }

  @Test
  void readIsNotResentWithinThreeRoundTripsBetweenRegions() {
    d.region = "us";
    cluster.node("c").region = "us";
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(read(STRONG_KEY, TIMEOUT));
    cluster.pass(Duration.ofMillis(3 * 300));
    cluster.network.release();
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
    assertThat(requests).hasSize(1);
  }

  @Test
  void requestThatTriggeredABugInTheLeaderIsNotResent() {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(read(STRONG_KEY, TIMEOUT));
    cluster.passUntil(() -> requests.size() == 1);
    respond(
        new PeerMessage.Refused(requests.get(0).id(), PeerMessage.Reason.INTERNAL_ERROR, "bug"));
    assertThat(cluster.get(outcome)).isEqualTo(new Outcome.Failed("bug"));
    assertThat(requests).hasSize(1);
  }

  /** Node d is paused while a redirect is on its way, or after a script has announced itself. */
  @ParameterizedTest
  @CsvSource({"false", "true"})
  void writeIsNotResentAfterItsDeadline(boolean isLongRunning) {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(REDIS_WRITE);
    cluster.passUntil(() -> requests.size() == 1);
    long id = requests.get(0).id();
    if (isLongRunning) {
      respond(new PeerMessage.InProgress(id, 0, ClientContext.NOTHING));
      cluster.pass(Duration.ZERO);
    }
    cluster.skip(TIMEOUT.plusMillis(1));
    respond(new StrongMessage.LeaderHint(id, List.of(new NodeId("b"))));
    assertThat(((Outcome.QuorumNotMet) cluster.get(outcome)).leavesEffectUnknown()).isTrue();
    assertThat(requests).hasSize(1);
  }

  /** Reports progress to node d every 250 ms, and returns how many reports it has confirmed. */
  private int reportProgress(long id, Duration time) {
    Peers leader = cluster.node("a").peers;
    AtomicInteger confirmed = new AtomicInteger();
    long proceedId = leader.open((from, reply) -> confirmed.incrementAndGet());
    for (long millis = 0; millis < time.toMillis(); millis += 250) {
      respond(new PeerMessage.InProgress(id, proceedId, ClientContext.NOTHING));
      cluster.pass(Duration.ofMillis(250));
    }
    leader.close(proceedId);
    return confirmed.get();
  }

  @Test
  void redisCommandIsWaitedForWhileItsLeaderReportsProgress() {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(REDIS_WRITE);
    cluster.passUntil(() -> requests.size() == 1);
    assertThat(reportProgress(requests.get(0).id(), TIMEOUT.multipliedBy(3))).isPositive();
    assertThat(outcome).isNotDone();
    Outcome done = new Outcome.CommandsDone(new byte[] {'+'});
    respond(new PeerMessage.Forwarded(requests.get(0).id(), done));
    assertThat(cluster.get(outcome)).isSameAs(done);
    assertThat(requests).hasSize(1);
  }

  @Test
  void redisCommandFailsOneTimeoutAfterItsLeaderFallsSilent() {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(REDIS_WRITE);
    cluster.passUntil(() -> requests.size() == 1);
    reportProgress(requests.get(0).id(), TIMEOUT.multipliedBy(2));
    cluster.pass(TIMEOUT);
    assertThat(outcome).isDone();
    assertThat(((Outcome.QuorumNotMet) cluster.get(outcome)).detail()).contains("does not respond");
  }

  @Test
  void deadlineThatPassedDuringAPauseIsNotRenewed() {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(REDIS_WRITE);
    cluster.passUntil(() -> requests.size() == 1);
    cluster.skip(TIMEOUT);
    assertThat(reportProgress(requests.get(0).id(), TIMEOUT.plusMillis(250))).isZero();
    assertThat(outcome).isDone();
  }

  @Test
  void httpRequestKeepsItsTimeoutAndDoesNotBlameAWorkingLeader() {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(WRITE);
    cluster.passUntil(() -> requests.size() == 1);
    assertThat(reportProgress(requests.get(0).id(), TIMEOUT.plusMillis(250))).isZero();
    assertThat(outcome).isDone();
    assertThat(((Outcome.QuorumNotMet) cluster.get(outcome)).detail())
        .contains("was still working")
        .endsWith("it may have been done");
  }

  @Test
  void readIsNeitherResentNorFailedWhileItsLargeReplyIsOnItsWay() {
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome =
        d.submit(new Request.RunCommands(STRONG_KEY, new byte[0], true, TIMEOUT));
    cluster.passUntil(() -> requests.size() == 1);
    respond(new PeerMessage.InProgress(requests.get(0).id(), 0, ClientContext.NOTHING));
    cluster.pass(TIMEOUT.plusSeconds(5));
    assertThat(outcome).isNotDone();
    assertThat(requests).hasSize(1);
    respond(new PeerMessage.Forwarded(requests.get(0).id(), LEADERS_OUTCOME));
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
  }

  /** The first attempt may still pop an element. */
  @Test
  void refusalOfAResentBlockingCommandHasAnUnknownEffect() {
    List<PeerMessage> requests = holdRequests();
    Request.Waiter client = new Request.Waiter(1, 1, Request.Waiter.FOR_EVER);
    CompletableFuture<Outcome> outcome =
        d.submit(new Request.RunCommands(STRONG_KEY, new byte[] {1}, false, TIMEOUT, client));
    cluster.passUntil(() -> requests.size() == 2);
    respond(new PeerMessage.Forwarded(requests.get(1).id(), new Outcome.Overloaded("full")));
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.QuorumNotMet.class);
  }

  /** Keeps requests from reaching any leader, and returns the list to which they are added. */
  private List<PeerMessage> holdRequests() {
    List<PeerMessage> requests = new CopyOnWriteArrayList<>();
    cluster.network.holdWhere((to, envelope) ->
        envelope.message() instanceof StrongMessage.ForwardToLeader
            && requests.add(envelope.message()));
    return requests;
  }

  /** Gives node d a response from node a. */
  private void respond(PeerMessage.PeerResponse response) {
    d.leaderRouter.tell(new RequestActor.FromNode(new NodeId("a"), response));
  }

  @Test
  void writeWaitsUntilALeaderIsElected() {
    cluster.elect(null);
    CompletableFuture<Outcome> outcome = d.submit(WRITE);
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.elect("c");
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
  }

  @Test
  void writeWithoutALeaderReportsThatItHadNoEffect() {
    cluster.elect(null);
    Outcome outcome = d.ask(WRITE.within(Duration.ofMillis(300)));
    assertThat(((Outcome.QuorumNotMet) outcome).detail())
        .endsWith("have no leader; nothing was done");
  }

  @Test
  void silentOwnerIsNotCalledTheLeaderBeforeAnyLeaderIsKnown() {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof StrongMessage.ForwardToLeader);
    Outcome outcome = d.ask(WRITE.within(Duration.ofMillis(300)));
    assertThat(((Outcome.QuorumNotMet) outcome).detail())
        .contains("may still be electing a leader");
  }

  /** Lets leader a execute a request and fail before its response arrives. */
  private Outcome failOverDuring(Request request) {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof PeerMessage.Forwarded);
    CompletableFuture<Outcome> outcome = d.submit(request);
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.takeAway("a");
    cluster.elect("b");
    cluster.network.lose();
    return cluster.get(outcome);
  }

  @Test
  void writeThatMayHaveBeenExecutedIsNeverResentToANewLeader() {
    assertThat(((Outcome.QuorumNotMet) failOverDuring(WRITE)).detail())
        .endsWith("it may have been done");
    assertThat(cluster.executedBy).containsExactly("a");
  }

  @Test
  void aReadFailsOverToTheNextLeader() {
    assertThat(failOverDuring(read(STRONG_KEY, TIMEOUT))).isEqualTo(LEADERS_OUTCOME);
    assertThat(cluster.executedBy).containsExactly("a", "b");
  }

  /** Without the longer wait, a leader that is merely slow would receive every request twice. */
  @ParameterizedTest
  @CsvSource({"2, 10", "20, 20"})
  void nodeDelaysResendingAReadWhileTheLeaderRespondsToOtherRequests(
      int timeoutSeconds, int tenthsWaited) {
    d.ask(WRITE);
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof StrongMessage.ForwardToLeader);
    var outcome = d.submit(read(STRONG_KEY, Duration.ofSeconds(timeoutSeconds)));
    for (int tenths = 1; tenths <= tenthsWaited + 3; tenths++) {
      d.shared.health().answeredAsLeader(cluster.node("a").id, d.clock.nanos());
      cluster.pass(Duration.ofMillis(100));
      if (tenths == tenthsWaited - 2) {
        assertThat(cluster.network.heldCount()).as("requests sent before the retry is due").isOne();
      }
    }
    assertThat(cluster.network.heldCount())
        .as("requests sent, including one retry in case the first was lost")
        .isEqualTo(2);
    cluster.network.release();
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
  }

  /** The redirect of owner a is already queued when the coordinator moves on to owner b. */
  @Test
  void nodeIgnoresALateLeaderRedirectFromAnOwnerThatItTriedEarlier() {
    NodeId a = new NodeId("a");
    List<PeerMessage> requests = holdRequests();
    CompletableFuture<Outcome> outcome = d.submit(read(STRONG_KEY, TIMEOUT));
    cluster.passUntil(() -> requests.size() == 1);
    d.unreachable.add(a);
    cluster.passUntil(() -> requests.size() == 2);

    PeerMessage.PeerResponse redirect =
        new StrongMessage.LeaderHint(requests.get(0).id(), List.of(new NodeId("c")));
    d.leaderRouter.tell(new RequestActor.FromNode(a, redirect));
    cluster.pass(Duration.ofMillis(20));

    assertThat(requests).hasSize(2);
    cluster.network.release();
    assertThat(cluster.get(outcome)).isEqualTo(LEADERS_OUTCOME);
  }

  @Test
  void refusesRequestsWhileABucketChangesItsConsistencyModel() {
    d.isOpen = false;

    assertThat(d.ask(WRITE)).isInstanceOf(Outcome.NotReady.class);
    assertThat(d.ask(FakeReplicas.put("value"))).isInstanceOf(Outcome.NotReady.class);
    assertThat(cluster.executedBy).isEmpty();
    assertThat(cluster.readAt("a")).isEmpty();
  }
}
