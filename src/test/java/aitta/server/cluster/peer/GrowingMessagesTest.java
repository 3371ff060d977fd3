package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.fairness.Tenant;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that every message type can gain new fields: an older node skips them, and a newer node
 * uses defaults if they are missing. {@code PeerFormatTest} ensures that every type has a sample.
 */
class GrowingMessagesTest {
  private final Map<String, Envelope> samples = MessageSamples.envelopes();

  @Test
  void unknownTrailingBytesAreIgnored() {
    samples.forEach((name, sent) -> {
      byte[] bytes = PeerFormat.encode(sent);
      byte[] grown = new Output(0).putRaw(bytes).putRaw(new byte[] {3, 9, 9}).toBytes();
      assertThat(PeerFormat.decode(grown))
          .as(name)
          .usingRecursiveComparison(MessageSamples.byContent())
          .isEqualTo(sent);
    });
  }

  /** Adds fields to every record in the message, including nested records and list elements. */
  @Test
  void unknownFieldsInNestedRecordsAreIgnored() throws IOException {
    for (Map.Entry<String, Envelope> sample : samples.entrySet()) {
      PeerMessage message = sample.getValue().message();
      if (ColdFormat.has(message)) {
        ByteArrayOutputStream grown = new ByteArrayOutputStream();
        try (JsonGenerator out =
            new GrowingRecords(ColdFormat.RECORDS.mapper().createGenerator(grown))) {
          ColdFormat.RECORDS.mapper().writerFor(PeerMessage.class).writeValue(out, message);
        }
        assertThat(grown.size()).isGreaterThan(ColdFormat.encode(message).length);
        assertThat(ColdFormat.decode(grown.toByteArray()))
            .as(sample.getKey())
            .usingRecursiveComparison(MessageSamples.byContent())
            .isEqualTo(message);
      }
    }
  }

  /** Simulates a newer version by appending two fields to each record that it writes. */
  private static final class GrowingRecords extends JsonGeneratorDelegate {
    private final Deque<Boolean> arrays = new ArrayDeque<>();

    private GrowingRecords(JsonGenerator to) {
      super(to, false);
    }

    @Override
    public void writeStartArray() throws IOException {
      arrays.push(false);
      super.writeStartArray();
    }

    @Override
    public void writeStartArray(Object of) throws IOException {
      arrays.push(of instanceof Record);
      super.writeStartArray();
    }

    @Override
    public void writeStartArray(Object of, int size) throws IOException {
      writeStartArray(of);
    }

    @Override
    public void writeEndArray() throws IOException {
      if (arrays.pop()) {
        delegate.writeString("later");
        delegate.writeStartArray();
        delegate.writeNumber(7);
        delegate.writeEndArray();
      }
      super.writeEndArray();
    }
  }

  /** Simulates an older sender, whose messages lack the most recently added field. */
  @Test
  void decoderUsesTheDefaultValueWhenAnOlderSenderOmitsTheLastField() throws IOException {
    for (Map.Entry<String, Envelope> sample : samples.entrySet()) {
      PeerMessage message = sample.getValue().message();
      RecordComponent[] components = message.getClass().getRecordComponents();
      RecordComponent last = components[components.length - 1];
      if (ColdFormat.has(message) && components.length > 1) {
        JsonNode named = ColdFormat.RECORDS.mapper().readTree(ColdFormat.encode(message));
        ((ArrayNode) named.get(1)).remove(components.length - 1);
        byte[] older = ColdFormat.RECORDS.mapper().writeValueAsBytes(named);
        try {
          PeerMessage read = ColdFormat.decode(older);
          assertThat(isEmpty(valueOf(last, read))).as(sample.getKey()).isTrue();
          assertSameButMissing(sample.getKey(), message, read);
        } catch (MalformedException e) {
          assertThat(hasDefault(last.getType())).as(sample.getKey()).isFalse();
        }
      }
    }
  }

  /** Truncates each message at every byte. Each decoded field must be either unchanged or empty. */
  @Test
  void truncatedMessageNeverDecodesToWrongFieldValues() {
    samples.forEach((name, sent) -> {
      byte[] bytes = PeerFormat.encode(sent);
      int whole = 0;
      for (int length = 0; length < bytes.length; length++) {
        PeerMessage read = read(Arrays.copyOf(bytes, length));
        if (read != null && read.getClass() == sent.message().getClass()) {
          assertSameButMissing(name + ", " + length + " bytes", sent.message(), read);
          whole++;
        }
      }
      boolean endsWithOptional =
          sent.message() instanceof EventualMessage.Fetch
              || sent.message() instanceof EventualMessage.Store
              || sent.message() instanceof EventualMessage.DataReply
              || sent.message() instanceof EventualMessage.DigestReply
              || sent.message() instanceof EventualMessage.ContextReply;
      assertThat(whole > 0 || !endsWithOptional).as(name).isTrue();
    });
  }

  private static PeerMessage read(byte[] bytes) {
    try {
      return PeerFormat.decode(bytes).message();
    } catch (MalformedException e) {
      return null;
    }
  }

  private static void assertSameButMissing(String name, PeerMessage sent, PeerMessage read) {
    // Skip the comparison for refusals, because the decoder also returns a refusal in place of an
    // unreadable response.
    boolean isRefusal = read instanceof PeerMessage.Refused;
    for (RecordComponent component : sent.getClass().getRecordComponents()) {
      Object value = valueOf(component, read);
      if (!isRefusal && !isEmpty(value)) {
        assertThat(value)
            .as("%s: %s", name, component.getName())
            .usingRecursiveComparison(MessageSamples.byContent())
            .isEqualTo(valueOf(component, sent));
      }
    }
  }

  private static Object valueOf(RecordComponent component, PeerMessage message) {
    try {
      component.getAccessor().setAccessible(true);
      return component.getAccessor().invoke(message);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static boolean hasDefault(Class<?> type) {
    return type.isPrimitive()
        || type.isEnum()
        || type.isArray()
        || type == String.class
        || Collection.class.isAssignableFrom(type)
        || Map.class.isAssignableFrom(type);
  }

  private static boolean isEmpty(Object value) {
    return value == null
        || value.equals(false)
        || value instanceof Number number && number.longValue() == 0
        || value instanceof Enum<?> one && one.ordinal() == 0
        || value.equals("")
        || value.equals(Tenant.SYSTEM)
        || value instanceof Collection<?> all && all.isEmpty()
        || value instanceof Map<?, ?> map && map.isEmpty()
        || value.getClass().isArray() && java.lang.reflect.Array.getLength(value) == 0
        || value.equals(aitta.core.version.Siblings.EMPTY);
  }
}
