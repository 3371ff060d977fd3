package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.StoredFieldPage;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.version.Dot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests sorted set members that share their score and their first 3,000 bytes, as the jobs in a
 * queue can.
 */
class LongMembersTest {
  private static final Key KEY = Key.of("b", "jobs");
  private static final String COMMON = "j".repeat(3_000);

  private final DecidedRows decided = new DecidedRows();

  @Test
  void sortedSetAddAndPopStayCheapWhenManyMembersShareALongPrefix() {
    add(3_000);
    decided.sought = 0;
    decided.run(objects -> {
      StoredSortedSet jobs = objects.sortedSet(KEY);
      jobs.put(member(1_500_000), 1);
      assertThat(number(jobs.fromRank(0, false).iterator().next().name())).isZero();
      jobs.remove(member(0));
    });
    assertThat(decided.sought).isLessThan(30);
  }

  @ParameterizedTest
  @EnumSource
  void paginationReturnsEveryLongSortedSetMemberOnceUsingBoundedCursors(FieldOrder order) {
    add(25);
    List<Integer> seen = new ArrayList<>();
    StoredFieldPage page = page(order, new byte[0]);
    page.fields().forEach(part -> seen.add(number(part.key().part())));
    while (page.hasMore()) {
      assertThat(page.last()).hasSizeLessThan(1_100);
      page = page(order, FieldOrder.next(page.last()));
      page.fields().forEach(part -> seen.add(number(part.key().part())));
    }
    switch (order) {
      case NAME -> Collections.sort(seen);
      case HIGHEST -> Collections.reverse(seen);
      default -> {}
    }
    assertThat(seen).isEqualTo(IntStream.range(0, 25).boxed().toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"LOWEST", "HIGHEST"})
  void sortedSetPaginationSkipsNothingIfTheLastReturnedMemberIsRemoved(FieldOrder order) {
    add(11);
    StoredFieldPage first = page(order, new byte[0]);
    decided.run(objects -> objects.sortedSet(KEY).remove(first.fields().get(9).key().part()));

    assertThat(page(order, FieldOrder.next(first.last())).fields())
        .extracting(part -> number(part.key().part()))
        .contains(order == FieldOrder.LOWEST ? 10 : 0);
  }

  @Test
  void sortedSetKeepsItsOrderAfterAKeyCopyOrARebuildOfTheIndexes() {
    add(50);
    Key copy = Key.of("b", "copy");
    decided.run(objects -> objects.copy(KEY, copy));
    decided.run(objects -> assertInOrder(objects.sortedSet(copy), 50));

    assertThat(decided.rebuild()).isEmpty();
    decided.run(objects -> assertInOrder(objects.sortedSet(KEY), 50));
  }

  @Test
  void backupContainsTheFullNameOfALongSortedSetMemberThatWasRestored() {
    add(1);
    Key member = KEY.inRanking(COMMON + "0000000");
    Dot dot = new Dot(42, 7);
    decided.run(objects -> objects.restoreVersion(member, dot, 5));

    List<Key> saved = new ArrayList<>();
    SavedObjects.visit(
        decided,
        0,
        (key, siblings) -> {
          assertThat(siblings.has(dot)).isTrue();
          saved.add(key);
        });
    assertThat(saved).containsExactly(member);
  }

  private static void assertInOrder(StoredSortedSet members, int count) {
    assertThat(members.byScore(false))
        .extracting(member -> number(member.name()))
        .isEqualTo(IntStream.range(0, count).boxed().toList());
    assertThat(members.rank(member(count - 1))).isEqualTo(count - 1);
  }

  private StoredFieldPage page(FieldOrder order, byte[] from) {
    FieldRange range = new FieldRange(order, from, new byte[0], 10);
    Request read = new Request.ReadFields(KEY, range, Duration.ofSeconds(1));
    Outcome outcome = decided.decide(objects -> new ObjectRequestExecutor(objects, 3).run(read));
    return ((Outcome.FieldsRead) outcome).page();
  }

  private void add(int count) {
    List<Integer> numbers = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    Collections.shuffle(numbers, new Random(1));
    numbers.forEach(number -> decided.run(all -> all.sortedSet(KEY).put(member(number), 1)));
  }

  private static byte[] member(int number) {
    return Key.utf8(COMMON + String.format("%07d", number));
  }

  private static int number(byte[] member) {
    return Integer.parseInt(Key.encoded(member).substring(COMMON.length()));
  }
}
