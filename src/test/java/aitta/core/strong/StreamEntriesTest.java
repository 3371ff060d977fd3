package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests how streams are stored. Separate tests compare the stream commands with a real Redis. */
class StreamEntriesTest {
  private static final Key KEY = Key.of("b", "stream");
  private static final Key COPY = Key.of("b", "copy");

  private final DecidedRows decided = new DecidedRows();

  private static void add(StreamEntries stream, int id) {
    stream.add(new StreamId(id, 0), List.of(new byte[] {'f'}, new byte[] {(byte) id}));
  }

  private List<Long> idsOf(Key key) {
    return decided.decide(objects -> {
      List<Long> ids = new ArrayList<>();
      for (Entry entry : objects.stream(key).range(StreamId.ZERO, StreamId.MAX, false)) {
        ids.add(entry.id().millis());
      }
      return ids;
    });
  }

  /**
   * The cost must also stay constant after many entries were trimmed. It would grow if finding the
   * first entry required a scan over the deleted rows.
   */
  @Test
  void appendAndTrimCostDoesNotGrowWithStreamLength() {
    decided.run(objects -> add(objects.stream(KEY), 1));
    long rows = costOfAnother(2);
    decided.run(objects -> {
      for (int i = 3; i < 20_000; i++) {
        add(objects.stream(KEY), i);
      }
      objects.stream(KEY).trim(1_000, null, Long.MAX_VALUE);
    });
    assertThat(costOfAnother(20_000)).isEqualTo(rows);
  }

  private long costOfAnother(int id) {
    Transaction entry = new Transaction(decided, ++decided.entry, decided.millis);
    long before = decided.sought;
    StreamEntries stream = new ObjectStore(entry).stream(KEY);
    add(stream, id);
    stream.trim(stream.count() - 1, null, Long.MAX_VALUE);
    long cost = entry.effects().rows().size() + decided.sought - before;
    decided.apply(entry.effects());
    return cost;
  }

  @Test
  void streamStillExistsAfterItsLastEntryIsRemoved() {
    decided.run(objects -> {
      add(objects.stream(KEY), 1);
      objects.stream(KEY).remove(new StreamId(1, 0));
    });
    decided.run(objects -> {
      assertThat(objects.find(KEY)).isNotNull();
      assertThat(objects.stream(KEY).head().last()).isEqualTo(new StreamId(1, 0));
      add(objects.stream(KEY), 2);
      objects.delete(KEY);
    });
    decided.run(objects -> new Cleaner(objects).clear(100));
    assertThat(decided.ofObjects()).isEmpty();
  }

  @Test
  void streamIsRestoredFromBackupRowsInAnyOrder() {
    decided.run(objects -> {
      for (int i = 1; i < 9; i++) {
        add(objects.stream(KEY), i);
      }
      objects.stream(KEY).remove(new StreamId(4, 0));
      objects.stream(KEY).remove(new StreamId(8, 0));
      objects.stream(KEY).trim(4, null, 9);
    });
    List<Rows.Row> parts = new ArrayList<>();
    SavedObjects.<RuntimeException>visit(
        decided,
        decided.millis,
        (key, version) -> parts.add(new Rows.Row(key.part(), version.versions().get(0).value())));
    Collections.shuffle(parts, new Random(7));
    parts.addAll(parts.subList(0, 3));
    for (Rows.Row part : parts) {
      decided.run(objects -> objects.stream(COPY).restore(part.name(), part.value()));
    }
    assertThat(idsOf(COPY)).isEqualTo(idsOf(KEY)).hasSize(4);
    decided.run(objects -> {
      assertThat(objects.stream(COPY).head()).isEqualTo(objects.stream(KEY).head());
      assertThat(objects.find(COPY).bytes()).isEqualTo(objects.find(KEY).bytes());
    });
  }
}
