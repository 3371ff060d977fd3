package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedHintsTest {
  private static final int RANGES = 16;

  @TempDir Path home;

  /** The index holds no range, some ranges but not others, a few at a time, or all of them. */
  @ParameterizedTest
  @ValueSource(longs = {0, 450, 2_000, Long.MAX_VALUE})
  void visitsEachHintOfARangeOnceWhateverTheSizeOfTheIndex(long maxIndexBytes) {
    List<Key> keys = IntStream.range(0, 100).mapToObj(i -> Key.of("barn", "k" + i)).toList();
    Hint hint = new Hint(1, Siblings.of(Version.tombstone(new Dot(-5, 1), 1, false)));
    List<RowChange> rows = new ArrayList<>();
    keys.forEach(
        key -> rows.add(RowChange.put(new HintId(new NodeId("a"), key).row(), hint.encode())));
    rows.add(RowChange.put(new HintId(new NodeId("b"), keys.get(0)).row(), Hint.DELETED.encode()));

    try (StateStore store = StateStore.open(home.resolve("state"), StateSettings.defaults())) {
      store.apply(TableId.hints(0), 1, rows, new byte[0]);
      try (CheckpointReader checkpoint = CheckpointReader.open(store.checkpoint())) {
        SavedHints hints = new SavedHints(List.of(checkpoint), RANGES, maxIndexBytes);
        for (int range = 0; range < RANGES; range++) {
          int wanted = range;
          List<Key> found = new ArrayList<>();
          hints.visit(range, (key, siblings) -> found.add(key));
          assertThat(found)
              .containsExactlyInAnyOrderElementsOf(
                  keys.stream().filter(key -> key.range(RANGES) == wanted).toList());
        }
      }
    }
  }
}
