package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.core.strong.row.Rows.Row;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.peer.message.StrongMessage.FetchObjects;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotReceiverTest {
  private static final NodeId LEADER = new NodeId("leader");
  private static final Position AT = new Position(1, 1, 7);

  private final List<FetchObjects> requests = new ArrayList<>();
  private final Account memory = new Account("storing", 1 << 20);
  private final RaftTransfers transfers = new RaftTransfers(memory, 1_000, 10_000);
  private final NodeClock clock = new NodeClock(() -> 0, () -> 0, Duration.ofDays(1));
  private final Peers peers =
      new Peers(
          new NodeId("self"),
          clock,
          (from, request, deadline, reply) -> {},
          (to, envelope) -> requests.add((FetchObjects) envelope.message()),
          DirectRef::of);
  private final List<SnapshotReceiver> ranges = List.of(receiver(0), receiver(1), receiver(2));
  private final SnapshotReceiver first = ranges.get(0);

  private SnapshotReceiver receiver(int range) {
    return new SnapshotReceiver(
        range,
        peers,
        clock,
        transfers,
        DirectRef.of(resume -> ranges.get(range).resume()),
        millis -> {});
  }

  private static StrongMessage.ObjectsPage chunk(FetchObjects request, Position at, byte... next) {
    List<Row> rows = List.of(new Row(new byte[] {1}, new byte[100]));
    return new StrongMessage.ObjectsPage(request.id(), new SnapshotChunk(at, rows, next).encode());
  }

  private FetchObjects lastRequest() {
    return requests.get(requests.size() - 1);
  }

  @Test
  void chunkIsAcceptedHoweverOftenItsRequestWasRepeated() {
    first.begin(LEADER);
    for (int timeouts = 0; timeouts < 10; timeouts++) {
      first.onTimeout();
    }
    first.take(chunk(requests.get(0), AT));
    assertThat(first.isCompleteWith(first.part())).isTrue();
    assertThat(memory.used()).isZero();
    assertThat(peers.openCount()).isZero();
  }

  @Test
  void nextChunkTravelsWhileThePreviousOneIsWrittenButNoThirdOne() {
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, (byte) 2));
    first.take(chunk(lastRequest(), AT, (byte) 3));
    assertThat(lastRequest().from()).containsExactly(2);
    assertThat(memory.used()).isGreaterThan(200);

    assertThat(first.isCompleteWith(first.part())).isFalse();
    assertThat(lastRequest().from()).containsExactly(3);
  }

  @Test
  void thirdTransferWaitsForAsLongAsTheOthersMakeProgress() {
    ranges.forEach(receiver -> receiver.begin(LEADER));
    for (int timeouts = 0; timeouts < 10; timeouts++) {
      first.onTimeout();
      first.take(new PeerMessage.InProgress(lastRequest().id(), 0, ClientContext.NOTHING));
    }
    assertThat(requests).extracting(FetchObjects::range).doesNotContain(2);

    first.onTimeout();
    first.onTimeout();
    assertThat(lastRequest().range()).isEqualTo(2);
  }

  @Test
  void transferContinuesWhenTheSameLeaderIsFoundAgain() {
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, (byte) 2));
    first.begin(LEADER);
    assertThat(lastRequest().from()).containsExactly(2);

    first.begin(new NodeId("other"));
    assertThat(lastRequest().from()).isEmpty();
    assertThat(first.part()).isNull();
  }

  @Test
  void chunkOfAnotherSnapshotMakesTheTransferStartOver() {
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, (byte) 2));
    first.take(chunk(lastRequest(), new Position(1, 1, 8)));
    assertThat(first.part()).isNull();
    first.onTimeout();
    assertThat(lastRequest().from()).isEmpty();
  }
}
