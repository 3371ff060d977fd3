package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BufferedRowsTest {
  private static final int ENTRY_BYTES = 64 << 10;
  private static final byte[] NOTE = {};
  private static final List<RowChange> KIBIBYTE =
      List.of(RowChange.put(new byte[1], new byte[1024]));

  private static int eventsThatFit(List<RowChange> event, int tables) {
    int events = 0;
    for (BufferedRows held = BufferedRows.NONE.with(event);
        !held.exceedsLimit(tables, 0);
        events++) {
      held = held.with(event);
    }
    return events;
  }

  @Test
  void bufferSizeLimitPerTableShrinksAsTableCountGrows() {
    assertThat(eventsThatFit(KIBIBYTE, 128)).isEqualTo(25);
    assertThat(eventsThatFit(KIBIBYTE, 4096)).isEqualTo(3);
    assertThat(eventsThatFit(KIBIBYTE, 65536)).isZero();
  }

  @Test
  void eventsThatChangeNoRowsStillCountTowardsTheWriteBufferLimit() {
    assertThat(eventsThatFit(List.of(), 1)).isEqualTo(128);
  }

  @Test
  void mostShortLivedRaftLogEntriesNeverReachRocksDb(@TempDir Path directory) {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      long empty = store.statistics().memtableBytes();
      for (int index = 1; index <= 200; index++) {
        RowChange entry = RowChange.put(row(index), new byte[ENTRY_BYTES]);
        store.apply(TableId.log(0), index, List.of(RowChange.delete(row(index - 1)), entry), NOTE);
      }
      assertThat(store.statistics().memtableBytes() - empty).isLessThan(50L * ENTRY_BYTES);
      assertThat(store.get(TableId.log(0), row(199))).isNull();
      assertThat(store.get(TableId.log(0), row(200))).hasSize(ENTRY_BYTES);
    }
  }

  @Test
  void droppingARaftLogFreesBufferMemoryForOtherRaftLogs(@TempDir Path directory) {
    List<RowChange> entry = List.of(RowChange.put(row(1), new byte[900 << 10]));
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      for (int range = 0; range < 20; range++) {
        store.apply(TableId.log(range), 1, entry, NOTE);
      }
      long written = store.statistics().memtableBytes();
      assertThat(written).isBetween(1L << 20, 4L << 20);
      store.drop(TableId.log(0));
      store.apply(TableId.log(20), 1, entry, NOTE);
      assertThat(store.statistics().memtableBytes() - written).isLessThan(900 << 10);
    }
  }

  private static byte[] row(int index) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(index).array();
  }
}
