package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftCapacityTest {
  private final RaftCapacity room = new RaftCapacity(1_000, 10, () -> false);

  /** Lets a log grow as far as it may, and returns its size. */
  private long fill(int range, boolean isOwnerAway) {
    long bytes = room.allow(range, 0, isOwnerAway);
    assertThat(room.allow(range, bytes, isOwnerAway)).isEqualTo(bytes);
    return bytes;
  }

  @Test
  void logsThatWaitForANodeShareHalfOfTheMemory() {
    assertThat(fill(1, true)).isEqualTo(500);
    assertThat(fill(2, true)).isEqualTo(10);
    assertThat(fill(3, false)).isEqualTo(490);
  }

  @Test
  void whatALogDropsIsFreeForOthers() {
    fill(1, true);
    room.allow(1, 100, false);
    assertThat(fill(2, true)).isEqualTo(400);
  }
}
