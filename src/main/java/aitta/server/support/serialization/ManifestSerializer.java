package aitta.server.support.serialization;

import aitta.core.codec.MalformedException;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Serializes some types for Pekko. Their manifests are fixed, whatever the classes are called. */
public abstract class ManifestSerializer extends SerializerWithStringManifest {
  /** Format of one type. */
  public record Format<T>(
      String manifest, Class<T> type, Function<T, byte[]> encode, Function<byte[], T> decode) {
    private byte[] toBytes(Object value) {
      return encode.apply(type.cast(value));
    }
  }

  private final int identifier;
  private final List<Format<?>> formats;

  /**
   * @param identifier of this serializer, stored and sent with each value; never changes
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
    throw new IllegalArgumentException("no format for " + value.getClass().getName());
  }

  @Override
  public final String manifest(Object value) {
    return formatOf(value).manifest();
  }

  @Override
  public final byte[] toBinary(Object value) {
    return formatOf(value).toBytes(value);
  }

  /**
   * @throws MalformedException if the bytes are damaged, or of an unknown type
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
}
