package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.latest;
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
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests requests during a change of the replica set. Nodes a, b and c are the owners, and d joins.
 */
class ReplicaSetChangeTest {
  private static final ReplicaSet FIRST_REPLACED = list("d", "b", "c");
  private static final ReplicaSet LAST_REPLACED = list("a", "b", "d");

  private final FakeReplicas cluster = new FakeReplicas(4, 3, 1, 1000, Duration.ofSeconds(1));

  @AfterEach
  void end() {
    cluster.close();
  }

  private static ReplicaSet list(String... owners) {
    return new ReplicaSet(0, 2, Stream.of(owners).map(NodeId::new).toList());
  }

  /**
   * Copies the existing data to the new owner d, and announces the new replica set to only the
   * {@code informed} nodes.
   */
  private void change(ReplicaSet replicaSet, String... informed) {
    Siblings held = cluster.node("b").replica.stored(KEY);
    CompletableFuture<PeerMessage.PeerResponse> stored = new CompletableFuture<>();
    cluster
        .node("d")
        .replica
        .answer(
            new EventualMessage.Store(0, KEY, held),
            Long.MAX_VALUE / 2,
            DirectRef.of(stored::complete));
    cluster.get(stored);
    for (String node : informed) {
      cluster.node(node).learn(replicaSet);
    }
  }

  private void seal(boolean sealed) {
    cluster.nodes.values().forEach(node -> node.sealed = sealed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c", "d"})
  void readThroughAnyNodeSucceedsAfterTheOwnersChange(String through) {
    cluster.node("a").ask(putAt("value", ConsistencyLevel.ALL, true));
    change(FIRST_REPLACED, "b", "c", "d");
    Outcome outcome = cluster.node(through).ask(read(ConsistencyLevel.QUORUM, true));
    assertThat(valuesOf(((Outcome.ReadDone) outcome).siblings())).containsExactly("value");
    assertThat(cluster.node(through).replicaSet).isEqualTo(FIRST_REPLACED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c", "d"})
  void overwriteReplacesTheOldValueOnAllCurrentOwners(String through) {
    cluster.node("a").ask(putAt("old", ConsistencyLevel.ALL, true));
    change(FIRST_REPLACED, "b", "c", "d");
    assertThat(cluster.node(through).ask(put("new"))).isInstanceOf(Outcome.WriteDone.class);
    cluster.settle();
    for (String owner : List.of("b", "c", "d")) {
      assertThat(valuesOf(cluster.node(owner).replica.stored(KEY))).containsExactly("new");
    }
  }

  /**
   * Acknowledgements from the old and the new replica set must not be added together to form a
   * quorum.
   */
  @Test
  void writeStartedBeforeAChangeOfOwnersReachesAllNewOwners() {
    change(LAST_REPLACED, "b", "d");
    // A change of owners blocks a majority of the old owners until they learn its result.
    cluster.node("c").sealed = true;
    Outcome outcome = cluster.node("a").ask(addSibling("value"));
    assertThat(((Outcome.WriteDone) outcome).siblings().versions()).hasSize(1);
    cluster.settle();
    for (String owner : List.of("a", "b", "d")) {
      Siblings stored = cluster.node(owner).replica.stored(KEY);
      assertThat(valuesOf(stored)).as(owner).containsExactly("value");
      assertThat(stored.versions()).as(owner).hasSize(1);
    }
  }

  /**
   * The new owners hold a version with a later timestamp, so the write must be assigned a second
   * version. The original coordinator is no longer an owner and must leave that to another node.
   */
  @Test
  void forwardedWriteSucceedsIfItsCoordinatorLosesOwnershipDuringTheWrite() {
    AtomicReference<NodeId> before = new AtomicReference<>();
    cluster.network.holdWhere((to, envelope) -> {
      boolean stores = FakeNetwork.isStore(envelope);
      before.compareAndSet(null, stores ? envelope.from() : null);
      return stores;
    });
    CompletableFuture<Outcome> writing = cluster.node("d").submit(latest("value"));
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    List<String> now =
        Stream.of("a", "b", "c", "d").filter(id -> !id.equals(before.get().value())).toList();
    ReplicaSet changed = list(now.toArray(String[]::new));
    long later = HybridTime.ofMillis(cluster.node("d").clock.millis() + 60_000);
    Version newer = Version.tombstone(new Dot(1L << 40, 1), later, true);
    Siblings newest = Siblings.EMPTY.write(Context.EMPTY, newer);
    for (String owner : now) {
      CompletableFuture<PeerMessage.PeerResponse> stored = new CompletableFuture<>();
      EventualMessage.Store store = new EventualMessage.Store(0, KEY, newest);
      cluster.node(owner).replica.answer(store, Long.MAX_VALUE / 2, DirectRef.of(stored::complete));
      cluster.get(stored);
      cluster.node(owner).learn(changed);
    }
    cluster.network.release();
    assertThat(cluster.get(writing)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(cluster.node(before.get().value()).running()).isZero();
    assertThat(cluster.readAt("d")).containsExactly("value");
  }

  @Test
  void requestsWaitUntilAPendingOwnerChangeIsDecided() {
    cluster.node("a").ask(putAt("value", ConsistencyLevel.ALL, true));
    seal(true);
    CompletableFuture<Outcome> reading =
        cluster.node("a").submit(read(ConsistencyLevel.QUORUM, true));
    CompletableFuture<Outcome> writing = cluster.node("b").submit(put("new"));
    CompletableFuture<Outcome> forwarded = cluster.node("d").submit(put("newer"));
    assertThat(reading).isNotDone();
    change(LAST_REPLACED, "a", "b", "c", "d");
    assertThat(cluster.get(reading)).isInstanceOf(Outcome.ReadDone.class);
    assertThat(cluster.get(writing)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(cluster.get(forwarded)).isInstanceOf(Outcome.WriteDone.class);
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
  }

  @Test
  void strictQuorumRequestsTimeOutWhileAChangeOfOwnersIsUndecided() {
    seal(true);
    Request.Write write =
        within(putAt("value", ConsistencyLevel.QUORUM, true), Duration.ofMillis(150));
    assertThat(cluster.node("a").ask(write)).isInstanceOf(Outcome.QuorumNotMet.class);
    Request.Read reading =
        new Request.Read(KEY, ConsistencyLevel.QUORUM, true, Duration.ofMillis(150));
    assertThat(cluster.node("b").ask(reading)).isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
  }

  /**
   * Only two nodes are reachable, so both must count towards the quorum even while a pending change
   * of owners blocks (seals) their replicas.
   */
  @ParameterizedTest
  @CsvSource({"a, b, ab", "a, b, a", "a, b, b", "d, a, a", "a, d, a"})
  void sloppyQuorumRequestsSucceedWhileAChangeOfOwnersIsUndecided(
      String through, String other, String sealed) {
    cluster.node("a").ask(putAt("old", ConsistencyLevel.ALL, true));
    Stream.of("a", "b", "c", "d")
        .filter(node -> !node.equals(through) && !node.equals(other))
        .forEach(cluster::takeAway);
    sealed.chars().forEach(node -> cluster.node(Character.toString(node)).sealed = true);

    assertThat(cluster.readAt(through)).containsExactly("old");
    for (String value : List.of("new", "newer")) {
      assertThat(cluster.node(through).ask(put(value))).isInstanceOf(Outcome.WriteDone.class);
      assertThat(cluster.readAt(through)).containsExactly(value);
      assertThat(cluster.readAt(other)).containsExactly(value);
    }

    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    for (String id : sealed.split("")) {
      FakeReplicas.Node node = cluster.node(id);
      assertThat(valuesOf(node.replica.stored(KEY))).as("replica of " + id).containsExactly("old");
      assertThat(valuesOf(node.hints.heldFor(node.id, KEY))).containsExactly("newer");
    }
  }

  /**
   * The coordinating owner has missed the value that the overwrite must replace, so the write needs
   * a second version. A pending change of owners blocks (seals) the replica before it can assign
   * that version.
   */
  @ParameterizedTest
  @CsvSource({"a, true", "a, false", "d, true", "d, false"})
  void overwriteSucceedsIfAChangeOfOwnersInterruptsItsCoordinator(String through, boolean lasts) {
    cluster.takeAway("a");
    cluster.node("b").ask(put("missed"));
    cluster.settle();
    cluster.bringBack("a");
    FakeReplicas.Node a = cluster.node("a");
    cluster.node("d").unreachable.addAll(List.of(new NodeId("b"), new NodeId("c")));
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    CompletableFuture<Outcome> writing = cluster.node(through).submit(put("new"));
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    cluster.node("d").unreachable.clear();

    a.sealed = true;
    cluster.network.release();
    cluster.pass(Duration.ofMillis(200));
    a.sealed = lasts;

    assertThat(cluster.get(writing)).isInstanceOf(Outcome.WriteDone.class);
    cluster.settle();
    Siblings stored = cluster.node("b").replica.stored(KEY);
    assertThat(valuesOf(stored)).containsExactly("new");
    assertThat(stored.versions()).hasSize(1);
  }

  @Test
  void ownerCountsOnceTowardsTheWriteQuorumDuringAChangeOfOwners() {
    Stream.of("b", "c", "d").forEach(cluster::takeAway);
    seal(true);

    assertThat(cluster.node("a").ask(put("value"))).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(cluster.node("a").ask(putAt("value", ConsistencyLevel.ONE, false)))
        .isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void ownerDoesNotCountTowardsTheWriteQuorumIfItRefusesBothTheWriteAndAHint() {
    Stream.of("c", "d").forEach(cluster::takeAway);
    cluster.node("b").sealed = true;
    cluster.node("b").hints.setFull(true);

    assertThat(cluster.node("a").ask(put("value"))).isInstanceOf(Outcome.QuorumNotMet.class);
  }

  @Test
  void sloppyQuorumRequestsDoNotWaitForAnOwnerToLearnTheNewReplicaSet() {
    cluster.node("a").ask(putAt("old", ConsistencyLevel.ALL, true));
    change(LAST_REPLACED, "a");
    Stream.of("c", "d").forEach(cluster::takeAway);

    assertThat(cluster.node("a").ask(put("new"))).isInstanceOf(Outcome.WriteDone.class);
    assertThat(cluster.readAt("a")).containsExactly("new");
  }
}
