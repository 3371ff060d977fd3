package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferSlotsTest {
  private final TransferSlots slots = new TransferSlots(1);
  private final List<String> granted = new ArrayList<>();
  private final TransferSlots.Slot first = slots.newSlot(() -> granted.add("first"));
  private final TransferSlots.Slot second = slots.newSlot(() -> granted.add("second"));
  private final TransferSlots.Slot third = slots.newSlot(() -> granted.add("third"));

  @Test
  void transfersTakeTurnsInOrderOfArrival() {
    assertThat(List.of(first.acquire(), second.acquire(), third.acquire(), second.acquire()))
        .containsExactly(true, false, false, false);
    first.release();
    assertThat(first.acquire()).isFalse();
    assertThat(second.acquire()).isTrue();
    second.release();
    third.release();
    assertThat(granted).containsExactly("second", "third", "first");
  }

  @Test
  void transferThatLeavesTheQueueFreesNoSlotAndGetsNone() {
    assertThat(List.of(first.acquire(), second.acquire(), third.acquire()))
        .containsExactly(true, false, false);
    second.release();
    assertThat(granted).isEmpty();
    first.release();
    assertThat(granted).containsExactly("third");
  }
}
