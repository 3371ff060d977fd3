package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.Writes;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.support.config.TombstoneSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TombstoneCollectorTest {
  private static final Key KEY = Key.of("b", "dead");
  private final ExchangingCluster cluster = new ExchangingCluster(3);
  private final ExchangingNode first = cluster.node("n1");
  private int backlogPages = 100;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void allOwnersRemoveADeletedKeyAfterWaitingForInFlightMessages() {
    holdEverywhere();
    start("n1").tell(new TombstoneCollector.Collect(ExchangingNode.RANGE));
    await().until(() -> approvals() == 3);
    cluster.settle();
    assertThat(held()).isEqualTo(3);
    passUntilGone();
    assertThat(List.of("n1", "n2", "n3"))
        .allMatch(node -> cluster.node(node).replica.collections == 1);
    await().until(() -> first.peers().openCount() == 0);
  }

  @Test
  void garbageCollectionStartsAutomaticallyIfNoNodeHasTriggeredItForThreeIntervals() {
    holdEverywhere();
    start("n1");
    pass(2);
    cluster.settle();
    assertThat(approvals()).isZero();
    pass(1);
    await().until(() -> approvals() == 3);
  }

  @Test
  void garbageCollectionDoesNotStartAutomaticallyIfItWasTriggeredRecently() {
    ActorRef<TombstoneCollector.Command> collector = start("n1");
    pass(2);
    collector.tell(new TombstoneCollector.Collect(ExchangingNode.RANGE));
    cluster.settle();
    holdEverywhere();
    pass(2);
    cluster.settle();
    assertThat(approvals()).isZero();
  }

  @Test
  void onlyTheFirstOwnerStartsGarbageCollection() {
    holdEverywhere();
    cluster.node("n2").dead = first.dead;
    start("n2");
    pass(5);
    cluster.settle();
    assertThat(approvals()).isEqualTo(0);
  }

  @Test
  void noTombstoneIsRemovedWhileAClusterMemberIsUnreachable() {
    holdEverywhere();
    first.unreachable.add(new NodeId("n3"));
    start("n1");
    pass(5);
    cluster.settle();
    assertThat(approvals()).isEqualTo(0);
    first.unreachable.clear();
    passUntilGone();
  }

  @Test
  void garbageCollectionRestartsWhenTheReplicaSetChanges() {
    holdEverywhere();
    start("n1").tell(new TombstoneCollector.Collect(ExchangingNode.RANGE));
    await().until(() -> approvals() == 3);
    cluster.settle();
    first.epoch++;
    pass(3);
    cluster.settle();
    assertThat(asked(RangeMessage.FindHints.class)).isEqualTo(0);
    assertThat(held()).isEqualTo(3);
    passUntilGone();
  }

  @Test
  void rangeWithEndlessTombstonesDoesNotStarveOtherRanges() {
    // Every round of garbage collection finds this key again.
    first.dead = List.of(new DeadKey(KEY, Siblings.EMPTY.digest()));
    Set<Integer> ranges = IntStream.range(0, 100).boxed().collect(Collectors.toSet());
    ranges.forEach(range -> first.be(range, RecoveryState.CAUGHT_UP));
    start("n1");
    await()
        .until(() -> {
          pass(1);
          return approvedRanges().equals(ranges);
        });
  }

  private Set<Integer> approvedRanges() {
    return first.asked.stream()
        .filter(RangeMessage.ApproveCollection.class::isInstance)
        .map(request -> ((RangeMessage.ApproveCollection) request).range())
        .collect(Collectors.toSet());
  }

  @Test
  void tombstoneIsKeptWhileAHintExistsForItsKey() {
    holdEverywhere();
    cluster.node("n2").hints = new int[] {0};
    start("n1");
    await()
        .until(() -> {
          pass(5);
          return asked(RangeMessage.FindHints.class) >= 6;
        });
    assertThat(held()).isEqualTo(3);
  }

  @Test
  void noTombstoneIsRemovedWhileAnOwnerIsUnresponsive() {
    holdEverywhere();
    cluster.node("n3").silent = true;
    start("n1");
    await()
        .until(() -> {
          pass(5);
          return approvals() >= 6;
        });
    assertThat(held()).isEqualTo(3);
    assertThat(asked(RangeMessage.FindHints.class)).isZero();
  }

  @Test
  void backlogOfManyPagesIsCollectedAfterOneSettleTime() {
    holdMany(5000);
    collectForOneSettleTime(5, () -> {});
    awaitKeysLeft(0);
    assertThat(first.replica.collections).isEqualTo(5);
  }

  @Test
  void passRepeatsAFailedRoundWithoutApprovingItsPagesAgain() {
    holdMany(5000);
    collectForOneSettleTime(5, () -> cluster.node("n3").silent = true);
    await().until(() -> asked(RangeMessage.FindHints.class) == 3);
    cluster.settle();
    cluster.node("n3").silent = false;
    pass(10);
    cluster.settle();

    pass(5);

    awaitKeysLeft(0);
    // Each page is approved once before the settle time, and once in its own round.
    assertThat(first.asked)
        .filteredOn(RangeMessage.ApproveCollection.class::isInstance)
        .extracting(request -> ((RangeMessage.ApproveCollection) request).number())
        .startsWith(1L, 1L, 1L, 1L, 1L, 1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void passRemembersNoMorePagesThanItsLimit() {
    backlogPages = 0;
    holdMany(5000);
    collectForOneSettleTime(1, () -> {});
    awaitKeysLeft(5000 - 1024);
  }

  @Test
  void tombstoneThatChangedDuringTheSettleTimeWaitsForAnotherPass() {
    holdMany(3000);
    Key changed = first.dead.get(2000).key();
    collectForOneSettleTime(
        3,
        () -> {
          joinEverywhere(changed, Writes.set(9, 2, "again"));
          List<DeadKey> dead = new ArrayList<>(first.dead);
          dead.set(2000, new DeadKey(changed, first.replica.get(changed).digest()));
          first.dead = dead;
        });
    awaitKeysLeft(1);
    assertThat(first.replica.get(changed).isEmpty()).isFalse();
  }

  private void holdMany(int count) {
    List<DeadKey> dead = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Key key = Key.of("b", "dead-" + i);
      joinEverywhere(key, Writes.set(9, 1, "v"));
      dead.add(new DeadKey(key, first.replica.get(key).digest()));
    }
    first.dead = dead;
  }

  private void joinEverywhere(Key key, Siblings siblings) {
    List.of("n1", "n2", "n3").forEach(node -> cluster.node(node).replica.join(key, siblings));
  }

  private void collectForOneSettleTime(int pages, Runnable duringSettleTime) {
    start("n1").tell(new TombstoneCollector.Collect(ExchangingNode.RANGE));
    await().until(() -> approvals() == 3L * pages);
    cluster.settle();
    duringSettleTime.run();
    assertThat(asked(RangeMessage.FindHints.class)).isZero();
    pass(3);
  }

  private void awaitKeysLeft(int count) {
    SimulatedReplica replica = cluster.node("n3").replica;
    await()
        .until(() -> {
          synchronized (replica) {
            return replica.contents.size() == count;
          }
        });
    cluster.settle();
  }

  private void passUntilGone() {
    await()
        .until(() -> {
          pass(1);
          return held() == 0;
        });
  }

  private void pass(int seconds) {
    cluster.pass(Duration.ofSeconds(seconds));
  }

  private long approvals() {
    return asked(RangeMessage.ApproveCollection.class);
  }

  private long asked(Class<?> request) {
    return List.of("n1", "n2", "n3").stream()
        .flatMap(node -> cluster.node(node).asked.stream())
        .filter(request::isInstance)
        .count();
  }

  private long held() {
    return List.of("n1", "n2", "n3").stream()
        .filter(node -> {
          SimulatedReplica replica = cluster.node(node).replica;
          synchronized (replica) {
            return !replica.get(KEY).isEmpty();
          }
        })
        .count();
  }

  private void holdEverywhere() {
    List.of("n1", "n2", "n3")
        .forEach(node -> cluster.node(node).replica.join(KEY, Writes.set(9, 1, "v")));
    first.dead = List.of(new DeadKey(KEY, first.replica.get(KEY).digest()));
  }

  private ActorRef<TombstoneCollector.Command> start(String name) {
    ExchangingNode node = cluster.node(name);
    return cluster.spawn(
        TombstoneCollector.create(
            node.shared(),
            node.replicas(),
            new TombstoneSettings(Duration.ofSeconds(1), Duration.ofSeconds(3)),
            new TombstoneCollector.Backlog(backlogPages, 1)));
  }
}
