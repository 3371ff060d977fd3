package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.put;
import static aitta.server.eventual.coordinator.FakeReplicas.putAt;
import static aitta.server.eventual.coordinator.FakeReplicas.read;
import static aitta.server.eventual.coordinator.FakeReplicas.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.store.RequestScope;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private final FakeReplicas cluster = new FakeReplicas(5, 3);

  @AfterEach
  void assertOneOutcomePerRequestAndNoLeaks() {
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    cluster.close();
  }

  @Test
  void readCompletesOnceTheRequestedNumberOfOwnersHasResponded() {
    cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, true));
    for (ConsistencyLevel r :
        List.of(ConsistencyLevel.ONE, ConsistencyLevel.QUORUM, ConsistencyLevel.ALL)) {
      for (String through : List.of("a", "e")) {
        Outcome.ReadDone found = (Outcome.ReadDone) cluster.node(through).ask(read(r, true));
        assertThat(found.answered()).isBetween(r.of(3), 3);
        assertThat(valuesOf(found.siblings())).containsExactly("v");
      }
    }
  }

  @Test
  void readRepairSendsTheMergedSiblingsToAllOwners() {
    cluster.network.silence(C);
    cluster.node("a").ask(putAt("one", ConsistencyLevel.QUORUM, true));
    cluster.network.wake(C);
    cluster.network.silence(B);
    cluster.node("c").ask(addSibling("two"));
    cluster.network.wake(B);
    Outcome.ReadDone all =
        (Outcome.ReadDone) cluster.node("d").ask(read(ConsistencyLevel.ALL, true));
    assertThat(valuesOf(all.siblings())).containsExactly("one", "two");
    cluster.passUntil(() ->
        cluster.owners.stream()
            .allMatch(owner -> valuesOf(cluster.nodes.get(owner).replica.stored(KEY)).size() == 2));
  }

  @Test
  void readOfLargeSiblingsWaitsForMemoryUntilItsDeadline() {
    for (char c : new char[] {'x', 'y', 'z'}) {
      cluster.node("a").ask(addSibling(String.valueOf(c).repeat(3 << 20)));
    }
    Account memory = cluster.node("a").accounts.replies();
    Permit others = memory.newPermit();
    others.adjust(memory.capacity() - (9 << 20));
    CompletableFuture<Outcome> early =
        cluster.node("a").submit(read(ConsistencyLevel.QUORUM, false), RequestScope.NONE);
    assertThat(cluster.get(early)).isInstanceOf(Outcome.Overloaded.class);
    CompletableFuture<Outcome> waiting =
        cluster.node("a").submit(read(ConsistencyLevel.QUORUM, false), RequestScope.NONE);
    cluster.skip(FakeReplicas.TIMEOUT.dividedBy(2));
    others.release();
    assertThat(((Outcome.ReadDone) cluster.get(waiting)).siblings().versions()).hasSize(3);
    cluster.passUntil(() -> memory.used() == 0);
  }

  @Test
  void readFallsBackToAnotherOwnerIfOneIsUnresponsive() {
    cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, true));
    cluster.network.silence(B);
    assertThat(cluster.readAt("a")).containsExactly("v");
    assertThat(cluster.readAt("c")).containsExactly("v");
    assertThat(cluster.readAt("e")).containsExactly("v");
  }

  /** An owner's latency estimate can be very high, for example after a brief network outage. */
  @Test
  void readTriesAnotherOwnerInTimeEvenIfTheUnresponsiveOwnerIsUsuallySlow() {
    cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, true));
    PeerHealth health = cluster.node("a").health;
    for (int i = 0; i < 100; i++) {
      health.answered(B, Duration.ofMinutes(1).toNanos() / 1000);
    }
    health.silent(
        // Mark c as unresponsive, so that the read prefers b.
        C, cluster.node("a").clock.nanos() + Duration.ofMinutes(1).toNanos());
    cluster.network.silence(B);
    RequestTrace trace = RequestTrace.begin();
    CompletableFuture<Outcome> outcome =
        cluster
            .node("a")
            .submit(read(ConsistencyLevel.QUORUM, false), new RequestScope(trace, null));
    cluster.passUntil(() -> trace.toString().contains("asked b"));
    cluster.skip(FakeReplicas.TIMEOUT.dividedBy(2));
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.ReadDone.class);
  }

  @Test
  void readFallsBackToAnotherOwnerAfterARefusal() {
    cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, true));
    cluster.node("a").replica.refuse(Reason.STARTING);
    assertThat(cluster.readAt("a")).containsExactly("v");
  }

  @Test
  void fallbackNodesCountTowardsASloppyQuorumWhileOwnersAreDown() {
    List.of("a", "b", "c").forEach(cluster::takeAway);
    cluster.node("d").ask(put("v"));
    assertThat(cluster.readAt("e")).containsExactly("v");
    assertThat(cluster.node("d").ask(read(ConsistencyLevel.QUORUM, true)))
        .isInstanceOf(Outcome.QuorumNotMet.class);
  }

  @Test
  void reportsAKeyAsAbsentOnlyAfterAnOwnerHasResponded() {
    List.of("a", "b", "c").forEach(cluster::takeAway);
    assertThat(cluster.node("d").ask(read(ConsistencyLevel.QUORUM, false)))
        .isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.bringBack("a");
    Outcome.ReadDone none =
        (Outcome.ReadDone) cluster.node("d").ask(read(ConsistencyLevel.QUORUM, false));
    assertThat(none.siblings().isEmpty()).isTrue();
  }

  @Test
  void quorumErrorReportsRequiredAndReceivedResponses() {
    cluster.takeAway("b");
    cluster.takeAway("c");
    Outcome outcome = cluster.node("a").ask(read(ConsistencyLevel.QUORUM, true));
    assertThat(outcome).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(((Outcome.QuorumNotMet) outcome).required()).isEqualTo(2);
    assertThat(((Outcome.QuorumNotMet) outcome).received()).isEqualTo(1);
  }

  @Test
  void quorumErrorReportsAMissingValueIfEnoughOwnersHaveSentDigests() {
    cluster.network.silence(B);
    cluster.node("a").ask(putAt("v", ConsistencyLevel.QUORUM, true));
    cluster.network.wake(B);
    cluster.network.holdWhere((to, envelope) ->
        envelope.message() instanceof EventualMessage.DataReply data && !data.siblings().isEmpty());
    var missed = (Outcome.QuorumNotMet) cluster.node("b").ask(read(ConsistencyLevel.QUORUM, true));
    assertThat(missed.received()).isEqualTo(missed.required());
    assertThat(missed.detail()).contains("got enough responses", "sent the current value");
    cluster.network.lose();
  }

  @Test
  void quorumErrorReportsWhyOwnersRefused() {
    cluster.node("b").replica.refuse(Reason.STARTING);
    cluster.node("c").replica.refuse(Reason.DISK);
    var missed = (Outcome.QuorumNotMet) cluster.node("e").ask(read(ConsistencyLevel.QUORUM, true));
    assertThat(missed.detail()).contains("b=STARTING", "c=DISK");
  }

  @Test
  void strictQuorumReadDoesNotCountOwnersThatAreCatchingUp() {
    cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, true));
    cluster.node("b").replica.wipe();
    for (String through : List.of("a", "b", "e")) {
      Outcome.ReadDone found =
          (Outcome.ReadDone) cluster.node(through).ask(read(ConsistencyLevel.QUORUM, true));
      assertThat(valuesOf(found.siblings())).containsExactly("v");
      assertThat(found.answered()).isEqualTo(2);
      cluster.node("b").replica.wipe(); // Undo the read repair.
    }
    cluster.node("c").replica.setCaughtUp(false);
    var missed = (Outcome.QuorumNotMet) cluster.node("e").ask(read(ConsistencyLevel.QUORUM, true));
    assertThat(missed.received()).isEqualTo(1);
    assertThat(missed.detail()).contains("2 more answered").contains("b").contains("c");
    assertThat(cluster.readAt("e")).containsExactly("v");
  }
}
