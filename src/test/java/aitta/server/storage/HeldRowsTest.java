package aitta.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HeldRowsTest {
  private static final List<RowChange> KIBIBYTE =
      List.of(RowChange.put(new byte[1], new byte[1024]));

  private static int eventsThatFit(List<RowChange> event, int tables) {
    int events = 0;
    for (HeldRows held = HeldRows.NONE.with(event); !held.isTooMuch(tables); events++) {
      held = held.with(event);
    }
    return events;
  }

  @Test
  void manyTablesHoldLessEach() {
    assertThat(eventsThatFit(KIBIBYTE, 128)).isEqualTo(25);
    assertThat(eventsThatFit(KIBIBYTE, 4096)).isEqualTo(3);
    assertThat(eventsThatFit(KIBIBYTE, 65536)).isZero();
  }

  @Test
  void eventsWithoutRowsAreNotHeldForEver() {
    assertThat(eventsThatFit(List.of(), 1)).isEqualTo(128);
  }
}
