package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftCapacityTest {
  private final RaftCapacity capacity = new RaftCapacity(1_000, 10, () -> false);

  /** Grows a replica's log to its memory limit and returns that size. */
  private long fill(int range, boolean isOwnerAway) {
    long bytes = capacity.allow(range, 0, isOwnerAway);
    assertThat(capacity.allow(range, bytes, isOwnerAway)).isEqualTo(bytes);
    return bytes;
  }

  @Test
  void raftLogsWithAnUnreachableReplicaShareHalfOfTheMemoryBudget() {
    assertThat(fill(1, true)).isEqualTo(500);
    assertThat(fill(2, true)).isEqualTo(10);
    assertThat(fill(3, false)).isEqualTo(490);
  }

  @Test
  void memoryFreedByOneLogIsAvailableToOtherLogs() {
    fill(1, true);
    capacity.allow(1, 100, false);
    assertThat(fill(2, true)).isEqualTo(400);
  }
}
