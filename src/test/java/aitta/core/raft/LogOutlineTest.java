package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogOutlineTest {
  private record Sized(int sizeBytes) implements Entry.Content {}

  private static Entry entry(long term, long index, int bytes) {
    return new Entry(
        new Position(1, term, index), bytes == 0 ? Entry.Content.NONE : new Sized(bytes));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void positionsAndNoOpsAreExactAfterAnyAppendsTruncationsAndCompactions(long seed) {
    Random random = new Random(seed);
    List<Entry> all = new ArrayList<>(); // including the compacted entries
    LogOutline log = LogOutline.after(Position.START);
    long term = 0;
    for (int round = 0; round < 40; round++) {
      all.add(entry(++term, all.size() + 1, 0));
      for (int count = random.nextInt(3) * random.nextInt(200); count > 0; count--) {
        all.add(entry(term, all.size() + 1, 1 + random.nextInt(1 << random.nextInt(12))));
      }
      for (Entry entry : all.subList((int) log.lastIndex(), all.size())) {
        log = log.with(entry);
      }
      long keep = Math.max(log.base().index(), all.size() - random.nextInt(2) * random.nextInt(30));
      all.subList((int) keep, all.size()).clear();
      log = log.upTo(keep).trimmed(random.nextLong(keep / 2 + 1), keep, Long.MAX_VALUE);

      assertDescribes(log, all);
      assertDescribes(LogOutline.sample(log.base(), keep, index -> all.get((int) index - 1)), all);
    }
  }

  private static void assertDescribes(LogOutline log, List<Entry> all) {
    assertThat(log.lastIndex()).isEqualTo(all.size());
    List<Position> expected = new ArrayList<>();
    List<Position> actual = new ArrayList<>();
    for (Entry entry : all.subList((int) log.base().index(), all.size())) {
      expected.add(entry.at());
      actual.add(log.at(entry.at().index()));
    }
    assertThat(actual).isEqualTo(expected);
  }

  private static LogOutline ofEqualEntries(int count, int bytes) {
    LogOutline log = LogOutline.after(Position.START);
    for (int index = 1; index <= count; index++) {
      log = log.with(entry(1, index, bytes));
    }
    return log;
  }

  @Test
  void longLogTakesLittleMemoryAndKnowsItsSize() {
    LogOutline log = ofEqualEntries(200_000, 100);
    assertThat(log.spanCount()).isLessThan(200);
    assertThat(log.bytes()).isEqualTo(20_000_000);
    assertThat(log.bytesBetween(70_000, 170_000)).isBetween(10_000_000L, 10_000_100L);
  }

  @Test
  void logOverItsLimitDropsOldEntriesButOnlyAppliedOnes() {
    LogOutline log = ofEqualEntries(10_000, 100);
    assertThat(log.trimmed(0, 10_000, 500_000).bytes()).isBetween(450_000L, 500_000L);
    assertThat(log.trimmed(0, 1_234, 500_000).base().index()).isEqualTo(1_234);
  }

  @Test
  void samplingReadsFewEntriesOfALogOfAnyLength() {
    long secondTerm = 12_345_678;
    AtomicInteger reads = new AtomicInteger();
    LogOutline log =
        LogOutline.sample(
            new Position(1, 1, 1),
            50_000_000,
            index -> {
              reads.incrementAndGet();
              return entry(index < secondTerm ? 1 : 2, index, index == secondTerm ? 0 : 100);
            });
    assertThat(reads).hasValueLessThan(400);
    assertThat(log.at(secondTerm - 1).term()).isEqualTo(1);
    assertThat(log.at(secondTerm).term()).isEqualTo(2);
    assertThat(log.bytes()).isEqualTo(100 * (50_000_000L - 2));
  }
}
