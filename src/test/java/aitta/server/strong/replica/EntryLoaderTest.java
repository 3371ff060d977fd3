package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.raft.Position;
import aitta.core.raft.StoredEntries.Request;
import aitta.server.cluster.peer.Peers;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Corruptions;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableRows;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftTable;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.server.support.throttle.RateLimiter;
import aitta.testing.DirectRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryLoaderTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final int ENTRY_BYTES = 1_000;
  private static final int MIN_BATCH_BYTES = 4_000;
  private static final int MAX_BATCH_BYTES = 12_000;

  private long nanos;
  private long applied;
  private boolean isDamaged;
  private boolean isMissing;
  private final List<Integer> woken = new ArrayList<>();
  private final Account memory = new Account("storing", 1 << 20);
  private final RaftTransfers transfers =
      new RaftTransfers(
          memory, MIN_BATCH_BYTES, MAX_BATCH_BYTES, new RateLimiter(() -> Long.MAX_VALUE, 0));
  private final NodeClock clock = new NodeClock(() -> 0, () -> nanos, Duration.ofDays(1));
  private final Peers peers =
      new Peers(
          new NodeId("a"),
          clock,
          (from, request, deadline, reply) -> {},
          (to, envelope) -> true,
          DirectRef::of);
  private final List<EntryLoader> ranges = List.of(loader(0), loader(1), loader(2));

  /** A table with an endless log. */
  private final class Log implements TableRows {
    @Override
    public byte[] get(TableId table, byte[] row) {
      if (isDamaged) {
        throw Corruptions.of(table);
      } else if (isMissing) {
        return null;
      }
      Position at = new Position(1, 1, ByteBuffer.wrap(row).getLong(row.length - Long.BYTES));
      return RaftTable.putEntry(new Entry(at, new Change(Rope.of(new byte[ENTRY_BYTES])))).value();
    }

    @Override
    public RowScan scan(TableId table, byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }
  }

  private EntryLoader loader(int range) {
    RaftTable rows = new RaftTable(TableId.log(range), new Log());
    return new EntryLoader(rows, transfers, peers, clock, () -> applied, () -> woken.add(range));
  }

  private static Request entries(long after, long upTo) {
    return new Request(after, upTo, (upTo - after) * ENTRY_BYTES);
  }

  /** Acts as a leader whose follower lacks this many entries, and returns how many it sends. */
  private int send(int range, NodeId follower, long missing) {
    EntryLoader loader = ranges.get(range);
    List<Entry> loaded = loader.loadToSend(follower, entries(0, missing));
    loader.sent(follower, new Message(1, 1, new Message.Append(Position.START, loaded, 0, 0)));
    loader.endInput(true);
    return loaded.size();
  }

  @Test
  void longBacklogIsAppliedInBatchesOfLimitedSize() {
    EntryLoader loader = ranges.get(0);
    assertThat(loader.loadToApply(entries(0, 1_000_000))).hasSize(10);
    assertThat(loader.loadToApply(entries(10, 1_000_000))).isEmpty();
    assertThat(memory.used()).isBetween(10L * ENTRY_BYTES, 2L * MAX_BATCH_BYTES);
    assertThat(loader.isApplyUrgent()).isTrue();

    loader.batchStarted();
    loader.batchWritten();

    assertThat(memory.used()).isZero();
    assertThat(woken).containsExactly(0);
    assertThat(loader.loadToApply(entries(10, 1_000_000))).hasSize(10);
  }

  @Test
  void nothingIsLoadedUntilTheAccountHasRoom() {
    Permit other = memory.newPermit();
    other.adjust(memory.capacity());
    assertThat(ranges.get(0).loadToApply(entries(0, 1))).isEmpty();
    ranges.get(0).endInput(true);
    assertThat(send(1, B, 1)).isZero();

    other.release();

    assertThat(woken).containsExactly(0, 1);
    assertThat(ranges.get(0).loadToApply(entries(0, 1))).hasSize(1);
    assertThat(send(1, B, 1)).isEqualTo(1);
    ranges.get(0).close();
    assertThat(memory.used()).isZero();
  }

  @Test
  void memoryThatIsNoLongerNeededWhenItIsGrantedIsReturned() {
    Permit other = memory.newPermit();
    other.adjust(memory.capacity());
    assertThat(send(0, B, 1)).isZero();
    other.release();
    ranges.get(0).endInput(false);
    assertThat(memory.used()).isZero();
  }

  @Test
  void rangesTakeTurnsToSendOldEntriesToOneFollower() {
    assertThat(List.of(send(0, B, 100), send(1, B, 100), send(2, B, 100))).containsExactly(3, 3, 0);
    assertThat(ranges.get(0).inTransitUpTo(B, 1)).isEqualTo(3);

    ranges.get(0).received(B, new Message.Appended(3));

    assertThat(woken).containsExactly(2);
    assertThat(send(0, B, 100)).isZero();
    assertThat(send(2, B, 100)).isPositive();
  }

  @Test
  void followerThatCatchesUpDelaysNeitherOtherFollowersNorShortBacklogs() {
    send(0, B, 100);
    send(1, B, 100);
    assertThat(send(2, C, 100)).isPositive();
    assertThat(send(2, B, 2)).isEqualTo(2);
  }

  @Test
  void batchThatIsNeverAcknowledgedLosesItsTurnAndMayBeRepeated() {
    assertThat(List.of(send(0, B, 100), send(1, B, 100), send(2, B, 100))).containsExactly(3, 3, 0);
    nanos += Duration.ofSeconds(1).toNanos();
    ranges.get(0).endInput(true);
    assertThat(woken).containsExactly(2);
    assertThat(ranges.get(0).inTransitUpTo(B, 1)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damagedOrMissingEntriesAreReportedInsteadOfStoppingTheLeader(boolean missing) {
    isMissing = missing;
    isDamaged = !missing;
    applied = 99;
    assertThat(send(0, B, 100)).isZero();
    assertThat(ranges.get(0).damagedIndex()).isEqualTo(99);
    assertThat(memory.used()).isZero();
  }

  @Test
  void damagedEntryThatIsNotAppliedStopsTheLeader() {
    isDamaged = true;
    assertThatThrownBy(() -> send(0, B, 1)).isInstanceOf(CorruptionException.class);
  }
}
