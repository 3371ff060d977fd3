package aitta.server.cluster.membership;

import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.ids;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.VirtualTime;
import aitta.api.ClusterReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.membership.view.RingRegistry;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Node n1 is an outsider, so its own replicator confirms every update at once. */
class OutsiderReplicatorTest {
  private static final Ring RING = Ring.create("r", List.of(new RingMember(id(1), "z", 1)), 16, 1);
  private static final ActorTestKit KIT =
      ActorTestKit.create(VirtualTime.config().withFallback(ConfigFactory.load()));
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final FakeGossip gossip = new FakeGossip();
  private final TestProbe<Replicator.Command> local = KIT.createTestProbe();
  private final TestProbe<Replicator.UpdateResponse<RingRegistry>> client = KIT.createTestProbe();
  private ActorRef<Object> replicator;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private void write(Replicator.WriteConsistency consistency, Integer... reachable) {
    Map<NodeId, Peer> peers = new HashMap<>();
    ids(1, 2, 3)
        .forEach(id -> peers.put(id, new Peer(id, null, null, ClusterReport.Status.UP, 1, true)));
    MemberDirectory members =
        MemberDirectory.of(Stream.of(reachable).map(MembershipSamples::outsider).toList());
    ClusterView view =
        new ClusterView(
            id(1), 1, Optional.of(RING), List.of(), peers, FeatureLevel.NEWEST, members);
    gossip.replicator = local.ref();
    replicator =
        KIT.spawn(
            OutsiderReplicator.create(
                gossip,
                () -> view,
                List.of(
                    new OutsiderReplicator.Item<>(
                        RingRegistry.KEY, RingRegistry.EMPTY, new MembershipSerializer()))));
    replicator.tell(
        new Replicator.Update<>(
            RingRegistry.KEY, RingRegistry.EMPTY, consistency, client.ref(), known -> known));
    confirm((Replicator.Update<?>) local.receiveMessage());
  }

  private static <A extends ReplicatedData> void confirm(Replicator.Update<A> update) {
    update.replyTo().tell(new Replicator.UpdateSuccess<>(update.key()));
  }

  private void acknowledge(int number, String ring) {
    OutsiderReplicator.Share share =
        (OutsiderReplicator.Share)
            gossip.sent.stream()
                .filter(sent -> sent.to().equals(at(number)))
                .findFirst()
                .orElseThrow()
                .message();
    replicator.tell(
        new OutsiderReplicator.Shared(
            share.write(),
            new OutsiderReplicator.Copy(
                ring, at(number), share.copy().key(), share.copy().value())));
  }

  @Test
  void writeToAllSucceedsOnceEveryOutsiderHasAcknowledged() {
    write(new Replicator.WriteAll(TIMEOUT), 1, 2, 3);
    acknowledge(2, "r");
    acknowledge(3, "r");
    assertThat(client.receiveMessage()).isInstanceOf(Replicator.UpdateSuccess.class);
  }

  @Test
  void repeatedAndForeignAcknowledgementsDoNotCount() {
    write(new Replicator.WriteAll(TIMEOUT), 1, 2, 3);
    acknowledge(2, "r");
    acknowledge(2, "r");
    acknowledge(3, "q");
    VirtualTime.of(KIT.system()).advance(TIMEOUT);
    assertThat(client.receiveMessage()).isInstanceOf(Replicator.UpdateTimeout.class);
  }

  @Test
  void writeToOneOtherNodeNeedsOneAcknowledgement() {
    write(new Replicator.WriteTo(2, TIMEOUT), 1, 2, 3);
    acknowledge(3, "r");
    assertThat(client.receiveMessage()).isInstanceOf(Replicator.UpdateSuccess.class);
  }

  @Test
  void writeOfAnIsolatedNodeFails() {
    write(new Replicator.WriteAll(TIMEOUT), 1);
    assertThat(client.receiveMessage()).isInstanceOf(Replicator.UpdateTimeout.class);
  }
}
