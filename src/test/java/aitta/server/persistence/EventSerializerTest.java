package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.server.persistence.state.table.RowChange;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventSerializerTest {
  private final EventSerializer serializer = new EventSerializer();

  /** Reads an event with the identifier, manifest and bytes of existing journals. */
  @Test
  void eventsOfExistingJournalsAreRead() {
    RowsChanged event =
        new RowsChanged(
            List.of(
                new RowChange(new byte[] {1}, new byte[] {2, 3}),
                new RowChange(new byte[] {4}, null),
                new RowChange(new byte[] {5}, new byte[0])),
            new byte[] {9});
    byte[] stored = HexFormat.of().parseHex("0101090301010102020301040001050100");
    assertThat(serializer.identifier()).isEqualTo(7_600_001);
    assertThat(serializer.manifest(event)).isEqualTo("r");
    assertThat(serializer.toBinary(event)).isEqualTo(stored);
    assertThat(serializer.fromBinary(stored, "r")).usingRecursiveComparison().isEqualTo(event);
  }

  @Test
  void unknownAndDamagedEventsAreRefused() {
    assertThatThrownBy(() -> serializer.fromBinary(new byte[1], "?"))
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> serializer.fromBinary(new byte[1], "r"))
        .isInstanceOf(MalformedException.class);
  }
}
