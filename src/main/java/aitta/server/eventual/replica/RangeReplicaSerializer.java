package aitta.server.eventual.replica;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.core.feed.KnownFeedPositions;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.cluster.peer.message.RangeMessage.KeySiblings;
import aitta.server.eventual.replica.OwnershipProtocol.ReplicaSetAccepted;
import aitta.server.eventual.replica.OwnershipProtocol.ReplicaSetPromised;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplica.State;
import aitta.server.eventual.replica.RangeReplica.VersionsStored;
import aitta.server.eventual.replica.RecoveryProtocol.PeerPositionsRecorded;
import aitta.server.eventual.replica.RecoveryProtocol.RecoveryStateChanged;
import aitta.server.eventual.replica.TombstoneProtocol.CollectionsKept;
import aitta.server.eventual.replica.TombstoneProtocol.CollectionsSkipped;
import aitta.server.eventual.replica.TombstoneProtocol.TombstonesCollected;
import aitta.server.eventual.replica.table.Completeness;
import aitta.server.eventual.replica.table.KeyChecksum;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoverySources;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.support.serialization.ManifestSerializer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the events of a {@link RangeReplica} for the journal, and its state for the table.
 * Manifests and formats are stable. Decoding ignores trailing bytes, so that later releases can
 * append fields.
 */
public final class RangeReplicaSerializer extends ManifestSerializer {
  private static final int FORMAT = 1;

  public RangeReplicaSerializer() {
    super(
        7_600_011,
        List.of(
            new Format<>(
                "versions-stored",
                VersionsStored.class,
                event -> writeVersions(event).toBytes(),
                RangeReplicaSerializer::decodeVersions),
            new Format<>(
                "tombstones-collected",
                TombstonesCollected.class,
                event -> event.collection().encode(),
                bytes -> new TombstonesCollected(TombstoneCollection.decode(bytes))),
            new Format<>(
                "collections-skipped",
                CollectionsSkipped.class,
                event -> output(16).putVarint(event.number()).toBytes(),
                bytes -> new CollectionsSkipped(input(bytes).getVarint())),
            new Format<>(
                "collections-kept",
                CollectionsKept.class,
                event -> output(16).putVarint(event.from()).toBytes(),
                bytes -> new CollectionsKept(input(bytes).getVarint())),
            new Format<>(
                "replica-set-promised",
                ReplicaSetPromised.class,
                event -> ColdFormat.RECORDS.encode(event.acceptor(), Acceptor.class),
                bytes -> new ReplicaSetPromised(ColdFormat.RECORDS.decode(bytes, Acceptor.class))),
            new Format<>(
                "replica-set-accepted",
                ReplicaSetAccepted.class,
                event -> ColdFormat.RECORDS.encode(event.acceptor(), Acceptor.class),
                bytes -> new ReplicaSetAccepted(ColdFormat.RECORDS.decode(bytes, Acceptor.class))),
            new Format<>(
                "recovery-state-changed",
                RecoveryStateChanged.class,
                RangeReplicaSerializer::encodeRecovery,
                RangeReplicaSerializer::decodeRecovery),
            new Format<>(
                "peer-positions-recorded",
                PeerPositionsRecorded.class,
                event -> writePositions(event.peerPositions(), output(128)).toBytes(),
                bytes -> new PeerPositionsRecorded(readPositions(input(bytes)))),
            new Format<>(
                "feed-positions-recorded",
                FeedPositionsRecorded.class,
                event -> event.places().encode(),
                bytes -> new FeedPositionsRecorded(KnownFeedPositions.decode(bytes)))));
  }

  @Override
  public Rope toRope(Object event) {
    return event instanceof VersionsStored stored
        ? writeVersions(stored).toRope()
        : super.toRope(event);
  }

  private static Output output(long expectedBytes) {
    return new Output(Math.toIntExact(expectedBytes)).putByte(FORMAT);
  }

  private static Input input(byte[] bytes) {
    return new Input(bytes).expectFormat(FORMAT, "a replica's event");
  }

  private static Output writeVersions(VersionsStored event) {
    Output out = output(256).putVarint(event.keys().size());
    for (KeySiblings key : event.keys()) {
      key.key().writeTo(out);
      SiblingsFormat.write(key.siblings(), out);
    }
    return writePositions(event.peerPositions(), out);
  }

  private static VersionsStored decodeVersions(byte[] bytes) {
    Input in = input(bytes);
    List<KeySiblings> keys =
        in.getList(8, () -> new KeySiblings(Key.readFrom(in), SiblingsFormat.read(in)));
    return new VersionsStored(List.copyOf(keys), readPositions(in));
  }

  private static byte[] encodeRecovery(RecoveryStateChanged event) {
    Output out = output(128).putLong(event.incarnation()).putVarint(event.unverifiedSeqNr());
    writeRow(event.completeness().toRow(), out.putString(event.directoryId()));
    writeRow(event.sources().row(event.directoryId()).value(), out);
    return out.toBytes();
  }

  private static RecoveryStateChanged decodeRecovery(byte[] bytes) {
    Input in = input(bytes);
    long incarnation = in.getLong();
    long unverifiedSeqNr = in.getVarint();
    String directoryId = in.getString();
    Completeness completeness = Completeness.ofRow(readRow(in));
    RecoverySources sources = RecoverySources.decode(readRow(in), directoryId);
    return new RecoveryStateChanged(
        incarnation, unverifiedSeqNr, completeness, sources, directoryId);
  }

  private static void writeRow(byte @Nullable [] row, Output out) {
    if (row == null) {
      out.putByte(0);
    } else {
      out.putByte(1).putBytes(row);
    }
  }

  private static byte @Nullable [] readRow(Input in) {
    return in.getByte() == 0 ? null : in.getBytes();
  }

  /**
   * Encodes the state. The result is at most about 1,400 bytes, for 15 peers with names of the
   * maximum length.
   */
  public static byte[] encodeState(State state) {
    Output out = output(64 + 32L * state.peerPositions().size());
    out.putVarint(state.statistics().keys()).putVarint(state.statistics().bytes());
    out.putLong(state.incarnation()).putVarint(state.unverifiedSeqNr());
    writePositions(state.peerPositions(), out.putVarint(state.collections()));
    KeyChecksum checksum = state.checksum();
    if (checksum.isKnown()) {
      // Release 1.1.0 drops these fields with its first write, so they cannot become stale.
      out.putVarint(state.keptFrom()).putByte(1);
      return out.putLong(checksum.sum()).putLong(checksum.newest()).toBytes();
    }
    return (state.keptFrom() == 0 ? out : out.putVarint(state.keptFrom())).toBytes();
  }

  /**
   * Decodes the state that is stored with a table's last applied sequence number. An empty array
   * yields the empty state.
   *
   * @throws MalformedException if the bytes are damaged or have an unknown format
   */
  public static State decodeState(byte[] note) {
    if (note.length == 0) {
      return State.EMPTY;
    }
    Input in = new Input(note).expectFormat(FORMAT, "a replica's state");
    RangeStatistics statistics = new RangeStatistics(in.getVarint(), in.getVarint());
    long incarnation = in.getLong();
    return new State(
        statistics,
        incarnation,
        in.optional().getVarint(),
        in.getVarint(),
        readPositions(in),
        in.optional().getVarint(),
        new KeyChecksum(in.getByte() == 1, in.getLong(), in.getLong()));
  }

  private static Output writePositions(Map<NodeId, PeerPosition> positions, Output out) {
    out.putVarint(positions.size());
    NodeId[] peers = positions.keySet().toArray(new NodeId[positions.size()]);
    Arrays.sort(peers);
    for (NodeId peer : peers) {
      PeerPosition position = Objects.requireNonNull(positions.get(peer));
      out.putString(peer.value()).putLong(position.incarnation());
      out.putVarint(position.seqNr()).putVarint(position.incarnationCount());
    }
    return out;
  }

  private static Map<NodeId, PeerPosition> readPositions(Input in) {
    Map<NodeId, PeerPosition> positions = new HashMap<>();
    for (int left = in.getCount(11); left > 0; left--) {
      try {
        NodeId peer = new NodeId(in.getString());
        positions.put(peer, new PeerPosition(in.getLong(), in.getVarint(), in.getVarint()));
      } catch (IllegalArgumentException e) {
        throw new MalformedException(e.getMessage());
      }
    }
    return Map.copyOf(positions);
  }
}
