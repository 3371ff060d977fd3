package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.request.Cleaner;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoredSortedSetTest {
  private static final Key KEY = Key.of("b", "best");

  private record Member(double score, String name) implements Comparable<Member> {
    @Override
    public int compareTo(Member other) {
      int order = Double.compare(score, other.score);
      return order != 0 ? order : name.compareTo(other.name);
    }
  }

  private final DecidedRows decided = new DecidedRows();
  private final TreeMap<String, Double> scores = new TreeMap<>();
  private final Random random = new Random(3);
  private String prefix;

  @Test
  void ranksAreRightWhileASortedSetGrowsAndShrinks() {
    growAndShrink(1);
  }

  @Tag("extended")
  @Test
  void ranksOfLongMembersAreRightWhileASortedSetGrowsAndShrinks() {
    growAndShrink(1_500);
  }

  /** The sizes are chosen so that segments of the rank index are split, emptied and dropped. */
  private void growAndShrink(int prefixBytes) {
    prefix = "m".repeat(prefixBytes);
    for (int size :
        new int[] {
          900, 5 * RankIndex.MAX_SEGMENT_SIZE, 900, 2000, RankIndex.MIN_INDEXED_SIZE - 1, 1100
        }) {
      while (scores.size() != size) {
        decided.run(objects -> step(objects.sortedSet(KEY), size));
      }
      decided.run(objects -> compare(objects.sortedSet(KEY)));
    }
    decided.run(objects -> objects.delete(KEY));
    decided.run(objects -> new Cleaner(objects).clear(Integer.MAX_VALUE));
    assertThat(decided.ofObjects()).isEmpty();
  }

  private void step(StoredSortedSet sortedSet, int size) {
    for (int i = 0; i < 50 && scores.size() != size; i++) {
      String name = prefix + random.nextInt(8000);
      if (scores.size() < size || random.nextInt(4) == 0 && scores.containsKey(name)) {
        double score = random.nextInt(200);
        sortedSet.put(bytes(name), score);
        scores.put(name, score);
      } else {
        String next = scores.ceilingKey(name) == null ? scores.firstKey() : scores.ceilingKey(name);
        sortedSet.remove(bytes(next));
        scores.remove(next);
      }
    }
  }

  private void compare(StoredSortedSet sortedSet) {
    TreeSet<Member> sorted = new TreeSet<>();
    scores.forEach((name, score) -> sorted.add(new Member(score, name)));
    List<Member> members = new ArrayList<>(sorted);
    for (int i = 0; i < 60; i++) {
      int rank = random.nextInt(members.size());
      Member member = members.get(rank);
      byte[] name = bytes(member.name());
      assertThat(sortedSet.rank(name)).isEqualTo(rank);
      assertThat(sortedSet.fromRank(rank, false).iterator().next().name()).isEqualTo(name);
      int reversed = members.size() - 1 - rank;
      assertThat(sortedSet.fromRank(reversed, true).iterator().next().name()).isEqualTo(name);
      long same = members.stream().filter(one -> one.score() == member.score()).count();
      assertThat(
              sortedSet.count(
                  StoredSortedSet.before(member.score()), StoredSortedSet.after(member.score())))
          .isEqualTo(same);
    }
    assertThat(sortedSet.fromRank(members.size(), false)).isEmpty();
  }

  private static byte[] bytes(String name) {
    return name.getBytes(StandardCharsets.US_ASCII);
  }
}
