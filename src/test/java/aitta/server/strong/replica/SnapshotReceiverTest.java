package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.cluster.peer.message.StrongMessage.FetchObjects;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.RateLimiter;
import aitta.testing.DirectRef;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotReceiverTest {
  private static final NodeId LEADER = new NodeId("leader");
  private static final Position AT = new Position(1, 1, 7);
  private static final long RESERVE = 1_000;

  private final List<FetchObjects> requests = new ArrayList<>();
  private final Account memory = new Account("storing", 1 << 20);
  private final RaftTransfers transfers =
      new RaftTransfers(memory, 1_000, 10_000, new RateLimiter(() -> 400, 0));
  private final NodeClock clock = new NodeClock(() -> 0, () -> this.nanos, Duration.ofDays(1));
  private final Peers peers =
      new Peers(
          new NodeId("self"),
          clock,
          (from, request, deadline, reply) -> {},
          (to, envelope) -> requests.add((FetchObjects) envelope.message()),
          DirectRef::of);
  @TempDir private Path directory;
  private StateStore store;
  private long freeBytes = 2 * RESERVE;
  private long timerMillis;
  private long nanos;
  private Set<Integer> learners = Set.of();
  private List<SnapshotReceiver> ranges;
  private SnapshotReceiver first;

  @BeforeEach
  void open() {
    store = StateStore.open(directory, StateSettings.defaults());
    ranges = List.of(receiver(0), receiver(1), receiver(2));
    first = ranges.get(0);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private boolean hasRows() {
    try (RowScan scan = store.scan(TableId.log(0), new byte[0], null)) {
      return scan.next();
    }
  }

  private static byte[] row(int number) {
    return new byte[] {0, 'S', (byte) number};
  }

  private SnapshotReceiver receiver(int range) {
    RowStore rows =
        (RowStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RowStore.class},
                (proxy, method, arguments) ->
                    method.getName().equals("diskSpace")
                        ? new DiskSpace(freeBytes, 10 * RESERVE, RESERVE)
                        : method.invoke(store, arguments));
    return new SnapshotReceiver(
        new StagedSnapshot(new LogRepair(TableId.log(range), rows)),
        peers,
        clock,
        transfers,
        () -> learners.contains(range),
        DirectRef.of(resume -> ranges.get(range).resume()),
        millis -> timerMillis = millis);
  }

  private static StrongMessage.ObjectsPage chunk(FetchObjects request, Position at, byte... next) {
    List<Row> rows = List.of(new Row(Layout.OBJECTS, new byte[100]));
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
    first.onInstalled(first.part());
    assertThat(hasRows()).isFalse();
    assertThat(memory.used()).isZero();
    assertThat(peers.openCount()).isZero();
  }

  @Test
  void installationBeginsAfterTheLastChunkAndOutlastsItsLeader() {
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, row(2)));
    assertThat(first.part()).isNull();
    first.take(chunk(lastRequest(), AT));
    assertThat(first.part().from()).isEmpty();
    assertThat(memory.used()).isGreaterThan(100);

    first.begin(new NodeId("other"));
    first.onInstalled(first.part());
    assertThat(first.part().from()).isEqualTo(row(2));
    assertThat(requests).extracting(FetchObjects::from).containsExactly(new byte[0], row(2));
  }

  /** Delivers a whole snapshot, whose chunks have slightly more than 100 bytes each. */
  private void deliver(SnapshotReceiver receiver, int chunks) {
    for (int next = 1; next <= chunks; next++) {
      receiver.take(chunk(lastRequest(), AT, next < chunks ? row(next) : new byte[0]));
    }
  }

  @Test
  void fullDiskDropsALargeSnapshotAndLaterAcceptsASmallOne() {
    freeBytes = RESERVE - 1;
    first.begin(LEADER);
    deliver(first, 6);
    assertThat(first.part()).isNull();
    assertThat(hasRows()).isFalse();
    assertThat(timerMillis).isGreaterThan(SnapshotSender.IDLE_MILLIS);

    requests.clear();
    first.begin(LEADER);
    first.resume();
    assertThat(requests).isEmpty();

    first.onTimeout();
    assertThat(lastRequest().from()).isEmpty();
    deliver(first, 1);
    assertThat(first.part()).isNotNull();
  }

  @Test
  void largeSnapshotsShareTheSpaceAboveTheReserve() {
    first.begin(LEADER);
    deliver(first, 6);
    assertThat(first.part()).isNotNull();

    SnapshotReceiver second = ranges.get(1);
    second.begin(LEADER);
    deliver(second, 6);
    assertThat(second.part()).isNull();
    ranges.get(2).begin(LEADER);
    assertThat(lastRequest().range()).as("the range that gets the free slot").isEqualTo(2);

    first.end();
    second.onTimeout();
    deliver(second, 6);
    assertThat(second.part()).isNotNull();
  }

  @Test
  void chunksAreDeletedWithoutBeingRead() throws IOException {
    StagedSnapshot staged = new StagedSnapshot(new LogRepair(TableId.log(0), store));
    byte[] chunk = new byte[1 << 20];
    new Random(1).nextBytes(chunk);
    staged.put(new byte[0], chunk);
    store.flush();
    try (DirectoryStream<Path> blobs = Files.newDirectoryStream(directory, "*.blob")) {
      Files.write(blobs.iterator().next(), new byte[0]);
    }

    staged.delete();

    assertThat(hasRows()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "true, COPYING, 3, true",
    "false, COPYING, 3, false",
    "true, WHOLE, 3, false",
    "true, COPYING, 8, false"
  })
  void restartContinuesAnInstallationAndDeletesAllOtherChunks(
      boolean isComplete, HardState.Table table, long applied, boolean continues) {
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, row(2)));
    first.take(chunk(lastRequest(), AT, isComplete ? new byte[0] : row(3)));
    first.close();

    SnapshotReceiver restarted = receiver(0);
    Position tableAt = new Position(1, 1, applied);
    restarted.recover(new HardState(1, 1, null, tableAt, table, HardState.Loss.NONE), tableAt);
    assertThat(restarted.part() != null).isEqualTo(continues);
    assertThat(hasRows()).isEqualTo(continues);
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
    first.take(chunk(lastRequest(), AT, row(2)));
    first.begin(LEADER);
    assertThat(lastRequest().from()).isEqualTo(row(2));

    first.begin(new NodeId("other"));
    assertThat(lastRequest().from()).isEmpty();
    assertThat(hasRows()).isFalse();
  }

  @Test
  void chunkOfAnotherSnapshotMakesTheTransferStartOver() {
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, row(2)));
    first.take(chunk(lastRequest(), new Position(1, 1, 8)));
    assertThat(first.part()).isNull();
    first.onTimeout();
    assertThat(lastRequest().from()).isEmpty();
  }

  @Test
  void learnersWaitForTheHandoffRateButDelayNoOwner() {
    learners = Set.of(0, 1);
    freeBytes = 10 * RESERVE;
    first.begin(LEADER);
    first.take(chunk(lastRequest(), AT, row(2)));
    ranges.get(1).begin(LEADER);
    ranges.get(2).begin(LEADER);
    first.onTimeout();
    assertThat(requests).extracting(FetchObjects::range).containsExactly(0, 2);

    nanos += Duration.ofMillis(timerMillis).toNanos();
    first.onTimeout();
    assertThat(lastRequest().from()).isEqualTo(row(2));
  }

  @Test
  void learnerLeavesSpaceForClientsThatAnOwnerMayTake() {
    learners = Set.of(0);
    for (SnapshotReceiver receiver : ranges.subList(0, 2)) {
      receiver.begin(LEADER);
      deliver(receiver, 1);
    }
    assertThat(first.part()).isNull();
    assertThat(transfers.missingBytes).containsOnlyKeys(0);
    assertThat(ranges.get(1).part()).isNotNull();
  }

  @Test
  void learnerOfAnEmptyRangeDoesNotWaitForSpace() {
    learners = Set.of(0);
    freeBytes = RESERVE;
    first.begin(LEADER);
    SnapshotChunk metadata =
        new SnapshotChunk(AT, List.of(new Row(row('y'), new byte[8])), new byte[0]);
    first.take(new StrongMessage.ObjectsPage(lastRequest().id(), metadata.encode()));
    assertThat(first.part()).isNotNull();
  }
}
