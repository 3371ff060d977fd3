package aitta.server.eventual.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.PeerPositions;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.RangeReplicaSerializer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Pins format 1 of a replica's metadata and index rows. Every later release must still be able to
 * read these bytes.
 */
class KeptFormatsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");

  private static byte[] bytes(String... hex) {
    return HexFormat.of().parseHex(String.join("", hex));
  }

  @Test
  void replicaStateFormatIsStable() {
    RangeReplica.State note =
        new RangeReplica.State(
            new RangeStatistics(3, 300),
            -5,
            17,
            4,
            Map.of(A, new PeerPosition(11, 5, 1)),
            0,
            KeyChecksum.UNKNOWN);
    byte[] kept =
        bytes("0103ac02", "fffffffffffffffb", "110401", "0161", "000000000000000b", "0501");
    assertThat(RangeReplicaSerializer.encodeState(note)).isEqualTo(kept);
    assertThat(RangeReplicaSerializer.decodeState(kept)).isEqualTo(note);
  }

  @Test
  void storageFormatOfPeerSequenceNumbersIsStable() {
    PeerPositions positions = new PeerPositions();
    positions.record(3, A, 11, 5);
    byte[] kept = bytes("9fbf03bf61619f0b0501ffffffff");
    assertThat(positions.encode()).isEqualTo(kept);
    PeerPositions restored = new PeerPositions();
    restored.restore(kept);
    assertThat(restored.of(3)).isEqualTo(positions.of(3));
  }

  @Test
  void storageFormatOfPaxosAcceptorStateIsStable() {
    ProposalNumber proposal = new ProposalNumber(1L << 40, B);
    ReplicaSet next = new ReplicaSet(300, 8, List.of(B));
    Acceptor sealed =
        new Acceptor(
            new ReplicaSet(300, 7, List.of(A, B)),
            proposal,
            new AcceptedReplicaSet(proposal, next));
    byte[] kept =
        bytes(
            "9f9f19012c0782420161420162ff9f1b0000010000000000420162ff9f9f1b00000100",
            "00000000420162ff9f19012c0881420162ffffff");
    byte[] withOwnersBefore =
        bytes(
            "9f9f19012c078242016142016280ff9f1b0000010000000000420162ff9f9f1b00000100",
            "00000000420162ff9f19012c088142016280ffffff");
    assertThat(ColdFormat.RECORDS.encode(sealed, Acceptor.class)).isEqualTo(withOwnersBefore);
    assertThat(ColdFormat.RECORDS.decode(kept, Acceptor.class)).isEqualTo(sealed);
  }

  @Test
  void storageFormatOfTheNodesToRecoverFromIsStable() {
    RecoverySources sources = new RecoverySources(A, B, 7);
    byte[] kept = bytes("01", "03646972", "0161", "0162", "07");
    assertThat(sources.row("dir").value()).isEqualTo(kept);
    assertThat(RecoverySources.decode(kept, "dir")).isEqualTo(sources);
  }

  @Test
  void bucketSizeFormatIsStable() {
    RangeStatistics size = new RangeStatistics(3, 300);
    assertThat(size.encode()).isEqualTo(bytes("03ac02"));
    assertThat(RangeStatistics.decode(bytes("03ac02"))).isEqualTo(size);
    assertThat(RowNames.size(RowNames.sizeUntil("barn", 0)))
        .isEqualTo(bytes("0062", "6261726e", "00"));
    assertThat(RowNames.conflict(RowNames.of(Key.of("barn", "rye"))))
        .isEqualTo(bytes("0073", "6261726e", "00", "727965"));
  }

  @Test
  void storageFormatOfTombstoneGarbageCollectionRecordsIsStable() {
    DeadKey rye = new DeadKey(Key.of("barn", "rye"), Siblings.EMPTY.digest());
    TombstoneCollection collection = new TombstoneCollection(300, -7, List.of(rye));
    byte[] kept = bytes("9f19012c26819f4a046261726e03727965004400000000ffff");
    assertThat(collection.encode()).isEqualTo(kept);
    assertThat(TombstoneCollection.decode(kept)).isEqualTo(collection);
  }
}
