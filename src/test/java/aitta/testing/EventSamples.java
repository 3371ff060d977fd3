package aitta.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.server.support.serialization.ManifestSerializer;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;

/** Checks a serializer against a sample file, which maps each manifest to an event in hex. */
public final class EventSamples {
  private EventSamples() {}

  /**
   * Checks that each event serializes to the bytes in the sample file and deserializes to an equal
   * event. Also checks that the decoder ignores fields that a later version appends.
   *
   * @param events one event of each permitted subtype of {@code type}
   */
  public static <E> void check(
      ManifestSerializer serializer, String file, Class<E> type, List<? extends E> events)
      throws IOException {
    Properties samples = new Properties();
    try (InputStream in = type.getResourceAsStream(file)) {
      samples.load(in);
    }
    assertThat(events.stream().<Class<?>>map(Object::getClass))
        .containsExactlyInAnyOrder(type.getPermittedSubclasses());
    Properties written = new Properties();
    written.setProperty("serializer", String.valueOf(serializer.identifier()));
    for (E event : events) {
      String manifest = serializer.manifest(event);
      byte[] bytes = serializer.toBinary(event);
      written.setProperty(manifest, HexFormat.of().formatHex(bytes));
      assertThat(serializer.fromBinary(bytes, manifest)).isEqualTo(event);
      assertThat(serializer.fromBinary(Arrays.copyOf(bytes, bytes.length + 2), manifest))
          .isEqualTo(event);
      assertThatThrownBy(() -> serializer.fromBinary(Arrays.copyOf(bytes, 1), manifest))
          .isInstanceOf(MalformedException.class);
    }
    assertThat(written).isEqualTo(samples);
  }
}
