package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketNotEmptyException;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.cluster.settings.BucketSnapshot;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.SettingsFile;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.store.admin.ConsistencyChange.Keys;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TimeLimits;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

class ConsistencyChangeTest {
  private static final ListOutcome ONLY_TOMBSTONES = new ListOutcome.Page(List.of(), "next");
  private static final ListEntry KEY = new ListEntry("b\0k", List.of(), List.of(), null, 0);
  private static final BucketUpdate STRONG = new BucketUpdate(Map.of("consistency", "strong"));

  private static final String ALONE =
      """
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.loglevel = WARNING
      """;

  /**
   * The nodes in this actor system share one replicator, so gossip spreads their settings quickly.
   */
  private static final ActorTestKit GOSSIPING = kit();

  /** The actor system for a node that receives no gossip. */
  private static final ActorTestKit CUT_OFF = kit();

  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  /** A test node whose peer messages are delivered synchronously. */
  private final class Member {
    final ActorTestKit kit;
    final DataDirectory directory;
    final BucketRegistry buckets;
    final Peers peers;
    final ControlPlane control;
    final ConsistencyChange change;
    final CompletableFuture<Void> closing = new CompletableFuture<>();
    volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    volatile String hinted; // the bucket for which the node holds hints, or null
    volatile boolean isUnresponsive;

    Member(NodeId id, ActorTestKit kit) throws IOException {
      this.kit = kit;
      directory = DataDirectory.open(home.resolve(id.toString()), id, "test");
      NodeClock clock = new NodeClock(() -> 1, () -> 1, Duration.ofDays(1));
      peers =
          new Peers(
              id,
              clock,
              (from, ask, deadline, reply) -> answer((ControlMessage.ControlRequest) ask, reply),
              (to, envelope) -> {
                nodes.get(to).peers.received(envelope);
                return true;
              },
              DirectRef::of);
      Owners owners = new Owners(id, () -> newerRings.getOrDefault(id, ring), nodes::containsKey);
      control = new ControlPlane(new SharedContext(clock, null, peers, owners), TimeLimits.DEFAULT);
      BucketSnapshot snapshot = new BucketSnapshot();
      buckets =
          new BucketRegistry(
              kit.system(),
              kit.spawn(
                  SettingsKeeper.create(
                      new SettingsKeeper.Setup(
                          SettingsFile.read(directory),
                          DistributedData.get(kit.system()).replicator(),
                          snapshot::publish,
                          Clock.systemUTC(),
                          Duration.ofMinutes(1),
                          TimeLimits.DEFAULT::settingsPush))),
              snapshot,
              TestLimits.NODE.bucketChange());
      // Wait until the settings have loaded.
      buckets.change("none", BucketUpdate.RESET).toCompletableFuture().join();
      change =
          new ConsistencyChange(
              id,
              buckets,
              control,
              () -> {
                closing.complete(null);
                return settled;
              },
              bucket -> CompletableFuture.completedStage(bucket.equals(hinted)),
              ConsistencyChangeTest.this::list,
              TestLimits.WAIT);
      change.registerWith(control);
    }

    private void answer(
        ControlMessage.ControlRequest ask, ActorRef<PeerMessage.PeerResponse> reply) {
      if (isUnresponsive) { // simulates a timeout without waiting for it
        reply.tell(new PeerMessage.Refused(ask.id(), PeerMessage.Reason.LATE, "deaf"));
      } else {
        control.answer(ask, reply);
      }
    }

    boolean isClosed() {
      return buckets.isClosed(bucket);
    }

    boolean isStrong() {
      return buckets.propertiesOf(bucket).strong();
    }

    void finishAbandoned() {
      change.finishAbandoned().toCompletableFuture().join();
    }

    void stop() throws IOException {
      kit.stop(buckets.keeper());
      directory.close();
    }
  }

  @TempDir Path home;
  private final Map<NodeId, Member> nodes = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> listing = new CompletableFuture<>();
  private volatile CompletableFuture<Void> listed = CompletableFuture.completedFuture(null);
  private final Map<NodeId, Ring> newerRings = new ConcurrentHashMap<>();
  private volatile Ring ring = ringOf(A, B, C);
  private volatile ListOutcome whileOpen = new ListOutcome.Page(List.of(), null);
  // the key is listed only while the bucket is closed to requests
  private volatile boolean lastOwnerHasKey;
  private String bucket;

  private static ActorTestKit kit() {
    return ActorTestKit.create(
        ConfigFactory.parseString(ALONE)
            .withFallback(ConfigFactory.parseResources("pekko.conf"))
            .withFallback(ConfigFactory.load()));
  }

  private static Ring ringOf(NodeId... members) {
    return Ring.create(
        "ring", Stream.of(members).map(id -> new RingMember(id, "z", 1)).toList(), 16, 3);
  }

  @BeforeEach
  void start(TestInfo test) throws IOException {
    // Gossip state outlives a test, so each test uses its own bucket.
    bucket = test.getTestMethod().orElseThrow().getName();
    for (NodeId id : List.of(A, B, C)) {
      nodes.put(id, new Member(id, GOSSIPING));
    }
  }

  @AfterEach
  void stopNodes() throws IOException {
    for (Member node : nodes.values()) {
      node.stop();
    }
  }

  @AfterAll
  static void stop() {
    GOSSIPING.shutdownTestKit();
    CUT_OFF.shutdownTestKit();
  }

  /**
   * Simulates a crash: restarts a node from the settings now on its disk, discarding anything saved
   * during shutdown.
   */
  private Member restart(NodeId id, ActorTestKit kit) throws IOException {
    Member old = nodes.get(id);
    Optional<byte[]> kept = old.directory.settings();
    old.stop();
    if (kept.isPresent()) {
      try (DataDirectory directory = DataDirectory.open(old.directory.path(), id, "test")) {
        directory.keepSettings(kept.get());
      }
    }
    nodes.put(id, new Member(id, kit));
    return nodes.get(id);
  }

  private CompletionStage<ListOutcome> list(ListRequest request) {
    if (!nodes.get(A).isClosed()) {
      return CompletableFuture.completedStage(whileOpen);
    }
    listing.complete(null);
    boolean isFound = lastOwnerHasKey && request.r().of(nodes.size()) == nodes.size();
    return listed.thenApply(go -> new ListOutcome.Page(isFound ? List.of(KEY) : List.of(), null));
  }

  private CompletableFuture<NodeReply<BucketProperties>> makeStrong() {
    return nodes.get(A).change.run(bucket, STRONG).toCompletableFuture();
  }

  /**
   * Starts a consistency change, and pauses it once all nodes have closed the bucket to requests.
   * The change continues when {@link #listed} completes.
   */
  private CompletableFuture<NodeReply<BucketProperties>> makeStrongHalfWay() {
    listed = new CompletableFuture<>();
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrong();
    CompletableFuture.anyOf(listing, reply).join();
    assertThat(nodes.values()).allMatch(Member::isClosed);
    return reply;
  }

  private void assertOpenAndUnchanged() {
    assertThat(nodes.values()).allMatch(node -> !node.isClosed() && !node.isStrong());
  }

  private void assertOpenAndStrong() {
    assertThat(nodes.values()).allMatch(node -> !node.isClosed() && node.isStrong());
  }

  @Test
  void bucketStillRejectsRequestsOnANodeThatRestartsMidChange() throws IOException {
    restart(C, CUT_OFF);
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrongHalfWay();
    assertThat(restart(C, CUT_OFF).isClosed()).isTrue();
    listed.complete(null);
    assertThat(reply.join()).isInstanceOf(NodeReply.Given.class);
    assertOpenAndStrong();
  }

  @Test
  void changeIsRefusedWhileAnotherNodeKnowsAMemberThatTheInitiatingNodeDoesNot() {
    newerRings.put(B, ringOf(A, B, C, new NodeId("d")));
    assertThat(makeStrong().join()).isInstanceOf(NodeReply.NotReady.class);
    assertOpenAndUnchanged();
  }

  @Test
  void changeIsRefusedIfANodeLosesTheMarkerWithItsDisk() throws IOException {
    Member wiped = restart(C, CUT_OFF);
    nodes.get(B).settled = new CompletableFuture<>();
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrong();
    wiped.closing.join();
    wiped.buckets.snapshot().publish(bucket, Map.of());
    nodes.get(B).settled.complete(null);
    assertThat(reply.join()).isInstanceOf(NodeReply.NotReady.class);
    assertOpenAndUnchanged();
  }

  @Test
  void togetherAlwaysNeedsAllNodesAndIsResetWithTheConsistency() {
    ConsistencyChange change = nodes.get(A).change;
    BucketUpdate together = new BucketUpdate(Map.of("together", "true"));
    assertThat(change.isRequiredFor(bucket, together)).isTrue();
    change.run(bucket, together).toCompletableFuture().join();
    assertThat(change.isRequiredFor(bucket, BucketUpdate.RESET)).isTrue();
    makeStrong().join();
    change
        .run(bucket, new BucketUpdate(Map.of("consistency", "eventual")))
        .toCompletableFuture()
        .join();
    assertThat(change.isRequiredFor(bucket, BucketUpdate.RESET)).isFalse();
  }

  @Test
  void gossipUnblocksTheBucketOnANodeThatMissedTheAbortMessage() {
    lastOwnerHasKey = true;
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrongHalfWay();
    nodes.get(C).isUnresponsive = true;
    listed.complete(null);
    assertThatThrownBy(reply::join).hasCauseInstanceOf(BucketNotEmptyException.class);
    await().untilAsserted(this::assertOpenAndUnchanged);
  }

  @Test
  void bucketRejectsRequestsUntilAllNodesHaveTheNewConsistency() throws IOException {
    Member last = restart(C, CUT_OFF);
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrongHalfWay();
    last.isUnresponsive = true;
    listed.complete(null);
    assertThat(reply.join()).isInstanceOf(NodeReply.NotReady.class);
    nodes.get(A).finishAbandoned();
    assertThat(makeStrong().join()).isInstanceOf(NodeReply.NotReady.class);
    assertThat(nodes.values()).allMatch(Member::isClosed);
    last.isUnresponsive = false;
    nodes.get(A).finishAbandoned();
    assertOpenAndStrong();
  }

  @Test
  void initiatingNodeAbortsItsUnfinishedChangeAfterARestart() throws IOException {
    makeStrongHalfWay();
    restart(A, GOSSIPING).finishAbandoned();
    assertOpenAndUnchanged();
  }

  @Test
  void otherNodesAbortTheChangeOnceTheInitiatingNodeIsRemoved() throws IOException {
    makeStrongHalfWay();
    nodes.remove(A).stop();
    nodes.get(B).finishAbandoned();
    assertThat(nodes.values()).allMatch(Member::isClosed);
    ring = ringOf(B, C);
    nodes.get(B).finishAbandoned();
    assertOpenAndUnchanged();
  }

  @Test
  void changeIsCompletedIfOneSurvivingNodeHasAlreadyAppliedIt() throws IOException {
    Member unaware = restart(C, CUT_OFF);
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrongHalfWay();
    unaware.isUnresponsive = true;
    listed.complete(null);
    reply.join();
    nodes.remove(A).stop();
    ring = ringOf(B, C);
    unaware.isUnresponsive = false;
    unaware.finishAbandoned();
    assertThat(nodes.values()).allMatch(Member::isClosed);
    nodes.get(B).finishAbandoned();
    assertOpenAndStrong();
  }

  @Test
  void runningChangeIsNotTreatedAsAbandoned() {
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrongHalfWay();
    ring = ringOf(B, C); // as if B and C had not yet learned that A has joined
    for (Member node : nodes.values()) {
      node.finishAbandoned();
      assertThat(node.change.run(bucket, STRONG).toCompletableFuture())
          .isCompletedWithValueMatching(NodeReply.NotReady.class::isInstance);
    }
    assertThat(nodes.values()).allMatch(Member::isClosed);
    ring = ringOf(A, B, C);
    listed.complete(null);
    assertThat(reply.join()).isInstanceOf(NodeReply.Given.class);
  }

  @Test
  void changeIsAbortedOnAllNodesIfOneNodeDoesNotRespond() {
    nodes.get(C).isUnresponsive = true;
    assertThat(makeStrong().join()).isInstanceOf(NodeReply.NotReady.class);
    await().untilAsserted(this::assertOpenAndUnchanged);
  }

  @Test
  void changeFailsWithoutBlockingRequestsIfTheBucketMayHaveKeys() {
    whileOpen = new ListOutcome.Incomplete("an owner is frozen");
    assertThat(makeStrong().join()).isInstanceOf(NodeReply.NotReady.class);
    whileOpen = new ListOutcome.Page(List.of(KEY), null);
    assertThatThrownBy(makeStrong()::join).hasCauseInstanceOf(BucketNotEmptyException.class);
    assertThat(nodes.values()).noneMatch(node -> node.closing.isDone());
  }

  @Test
  void changeIsRefusedIfEvenOneReplicaHoldsAKeyOfTheBucket() {
    lastOwnerHasKey = true;
    assertThatThrownBy(makeStrong()::join).hasCauseInstanceOf(BucketNotEmptyException.class);
    assertOpenAndUnchanged();
  }

  @Test
  void pendingHintsForTheBucketPostponeTheChange() {
    nodes.get(C).hinted = bucket;
    assertThat(makeStrong().join())
        .isInstanceOfSatisfying(
            NodeReply.NotReady.class,
            reply -> assertThat(reply.detail()).contains("[c]", "hints", "try again later"));
    assertOpenAndUnchanged();
  }

  @Test
  void changeIsPostponedIfAnInFlightWriteCreatesAHint() {
    CompletableFuture<Void> write = new CompletableFuture<>();
    nodes.get(C).settled = write;
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrong();
    CompletableFuture.anyOf(nodes.get(B).closing, reply).join();
    assertThat(nodes.get(B).isClosed()).isTrue();
    nodes.get(B).hinted = bucket;
    write.complete(null);
    assertThat(reply.join()).isInstanceOf(NodeReply.NotReady.class);
    assertOpenAndUnchanged();
  }

  @Test
  void hintsForOtherBucketsDoNotBlockTheChange() {
    nodes.get(C).hinted = "other";
    assertThat(makeStrong().join()).isInstanceOf(NodeReply.Given.class);
    assertOpenAndStrong();
  }

  private static Keys keysOf(Function<String, ListOutcome> pages) {
    return ConsistencyChange.keys(
            from -> CompletableFuture.completedStage(pages.apply(from)), "", 5)
        .toCompletableFuture()
        .join();
  }

  @Test
  void emptinessCheckFindsAKeyAfterAnEmptyPage() {
    ListOutcome key = new ListOutcome.Page(List.of(KEY), null);
    assertThat(keysOf(from -> from.isEmpty() ? ONLY_TOMBSTONES : key)).isEqualTo(Keys.SOME);
  }

  @Test
  void bucketIsEmptyIfAllItsPagesAreEmpty() {
    ListOutcome last = new ListOutcome.Page(List.of(), null);
    assertThat(keysOf(from -> from.isEmpty() ? ONLY_TOMBSTONES : last)).isEqualTo(Keys.NONE);
  }

  @Test
  void emptinessIsUnknownIfTheListingFailsOrExceedsThePageLimit() {
    assertThat(keysOf(from -> new ListOutcome.Incomplete("down"))).isEqualTo(Keys.UNKNOWN);
    assertThat(keysOf(from -> ONLY_TOMBSTONES)).isEqualTo(Keys.UNKNOWN);
  }
}
