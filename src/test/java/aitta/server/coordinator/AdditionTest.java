package aitta.server.coordinator;

import static aitta.server.coordinator.FakeReplicas.add;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.Envelope;
import aitta.server.peer.PeerMessage;
import aitta.server.replica.Writes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Additions, each of which counts once. Owners are a, b and c. */
class AdditionTest {
  private final FakeReplicas cluster = new FakeReplicas(5, 3);

  @AfterEach
  void everyRequestEndsOnceAndLeavesNothing() {
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    cluster.close();
  }

  private static int number(Siblings siblings) {
    ClientView view = ClientView.of(siblings, true, 0);
    byte[] value = ((ClientView.One) view).version().value();
    return Integer.parseInt(new String(value, StandardCharsets.US_ASCII));
  }

  private int sum() {
    cluster.settle();
    Outcome read = cluster.node("e").ask(FakeReplicas.read(ConsistencyLevel.ALL, false));
    return number(((Outcome.ReadDone) read).siblings());
  }

  private void addThroughAllNodes(int count, String nodes) {
    List<CompletableFuture<Outcome>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(cluster.node("" + nodes.charAt(i % nodes.length())).submit(add(1)));
    }
    all.forEach(one -> assertThat(cluster.get(one)).isInstanceOf(Outcome.WriteDone.class));
  }

  @Test
  void additionsAtOnceThroughAllNodesCountOnceEach() {
    cluster.network.disturb(0, 5000);
    addThroughAllNodes(60, "abcde");
    assertThat(sum()).isEqualTo(60);
  }

  @Test
  void anAdditionIsAnsweredWithTheSumAsItsCoordinatorKnowsIt() {
    addThroughAllNodes(3, "abc");
    cluster.settle();
    Outcome added = cluster.node("b").ask(add(4));
    assertThat(number(((Outcome.WriteDone) added).siblings())).isEqualTo(7);
  }

  /** The leader that has written the field has a clock that is an hour ahead. */
  @Test
  void anOverwriteOfANumberEndsAConditionalFieldThatOnlyOtherOwnersHave() {
    cluster.network.silence(new NodeId("a"));
    addThroughAllNodes(1, "b");
    cluster.settle();
    cluster.network.wake(new NodeId("a"));
    long ahead = HybridTime.ofMillis(cluster.node("a").clock.millis() + 3_600_000);
    Version field =
        new Version(new Dot(Dot.CONDITIONAL, 1), ahead, false, false, 0, "", "", new byte[] {1});
    Related fields = Related.toFields(Siblings.of(field).context(), field);
    cluster.node("b").replica.hasFields(fields);
    cluster.node("c").replica.hasFields(fields);
    cluster.node("a").ask(FakeReplicas.putAt("words", ConsistencyLevel.QUORUM, true));
    Siblings object = cluster.node("a").replica.stored(FakeReplicas.KEY);
    assertThat(ObjectEnd.of(object).hasEnded(field, 0)).isTrue();
  }

  /** Another owner would add a second time. */
  @Test
  void aForwardedAdditionWaitsForASlowOwner() {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof PeerMessage.Forwarded);
    CompletableFuture<Outcome> slow = cluster.node("d").submit(add(1));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.pass(Duration.ofSeconds(5));
    cluster.network.release();
    assertThat(cluster.get(slow)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(sum()).isEqualTo(1);
  }

  /** Owner b refuses late, and twice, while the next one adds. */
  @Test
  void aRepeatedRefusalIsNotTakenForThatOfAllOwners() {
    FakeReplicas.Node d = cluster.node("d");
    AtomicReference<Envelope> refusal = new AtomicReference<>();
    cluster.node("b").sealed = true;
    cluster.network.holdWhere(
        (to, envelope) -> {
          if (envelope.message() instanceof PeerMessage.Refused) {
            refusal.compareAndSet(null, envelope);
            return envelope == refusal.get();
          }
          return envelope.message() instanceof PeerMessage.Forwarded;
        });
    CompletableFuture<Outcome> addition = d.submit(add(1));
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    cluster.node("b").sealed = false;
    d.peers.received(refusal.get());
    d.peers.received(refusal.get());
    cluster.pass(Duration.ofMillis(100));
    cluster.network.release();
    assertThat(cluster.get(addition)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(sum()).isEqualTo(1);
  }

  /** It asks before it adds, and is told that nobody waits for it any more. */
  @Test
  void anOwnerThatWasAskedBeforeDoesNotAddToo() {
    cluster.network.holdWhere((to, envelope) -> envelope.message() instanceof PeerMessage.Forward);
    CompletableFuture<Outcome> addition = cluster.node("d").submit(add(1));
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    cluster.network.release();
    assertThat(cluster.get(addition)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(sum()).isEqualTo(1);
  }

  @Test
  void anAdditionThatOneOwnerRefusesIsNotLeftToASilentOne() {
    cluster.node("a").replica.refuse(PeerMessage.Reason.STARTING);
    cluster.network.silence(new NodeId("b"));
    assertThat(cluster.node("d").ask(add(1))).isInstanceOf(Outcome.WriteDone.class);
  }

  /** The refusal of the first owner comes late, and the value has become a number since. */
  @Test
  void aRefusalIsNoAnswerOnceAnotherOwnerMayHaveAdded() {
    cluster.node("c").ask(FakeReplicas.putAt("words", ConsistencyLevel.ALL, true));
    AtomicBoolean goesOn = new AtomicBoolean();
    cluster.network.holdWhere(
        (to, envelope) -> {
          if (envelope.message() instanceof PeerMessage.GoOn) {
            cluster.network.silence(to);
            goesOn.set(true);
          }
          return envelope.message() instanceof PeerMessage.Forwarded;
        });
    CompletableFuture<Outcome> addition = cluster.node("d").submit(add(1));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.node("c").ask(FakeReplicas.putAt("1", ConsistencyLevel.ALL, true));
    cluster.passUntil(goesOn::get);
    cluster.network.release();
    assertThat(cluster.get(addition)).isInstanceOf(Outcome.QuorumNotMet.class);
  }

  @Test
  void anOwnerThatHasMissedThatTheValueBecameANumberAsksBeforeItRefuses() {
    NodeId stale = new NodeId("b");
    cluster.node("c").ask(FakeReplicas.putAt("words", ConsistencyLevel.ALL, true));
    cluster.network.silence(stale);
    cluster.node("c").ask(FakeReplicas.putAt("1", ConsistencyLevel.QUORUM, true));
    cluster.settle();
    cluster.network.wake(stale);
    assertThat(cluster.node("b").ask(add(1))).isInstanceOf(Outcome.WriteDone.class);
  }

  /** Else its total would go on after that end, and never have one. */
  @Test
  void anOwnerThatHasMissedWhenTheNumberEndsLearnsOfItBeforeItAnswers() {
    long until = cluster.node("b").clock.millis() + 3_600_000;
    cluster.network.silence(new NodeId("a"));
    cluster.node("b").ask(Writes.until(add(5), until));
    cluster.settle();
    cluster.network.wake(new NodeId("a"));
    cluster.node("a").ask(add(1));
    Siblings next = ((Outcome.WriteDone) cluster.node("a").ask(add(1))).siblings();
    assertThat(next.versions()).extracting(Version::expiresAtMillis).containsOnly(until);
    assertThat(sum()).isEqualTo(7);
  }

  /** What only its disk has may have been deleted, and the tombstone be collected since. */
  @Test
  void anOwnerThatAsksTakesNoRowFromOneThatIsCatchingUp() {
    cluster.takeAway("c");
    cluster.network.silence(new NodeId("a"));
    cluster.node("b").ask(FakeReplicas.putAt("old", ConsistencyLevel.ONE, true));
    cluster.settle();
    cluster.network.wake(new NodeId("a"));
    cluster.node("b").replica.setCaughtUp(false);
    var nothing = Request.Supersedes.Nothing.INSTANCE;
    cluster
        .node("a")
        .ask(FakeReplicas.write("words", nothing, null, ConsistencyLevel.ONE, true, false));
    assertThat(cluster.node("a").ask(add(1))).isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.settle();
    Siblings stored = cluster.node("a").replica.stored(FakeReplicas.KEY);
    assertThat(FakeReplicas.valuesOf(stored)).containsExactly("words");
  }

  /** Its owner has missed that the number was set, and its clock is behind. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "d"})
  void anAdditionCountsAfterANewerValueThatItsOwnerHasMissed(String through) {
    cluster.network.silence(new NodeId("a"));
    cluster.node("b").wallOffsetMillis.set(Duration.ofHours(1).toMillis());
    assertThat(cluster.node("b").ask(FakeReplicas.latest("10")))
        .isInstanceOf(Outcome.WriteDone.class);
    cluster.network.wake(new NodeId("a"));
    assertThat(cluster.node(through).ask(add(1))).isInstanceOf(Outcome.WriteDone.class);
    assertThat(sum()).isEqualTo(11);
  }

  @Test
  void additionsAreAcknowledgedWhileOthersSetTheNumber() {
    cluster.network.disturb(0, 5000);
    for (int round = 0; round < 200; round++) {
      List<CompletableFuture<Outcome>> all = new ArrayList<>();
      for (String node : List.of("a", "b", "c", "d")) {
        all.add(cluster.node(node).submit(FakeReplicas.latest("0")));
        all.add(cluster.node(node).submit(add(1)));
      }
      all.forEach(one -> assertThat(cluster.get(one)).isInstanceOf(Outcome.WriteDone.class));
    }
  }

  @Test
  void additionsAreAcknowledgedWhileOthersDeleteTheNumber() {
    cluster.network.disturb(0, 5000);
    var known = Request.Supersedes.AllKnown.INSTANCE;
    Request.Write delete =
        FakeReplicas.write(null, known, null, ConsistencyLevel.QUORUM, false, true);
    for (int round = 0; round < 200; round++) {
      List<CompletableFuture<Outcome>> all = new ArrayList<>();
      for (String node : List.of("a", "b", "c", "d")) {
        all.add(cluster.node(node).submit(add(1)));
        all.add(cluster.node(node).submit(delete));
      }
      all.forEach(one -> assertThat(cluster.get(one)).isInstanceOf(Outcome.WriteDone.class));
    }
  }
}
