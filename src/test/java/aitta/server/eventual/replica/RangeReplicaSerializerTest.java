package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.core.feed.KnownFeedPositions;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.table.Completeness;
import aitta.server.eventual.replica.table.KeyChecksum;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoverySources;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.testing.EventSamples;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RangeReplicaSerializerTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final Map<NodeId, PeerPosition> POSITIONS =
      Map.of(A, new PeerPosition(-7, 300, 2), B, new PeerPosition(8, 0, 1));

  @Test
  void serializedEventsMatchTheCheckedInSamples() throws IOException {
    Key key = Key.of("barn", "rye");
    Siblings siblings = Writes.set(1L << 20, 1, "one");
    ReplicaSet owners = new ReplicaSet(3, 7, List.of(A, B));
    ProposalNumber proposal = new ProposalNumber(5, B);
    Acceptor promised = new Acceptor(owners, proposal, null);
    EventSamples.check(
        new RangeReplicaSerializer(),
        "events-1.properties",
        RangeReplica.Event.class,
        List.of(
            new RangeReplica.VersionsStored(List.of(new KeySiblings(key, siblings)), POSITIONS),
            new TombstoneProtocol.TombstonesCollected(
                new TombstoneCollection(300, -7, List.of(new DeadKey(key, siblings.digest())))),
            new TombstoneProtocol.CollectionsSkipped(57),
            new TombstoneProtocol.CollectionsKept(57),
            new OwnershipProtocol.ReplicaSetPromised(promised),
            new OwnershipProtocol.ReplicaSetAccepted(
                promised.accept(proposal, new ReplicaSet(3, 8, List.of(B))).state()),
            new RecoveryProtocol.RecoveryStateChanged(
                -5, 17, new Completeness.CaughtUp("old", 7), new RecoverySources(A, B, 7), "dir"),
            new RecoveryProtocol.PeerPositionsRecorded(POSITIONS),
            new FeedPositionsRecorded(KnownFeedPositions.NONE.started(7, 9))));
  }

  @Test
  void stateSurvivesEncodingAndDecoding() {
    RangeReplica.State state =
        new RangeReplica.State(
            new RangeStatistics(3, 1 << 20), -5, 17, 4, POSITIONS, 3, new KeyChecksum(true, -9, 8));

    assertThat(RangeReplicaSerializer.decodeState(RangeReplicaSerializer.encodeState(state)))
        .isEqualTo(state);
    assertThat(RangeReplicaSerializer.decodeState(new byte[0])).isEqualTo(RangeReplica.State.EMPTY);
  }

  @Test
  void decodingErrorIdentifiesTheUnknownFormatVersionOrEventType() {
    assertThatThrownBy(() -> RangeReplicaSerializer.decodeState(new byte[] {2, 0}))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("format 2", "format 1");
    assertThatThrownBy(() -> new RangeReplicaSerializer().fromBinary(new byte[1], "other"))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("other");
  }
}
