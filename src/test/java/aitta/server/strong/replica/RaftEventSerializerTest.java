package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Message;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Position;
import aitta.core.raft.Promise;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.strong.replica.RaftReplica.EntriesAppended;
import aitta.server.strong.replica.RaftReplica.EntriesApplied;
import aitta.server.strong.replica.RaftReplica.EntriesTruncated;
import aitta.server.strong.replica.RaftReplica.Event;
import aitta.server.strong.replica.RaftReplica.EventBatch;
import aitta.server.strong.replica.RaftReplica.LogCompacted;
import aitta.server.strong.replica.RaftReplica.LossRecorded;
import aitta.server.strong.replica.RaftReplica.ObjectsDiscarded;
import aitta.server.strong.replica.RaftReplica.PromisesRecorded;
import aitta.server.strong.replica.RaftReplica.SnapshotChunkInstalled;
import aitta.server.strong.replica.RaftReplica.SnapshotCompleted;
import aitta.server.strong.replica.RaftReplica.TermAndVoteRecorded;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftFormat;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each event's encoding matches its sample in {@code raft-events.txt}, so that existing
 * journals stay readable.
 */
class RaftEventSerializerTest {
  private static final NodeId NODE = new NodeId("a");
  private static final Position AT = new Position(1, 2, 3);
  private static final HardState STATE =
      new HardState(1, 2, NODE, Position.START, HardState.Table.WHOLE, HardState.Loss.NONE);
  private static final List<RowChange> ROWS =
      List.of(RowChange.put(new byte[] {1}, new byte[] {2, 3}), RowChange.delete(new byte[] {4}));

  private final RaftEventSerializer serializer = new RaftEventSerializer();

  static List<Event> events() {
    return List.of(
        new TermAndVoteRecorded(STATE),
        new EntriesAppended(List.of(new Entry(AT, new Change(Rope.of(new byte[] {7, 8}))))),
        new EntriesTruncated(5),
        new EntriesApplied(300),
        new LogCompacted(AT),
        new PromisesRecorded(Map.of(NODE, new Promise(2, true, 3))),
        new LossRecorded(9),
        new SnapshotChunkInstalled(ROWS),
        new SnapshotCompleted(AT),
        new ObjectsDiscarded(List.of(new byte[] {4})));
  }

  @Test
  void salvageEventsOfEarlierReleasesAreStillReplayed() throws Exception {
    assertThat(serializer.fromBinary(sample("SalvageCompleted"), "raft-events"))
        .isEqualTo(new EventBatch(List.of(new TermAndVoteRecorded(STATE))));
    assertThat(serializer.toBinary(serializer.fromBinary(sample("ObjectsSalvaged"), "raft-events")))
        .isEqualTo(sample("SnapshotChunkInstalled"));
  }

  @Test
  void earlierReleaseReadsEveryLossAsLostAndEveryIncompleteTableAsCopying() {
    for (HardState.Table table : HardState.Table.values()) {
      for (HardState.Loss loss : HardState.Loss.values()) {
        HardState state = STATE.table(table).lost(loss);
        byte[] encoded = RaftFormat.encode(state);
        assertThat(RaftFormat.readState(new Input(encoded))).isEqualTo(state);

        Input earlier = new Input(encoded);
        assertThat((int) earlier.getVarint()).isEqualTo(STATE.epoch());
        assertThat(earlier.getRaw(earlier.remaining()))
            .containsExactly(
                2, 1, 'a', 0, 0, 0, Math.min(1, table.ordinal()), state.isLost() ? 1 : 0);
      }
    }
  }

  @Test
  void recoveryResponseOfAnEarlierReleaseIsAPrefixOfTheCurrentOne() {
    Holdings has = new Holdings(AT, new Position(1, 2, 1), new Position(1, 2, 9));
    Message message =
        new Message(1, 2, new RecoveryResponse(7, AT, has, true, HardState.Loss.COPIED));
    Rope encoded = RaftFormat.encode(message);
    assertThat(RaftFormat.decodeMessage(encoded)).isEqualTo(message);

    byte[] earlier = HexFormat.of().parseHex("01020a000000000000000701020301020303");
    assertThat(encoded.toBytes()).startsWith(earlier);
    assertThat(RaftFormat.decodeMessage(Rope.of(earlier)).body())
        .isEqualTo(new RecoveryResponse(7, AT, Holdings.of(AT), true, HardState.Loss.SUSPECTED));
  }

  private static byte[] sample(Event event) throws IOException {
    return sample(event.getClass().getSimpleName());
  }

  private static byte[] sample(String name) throws IOException {
    Properties samples = new Properties();
    try (var in = RaftEventSerializerTest.class.getResourceAsStream("raft-events.txt")) {
      samples.load(in);
    }
    return HexFormat.of().parseHex(samples.getProperty(name));
  }

  @Test
  void everyEventTypeHasASerializationSample() {
    assertThat(events())
        .<Class<?>>map(Event::getClass)
        .containsExactlyInAnyOrder(Event.class.getPermittedSubclasses());
  }

  @ParameterizedTest
  @MethodSource("events")
  void serializedEventMatchesItsCheckedInSample(Event event) throws IOException {
    EventBatch batch = new EventBatch(List.of(event));
    assertThat(serializer.identifier()).isEqualTo(7_600_013);
    assertThat(serializer.manifest(batch)).isEqualTo("raft-events");
    assertThat(serializer.toBinary(batch)).isEqualTo(sample(event));
    assertThat(serializer.fromBinary(sample(event), "raft-events"))
        .usingRecursiveComparison()
        .withStrictTypeChecking()
        .withEqualsForType(Rope::equals, Rope.class)
        .isEqualTo(batch);
  }

  @Test
  void fieldsAddedByLaterVersionsAreSkipped() {
    byte[] grown = HexFormat.of().parseHex("0102" + "030502ffff" + "040700");
    assertThat(serializer.fromBinary(grown, "raft-events"))
        .isEqualTo(new EventBatch(List.of(new EntriesTruncated(5), new EntriesApplied(7))));
  }

  @Test
  void unknownEventIsRejected() {
    assertThatThrownBy(() -> serializer.fromBinary(new byte[] {1, 1, 99, 0}, "raft-events"))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("99");
  }
}
