package aitta.server.cluster.peer;

import aitta.server.support.serialization.ManifestSerializer;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.serialization.ByteBufferSerializer;

/**
 * The Pekko serializer for the bundles and chunks that nodes send to each other's {@link
 * PeerEndpoint}. It writes them directly into Artery's frame buffer, which saves a copy of every
 * value.
 */
public final class PeerSerializer extends ManifestSerializer implements ByteBufferSerializer {
  public PeerSerializer() {
    super(
        7603,
        List.of(
            new Format<>("b", Bundle.class, bundle -> bundle.encode().toBytes(), Bundle::decode),
            new Format<>("c", Chunk.class, chunk -> chunk.encode().toBytes(), Chunk::decode)));
  }

  @Override
  public void toBinary(Object value, ByteBuffer frame) {
    (value instanceof Bundle bundle ? bundle.encode() : ((Chunk) value).encode()).drainTo(frame);
  }

  @Override
  public Object fromBinary(ByteBuffer frame, String manifest) {
    // The decoded messages are views of these bytes, and Artery may reuse the frame buffer.
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return fromBinary(bytes, manifest);
  }
}
