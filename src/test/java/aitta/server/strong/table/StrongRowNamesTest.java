package aitta.server.strong.table;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StrongRowNamesTest {
  @Test
  void encodingPreservesTheSortOrderOfKeys() {
    byte[][] names = {{0}, {0, 0}, {0, 1}, {1}, {'a'}, {'a', 0}, {'a', 0, 0, 'm'}, {'a', 1}, {-1}};
    List<Key> keys = new ArrayList<>();
    for (String bucket : List.of("b", "b-1")) {
      for (byte[] name : names) {
        Key object = new Key(bucket, name);
        keys.add(object);
        for (PartKind kind : PartKind.values()) {
          keys.add(object.part(kind, new byte[0]));
          Arrays.stream(names).forEach(part -> keys.add(object.part(kind, part)));
        }
      }
    }
    List<Key> decoded =
        keys.stream()
            .map(StrongRowNames::of)
            .sorted(Arrays::compareUnsigned)
            .map(StrongRowNames::keyOf)
            .toList();
    assertThat(decoded).isEqualTo(keys.stream().sorted().toList());
  }

  @Test
  void encodingPreservesTheStorageOrderOfLongMapFieldNames() {
    List<Key> stored =
        IntStream.range(1_020, 1_070)
            .mapToObj(length -> Key.of("b", "k").inMap("f".repeat(length)))
            .sorted(
                Comparator.comparing(
                    key -> FieldNames.sortKey(key.part()), Arrays::compareUnsigned))
            .toList();
    assertThat(
            stored.stream()
                .map(StrongRowNames::of)
                .sorted(Arrays::compareUnsigned)
                .map(StrongRowNames::keyOf))
        .containsExactlyElementsOf(stored);
  }

  @Test
  void keyEncodingMatchesAFixedByteSequence() {
    Key field = new Key("b", new byte[] {'k', 0}).inMap("f");
    assertThat(HexFormat.of().formatHex(StrongRowNames.of(field))).isEqualTo("62006b000100006d66");
  }
}
