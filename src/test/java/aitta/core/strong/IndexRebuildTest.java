package aitta.core.strong;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.row.Layout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IndexRebuildTest {
  private static final Key VALUE = Key.of("b", "value");
  private static final Key LIST = Key.of("b", "list");
  private static final Key RANKS = Key.of("b", "ranks");
  private static final int MEMBERS = 1_100; // enough for a rank index, and for several entries

  private final DecidedRows rows = new DecidedRows();

  @BeforeEach
  void fill() {
    rows.run(objects -> {
      objects.setValue(VALUE, bytes(1), rows.millis + 1_000);
      objects.list(LIST).addLast(bytes(1));
      objects.list(LIST).addLast(bytes(2));
      for (int i = 0; i < MEMBERS; i++) {
        objects.sortedSet(RANKS).put(bytes(i), bytes(-i));
      }
    });
  }

  @Test
  void interruptedRebuildRestoresEveryDerivedRow() {
    BucketSize size = rows.decide(objects -> objects.bucket("b").size());
    rows.rows.keySet().removeIf(row -> row[2] != 'o' && row[2] != 'f');
    IndexRebuild interrupted = new IndexRebuild(key -> {});
    for (int i = 0; i < 3; i++) {
      rows.run(objects -> assertThat(interrupted.next(objects.rows())).isFalse());
    }
    assertThat(rows.get(Layout.REBUILD)).isNotNull();

    assertThat(rows.rebuild()).isEmpty();

    List<Key> changed = new ArrayList<>();
    ChangeIndex.since(rows, 0, changed::add);
    assertThat(changed).containsExactly(VALUE, LIST, RANKS);
    assertThat(ChangeIndex.isCompleteSince(rows, 2 << 20)).isFalse();
    assertThat(rows.get(Layout.REBUILD)).isNull();
    assertThat(rows.get(Layout.expiryRow(rows.millis + 1_000, Layout.object(VALUE)))).isNotNull();
    rows.run(objects -> {
      assertThat(objects.bucket("b").size()).isEqualTo(size);
      for (int i = 0; i < MEMBERS; i += 99) {
        assertThat(objects.sortedSet(RANKS).rank(bytes(i))).isEqualTo(MEMBERS - 1 - i);
      }
    });
  }

  @Test
  void collectionsWithoutAFieldOrWithoutTheirOwnRowAreNamedAndLeaveNoRows() {
    rows.rows.remove(rows.first(Layout.FIELDS).name());
    rows.rows.remove(Layout.object(RANKS));
    assertThat(rows.rebuild()).containsExactlyInAnyOrder(LIST, RANKS);
    assertThat(rows.ofObjects()).map(row -> (char) row[2]).containsExactly('b', 'o', 't', 'z');
  }

  @Test
  void outdatedObjectNeverSharesTheFieldsOfAnother() {
    byte[] outdated = rows.get(Layout.object(RANKS));
    rows.run(objects -> objects.rename(RANKS, Key.of("b", "moved")));
    rows.rows.put(Layout.object(RANKS), outdated);
    assertThat(rows.rebuild()).containsExactly(RANKS);
  }

  @Test
  void listWithTheRightNumberOfOtherElementsIsLost() {
    byte[] outdated = rows.get(Layout.object(LIST));
    rows.run(objects -> objects.list(LIST).addLast(bytes(3)));
    rows.rows.remove(rows.first(Layout.FIELDS).name());
    rows.rows.put(Layout.object(LIST), outdated);
    assertThat(rows.rebuild()).containsExactly(LIST);
  }

  @Test
  void objectThatIsNewerThanTheLogIsKept() {
    DecidedRows ahead = new DecidedRows();
    for (int i = 0; i < 50; i++) {
      ahead.run(objects -> objects.setValue(VALUE, bytes(2), rows.millis + 1_000));
    }
    byte[] newer = ahead.get(Layout.object(VALUE));
    rows.rows.put(Layout.object(VALUE), newer);

    assertThat(rows.rebuild()).isEmpty();
    assertThat(rows.get(Layout.object(VALUE))).isEqualTo(newer);
    rows.run(objects ->
        assertThat(objects.rows().beforeFirst())
            .isGreaterThan(StoredObject.decode(VALUE, newer).change()));
  }

  private static byte[] bytes(int number) {
    return Integer.toString(number).getBytes(UTF_8);
  }
}
