package aitta.core.quota;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.BucketScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UsageTableTest {
  private static final BucketScope SHOP = BucketScope.prefix("shop-");

  private final UsageTable table = new UsageTable(2);

  /** Returns a report of the eventual bytes in some ranges, whose strong parts are empty. */
  private static ReplicaUsage report(Map<Integer, Integer> bytes) {
    Map<Integer, long[]> parts = new HashMap<>();
    bytes.forEach((range, size) -> {
      parts.put(UsageTable.part(range, false), new long[] {7, size});
      parts.put(UsageTable.part(range, true), new long[0]);
    });
    return new ReplicaUsage(List.of("bucket=other", SHOP.toString()), parts);
  }

  private Usage update(ReplicaUsage... reports) {
    return table.update(Set.of(SHOP), List.of(reports)).get(SHOP);
  }

  @Test
  void eachRangeCountsOnceWithItsLargestReplica() {
    assertThat(update(report(Map.of(0, 10, 1, 5)), report(Map.of(0, 3, 1, 20))))
        .isEqualTo(new Usage(30, 0));
  }

  @Test
  void unreportedRangeKeepsItsSizeWhileTheOthersChange() {
    update(report(Map.of(0, 10, 1, 20)));
    assertThat(update(report(Map.of(0, 15)))).isEqualTo(new Usage(35, 1));
    assertThat(update(report(Map.of(0, 0)))).isEqualTo(new Usage(20, 1));
    assertThat(update()).isEqualTo(new Usage(20, 2));
    assertThat(update(report(Map.of(0, 0, 1, 1)))).isEqualTo(new Usage(1, 0));
  }

  @Test
  void engineThatIsUnavailableDoesNotFreezeTheOther() {
    List<String> quotas = List.of(SHOP.toString());
    update(new ReplicaUsage(quotas, Map.of(0, new long[] {10}, 1, new long[] {100})));
    assertThat(update(new ReplicaUsage(quotas, Map.of(0, new long[] {1}))).bytes()).isEqualTo(101);
  }

  @Test
  void nodeThatDoesNotKnowTheQuotaDoesNotLowerItsUsage() {
    update(report(Map.of(0, 10, 1, 20)));
    assertThat(update(new ReplicaUsage(List.of(), Map.of(0, new long[0], 1, new long[0]))))
        .isEqualTo(new Usage(30, 2));
  }

  @Test
  void removedQuotaIsForgotten() {
    update(report(Map.of(0, 10, 1, 20)));
    assertThat(table.update(Set.of(), List.of())).isEmpty();
    assertThat(update()).isEqualTo(new Usage(0, 2));
  }
}
