package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftDiskBudgetTest {
  private boolean isDiskFull;
  private final RaftDiskBudget budget = new RaftDiskBudget(1_000, 25, () -> isDiskFull);

  /** Grows a replica's log to its limit and returns that size. */
  private long fill(int range, boolean isOwnerAway) {
    long bytes = budget.allow(range, 0, isOwnerAway);
    assertThat(budget.allow(range, bytes, isOwnerAway)).isEqualTo(bytes);
    return bytes;
  }

  @Test
  void raftLogsWithAnUnreachableReplicaShareHalfOfTheBudget() {
    assertThat(fill(1, true)).isEqualTo(500);
    assertThat(fill(2, true)).isEqualTo(10);
    assertThat(fill(3, false)).isEqualTo(490);
  }

  @Test
  void spaceFreedByOneLogIsAvailableToOtherLogs() {
    fill(1, true);
    budget.allow(1, 100, false);
    assertThat(fill(2, true)).isEqualTo(400);
  }

  @Test
  void logOnAFullDiskKeepsOnlyItsOwnSmallShare() {
    isDiskFull = true;
    assertThat(fill(1, false)).isEqualTo(10);
  }
}
