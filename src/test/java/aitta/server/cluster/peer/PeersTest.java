package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.FeatureLevel;
import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.Writes;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class PeersTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private long wallMillis = 1_000_000;
  private long nanos = 5_000;
  private final NodeClock clock =
      new NodeClock(() -> wallMillis, () -> nanos, Duration.ofSeconds(1));
  private final List<Envelope> sent = new ArrayList<>();
  private final List<Long> deadlines = new ArrayList<>();
  private BiPredicate<NodeId, PeerMessage> fits = (to, message) -> true;
  private final Peers peers =
      new Peers(
          A,
          clock,
          (from, request, deadline, reply) -> {
            deadlines.add(deadline);
            reply.tell(new PeerMessage.Proceed(request.id()));
          },
          (to, envelope) -> fits.test(to, envelope.message()) && sent.add(envelope),
          DirectRef::of);

  private static EventualMessage.Fetch request(long id) {
    return new EventualMessage.Fetch(id, Key.of("b", "k"), true);
  }

  @Test
  void requestToTheLocalNodeBypassesTheTransport() {
    List<NodeId> replied = new ArrayList<>();
    long id = peers.open((from, reply) -> replied.add(from));
    peers.ask(A, request(id), 100);
    assertThat(replied).containsExactly(A);
    assertThat(sent).isEmpty();
    assertThat(deadlines).containsExactly(5_000 + TimeUnit.MILLISECONDS.toNanos(100));
  }

  @Test
  void requestWaitsForRoomWithItsDeadlineUntilItsCallerFinishes() {
    NodeId frozen = new NodeId("a-frozen");
    fits = (to, message) -> false;
    long id = peers.open((from, reply) -> {});
    peers.ask(frozen, request(id), 100);
    peers.ask(B, request(id), 100);
    peers.ask(B, request(0), 0);
    peers.sendWaiting();
    nanos += TimeUnit.MILLISECONDS.toNanos(60);

    fits = (to, message) -> to.equals(B);
    peers.sendWaiting();
    peers.sendWaiting();
    assertThat(sent).containsExactly(new Envelope(A, wallMillis, 0, 100, request(id)));

    peers.close(id);
    fits = (to, message) -> true;
    peers.sendWaiting();
    assertThat(sent).hasSize(1);
  }

  @Test
  void responseWithoutRoomBecomesANoticeThatDoesNotDenyAWrite() {
    fits = (to, message) -> DroppedResponse.isNotice((PeerMessage.PeerResponse) message);
    peers.tell(B, new EventualMessage.DataReply(1, Siblings.EMPTY, true));
    peers.tell(B, new PeerMessage.Forwarded(2, new Outcome.Failed("any outcome")));
    peers.tell(B, new StrongMessage.ObjectsPage(3, new byte[0]));

    assertThat(sent)
        .map(envelope -> PeerFormat.decode(PeerFormat.encode(envelope)).message())
        .allMatch(message -> fits.test(B, message))
        .hasExactlyElementsOfTypes(PeerMessage.Refused.class, PeerMessage.Forwarded.class);
  }

  @Test
  void requestForALeaderIsRefusedIfTheTransportDoesNotTakeIt() {
    Peers full =
        new Peers(
            A,
            clock,
            (from, request, deadline, reply) -> {},
            (to, envelope) -> false,
            DirectRef::of);
    List<PeerMessage.PeerResponse> replies = new ArrayList<>();
    long id = full.open((from, reply) -> replies.add(reply));
    Request read =
        new Request.Read(Key.of("b", "k"), ConsistencyLevel.QUORUM, false, Duration.ofSeconds(1));
    full.ask(B, new StrongMessage.ForwardToLeader(id, 0, read, null, Tenant.SYSTEM), 100);
    assertThat(replies).singleElement().isInstanceOf(PeerMessage.Refused.class);
  }

  @Test
  void startingNodeRefusesOnlyRequestsOfClientsAndNeverExecutesThem() {
    PeerInbox inbox =
        new PeerInbox(
            B,
            (to, envelope) -> {
              assertThat(to).isEqualTo(A);
              peers.received(PeerFormat.decode(PeerFormat.encode(envelope)));
              return true;
            });
    List<PeerMessage.PeerResponse> replies = new ArrayList<>();
    long id = peers.open((from, reply) -> replies.add(reply));
    peers.ask(
        B,
        new StrongMessage.ForwardToLeader(
            id, 0, MessageSamples.writeWithContent(), null, Tenant.SYSTEM),
        100);
    peers.ask(B, forward(id), 100);
    peers.ask(B, request(id), 100);
    peers.ask(
        B, new EventualMessage.FetchHint(id, forward(id).write().key(), List.of(A), true), 100);
    peers.ask(B, new PeerMessage.Greet(id, 2), 100);
    List<Envelope> requests = List.copyOf(sent);
    requests.forEach(inbox);
    assertThat(replies)
        .hasSize(4)
        .containsOnly(
            new PeerMessage.Refused(id, PeerMessage.Reason.STARTING, "node b is starting"));

    List<Envelope> passed = new ArrayList<>();
    inbox.open(passed::add);
    requests.forEach(inbox);
    assertThat(passed).isEqualTo(requests);
    assertThat(replies).hasSize(4);
  }

  @Test
  void handshakeCarriesTheWallClockOfTheRespondingNode() {
    peers.received(new Envelope(B, 0, 0, 100, new PeerMessage.Greet(5, 1)));
    assertThat(sent)
        .map(Envelope::message)
        .contains(new PeerMessage.Greeted(5, FeatureLevel.NEWEST.number(), wallMillis));
    peers.received(new Envelope(B, 0, 0, 0, new PeerMessage.Greeted(6, 1, 7_000_000)));
    assertThat(peers.clusterClock().millis(List.of(B), 0)).isEqualTo(7_000_000);
  }

  @Test
  void responsesAreDeliveredToTheirHandlerOnlyWhileTheRequestIsOpen() {
    List<PeerMessage.PeerResponse> first = new ArrayList<>();
    List<PeerMessage.PeerResponse> second = new ArrayList<>();
    long one = peers.open((from, reply) -> first.add(reply));
    long two = peers.open((from, reply) -> second.add(reply));
    peers.ask(B, request(two), 100);
    assertThat(sent).hasSize(1);
    peers.received(new Envelope(B, 0, 0, 0, new PeerMessage.Proceed(two)));
    peers.close(two);
    peers.received(new Envelope(B, 0, 0, 0, new PeerMessage.Proceed(two)));
    assertThat(first).isEmpty();
    assertThat(second).hasSize(1);
    assertThat(peers.openCount()).isEqualTo(1);
    peers.close(one);
    assertThat(peers.openCount()).isZero();
  }

  /** The acknowledgement of a write that was sent before a crash may arrive after the restart. */
  @Test
  void responseToARequestFromBeforeARestartIsDropped() {
    Peers again =
        new Peers(A, clock, (from, request, deadline, reply) -> {}, (to, e) -> true, DirectRef::of);
    List<PeerMessage.PeerResponse> taken = new ArrayList<>();
    long earlier = peers.open((from, reply) -> {});
    again.open((from, reply) -> taken.add(reply));
    again.received(
        new Envelope(B, 0, 0, 0, new EventualMessage.Stored(earlier, 0, true, false, 0, 0)));
    assertThat(taken).isEmpty();
  }

  /** Completes the handshake with B, so that the delay of its messages can be estimated. */
  private void completeHandshake() {
    peers.received(new Envelope(B, 0, 0, 0, new PeerMessage.Proceed(0)));
    peers.received(new Envelope(B, 0, 0, 0, new PeerMessage.Proceed(sent.get(0).message().id())));
  }

  @Test
  void responseCarriesTheIdOfItsRequest() {
    completeHandshake();
    peers.received(new Envelope(B, 0, 77, 100, request(9)));
    assertThat(sent.get(1).message().id()).isEqualTo(9);
  }

  @Test
  void requestIsTreatedAsExpiredIfItsNetworkDelayExceedsItsTimeout() {
    completeHandshake();
    peers.received(new Envelope(B, 0, 0, 100, request(1)));
    nanos += TimeUnit.SECONDS.toNanos(3);
    peers.received(new Envelope(B, 0, 1, 100, request(2)));
    assertThat(deadlines.get(0)).isGreaterThan(5_000);
    assertThat(deadlines.get(1)).isLessThan(nanos);
  }

  @Test
  void unreadableRequestIsRefused() {
    completeHandshake();
    sent.clear();
    peers.received(new Envelope(B, 0, 0, 100, new PeerMessage.Unreadable(9, "something new")));
    assertThat(sent).singleElement().satisfies(one -> assertNotUnderstood(one.message()));
    assertThat(sent.get(0).message().id()).isEqualTo(9);
  }

  private static void assertNotUnderstood(PeerMessage message) {
    assertThat(message)
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(PeerMessage.Reason.NOT_UNDERSTOOD));
  }

  private static EventualMessage.Forward forward(long id) {
    return new EventualMessage.Forward(
        id, Writes.add(Key.of("b", "k"), "value"), 0, ClientContext.NOTHING);
  }

  /**
   * A broken link may have delayed all messages of a restarted peer equally, so only a handshake
   * reveals their delay.
   */
  @Test
  void writeFromARestartedPeerIsBufferedUntilTheHandshakeCompletes() {
    peers.received(new Envelope(B, 7, 0, 100, forward(1)));
    assertThat(deadlines).isEmpty();
    long asked = sent.get(0).message().id();
    nanos += TimeUnit.MILLISECONDS.toNanos(3);
    peers.received(new Envelope(B, 7, 5_001, 0, new PeerMessage.Proceed(asked)));
    assertThat(deadlines).singleElement().satisfies(one -> assertThat(one).isLessThan(nanos));
    peers.received(new Envelope(B, 7, 5_002, 100, forward(2)));
    assertThat(deadlines.get(1)).isGreaterThan(nanos);
    assertThat(sent).as("one handshake request and two responses").hasSize(3);
  }

  /** Until a handshake round trip is fast, delays may be overestimated but never underestimated. */
  @Test
  void clockOffsetHandshakeIsRepeatedUntilItsRoundTripTimeIsShort() {
    peers.received(new Envelope(B, 7, 0, 100, forward(1)));
    nanos += TimeUnit.MILLISECONDS.toNanos(400);
    long asked = sent.get(0).message().id();
    peers.received(new Envelope(B, 7, 5_399, 0, new PeerMessage.Proceed(asked)));
    assertThat(deadlines).singleElement().satisfies(one -> assertThat(one).isLessThan(nanos));
    peers.received(new Envelope(B, 7, 5_400, 100, forward(2)));
    assertThat(deadlines.get(1)).isLessThan(nanos);
    long again = sent.get(1).message().id();
    peers.received(new Envelope(B, 7, 5_401, 0, new PeerMessage.Proceed(again)));
    peers.received(new Envelope(B, 7, 5_402, 100, forward(3)));
    assertThat(deadlines.get(2)).isGreaterThan(nanos);
  }

  @Test
  void requestIsTreatedAsExpiredIfItWasSentBeforeTheReceiverStarted() {
    nanos += TimeUnit.SECONDS.toNanos(1);
    peers.received(new Envelope(B, 7, 0, 60_000, request(1)));
    peers.received(new Envelope(B, 7, 4_500, 60_000, request(2)));
    peers.received(
        new Envelope(B, 7, 5_000, 0, new PeerMessage.Proceed(sent.get(0).message().id())));
    assertThat(deadlines.get(0)).as("sent 5 s ago").isLessThan(nanos);
    assertThat(deadlines.get(1)).as("sent 0.5 s ago").isGreaterThan(nanos);
  }

  /** Simulates a peer B whose virtual machine was paused for 30 seconds. */
  @Test
  void requestsFromAPeerWhoseVmWasPausedAreAcceptedAgainAfterANewHandshake() {
    completeHandshake();
    nanos += TimeUnit.SECONDS.toNanos(30);
    peers.received(new Envelope(B, 0, 1, 100, request(1)));
    assertThat(deadlines.get(0)).isLessThan(nanos);
    long asked = sent.get(sent.size() - 2).message().id();
    peers.received(new Envelope(B, 0, 3, 0, new PeerMessage.Proceed(asked)));
    peers.received(new Envelope(B, 0, 4, 100, request(2)));
    assertThat(deadlines.get(1)).isGreaterThan(nanos);
    peers.received(new Envelope(B, 0, 2, 100, request(3)));
    assertThat(deadlines.get(2)).as("possibly sent before the pause").isLessThan(nanos);
    nanos -= TimeUnit.SECONDS.toNanos(30);
    peers.received(new Envelope(B, 0, 2, 100, request(4)));
    assertThat(deadlines.get(3)).isEqualTo(nanos + TimeUnit.MILLISECONDS.toNanos(100));
  }

  /**
   * During a one-way partition, B's messages arrive but none reach B. When the link recovers, B
   * responds to all queued handshake requests at once.
   */
  @Test
  void newRequestsAreNotExpiredAfterAOneWayPartitionHeals() {
    int requests = 50;
    for (int i = 0; i < requests; i++) {
      peers.received(new Envelope(B, 7, i * 100, 0, new PeerMessage.Proceed(0)));
      nanos += TimeUnit.MILLISECONDS.toNanos(100);
    }
    assertThat(sent).hasSize(requests);
    long now = requests * 100;
    for (Envelope asked : List.copyOf(sent)) {
      peers.received(new Envelope(B, 7, now, 0, new PeerMessage.Proceed(asked.message().id())));
    }
    long again = sent.get(requests).message().id();
    peers.received(new Envelope(B, 7, now, 0, new PeerMessage.Proceed(again)));
    peers.received(new Envelope(B, 7, now, 50, forward(1)));
    assertThat(deadlines).singleElement().satisfies(one -> assertThat(one).isGreaterThan(nanos));
  }

  @Test
  void wallClockJumpDoesNotExpireRequests() {
    completeHandshake();
    peers.received(new Envelope(B, 0, 0, 100, request(1)));
    wallMillis += 3_600_000;
    peers.received(new Envelope(B, 0, 0, 100, request(2)));
    assertThat(deadlines.get(1)).isGreaterThan(nanos);
  }
}
