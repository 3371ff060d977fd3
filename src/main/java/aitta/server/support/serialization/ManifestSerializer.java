package aitta.server.support.serialization;

import aitta.core.codec.MalformedException;
import aitta.core.codec.Rope;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Base class for Pekko serializers whose manifests are fixed strings, so that classes can be
 * renamed without changing stored or sent data.
 */
public abstract class ManifestSerializer extends SerializerWithStringManifest {
  /** The manifest, encoder and decoder for one type. */
  public record Format<T>(
      String manifest, Class<T> type, Function<T, byte[]> encode, Function<byte[], T> decode) {
    private byte[] toBytes(Object value) {
      return encode.apply(type.cast(value));
    }
  }

  private final int identifier;
  private final List<Format<?>> formats;

  /**
   * Creates a serializer for the given formats.
   *
   * @param identifier the serializer id that Pekko stores and sends with each value; it must never
   *     change
   */
  protected ManifestSerializer(int identifier, List<Format<?>> formats) {
    this.identifier = identifier;
    this.formats = List.copyOf(formats);
  }

  @Override
  public final int identifier() {
    return identifier;
  }

  private Format<?> formatOf(Object value) {
    for (Format<?> format : formats) {
      if (format.type().isInstance(value)) {
        return format;
      }
    }
    throw new IllegalArgumentException(
        "no serialization format is registered for " + value.getClass().getName());
  }

  @Override
  public final String manifest(Object value) {
    return formatOf(value).manifest();
  }

  @Override
  public final byte[] toBinary(Object value) {
    return formatOf(value).toBytes(value);
  }

  /** Returns the bytes of {@link #toBinary}. An override can avoid copying the values of keys. */
  public Rope toRope(Object value) {
    return Rope.of(toBinary(value));
  }

  /**
   * Decodes a value of the type that the manifest identifies.
   *
   * @throws MalformedException if the bytes are corrupt or the manifest is unknown
   */
  @Override
  public final Object fromBinary(byte[] bytes, String manifest) {
    for (Format<?> format : formats) {
      if (format.manifest().equals(manifest)) {
        try {
          return format.decode().apply(bytes);
        } catch (IllegalArgumentException e) {
          throw new MalformedException(e.getMessage());
        }
      }
    }
    throw new MalformedException("unknown type '" + manifest + "'");
  }

  protected static <T> Format<T> format(Cbor cbor, String manifest, Class<T> type) {
    return new Format<>(
        manifest, type, message -> cbor.encode(message, type), bytes -> cbor.decode(bytes, type));
  }
}
