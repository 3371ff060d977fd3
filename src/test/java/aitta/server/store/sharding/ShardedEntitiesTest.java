package aitta.server.store.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.DeletionReport.State;
import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs both entity types on real Cluster Sharding, with the production configuration and one node.
 */
class ShardedEntitiesTest {
  private static final NodeId SELF = new NodeId("n1");
  private static final int RANGES = 16;
  private static final FakeBucket BUCKET = new FakeBucket();
  private static final Set<Integer> COLLECTED = ConcurrentHashMap.newKeySet();
  private static ActorTestKit kit;
  private static ShardedEntities entities;

  @BeforeAll
  static void start() {
    kit =
        ActorTestKit.create(
            ConfigFactory.parseString(
                    """
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                    pekko.cluster.sharding.retry-interval = 200ms
                    aitta.storage-dispatcher = "pekko.actor.default-blocking-io-dispatcher"
                    """)
                .withFallback(ConfigFactory.parseResources("pekko.conf"))
                .withFallback(ConfigFactory.load())
                .resolve());
    Cluster cluster = Cluster.get(kit.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    NodeClock clock = NodeClock.system(Duration.ofDays(1));
    Ring ring = Ring.create("ring", List.of(new RingMember(SELF, "z", 1)), RANGES, 3);
    Peers peers =
        new Peers(
            SELF,
            clock,
            (from, request, deadline, replyTo) ->
                COLLECTED.add(((RangeMessage.StartCollection) request).range()),
            (to, envelope) -> false,
            DirectRef::of);
    entities =
        new ShardedEntities(
            kit.system(),
            new SharedContext(
                clock, new Random(1), peers, new Owners(SELF, () -> ring, node -> true)));
    entities.start(
        new RangeSteward.Intervals(Duration.ofMillis(200), Duration.ofMillis(200)),
        BUCKET.access(clock::nanos));
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void tombstoneGcIsScheduledForEveryRange() {
    await().until(() -> COLLECTED.size() == RANGES);
  }

  @Test
  void actorOfAFinishedBulkDeletionStopsWhenItReceivesAForgetMessage() {
    BUCKET.put("p1");
    DeletionJob job = new DeletionJob("n1.1", "b", "p", "b\0q", 1).sharded();
    RecipientRef<BulkDeletion.Command> entity =
        await().until(() -> entities.bulkDeletion(job.id()), Optional::isPresent).orElseThrow();
    TestProbe<BulkDeletion.Response> origin = kit.createTestProbe();
    entity.tell(new BulkDeletion.Offer(job, origin.ref()));
    ActorRef<BulkDeletion.Command> entityActor =
        origin.expectMessageClass(BulkDeletion.Ready.class).entity();
    entityActor.tell(BulkDeletion.Run.INSTANCE);
    await()
        .until(() ->
            origin
                .receiveMessage()
                .equals(new BulkDeletion.Progress(job.report(State.DONE, 1, null))));

    entity.tell(BulkDeletion.Forget.INSTANCE);
    origin.expectTerminated(entityActor);
    entity.tell(new BulkDeletion.GetProgress(origin.ref()));
    origin.expectMessage(BulkDeletion.Unknown.INSTANCE);
  }

  @Test
  void entityMessagesSurviveASerializationRoundTrip() throws Exception {
    DeletionJob job = new DeletionJob("n1.1", "b", "p\u00ff", "b\0q", 1);
    ActorRef<BulkDeletion.Response> replyTo = kit.<BulkDeletion.Response>createTestProbe().ref();
    Map<String, Object> samples =
        Map.of(
            "steward-keep-alive",
            RangeSteward.KeepAlive.INSTANCE,
            "deletion-offer",
            new BulkDeletion.Offer(job, replyTo),
            "deletion-ready",
            new BulkDeletion.Ready(job.id(), kit.<BulkDeletion.Command>createTestProbe().ref()),
            "deletion-run",
            BulkDeletion.Run.INSTANCE,
            "deletion-get-progress",
            new BulkDeletion.GetProgress(replyTo),
            "deletion-progress",
            new BulkDeletion.Progress(job.initialReport()),
            "deletion-unknown",
            BulkDeletion.Unknown.INSTANCE,
            "deletion-forget",
            BulkDeletion.Forget.INSTANCE);
    Serialization serialization = SerializationExtension.get(kit.system());
    for (Map.Entry<String, Object> sample : samples.entrySet()) {
      SerializerWithStringManifest serializer =
          (SerializerWithStringManifest) serialization.findSerializerFor(sample.getValue());
      assertThat(serializer.manifest(sample.getValue())).isEqualTo(sample.getKey());
      assertThat(serializer.fromBinary(serializer.toBinary(sample.getValue()), sample.getKey()))
          .isEqualTo(sample.getValue());
    }
  }
}
