package aitta.server.support.serialization;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingFormat;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Encodes records as CBOR, for messages that are too infrequent to justify a hand-written binary
 * format. A record is encoded as an array of its components, and an enum as its ordinal. Components
 * and constants may therefore be renamed, but not reordered. If a value can have several types, a
 * stable type name precedes the value.
 *
 * <p>New components may be appended to any record, including nested ones, because the decoder skips
 * unknown components. A missing component is decoded as 0, false, the first enum constant or an
 * empty value. Components of other types may be missing only if the type is registered as {@link
 * #nullable}.
 */
public final class Cbor {
  private final Set<Class<?>> nullable = new HashSet<>();
  private final ObjectMapper mapper =
      CBORMapper.builder()
          .annotationIntrospector(new RecordsAsArrays(nullable))
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL))
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          // Accept strings with unpaired UTF-16 surrogates, as Java's UTF-8 encoder does.
          .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
          .enable(SerializationFeature.WRITE_ENUMS_USING_INDEX)
          .build();

  private static final class RecordsAsArrays extends JacksonAnnotationIntrospector {

    private final transient Set<Class<?>> nullable;

    private RecordsAsArrays(Set<Class<?>> nullable) {
      this.nullable = nullable;
    }

    /** Chooses the default value for a record component that is missing or null. */
    @Override
    public JsonSetter.Value findSetterInfo(Annotated component) {
      Class<?> type = component.getRawType();
      if (nullable.contains(type)) {
        return JsonSetter.Value.forValueNulls(Nulls.SET);
      }
      boolean hasDefault =
          type.isPrimitive()
              || type.isEnum()
              || type.isArray()
              || type == String.class
              || Collection.class.isAssignableFrom(type)
              || Map.class.isAssignableFrom(type);
      return hasDefault
          ? JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)
          : super.findSetterInfo(component);
    }

    @Override
    public Enum<?> findDefaultEnumValue(AnnotatedClass type, Enum<?>[] constants) {
      return constants[0];
    }

    @Override
    public JsonFormat.Value findFormat(Annotated annotated) {
      return annotated.getRawType().isRecord()
          ? JsonFormat.Value.forShape(JsonFormat.Shape.ARRAY)
          : super.findFormat(annotated);
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY)
  private interface Named {}

  public Cbor() {
    compact(NodeId.class, (id, out) -> out.putString(id.value()), in -> new NodeId(in.getString()));
  }

  public ObjectMapper mapper() {
    return mapper;
  }

  /**
   * Registers the subtypes of {@code type} under the stable names that identify them in the
   * encoding.
   */
  public Cbor named(Class<?> type, Map<String, Class<?>> kinds) {
    mapper.addMixIn(type, Named.class);
    kinds.forEach((name, kind) -> mapper.registerSubtypes(new NamedType(kind, name)));
    return this;
  }

  /** Allows record components of this type to be null or missing. */
  public Cbor nullable(Class<?> type) {
    nullable.add(type);
    return this;
  }

  /** Encodes rings in their {@link RingFormat}. */
  public Cbor withRings() {
    return compact(
        Ring.class,
        (ring, out) -> out.putRaw(RingFormat.encode(ring)),
        in -> RingFormat.decode(in.getRaw(in.remaining())));
  }

  /** Registers a binary format for {@code type}, which is embedded as a byte string. */
  public <T> Cbor compact(Class<T> type, BiConsumer<T, Output> write, Function<Input, T> read) {
    SimpleModule module = new SimpleModule();
    module.addSerializer(
        type,
        new JsonSerializer<>() {
          @Override
          public void serialize(T value, JsonGenerator to, SerializerProvider all)
              throws IOException {
            Output out = new Output(64);
            write.accept(value, out);
            to.writeBinary(out.toBytes());
          }
        });
    module.addDeserializer(
        type,
        new JsonDeserializer<>() {
          @Override
          public T deserialize(JsonParser from, DeserializationContext all) throws IOException {
            return read.apply(new Input(from.getBinaryValue()));
          }
        });
    mapper.registerModule(module);
    return this;
  }

  /**
   * Encodes a value as CBOR.
   *
   * @param type the declared type, which must also be passed to {@link #decode}
   */
  public byte[] encode(Object value, Class<?> type) {
    try {
      return mapper.writerFor(type).writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "cannot encode a value of type " + value.getClass().getName(), e);
    }
  }

  /**
   * Decodes a value from CBOR.
   *
   * @throws MalformedException if the bytes do not start with a value of this type
   */
  public <T> T decode(byte[] bytes, Class<T> type) {
    T value;
    try {
      value = mapper.readValue(bytes, type);
      // Record constructors may throw any exception for invalid input.
    } catch (IOException | RuntimeException e) {
      throw new MalformedException(e.toString());
    }
    if (value == null) {
      throw new MalformedException("expected a " + type.getSimpleName() + " but found null");
    }
    return value;
  }
}
