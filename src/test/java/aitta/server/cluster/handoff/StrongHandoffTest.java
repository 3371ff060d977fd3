package aitta.server.cluster.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the case that node C leaves, and the replica set has changed from {A,B,C} to {A,B,D}. */
class StrongHandoffTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final ReplicaSet SET = new ReplicaSet(0, 2, List.of(A, B, D), List.of(A, B, C));
  private static final Ring RING =
      Ring.create(
              "ring", Stream.of(A, B, C, D).map(id -> new RingMember(id, "z", 1)).toList(), 16, 3)
          .withReplicaSets(List.of(SET));

  private final Set<NodeId> reachable = new HashSet<>(Set.of(A, B, D));
  private final Set<NodeId> caughtUp = new HashSet<>(Set.of(A, B));
  private final Peers peers =
      new Peers(
          C,
          new NodeClock(() -> 1, () -> 1, Duration.ofDays(1)),
          (from, peerRequest, deadline, reply) -> {},
          this::answer,
          DirectRef::of);
  private final StrongHandoff handoff =
      new StrongHandoff(new Owners(C, () -> RING, reachable::contains), peers::request);

  private boolean answer(NodeId owner, Envelope envelope) {
    if (envelope.message() instanceof OwnerMessage.FetchOwnerState ask) {
      OwnerMessage.OwnerState ownerState =
          new OwnerMessage.OwnerState(
              ask.id(), SET, false, caughtUp.contains(owner), 0, 0, List.of());
      peers.received(new Envelope(owner, 1, 1, 0, ownerState));
    }
    return true;
  }

  private boolean isDone() {
    handoff.isDone(List.of(0)); // the first call only sends the requests
    return handoff.isDone(List.of(0));
  }

  @Test
  void handoffCompletesOnlyAfterTheNewReplicaHasCaughtUp() {
    assertThat(isDone()).isFalse();
    caughtUp.add(D);
    assertThat(isDone()).isTrue();
  }

  /**
   * Calls {@code isDone} the given number of times, and returns the messages that this thread
   * logged.
   */
  private List<String> logMessagesAfter(int checks) {
    Logger logger = (Logger) LoggerFactory.getLogger(StrongHandoff.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    String thread = Thread.currentThread().getName();
    log.start();
    logger.addAppender(log);
    try {
      for (int check = 0; check < checks; check++) {
        handoff.isDone(List.of(0));
      }
    } finally {
      logger.detachAppender(log);
    }
    synchronized (log) { // Nodes of other tests may still be logging to this appender.
      return log.list.stream()
          .filter(event -> event.getThreadName().equals(thread))
          .map(ILoggingEvent::getFormattedMessage)
          .toList();
    }
  }

  @Test
  void handoffLogsOneWarningListingTheReplicasThatAreStillCatchingUp() {
    assertThat(logMessagesAfter(30)).singleElement().asString().contains("[d]", "strong objects");
    caughtUp.add(D);
    assertThat(logMessagesAfter(30)).isEmpty();
    reachable.removeAll(Set.of(B, D));
    assertThat(logMessagesAfter(30)).singleElement().asString().contains("[b, d]");
  }

  @Test
  void handoffDoesNotWaitForUnreachableReplicasIfAMajorityIsReachable() {
    reachable.remove(D);
    assertThat(isDone()).isTrue();
    reachable.remove(B);
    assertThat(isDone()).isFalse();
  }
}
