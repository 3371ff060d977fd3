package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.api.BucketProperty;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.BucketScope;
import aitta.core.quota.QuotaPolicy;
import aitta.core.request.ConsistencyLevel;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.version.HybridTime;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketSamples;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replication of bucket properties and runtime settings in a cluster. */
@Tag("extended")
class SettingsClusterTest {
  private static final String CONCURRENCY = RuntimeSetting.REPAIR_CONCURRENCY.key();
  private static final BucketProperties LATEST =
      BucketSamples.of(
          ConsistencyLevel.ONE, ConsistencyLevel.QUORUM, false, true, Duration.ofMinutes(1));

  @TempDir Path home;

  private static BucketProperties of(InProcessNode node, String bucket) {
    return node.context().buckets().propertiesOf(bucket);
  }

  private static BucketProperties change(InProcessNode node, String bucket, BucketUpdate update) {
    return node.context().buckets().change(bucket, update).toCompletableFuture().join();
  }

  private static int concurrency(InProcessNode node) {
    return node.context().runtimeSettings().number(RuntimeSetting.REPAIR_CONCURRENCY);
  }

  private static void change(InProcessNode node, Map<String, String> changes) {
    AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            node.context().settingsKeeper(),
            replyTo -> new SettingsKeeper.Change(SettingsTable.NODES, changes, replyTo),
            TestLimits.WAIT,
            node.system().scheduler())
        .toCompletableFuture()
        .join();
  }

  private static void awaitSettings(
      InProcessNode node, BucketProperties carts, BucketProperties other, int concurrency) {
    await()
        .until(() ->
            of(node, "carts").equals(carts)
                && of(node, "other").equals(other)
                && concurrency(node) == concurrency);
  }

  @Test
  void changedSettingsAreStillInEffectAfterNodesRestart() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      cluster.awaitConnected();
      int before = concurrency(cluster.node(1));
      assertThat(of(cluster.node(1), "carts")).isEqualTo(BucketProperties.DEFAULT);
      change(cluster.node(1), "carts", BucketUpdate.to(LATEST));
      change(cluster.node(1), Map.of(CONCURRENCY, "7"));
      assertThat(of(cluster.node(1), "carts")).isEqualTo(LATEST);
      assertThat(concurrency(cluster.node(1))).isEqualTo(7);
      awaitSettings(cluster.node(2), LATEST, BucketProperties.DEFAULT, 7);

      // n2 misses the following changes, and restarts with the older values on its disk.
      cluster.node(2).crash();
      cluster.awaitConnected();
      change(cluster.node(1), "other", BucketUpdate.to(LATEST));
      change(cluster.node(1), "carts", BucketUpdate.RESET);
      change(cluster.node(1), Map.of(CONCURRENCY, "9"));
      cluster.node(2).start();
      cluster.awaitConnected();
      awaitSettings(cluster.node(2), BucketProperties.DEFAULT, LATEST, 9);

      cluster.nodes().forEach(InProcessNode::crash);
      InProcessCluster.awaitReady(cluster.node(2).start());
      assertThat(of(cluster.node(2), "other")).isEqualTo(LATEST);
      assertThat(of(cluster.node(2), "carts")).isEqualTo(BucketProperties.DEFAULT);
      assertThat(concurrency(cluster.node(2))).isEqualTo(9);
      change(cluster.node(2), Map.of(CONCURRENCY, ""));
      assertThat(concurrency(cluster.node(2))).isEqualTo(before);
    }
  }

  @Test
  void returningWipedAndNewNodesHaveAllSettingsBeforeTheyOpenTheirData() {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      InProcessNode first = cluster.node(1);
      InProcessNode second = cluster.node(2);
      change(first, "carts", BucketUpdate.to(LATEST));
      awaitSettings(second, LATEST, BucketProperties.DEFAULT, concurrency(first));
      second.stop();
      change(first, "carts", BucketUpdate.RESET);
      change(
          first,
          Map.of(CONCURRENCY, "7", RuntimeSetting.BACKUP_SCHEDULE.key(), "shop every 1m keep 30d"));
      SettingsTable largest = BucketSamples.tableOf(0, SettingsKeeper.MAX_BUCKETS);
      first.context().buckets().merge("b0", largest).toCompletableFuture().join();
      InEffect expected = InEffect.on(first.context());

      second.listeningFor(TestLimits.WAIT);
      assertThat(startAndObserve(second)).as("after an absence").isEqualTo(expected);
      second.stop();
      second.wipe();
      assertThat(startAndObserve(second)).as("with an empty disk").isEqualTo(expected);
      assertThat(startAndObserve(cluster.addNode("n3"))).as("on a new node").isEqualTo(expected);
      assertThat(InEffect.on(first.context())).isEqualTo(expected);
      cluster.nodes().forEach(InProcessNode::stop);
      second.listeningFor(Duration.ZERO);
      assertThat(startAndObserve(second)).as("alone").isEqualTo(expected);
    }
  }

  /** Sets and resets properties, and returns false if the reset is refused. */
  private static boolean setAndReset(InProcessNode node, String bucket) {
    change(node, bucket, BucketUpdate.to(LATEST));
    try {
      change(node, bucket, BucketUpdate.RESET);
      return true;
    } catch (CompletionException e) {
      assertThat(e).cause().isInstanceOf(TooManySettingsException.class);
      assertThat(e).hasMessageContaining("Start or remove");
      return false;
    }
  }

  /** Merges the resets of these buckets, as if they had just been made through this node. */
  private static void resetAtOnce(InProcessNode node, List<String> buckets) {
    long now = HybridTime.next(0, System.currentTimeMillis() + 1);
    SettingsTable resets = BucketSamples.resets(buckets, now);
    node.context().buckets().merge(buckets.get(0), resets).toCompletableFuture().join();
  }

  @Test
  void memberThatWasAwayDuringManyResetsBringsNoOldPropertiesBack() {
    List<String> names = BucketSamples.inOnePartition(302);
    String first = names.get(0);
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      InProcessNode stays = cluster.node(1);
      InProcessNode away = cluster.node(2);
      change(away, first, BucketUpdate.to(LATEST));
      await().until(() -> of(stays, first).equals(LATEST));
      away.stop();
      change(stays, first, BucketUpdate.RESET);
      resetAtOnce(stays, names.subList(1, 301));
      stays.stop(); // The next start publishes the resets.
      InProcessCluster.awaitReady(stays.start());
      boolean wasReset = setAndReset(stays, names.get(301));

      InProcessCluster.awaitReady(away.listeningFor(TestLimits.WAIT).start());
      assertThat(of(away, first)).isEqualTo(BucketProperties.DEFAULT);
      assertThat(wasReset).isFalse();
      await().until(() -> setAndReset(stays, names.get(301)));
      for (InProcessNode node : cluster.nodes()) {
        await().until(() -> !stored(node).scopes().contains(first));
        assertThat(of(node, first)).isEqualTo(BucketProperties.DEFAULT);
      }
    }
  }

  /** Gives a stopped node a directory that it recognizes as a copy, with these settings. */
  private static void restore(InProcessNode node, byte[] settingsFile) throws IOException {
    Files.write(node.dataDirectory().resolve("settings"), settingsFile);
    Files.delete(node.dataDirectory().resolve("birthmark"));
  }

  private static void move(InProcessNode node) throws IOException {
    restore(node, settingsFile(node));
  }

  private static byte[] settingsFile(InProcessNode node) throws IOException {
    return Files.readAllBytes(node.dataDirectory().resolve("settings"));
  }

  private static void assertWaitsFor(InProcessNode node, String members) {
    await()
        .until(() -> node.isReady() || node.readiness().reason().contains(members + ", because"));
    assertThat(node.readiness().reason()).contains(members, "aitta remove");
  }

  @Test
  void restoredNodesOpenTheirDataOnlyWithTheSettingsOfACurrentNode() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      InProcessNode current = cluster.node(3);
      byte[] old = settingsFile(current);
      change(current, "carts", BucketUpdate.to(LATEST));
      cluster.nodes().forEach(InProcessNode::stop);
      List<InProcessNode> restored = cluster.nodes().subList(0, 2);
      List<BucketProperties> opened = new CopyOnWriteArrayList<>();
      for (InProcessNode node : restored) {
        restore(node, old);
        node.withData((settings, directory) ->
            new IdleDataPlane(context -> opened.add(context.buckets().propertiesOf("carts"))));
        node.start();
      }
      restored.forEach(node -> assertWaitsFor(node, "[n3]"));
      cluster.node(1).stop();
      assertWaitsFor(cluster.node(1).start(), "[n3]");

      current.start();
      cluster.awaitReady();
      assertThat(opened).containsExactly(LATEST, LATEST);
      cluster.nodes().forEach(InProcessNode::stop);
      InProcessCluster.awaitReady(cluster.node(1).start());
    }
  }

  @Test
  void restoredNodeOpensItsDataOnlyWithTheRingOfItsPeers() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      InProcessNode restored = cluster.node(1);
      restored.stop();
      move(restored);
      NodeContext current = cluster.node(2).context();
      ReplicaSet first = current.view().get().knownRing().replicaSetOf(0);
      current
          .keeper()
          .tell(new RingKeeper.Decided(new ReplicaSet(0, 2, first.owners(), first.owners())));
      await().until(() -> current.view().get().knownRing().replicaSetOf(0).epoch() == 2);

      CompletableFuture<Ring> opened = new CompletableFuture<>();
      Part observer = new IdleDataPlane(node -> opened.complete(node.view().get().knownRing()));
      InProcessCluster.awaitReady(restored.withData((settings, directory) -> observer).start());
      assertThat(opened.join().replicaSetOf(0).epoch()).isEqualTo(2);
    }
  }

  @Test
  void clusterStartsIfAllNodesAreMovedOrWiped() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 3).start()) {
      byte[] old = settingsFile(cluster.node(1));
      change(cluster.node(3), "carts", BucketUpdate.to(LATEST));
      cluster.nodes().forEach(InProcessNode::stop);
      restore(cluster.node(1), old);
      cluster.node(2).wipe();
      move(cluster.node(3));
      cluster.node(1).start();
      assertWaitsFor(cluster.node(2).start(), "[n3]");
      cluster.node(3).start();
      cluster.awaitReady();
      cluster.nodes().forEach(node -> assertThat(of(node, "carts")).isEqualTo(LATEST));
    }
  }

  @Test
  void singleNodeStartsOnACopy() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      change(cluster.node(1), "carts", BucketUpdate.to(LATEST));
      cluster.node(1).stop();
      move(cluster.node(1));
      InProcessCluster.awaitReady(cluster.node(1).start());
      assertThat(of(cluster.node(1), "carts")).isEqualTo(LATEST);
    }
  }

  @Test
  void copyKeepsAChangeThatOnlyItHasButNoValueWhoseTombstoneIsGone() throws IOException {
    List<String> names = BucketSamples.inOnePartition(302);
    String first = names.get(0);
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      InProcessNode current = cluster.node(1);
      InProcessNode copy = cluster.node(2);
      change(copy, first, BucketUpdate.to(LATEST));
      byte[] old = settingsFile(copy);
      change(copy, first, BucketUpdate.RESET);
      resetAtOnce(copy, names.subList(1, 301));
      copy.stop(); // The next start publishes the resets.
      InProcessCluster.awaitReady(copy.start());
      await().until(() -> stored(current).scopes().contains(names.get(300)));
      await().until(() -> !stored(current).scopes().contains(first));

      copy.stop();
      restore(copy, old);
      InProcessCluster.awaitReady(copy.start());
      assertThat(of(copy, first)).isEqualTo(BucketProperties.DEFAULT);
      assertThat(stored(copy).scopes()).doesNotContain(first);

      current.stop();
      change(copy, names.get(301), BucketUpdate.to(LATEST));
      copy.stop();
      move(copy);
      InProcessCluster.awaitReady(current.start());
      copy.start();
      await().until(() -> of(current, names.get(301)).equals(LATEST));
      assertThat(of(current, first)).isEqualTo(BucketProperties.DEFAULT);
    }
  }

  @Test
  void peerThatCannotStoreItsSettingsPassesThemOnCompletely() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster(home, 2).start()) {
      InProcessNode full = cluster.node(1);
      Path file = full.dataDirectory().resolve("settings");
      Files.delete(file);
      Files.createDirectories(file.resolve("obstacle")); // No file can replace this directory.
      change(cluster.node(2), "carts", BucketUpdate.to(LATEST));
      await().until(() -> of(full, "carts").equals(LATEST));
      cluster.node(2).stop();
      cluster.node(2).wipe();
      assertThat(startAndObserve(cluster.node(2)).buckets()).containsEntry("carts", LATEST);
    }
  }

  private static SettingsTable stored(InProcessNode node) throws IOException {
    return SettingsTable.of(node.context().directory().settings().orElseThrow());
  }

  /** What a node has learned from its peers, apart from the ring. */
  private record InEffect(
      Map<String, BucketProperties> buckets,
      Map<String, String> runtime,
      List<ByteBuffer> secrets,
      FeatureLevel level) {
    static InEffect on(NodeContext node) {
      ClusterView view = node.view().get();
      return new InEffect(
          new HashMap<>(node.buckets().snapshot().properties()),
          node.runtimeSettings().values(),
          view.secrets().stream().map(ByteBuffer::wrap).toList(),
          view.level());
    }
  }

  /** Starts a node, and returns what is in effect at the moment when it opens its data. */
  private static InEffect startAndObserve(InProcessNode node) {
    CompletableFuture<InEffect> observed = new CompletableFuture<>();
    Part observer = new IdleDataPlane(context -> observed.complete(InEffect.on(context)));
    InProcessCluster.awaitReady(node.withData((settings, directory) -> observer).start());
    return observed.join();
  }

  /**
   * The second node must see the first node's change as soon as that change is acknowledged, or it
   * would overwrite the change.
   */
  @Test
  void consecutiveChangesOnDifferentNodesAreBothPreserved() {
    BucketUpdate toAll = new BucketUpdate(Map.of()).with(BucketProperty.W, ConsistencyLevel.ALL);
    BucketProperties both =
        BucketSamples.of(
            LATEST.r(), ConsistencyLevel.ALL, LATEST.strict(), LATEST.latest(), LATEST.ttl());
    try (InProcessCluster cluster = new InProcessCluster(home, 2).faultless().start()) {
      cluster.awaitConnected();
      for (int i = 0; i < 10; i++) {
        change(cluster.node(1), "b" + i, BucketUpdate.to(LATEST));
        assertThat(change(cluster.node(2), "b" + i, toAll)).isEqualTo(both);
      }
    }
  }

  private static void changeQuota(InProcessNode node, int number, OptionalLong limit) {
    BucketScope scope = BucketScope.bucket("b" + number);
    node.context().buckets().changeQuota(scope, limit).toCompletableFuture().join();
  }

  @Test
  void quotasAreBoundedAndSurviveARestartAndAResetOfTheirBucket() {
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      InProcessNode node = cluster.node(1);
      IntStream.range(0, QuotaPolicy.MAX_QUOTAS)
          .forEach(i -> changeQuota(node, i, OptionalLong.of(1)));
      assertThatThrownBy(() -> changeQuota(node, -1, OptionalLong.of(1)))
          .hasCauseInstanceOf(TooManySettingsException.class);
      changeQuota(node, 0, OptionalLong.empty());
      changeQuota(node, -1, OptionalLong.of(7));
      setAndReset(node, "b-1");
      node.stop();
      InProcessCluster.awaitReady(node.start());
      assertThat(node.context().buckets().snapshot().quotas())
          .hasSize(QuotaPolicy.MAX_QUOTAS)
          .containsEntry(BucketScope.bucket("b-1"), 7L);
    }
  }

  @Test
  void updateIsRejectedIfItExceedsTheMaximumNumberOfSettings() {
    Map<String, String> loggers =
        IntStream.rangeClosed(0, 100)
            .boxed()
            .collect(Collectors.toMap(i -> RuntimeSetting.LOGGER + "x" + i, i -> "info"));
    try (InProcessCluster cluster = new InProcessCluster(home, 1).start()) {
      assertThatThrownBy(() -> change(cluster.node(1), loggers))
          .hasCauseInstanceOf(TooManySettingsException.class);
    }
  }
}
