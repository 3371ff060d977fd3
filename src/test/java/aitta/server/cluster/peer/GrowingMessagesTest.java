package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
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
 * Every kind of message can get new components: an older node passes over them, and a newer one
 * does without them. {@code PeerFormatTest} sees to it that every kind has a sample.
 */
class GrowingMessagesTest {
  private final Map<String, Envelope> samples = MessageSamples.envelopes();

  @Test
  void whatLaterVersionsAddAtTheEndIsPassedOver() {
    samples.forEach(
        (name, sent) -> {
          byte[] bytes = PeerFormat.encode(sent);
          byte[] grown = new Output(0).putRaw(bytes).putRaw(new byte[] {3, 9, 9}).toBytes();
          assertThat(PeerFormat.decode(grown)).as(name).usingRecursiveComparison().isEqualTo(sent);
        });
  }

  /** Wherever a record is: a member of a list has a component more, too. */
  @Test
  void whatLaterVersionsAddToAnyRecordInAMessageIsPassedOver() throws IOException {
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
            .usingRecursiveComparison()
            .isEqualTo(message);
      }
    }
  }

  /** Adds two components to each record that is written. */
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

  /** Components added last are missing in what older nodes send. */
  @Test
  void aMissingLastComponentIsEmptyOrTheMessageIsRefused() throws IOException {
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

  /** Wherever compact messages end: no component is anything else than sent, or empty. */
  @Test
  void aMessageThatEndsEarlyIsRefusedOrLacksItsLastComponents() {
    samples.forEach(
        (name, sent) -> {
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
              sent.message() instanceof PeerMessage.Fetch
                  || sent.message() instanceof PeerMessage.Store
                  || sent.message() instanceof PeerMessage.DataReply
                  || sent.message() instanceof PeerMessage.DigestReply
                  || sent.message() instanceof PeerMessage.ContextReply;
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
    boolean isRefusal = read instanceof PeerMessage.Refused; // may say that it cannot be read
    for (RecordComponent component : sent.getClass().getRecordComponents()) {
      Object value = valueOf(component, read);
      if (!isRefusal && !isEmpty(value)) {
        assertThat(value)
            .as("%s: %s", name, component.getName())
            .usingRecursiveComparison()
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
        || value instanceof Collection<?> all && all.isEmpty()
        || value instanceof Map<?, ?> map && map.isEmpty()
        || value.getClass().isArray() && java.lang.reflect.Array.getLength(value) == 0
        || value.equals(aitta.core.version.Siblings.EMPTY);
  }
}
