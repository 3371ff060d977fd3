package aitta.server.cluster.peer;

import aitta.core.codec.Rope;
import aitta.server.support.serialization.ManifestSerializer;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.serialization.ByteBufferSerializer;

/**
 * The Pekko serializer for the bundles and chunks that nodes send to each other's {@link
 * PeerEndpoint}. It writes them directly into Artery's frame buffer and reads them in place, which
 * saves two copies of every value.
 */
public final class PeerSerializer extends ManifestSerializer implements ByteBufferSerializer {
  private static final String BUNDLE = "b";
  private static final String CHUNK = "c";

  public PeerSerializer() {
    super(
        7603,
        List.of(
            new Format<>(
                BUNDLE,
                Bundle.class,
                one -> one.encode().toBytes(),
                all -> Bundle.decode(Rope.of(all))),
            new Format<>(
                CHUNK,
                Chunk.class,
                one -> one.encode().toBytes(),
                all -> Chunk.decode(Rope.of(all)))));
  }

  @Override
  public void toBinary(Object value, ByteBuffer frame) {
    (value instanceof Bundle bundle ? bundle.encode() : ((Chunk) value).encode()).drainTo(frame);
  }

  @Override
  public Object fromBinary(ByteBuffer frame, String manifest) {
    // The decoded messages are views of the bytes. Artery reuses only direct buffers, and its TCP
    // transport allocates an array for each frame that it receives.
    if (frame.hasArray() && (manifest.equals(BUNDLE) || manifest.equals(CHUNK))) {
      Rope view = Rope.of(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining());
      return manifest.equals(BUNDLE) ? Bundle.decode(view) : Chunk.decode(view);
    }
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return fromBinary(bytes, manifest);
  }
}
