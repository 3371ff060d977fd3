package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.after;
import static aitta.server.eventual.coordinator.FakeReplicas.put;
import static aitta.server.eventual.coordinator.FakeReplicas.putAt;
import static aitta.server.eventual.coordinator.FakeReplicas.read;
import static aitta.server.eventual.coordinator.FakeReplicas.valuesOf;
import static aitta.server.eventual.coordinator.FakeReplicas.within;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.request.RequestActor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests writes with an abbreviated context. Owner a still has the value "old", which owners b and c
 * have replaced with "seen". The client has read "seen". Nodes d and e are not owners.
 */
class HistoryCoordinatorTest {
  private static final NodeId A = new NodeId("a");

  private final FakeReplicas cluster = new FakeReplicas(5, 3);
  private ClientContext seen;

  @BeforeEach
  void leaveOneOwnerStale() {
    for (int restart = 0; restart < ClientContext.MAX_ENTRIES; restart++) {
      cluster.node("a").restart();
      write("a", putAt("old", ConsistencyLevel.ALL, true));
    }
    writeWithoutA(put("seen"));
    Outcome found = cluster.node("b").ask(read(ConsistencyLevel.ONE, true));
    seen = ((Outcome.ReadDone) found).siblings().seen();
    assertThat(seen.abbreviated()).isTrue();
    assertThat(valuesOf(storedAt("a"))).containsExactly("old");
  }

  @AfterEach
  void assertOneOutcomePerRequestAndNoLeaks() {
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    cluster.close();
  }

  private Siblings write(String through, Request.Write write) {
    Outcome outcome = cluster.node(through).ask(write);
    assertThat(outcome).isInstanceOf(Outcome.WriteDone.class);
    return ((Outcome.WriteDone) outcome).siblings();
  }

  private void writeWithoutA(Request.Write write) {
    cluster.takeAway("a");
    write("b", write);
    cluster.settle();
    cluster.bringBack("a");
  }

  private Siblings storedAt(String owner) {
    return cluster.node(owner).replica.stored(KEY);
  }

  @ParameterizedTest
  @CsvSource({"a, new", "a,", "d, new", "d,"}) // A missing value means a delete.
  void staleCoordinatorDoesNotKeepASupersededValueAsASibling(String through, String value) {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.Forward && !to.equals(A));
    Siblings written = write(through, after(value, seen));
    cluster.network.lose();
    cluster.settle();
    assertThat(written.versions()).hasSize(1);
    assertThat(valuesOf(written))
        .containsExactlyElementsOf(value == null ? List.of() : List.of(value));
    cluster.owners.forEach(owner -> assertThat(storedAt(owner.value())).isEqualTo(written));
    assertThat(cluster.node("d").shared.statistics().fallbacks().sum()).isZero();
  }

  @Test
  void upToDateOwnerExpandsAShortenedCausalContextWithoutReadingFromOtherNodes() {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.Fetch);
    assertThat(valuesOf(write("b", after("new", seen)))).containsExactly("new");
    assertThat(cluster.network.heldCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "d"})
  void writeKeepsAVersionThatItsClientHasNotSeen(String through) {
    writeWithoutA(addSibling("unseen"));
    write(through, after("new", seen));
    assertThat(cluster.readAt("c")).containsExactly("new", "unseen");
  }

  @Test
  void writeWithAShortenedCausalContextSucceedsWhenOtherOwnersAreUnresponsive() {
    cluster.network.silence(cluster.node("b").id);
    cluster.network.silence(cluster.node("c").id);
    assertThat(valuesOf(write("a", within(after("new", seen), Duration.ofMillis(400)))))
        .containsExactly("new", "old");
    cluster.owners.forEach(cluster.network::wake);
    assertThatAReadRepairsTheStaleOwner();
  }

  @Test
  void writeWithAShortenedCausalContextSucceedsWhenOtherOwnersAreUnreachable() {
    List.of("b", "c").forEach(cluster::takeAway);
    assertThat(valuesOf(write("a", after("new", seen)))).containsExactly("new", "old");
    List.of("b", "c").forEach(cluster::bringBack);
    assertThatAReadRepairsTheStaleOwner();
  }

  private void assertThatAReadRepairsTheStaleOwner() {
    assertThat(cluster.readAt("a")).containsExactly("new");
    cluster.settle();
    assertThat(valuesOf(storedAt("a"))).containsExactly("new");
  }

  @Test
  void aFallbackNodeCoordinatesWhenNoOwnerIsReachable() {
    List.of("a", "b", "c").forEach(cluster::takeAway);
    Siblings hint = write("d", after("new", seen));
    assertThat(valuesOf(hint.join(storedAt("a")).join(storedAt("b")))).containsExactly("new");
  }

  /**
   * The coordinator needs only the first digest to complete the context. The other digests are
   * still in its mailbox when it forwards the write.
   */
  @Test
  void lateResponseToADigestReadDoesNotCauseAWriteToBeForwardedAgain() {
    write("a", putAt("everywhere", ConsistencyLevel.ALL, true));
    FakeReplicas.Node d = cluster.node("d");
    List<RequestActor.FromNode> digests = new CopyOnWriteArrayList<>();
    cluster.network.holdWhere((to, envelope) ->
        envelope.message() instanceof EventualMessage.DigestReply digest
            && digests.add(new RequestActor.FromNode(envelope.from(), digest)));
    CompletableFuture<Outcome> outcome = d.submit(after("new", storedAt("a").seen()));
    cluster.passUntil(() -> digests.size() == cluster.owners.size());

    d.coordinators.tell(digests.get(0));
    // This sends the first digest again, so that a late digest arrives from every owner.
    digests.forEach(d.coordinators::tell);

    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(d.shared.statistics().forwards().sum()).isOne();
    cluster.network.lose();
  }
}
