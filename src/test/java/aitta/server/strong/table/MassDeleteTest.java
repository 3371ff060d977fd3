package aitta.server.strong.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.Fields;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredSortedSet;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the cost of a command, measured in RocksDB entries skipped, does not grow with the
 * number of earlier deletes.
 */
@Tag("extended")
class MassDeleteTest {
  private static final TableId TABLE = new TableId(TableId.RAFT_LOG, 0, 1);
  private static final Key SORTED = Key.of("b", "a");
  private static final int SMALL = 3_000;

  @TempDir Path directory;
  private StateStore store;
  private long entry;

  @BeforeEach
  void open() {
    store = StateStore.open(directory, StateSettings.defaults());
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void readingAFreshSortedSetDoesNotScanTombstonesOfDeletedKeys() {
    execute(objects -> keys(0, 20_000).forEach(key -> objects.setValue(key, new byte[1], 0)));
    execute(objects -> keys(0, 20_000).forEach(objects::delete));

    long skipped =
        execute(objects -> {
          StoredSortedSet members = objects.sortedSet(Key.of("b", "z"));
          IntStream.range(0, 500).forEach(i -> members.put(Key.utf8("m" + i), i));
          assertThat(members.fromRank(0, false)).hasSize(500);
        });

    assertThat(skipped).isLessThan(SMALL);
  }

  @Test
  void sortedSetThatServesAsAQueueDoesNotSlowDown() {
    execute(objects -> objects.sortedSet(SORTED).put(Key.utf8("much later"), 1e9));
    for (int first = 0; first < 10_000; first += 100) {
      IntStream jobs = IntStream.range(first, first + 100);
      execute(objects -> jobs.forEach(i -> objects.sortedSet(SORTED).put(Key.utf8("j" + i), i)));

      long skipped =
          execute(objects -> {
            StoredSortedSet queue = objects.sortedSet(SORTED);
            for (int i = 0; i < 100; i++) {
              queue.remove(queue.fromRank(0, false).iterator().next().name());
            }
          });

      assertThat(skipped).isLessThan(SMALL);
    }
  }

  @Test
  void expiryDoesNotScanTombstonesOfPreviouslyExpiredKeys() {
    for (int first = 0; first < 10_000; first += 100) {
      Iterable<Key> keys = keys(first, first + 100);
      execute(objects -> keys.forEach(key -> objects.setValue(key, new byte[1], entry + 1)));

      long skipped =
          execute(objects -> {
            Cleaner cleaner = new Cleaner(objects);
            cleaner.expire(1_000);
            cleaner.forget(new ChangeIndex.Keep(0, 10), 1_000);
            cleaner.nextCleanupMillis(new ChangeIndex.Keep(0, 10));
            assertThat(objects.bucket("b").objects()).isEmpty();
          });

      assertThat(skipped).isLessThan(SMALL);
    }
  }

  /**
   * Picking a random set member seeks to a random key. The cache of deleted key ranges records such
   * seeks, and must not mark live members as deleted.
   */
  @Test
  void allRemainingSetMembersStayVisibleAfterBulkDeletesAndARandomPick() {
    Key key = Key.of("b", "set");
    execute(objects -> {
      for (String letter : new String[] {"a", "m", "z"}) {
        for (int i = 0; i < 300; i++) {
          objects.fields(key, ObjectType.SET).add(Key.utf8(letter + i));
        }
      }
    });
    execute(objects -> {
      Fields members = objects.fields(key, ObjectType.SET);
      IntStream.range(0, 300).forEach(i -> members.remove(Key.utf8("m" + i)));
    });
    RandomGenerator beforeTheDeletedThenLowest =
        new RandomGenerator() {
          private int draws;

          @Override
          public int nextInt(int lowest, int bound) {
            return draws++ == 0 ? 'k' : lowest;
          }

          @Override
          public long nextLong() {
            return 0;
          }
        };
    execute(objects -> objects.fields(key, ObjectType.SET).randomField(beforeTheDeletedThenLowest));
    execute(objects -> assertThat(objects.fields(key, ObjectType.SET).all()).hasSize(600));
  }

  private static Iterable<Key> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> Key.of("b", "k" + (100_000 + i))).toList();
  }

  /**
   * Executes and applies one Raft entry, using its index as its timestamp. Returns the number of
   * RocksDB entries that were skipped meanwhile.
   */
  private long execute(Consumer<ObjectStore> work) {
    long before = store.statistics().skippedEntries();
    try (StoredRows rows = new StoredRows(TABLE, store)) {
      Transaction transaction = new Transaction(rows, ++entry, entry);
      work.accept(new ObjectStore(transaction));
      store.apply(
          TABLE,
          entry,
          transaction.effects().rows().stream()
              .map(row -> new RowChange(row.name(), row.value()))
              .toList(),
          new byte[0]);
    }
    return store.statistics().skippedEntries() - before;
  }
}
